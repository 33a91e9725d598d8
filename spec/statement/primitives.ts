/** Two functions of the statement that are outside the subset of TypeScript which is proved. */
import { type Durable, type KernelConfig, recover } from "../../kernel/index.ts";
import { sameData } from "./same-data.ts";

/** Whether two values are equal at every depth. */
export const isSame = <T>(a: T, b: T): boolean => sameData(a, b);

/** Whether `recover` returns. It throws for invalid settings, and for a malformed disk. */
export function canRecover(config: KernelConfig, disk: Durable): boolean {
  try {
    recover(config, disk);
    return true;
  } catch {
    return false;
  }
}

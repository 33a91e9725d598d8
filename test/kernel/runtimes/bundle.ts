/** The workload and the kernel as one script, and the line that it prints in this process. */
import { buildSync } from "esbuild";
import { workload } from "./workload.ts";

export const SEED = 1;

export const expectedLine = (): string => JSON.stringify(workload(SEED));

export function bundle(): string {
  const contents = `import { workload } from "./workload.ts";
    console.log(JSON.stringify(workload(${SEED})));`;
  const { outputFiles } = buildSync({
    stdin: { contents, resolveDir: import.meta.dirname },
    bundle: true,
    format: "iife",
    platform: "neutral",
    write: false,
  });
  return outputFiles[0]?.text ?? "";
}

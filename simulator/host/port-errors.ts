/** The errors with which the simulator lets a send or a write fail. */
import { inspect } from "node:util";
import type { HostContext } from "./context.ts";

const MARK = "(injected by simulateHost)";
/** Half of the faults hit each call, and the others this share. */
const SHARE = 0.3;

/** The error of a call that a server makes now; null if the call works. */
export function portError(context: HostContext, id: string, port: "send" | "write"): Error | null {
  const { injector, count } = context;
  const active = injector.find(`${port}-error`, id);
  if (active === undefined) return null;
  const hitsAll = (active.fault.pick >> 4) % 2 === 0;
  if (!hitsAll && injector.prng(`errors of ${id}`)() >= SHARE) return null;
  count(`failed ${port}s`);
  return new Error(`the ${port} failed ${MARK}`);
}

/** A host may wrap such an error: as a `cause`, or by quoting its message. */
export function isPortError(error: unknown): boolean {
  return inspect(error, { depth: 8, breakLength: Number.POSITIVE_INFINITY }).includes(MARK);
}

/** `search.ts CHECKOUT NAME SEED SECONDS`: `--random` on one thread, for so many CPU seconds. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { AnyProtocol } from "../../model-checker/engine/auxiliary-state.ts";
import type * as Checker from "../../model-checker/protocol-check/random-check.ts";
import { BUGS, type BugName } from "./bugs.ts";

const [root = "", name, seed, limit] = process.argv.slice(2);
const entry = pathToFileURL(join(root, "model-checker/protocol-check/random-check.ts"));
const { checkRandomly, DEFAULT_STEPS }: typeof Checker = await import(entry.href);
const { protocol, bounds } = BUGS[name as BugName];
const start = process.cpuUsage();
const controller = new AbortController();

function seconds(): number {
  const { user, system } = process.cpuUsage(start);
  return (user + system) / 1e6;
}

const runs = { seed: Number(seed), runs: Number.POSITIVE_INFINITY, steps: DEFAULT_STEPS };
const { violation } = await checkRandomly(protocol as AnyProtocol, bounds, runs, {
  signal: controller.signal,
  onProgress: () => seconds() > Number(limit) && controller.abort(),
});
console.log(JSON.stringify(violation === null ? null : seconds()));

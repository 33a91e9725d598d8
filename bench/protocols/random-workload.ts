/** `random-workload.ts CHECKOUT`: the random runs of `--random`, on a plain model of Raft. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { AnyProtocol } from "../../model-checker/engine/auxiliary-state.ts";
import type * as Checker from "../../model-checker/protocol-check/random-check.ts";
import { RAFT_BOUNDS, raft } from "./raft.ts";

const [root = ""] = process.argv.slice(2);
const entry = pathToFileURL(join(root, "model-checker/protocol-check/random-check.ts"));
const { checkRandomly, DEFAULT_STEPS }: typeof Checker = await import(entry.href);
const start = process.cpuUsage();
const runs = { seed: 1, runs: 1000, steps: DEFAULT_STEPS };
const { verdict, steps } = await checkRandomly(raft as AnyProtocol, RAFT_BOUNDS, runs);
const { user, system } = process.cpuUsage(start);
const megabytes = process.resourceUsage().maxRSS / 1024;
console.log(JSON.stringify({ verdict, steps, seconds: (user + system) / 1e6, megabytes }));

/**
 * `npm run bench -- questions`: what one property of the user's costs in the scope `default`, for
 * each view. Each search has one thread and a process of its own.
 *
 *   VIEW...   only these views
 */
import { execFileSync } from "node:child_process";
import { tableLines } from "../cli/common/table.ts";
import {
  check,
  realKernel,
  scopeNamed,
  scopeOptions,
  withProperties,
} from "../model-checker/index.ts";
import type { Scope } from "../model-checker/raft/catalog/scopes.ts";
import { type Invariant, invariant } from "../spec/index.ts";

/** Each is true, so the search visits every state. */
const PROPERTIES: readonly Invariant[] = [
  invariant("server", "Short Logs", "", (_, { durable }) => durable.entries.length <= 3),
  invariant("cluster", "Few Leaders", "", (_, servers) => {
    return servers.filter(({ state }) => state?.role.kind === "leader").length <= 2;
  }),
  invariant("step", "Terms Rise", "", (_, it) => it.after.currentTerm >= it.before.currentTerm),
  invariant("pair", "Short Pairs", "", (_, a, b) => a.entries.length + b.entries.length <= 6),
  invariant("history", "Few Commits", "", (_, { committed }) => committed.length <= 3),
  invariant("server-history", "Commits Are Known", "", (_, { commitIndex }, { committed }) => {
    return commitIndex <= committed.length;
  }),
];
const NONE = "none";

async function costOf(view: string): Promise<{ states: number; seconds: number }> {
  const own = PROPERTIES.filter(({ over }) => over === view);
  if (own.length === 0 && view !== NONE) throw new Error(`there is no view ${view}`);
  const kernel = view === NONE ? realKernel : withProperties(realKernel, own);
  const before = process.cpuUsage();
  const options = scopeOptions(scopeNamed("default") as Scope);
  const { verdict, distinct } = await check({ ...options, kernel, threads: 1 });
  if (verdict !== "exhausted") throw new Error(`the search ended as ${verdict}`);
  const { user, system } = process.cpuUsage(before);
  return { states: distinct, seconds: (user + system) / 1e6 };
}

const [first, ...rest] = process.argv.slice(2);
if (first === "--one") console.log(JSON.stringify(await costOf(rest[0] ?? NONE)));
else {
  const views = [
    NONE,
    ...(first === undefined ? PROPERTIES.map((it) => it.over) : [first, ...rest]),
  ];
  const costs = views.map((view): Awaited<ReturnType<typeof costOf>> => {
    const words = [import.meta.filename, "--one", view];
    return JSON.parse(execFileSync(process.execPath, words, { encoding: "utf8" }));
  });
  const rows = costs.map(({ states, seconds }, at) => [
    views[at] as string,
    states.toLocaleString("en-US"),
    seconds.toFixed(1),
    (seconds / (costs[0]?.seconds ?? seconds)).toFixed(2),
  ]);
  const head = ["view", "states", "CPU seconds", "times none"];
  console.log(tableLines([head, ...rows], { words: 1, isIndented: true }).join("\n"));
}

/** Real runs meet what the contract assumes, and keep what it claims. */
import { expect, it } from "vitest";
import { type Event, type KernelConfig, recover, type State, step } from "../../../kernel/index.ts";
import { bugNamed } from "../../../model-checker/raft/bugs/index.ts";
import { kernelWith } from "../../../model-checker/raft/bugs/load.ts";
import { check } from "../../../model-checker/raft/check/check.ts";
import { scopeOptions } from "../../../model-checker/raft/check/scope-options.ts";
import { realKernel } from "../../../model-checker/raft/model/kernel.ts";
import { scopeNamed } from "../../../model-checker/raft/model/scopes.ts";
import { allFaults, drawPlan } from "../../../simulator/plan.ts";
import { runPlan } from "../../../simulator/run.ts";
import { brokenClauses, leastPast, unmetAssumptions } from "../../../spec/contract/evaluate.ts";
import type { Past } from "../../../spec/contract/terms.ts";
import { counter } from "../../simulator/machines.ts";

type PastOf = (config: KernelConfig, s: State, event: Event) => Past;

/** `subject`, and the clauses that were false in its steps. */
function watched(subject: typeof step, pastOf: PastOf) {
  const seen = { steps: 0, kinds: new Set<string>(), falseClauses: new Set<string>() };
  const judged: typeof step = (config, s, event) => {
    const given = { config, s, event, past: pastOf(config, s, event) };
    const result = subject(config, s, event);
    const broken = brokenClauses({ ...given, n: result.state }, result.effects);
    for (const name of [...unmetAssumptions(given), ...broken]) seen.falseClauses.add(name);
    seen.steps += 1;
    seen.kinds.add(event.kind === "message" ? event.message.kind : event.kind);
    return result;
  };
  return { step: judged, seen };
}

/** A simulated cluster, judged by what its servers have really asked to store and to send. */
function simulated(subject: typeof step, seed: number) {
  const [stored, votes] = [new Map<string, number>(), new Set<string>()];
  const store = (id: string, term: number, index: number) =>
    stored.set(`${id} ${term}`, Math.max(index, stored.get(`${id} ${term}`) ?? 0));
  const recording: typeof step = (config, s, event) => {
    const result = subject(config, s, event);
    for (const it of result.effects) {
      if (it.kind === "persist") votes.add(`${config.id} ${it.currentTerm} ${it.votedFor}`);
      if (it.kind === "persist") store(config.id, it.lastTerm, it.lastIndex);
      if (it.kind !== "send" || it.message.kind !== "append-entries-accepted") continue;
      store(config.id, it.message.term, it.message.matchIndex);
    }
    return result;
  };
  const { step, seen } = watched(recording, ({ id: self }) => ({
    stored: (id, term) => stored.get(`${id} ${term}`) ?? 0,
    voted: (id, term) => votes.has(`${id} ${term} ${self}`),
  }));
  const settings = { servers: 3, clients: 3, commands: ["up"], length: 40, faults: allFaults };
  const bugs = { kernel: { step, recover } };
  return { ...seen, ...runPlan({ machine: counter, bugs }, drawPlan(settings, seed)) };
}

it("the host keeps the contract in simulations with all faults", () => {
  const runs = [1, 2, 3, 4].map((seed) => simulated(step, seed));
  expect(runs.flatMap((it) => [...it.falseClauses])).toEqual([]);
  expect(runs.map((it) => it.finding)).toEqual([null, null, null, null]);
  expect(new Set(runs.flatMap((it) => [...it.kinds])).size).toBeGreaterThan(15);
});

it("a simulation shows a kernel that breaks it", async () => {
  const kernel = await kernelWith(bugNamed("acknowledge-before-durable"));
  expect(simulated(kernel.step, 1).falseClauses).toContain("acknowledgementIsTrue");
});

it("every step of the model checker keeps it", async () => {
  const { step: judged, seen } = watched(step, leastPast);
  const options = scopeOptions(scopeNamed("stale-answers") as never);
  const result = await check({
    ...options,
    conform: false,
    kernel: { ...realKernel, step: judged },
  });
  expect([result.verdict, [...seen.falseClauses]]).toEqual(["exhausted", []]);
  expect(seen.steps).toBeGreaterThan(200);
});

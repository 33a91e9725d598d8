/** The work of the parts of the explicit-state search, each on one thread. */
import type { AnyProtocol } from "../../model-checker/engine/auxiliary-state.ts";
import { exactCount } from "../../model-checker/protocol/exact-count.ts";
import type { Bug } from "../../model-checker/raft/bugs/bug.ts";
import { checkCanary } from "../../model-checker/raft/bugs/canary.ts";
import { check } from "../../model-checker/raft/check/check.ts";
import type { CheckOptions, CheckResult } from "../../model-checker/raft/check/result.ts";
import { scopeOptions } from "../../model-checker/raft/check/scope-options.ts";
import {
  clusterProtocol,
  networkBounds,
  violatedProperty,
} from "../../model-checker/raft/model/cluster-protocol.ts";
import type { Scope } from "../../model-checker/raft/model/scopes.ts";
import { initialWorld } from "../../model-checker/raft/model/world.ts";
import { replay } from "../../model-checker/raft/trace/replay.ts";
import { shrink } from "../../model-checker/raft/trace/shrink.ts";
import { formatTrace, traceOf } from "../../model-checker/raft/trace/trace.ts";
import { counted } from "../../text/format.ts";
import { conformanceOf } from "../check/run-check.ts";
import { kernelFor } from "../check/seeded-bugs.ts";
import { grouped, statesText } from "../common/progress.ts";
import { type Outcome, outcome } from "./part.ts";

/** Every scope looks for these, so that scopes can be compared. Only its witnesses are required. */
export const COMMON_SITUATIONS = {
  Ack: "command acknowledged",
  Compete: "commands compete for an index",
  Inherit: "inherited command committed",
  Truncate: "command overwritten",
  Restart: "restart with a command",
} as const;

/** Without the bisimulation quotient, so that a count is one of real states. */
async function optionsOf(scope: Scope, bug: Bug | null): Promise<CheckOptions> {
  return { ...scopeOptions(scope), kernel: await kernelFor(bug?.name), threads: 1, reduce: false };
}

export async function checkScope(scope: Scope, bug: Bug | null): Promise<Outcome> {
  const options = await optionsOf(scope, bug);
  const { witnesses: required = [] } = scope;
  const optional: string[] = Object.values(COMMON_SITUATIONS).filter(
    (it) => !required.includes(it),
  );
  const result = await check({ ...options, witnesses: [...required, ...optional] });
  if (result.verdict !== "exhausted") return unfinished(result, options, bug);
  const { distinct, unreached, conformance, properties, cutOff } = result;
  const missed = unreached.filter((name) => !optional.includes(name));
  const always = properties.filter(({ kind }) => kind === "always").map(({ name }) => name);
  const holds = `${always.length} properties hold in all ${statesText(distinct)}`;
  const steps = conformance && `, and ${grouped(conformance.conforming)} local transitions conform`;
  const more = {
    findings: {
      Reached: result.witnesses.filter((name) => !unreached.includes(name)),
      "Not reached": missed,
      "Neither required nor reached": unreached.filter((name) => optional.includes(name)),
      "States in which a bound cut a step off": Object.entries(cutOff ?? {})
        .filter(([, states]) => states > 0)
        .map(([bound, states]) => `${bound}: ${grouped(states)}`),
      Properties: always,
    },
    figures: { states: distinct, expectedCollisions: result.expectedCollisions },
  };
  if (missed.length === 0) return outcome("passed", `${holds}${steps ?? ""}.`, more);
  return outcome("failed", `${holds}, but this never happened: ${missed.join(", ")}.`, more);
}

/** The outcome of a search that met a limit or a violation. The counterexample must replay. */
async function unfinished(
  { trace, stoppedBy, distinct }: CheckResult,
  { kernel }: CheckOptions,
  bug: Bug | null,
): Promise<Outcome> {
  if (trace === null) {
    return outcome("inconclusive", `Met a limit (${stoppedBy}) after ${statesText(distinct)}.`);
  }
  const conformance = await conformanceOf(trace);
  const short = shrink(trace, kernel, conformance);
  const replayed = replay(traceOf(short), kernel, conformance);
  if (!replayed.ok) throw new Error(`the counterexample does not replay: ${replayed.why}`);
  const length = counted(short.schedule.length, "action");
  const why = replayed.explanation?.sentence ?? "";
  return outcome("failed", `Violated: ${short.property}, by ${length}. ${why}`.trim(), {
    output: formatTrace(traceOf(bug === null ? short : { ...short, bug: bug.name })),
  });
}

export async function checkCanaries(scope: Scope): Promise<Outcome> {
  const options = await optionsOf(scope, null);
  const { canaries = [] } = scope;
  const [caught, missed, undecided]: [string[], string[], string[]] = [[], [], []];
  for (const bug of canaries) {
    const { trace, prefix, verdict } = await checkCanary(options, bug);
    // A violation within the prefix says nothing about the search.
    if (trace !== null && trace.schedule.length > prefix) caught.push(`${bug}: ${trace.property}`);
    else (verdict === "limit" ? undecided : missed).push(bug);
  }
  const isOpen = undecided.length > 0 || canaries.length === 0;
  const result = missed.length > 0 ? "failed" : isOpen ? "inconclusive" : "passed";
  return outcome(result, `Caught ${caught.length} of ${canaries.length}.`, {
    findings: { Caught: caught, "Not caught": missed, "Stopped at a limit": undecided },
    figures: { canaries: canaries.length, caught: caught.length },
  });
}

/** For a scope without a prefix. */
export async function countTwice(
  scope: Scope,
  bug: Bug | null,
  count = exactCount,
): Promise<Outcome> {
  const options = { ...(await optionsOf(scope, bug)), conform: false };
  const engine = await check(options);
  if (engine.verdict !== "exhausted") return unfinished(engine, options, bug);
  const protocol = clusterProtocol(initialWorld(scope.bounds, options.kernel)) as AnyProtocol;
  const { distinct, violated } = count(protocol, networkBounds(scope.bounds));
  const more = { figures: { engine: engine.distinct, second: distinct } };
  if (violated !== null) {
    const summary = `Only the second search finds a violation, of ${violatedProperty(violated)}.`;
    return outcome("failed", summary, more);
  }
  if (distinct === engine.distinct) {
    return outcome("passed", `Both searches count ${statesText(distinct)}.`, more);
  }
  const counts = `${statesText(engine.distinct)}, the second search ${grouped(distinct)}`;
  return outcome("failed", `The engine counts ${counts}.`, more);
}

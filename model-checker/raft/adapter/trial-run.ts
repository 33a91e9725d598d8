/**
 * Tests an adapter before a check, in a run with one candidate and no fault. After faults, a
 * library with a bug may show almost any view. In this run, some can only be the adapter's mistake.
 */
import { isEqual } from "../../search/canonical.ts";
import type { Input } from "./actions.ts";
import { assertBatchAgrees } from "./batches.ts";
import { isEnabled, type Setup } from "./bounds.ts";
import { COUNT_FROM_ONE, impossibleView } from "./impossible-views.ts";
import { LiveCluster } from "./live-cluster.ts";
import type { LiveRun } from "./live-run.ts";
import { assertReproducible } from "./replay.ts";
import type { AdapterResult } from "./result.ts";
import { lastIndexOf } from "./views.ts";
import { type Adapter, AdapterError, type Outcome, type View, type WireEvent } from "./wire.ts";

const CANDIDATE = "n1";
/** After each input, for each server. */
const MAX_DELIVERIES = 10;

/** What one server got and replied. The first outcome is that of its start. */
interface Transcript {
  readonly events: WireEvent[];
  readonly outcomes: Outcome[];
}

/**
 * Returns the run, which may violate a property: see `withTrial`. `usesBatches`: whether the check
 * will send several events in a request.
 * @throws AdapterError that names the mistake.
 */
export function tryAdapter(adapter: Adapter, setup: Setup, usesBatches: boolean): LiveRun {
  const transcripts = new Map<string, Transcript>();
  const run = trialRun(adapter, setup, transcripts);
  assertForgetsMessages(transcripts.get(CANDIDATE)?.outcomes ?? []);
  for (const [server, { events, outcomes }] of transcripts) {
    for (const { view } of outcomes) {
      const why = whyImpossible(view, outcomes[0]?.view ?? view);
      if (why !== null) throw impossibleView(server, why, view);
    }
    for (let length = 1; usesBatches && length <= events.length; length++) {
      assertBatchAgrees(adapter, setup, server, events.slice(0, length));
    }
  }
  return run;
}

const BEYOND_BOUNDS = "This run tries the adapter before the check, and may exceed the bounds";

/**
 * A check may miss what the trial has found, because its bounds are smaller or its runs are few. It
 * must not pass then. If it has a counterexample of its own, that is the shorter one.
 */
export function withTrial(result: AdapterResult, adapter: Adapter, trial: LiveRun): AdapterResult {
  const { violation } = trial;
  if (violation === null || result.counterexample !== null) return result;
  // After an interrupt, the adapter may be gone.
  if (result.stoppedBy !== "interrupted") assertReproducible(adapter, trial);
  const explanation = `${violation.explanation}. ${BEYOND_BOUNDS}`;
  const counterexample = { ...trial, violation: { ...violation, explanation } };
  return { ...result, verdict: "violated", stoppedBy: null, counterexample, gaps: [] };
}

/** Adds what each server gets and replies to `transcripts`. */
function trialRun(adapter: Adapter, setup: Setup, transcripts: Map<string, Transcript>): LiveRun {
  const ask: Adapter["ask"] = (request) => {
    const reply = adapter.ask(request);
    if ("panic" in reply) return reply;
    const transcript = transcripts.get(request.server) ?? { events: [], outcomes: [] };
    transcript.events.push(...request.events);
    transcript.outcomes.push(reply);
    transcripts.set(request.server, transcript);
    return reply;
  };
  const cluster = new LiveCluster({ ask }, setup);
  for (const input of inputsOf(setup)) {
    if (cluster.violation !== null) break;
    if (!isEnabled(input, cluster.views.get(CANDIDATE) as View)) continue;
    cluster.take({ kind: "input", name: CANDIDATE, input });
    for (let i = 0; i < MAX_DELIVERIES * setup.servers && cluster.violation === null; i++) {
      const [packet] = cluster.packets;
      if (packet !== undefined) cluster.take({ kind: "deliver", ...packet });
    }
  }
  return cluster.run;
}

function inputsOf({ supports }: Setup): readonly Input[] {
  return [
    { kind: "timeout" },
    { kind: "propose", command: "c1" },
    ...(supports.includes("read") ? [{ kind: "read", read: "r1" } as const] : []),
    { kind: "propose", command: "c2" },
    ...(supports.includes("heartbeat") ? [{ kind: "heartbeat" } as const] : []),
    ...(supports.includes("snapshot") ? [{ kind: "snapshot" } as const] : []),
  ];
}

function whyImpossible(view: View, first: View): string | null {
  const { role, commit, log, term, applied, snapshot } = view;
  if (role === "leader" && commit > lastIndexOf(view)) {
    return `a commit index beyond its log, as the only leader. ${COUNT_FROM_ONE}`;
  }
  if (snapshot?.index) return null;
  if (log.slice(first.log.length).some((entry) => entry.term > term)) {
    return "an entry of a term beyond its own, in a run without a fault";
  }
  if (applied.length > 0 && log.length > 0 && log.every(({ command }) => command === null)) {
    return (
      `the applied command "${applied[0]}", but no command in its log, in a run without a fault. ` +
      "A command is the string of a proposal, and null only in the library's own entries"
    );
  }
  const committed = log.slice(0, commit).filter(({ command }) => command !== null);
  if (first.log.length <= first.commit || applied.length <= committed.length) return null;
  return `applied commands beyond its commit index, and a log when it starts. ${COUNT_FROM_ONE}`;
}

/** No leader asks for votes at every event. */
function assertForgetsMessages(outcomes: readonly Outcome[]): void {
  const [first, ...later] = outcomes.slice(outcomes.findIndex(({ sent }) => sent.length > 0));
  const isRepeated = later.every(({ sent }) => sent.some((it) => isEqual(it, first?.sent[0])));
  if (!isRepeated || later.filter(({ view }) => view.role === "leader").length < 3) return;
  throw new AdapterError(
    `"sent" must hold the messages of the last event only, but each reply of ${CANDIDATE} ` +
      `repeats its first "${first?.sent[0]?.message.kind}"`,
  );
}

/**
 * The argument on paper, tried in Node: real clusters meet the premises of the lemmas. So the proof
 * is about their runs, and does not hold for want of any.
 */
import { expect, it } from "vitest";
import * as core from "../../../host/index.ts";
import {
  type Durable,
  type Effect,
  recover,
  type State,
  type Timer,
} from "../../../kernel/index.ts";
import { type Books, callOf, type Input, ticketsOf } from "../../../spec/clients/books.ts";
import { isAsked, makesSettings, starts, takes } from "../../../spec/clients/host-lemmas.ts";
import * as joints from "../../../spec/clients/joints.ts";
import type { CommittedLog, Life, Resets } from "../../../spec/clients/life.ts";
import type { Proposed } from "../../../spec/clients/theorem.ts";
import { tryLemma } from "../../../spec/clients/words.ts";
import { last } from "../../../spec/contract/terms.ts";
import { randomRun } from "../../host/random-run.ts";

interface Recorded {
  readonly input: Input;
  readonly clock: core.Clock;
  readonly result: core.HostResult<unknown, unknown>;
  /** How many entries were committed anywhere before the call. */
  readonly committed: number;
}

interface Process {
  readonly settings: core.HostSettings;
  readonly disk: Durable;
  readonly clock: core.Clock;
  readonly calls: Recorded[];
}

/** The premises cost the square of a life's length at each call. */
const MOVES = 260;

function recorded(seed: number) {
  const processes: Process[] = [];
  const log: CommittedLog[number][] = [];
  const startHost: typeof core.startHost = (settings, disk, clock) => {
    processes.push({ settings, disk, clock, calls: [] });
    return core.startHost(settings, disk, clock);
  };
  const stepHost: typeof core.stepHost = (settings, host, input, clock) => {
    const result = core.stepHost(settings, host, input, clock);
    const { calls } = processes.find((it) => it.settings === settings)!;
    calls.push({ input, clock, result, committed: log.length });
    for (const effect of result.steps.flatMap((it) => it.effects)) {
      if (effect.kind !== "apply") continue;
      for (const { index, term, payload } of effect.entries)
        log[index - 1] ??= { term, value: payload };
    }
    return result;
  };
  randomRun({ ...core, startHost, stepHost }, seed, MOVES);
  return { processes, log };
}

function resetsOf(effects: readonly Effect[]): Resets {
  const resets: Record<Timer, number | null> = {
    lease: null,
    heartbeat: null,
    "minimum-election": null,
    election: null,
  };
  for (const it of effects) {
    if (it.kind !== "reset-timer") continue;
    resets[it.timer] = Math.max(resets[it.timer] ?? 0, it.atLeast ?? 0);
  }
  return resets;
}

function lifeOf(
  { settings, calls }: Process,
  first: State,
  log: CommittedLog,
  ticket: unknown,
): Life {
  const effects: Effect[] = [];
  const stored = [first];
  const steps: Life["steps"][number][] = [];
  const life = { effects, steps, stored, log, ticket };
  joints.lifeBegins(life, first);
  for (const { state, effects: own } of calls.flatMap((it) => it.result.steps)) {
    const write = own[0]?.kind === "persist" ? own[0] : null;
    joints.bounded(settings.config, state);
    joints.stepIsStored(stored.at(-1)!, steps.at(-1)?.state ?? first, state, write);
    for (const effect of own) {
      effects.push({ ...effect });
      stored.push(effect.kind === "persist" ? state : stored.at(-1)!);
      joints.effectIsGiven(life, effects.length - 1, effects.length - 1);
    }
    steps.push({ state, end: effects.length, resets: resetsOf(own) });
  }
  return life;
}

/** The step of `call` that has decided the proposal at `position`. */
function proposedIn(
  { result, committed }: Recorded,
  before: State,
  after: Books,
  position: number,
): Proposed {
  const states = [before, ...result.steps.map(({ state }) => state)];
  const singles = result.steps.filter(({ event }) => event.kind === "propose");
  const step = singles[position] ?? result.steps.at(-1)!;
  const s = states[result.steps.indexOf(step)]!;
  const { fate, index } = after.request;
  return {
    s,
    event: step.event,
    n: step.state,
    isRejected: fate === "rejected",
    offset: index - last(s) - 1,
    committed,
  };
}

/** Runs the lemmas along the life of `process`, until the request of `ticket` is answered. */
function follow(process: Process, log: CommittedLog, ticket: unknown): void {
  const settings = makesSettings(process.settings, true);
  const { id } = settings.config;
  const recovered = recover(settings.config, process.disk);
  const life = lifeOf(process, recovered.state, log, ticket);
  const resets = resetsOf(recovered.effects);
  let { host, books } = starts(life, settings, process.disk, recovered, resets, process.clock);
  let proposed: Proposed | undefined;
  let committed = 0;
  for (const call of process.calls) {
    const { input, clock, result } = call;
    const before = books.state;
    ({ host, books } = takes(life, settings, books, host, input, clock));
    isAsked(life, settings, books, host, clock.now);
    const { position } = callOf(life, input);
    if (position >= 0) committed = call.committed;
    if (position >= 0 && input.kind.startsWith("propose"))
      proposed = proposedIn(call, before, books, position);
    if (!books.request.isAnswered) continue;
    const open = { ...books, request: { ...books.request, isAnswered: false } };
    if (proposed) joints.proposalIsAnswered(life, id, open, proposed, input, result.answers);
    if (open.request.kind === "read")
      joints.readIsAnswered(life, id, open, committed, input, result.answers);
    return;
  }
  throw new Error("the books have missed the answer");
}

it("each kind of answer of real clusters comes from a life that meets the premises", () => {
  const followed = new Set<string>();
  // Runs with even seeds have leases.
  for (let seed = 0; seed < 120; seed++) {
    const { processes, log } = recorded(seed);
    for (const process of processes) {
      for (const { kind, ticket } of process.calls.flatMap((it) => it.result.answers)) {
        const { input } = process.calls.find((it) => ticketsOf(it.input).includes(ticket))!;
        const name = `${input.kind} ${kind}`;
        if (followed.has(name)) continue;
        followed.add(name);
        const trial = tryLemma(() => follow(process, log, ticket));
        expect(trial, `${name}, seed ${seed}`).toMatchObject({ unmet: [], broken: [] });
        expect(trial.reached).toContain(kind);
      }
    }
  }
  expect([...followed].sort()).toMatchInlineSnapshot(`
    [
      "propose applied",
      "propose displaced",
      "propose rejected",
      "propose unknown",
      "propose-configuration done",
      "propose-configuration rejected",
      "propose-configuration unknown",
      "read readable",
      "read rejected",
      "read unknown",
      "transfer-leadership done",
      "transfer-leadership rejected",
      "transfer-leadership unknown",
    ]
  `);
});

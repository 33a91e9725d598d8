/**
 * The lemmas of `host/`, tried in Node: real clusters meet their premises. So the proof is about
 * their runs, and does not hold for want of any.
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
import { type Input, ticketsOf } from "../../../spec/contract/host/books.ts";
import { isAsked, makesSettings, starts, takes } from "../../../spec/contract/host/host-lemmas.ts";
import type { CommittedLog, Life, Resets } from "../../../spec/contract/host/life.ts";
import { tryLemma } from "../../../spec/contract/lemmas/words.ts";
import { randomRun } from "../../host/random-run.ts";

interface Recorded {
  readonly input: Input;
  readonly clock: core.Clock;
  readonly result: core.HostResult<unknown, unknown>;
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
    calls.push({ input, clock, result });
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

function lifeOf({ calls }: Process, first: State, log: CommittedLog, ticket: unknown): Life {
  const effects: Effect[] = [];
  const stored = [first];
  const steps: Life["steps"][number][] = [];
  for (const { state, effects: own } of calls.flatMap((it) => it.result.steps)) {
    for (const effect of own) {
      effects.push({ ...effect });
      stored.push(effect.kind === "persist" ? state : stored.at(-1)!);
    }
    steps.push({ state, end: effects.length, resets: resetsOf(own) });
  }
  return { effects, steps, stored, log, ticket };
}

/** Runs the lemmas along the life of `process`, until the request of `ticket` is answered. */
function follow(process: Process, log: CommittedLog, ticket: unknown): void {
  const settings = makesSettings(process.settings, true);
  const recovered = recover(settings.config, process.disk);
  const life = lifeOf(process, recovered.state, log, ticket);
  const resets = resetsOf(recovered.effects);
  let { host, books } = starts(life, settings, process.disk, recovered, resets, process.clock);
  for (const { input, clock } of process.calls) {
    ({ host, books } = takes(life, settings, books, host, input, clock));
    isAsked(life, settings, books, host, clock.now);
    if (books.request.isAnswered) return;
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

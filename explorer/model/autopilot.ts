/**
 * Lets time pass. A story goes on as written, and stops where a property breaks. After its end,
 * timers run down and messages arrive by themselves, as the kernel's `reset-timer` effects say. The
 * visitor does the damage.
 */
import { signal } from "@preact/signals";
import type { Action } from "../../model-checker/raft/model/world.ts";
import { textOf } from "../../model-checker/search/canonical.ts";
import { core, type Moment, newlyBroken } from "./run.ts";
import {
  act,
  at,
  firstBreach,
  forks,
  go,
  isFirstSight,
  moment,
  run,
  telling,
  world,
} from "./store.ts";

/** In milliseconds, some thirty times slower than a real cluster. */
const PACE = {
  story: 1000,
  /** For each letter that there is to read. */
  letter: 22,
  election: [6000, 12000],
  /** Timers have run for so long when play begins: nobody waits long for the first one. */
  early: 4500,
  heartbeat: 2800,
  latency: [450, 1100],
} as const;

export interface Timer {
  readonly due: number;
  readonly length: number;
}

export const isPlaying = signal(false);
/** When each server's election timer runs out. */
export const timers = signal<Readonly<Record<string, Timer>>>({});

const heartbeats = new Map<string, number>();
const arrivals = new Map<string, number>();
let nextStep = 0;
let seen = -1;
/** `forks` when play began: who leaves a story decides what comes next, and time stands still. */
let forked = 0;

const between = ([least, most]: readonly [number, number]): number =>
  least + Math.random() * (most - least);

function startTimer(id: string, now: number): void {
  const length = between(PACE.election);
  timers.value = { ...timers.value, [id]: { due: now + length, length } };
}

/** Starts, or stops if it runs. */
export function play(): void {
  isPlaying.value = !isPlaying.value;
  if (!isPlaying.value) return;
  const now = performance.now();
  timers.value = {};
  heartbeats.clear();
  arrivals.clear();
  seen = -1;
  forked = forks.value;
  nextStep = now + readingTime();
  requestAnimationFrame(tick);
}

/** How long a moment stays: as long as what is new to read needs. */
function readingTime(): number {
  const { note, rule, news } = moment.value;
  const { moments, opening } = run.value;
  const isNew = note !== null || at.value === opening;
  // A rule is read once. The first sight is short, and its bug says more than the rules.
  const earlier = moments.slice(opening + 1, at.value);
  const isKnown = isFirstSight.value || earlier.some((it) => it.rule === rule);
  const rest = [...news, isKnown ? "" : rule?.says].join(" ");
  return PACE.story + PACE.letter * ((isNew ? telling.value.length : 0) + rest.length);
}

function tick(now: number): void {
  if (forks.value !== forked) isPlaying.value = false;
  if (!isPlaying.value) return;
  const before = at.value;
  const last = run.value.moments.length - 1;
  if (before < last) {
    if (now >= nextStep) {
      go(before + 1);
      nextStep = now + readingTime();
    }
  } else {
    observe(now);
    const due = nextDue(now);
    if (due !== null) act(due);
  }
  const isEnd = before < last && at.value === last;
  if (isEnd || (at.value > before && breaksAnew(at.value))) isPlaying.value = false;
  requestAnimationFrame(tick);
}

/** Whether something breaks here first: anything at all, or a safety property of the thesis. */
function breaksAnew(position: number): boolean {
  if (firstBreach.value === position) return true;
  const { moments } = run.value;
  return newlyBroken(moments[position] as Moment, moments[position - 1]).some(({ name }) =>
    core.some((it) => it.name === name),
  );
}

/** Takes note of what the last step started, stopped and sent. */
function observe(now: number): void {
  if (seen === at.value) return;
  seen = at.value;
  for (const { config, effects } of moment.value.outcome.steps) {
    for (const effect of effects) {
      if (effect.kind !== "reset-timer") continue;
      if (effect.timer === "election") startTimer(config.id, now);
      if (effect.timer === "heartbeat") heartbeats.set(config.id, now + PACE.heartbeat);
    }
  }
  for (const process of world.value.processes) {
    if (process.kind === "up" && timers.value[process.id] === undefined) {
      startTimer(process.id, now - PACE.early);
    }
    const isLeader = process.kind === "up" && process.state.role.kind === "leader";
    if (!isLeader) heartbeats.delete(process.id);
    else if (!heartbeats.has(process.id)) heartbeats.set(process.id, now + PACE.heartbeat);
  }
  for (const { message } of moment.value.flights) {
    if (!arrivals.has(textOf(message))) arrivals.set(textOf(message), now + between(PACE.latency));
  }
}

function nextDue(now: number): Action | null {
  for (const { message } of moment.value.flights) {
    if ((arrivals.get(textOf(message)) ?? now) > now) continue;
    arrivals.delete(textOf(message));
    const receiver = world.value.processes.find(({ id }) => id === message.to);
    return { kind: receiver?.kind === "up" ? "deliver" : "drop", message };
  }
  for (const process of world.value.processes) {
    if (process.kind === "down") continue;
    const { id, state } = process;
    if (state.role.kind === "leader") {
      if ((heartbeats.get(id) ?? now) > now) continue;
      heartbeats.set(id, now + PACE.heartbeat);
      return { kind: "heartbeat", server: id };
    }
    if ((timers.value[id]?.due ?? Number.POSITIVE_INFINITY) > now) continue;
    startTimer(id, now);
    return { kind: "timeout", server: id };
  }
  return null;
}

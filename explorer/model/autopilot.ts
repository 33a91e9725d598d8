/**
 * Playback. A run plays as written, and pauses at a violation and at its end. If playback begins at
 * the end, timers expire and messages arrive by themselves, as the kernel's `reset-timer` effects
 * direct. Only the user injects faults.
 */
import { signal } from "@preact/signals";
import type { Action } from "../../model-checker/raft/model/world.ts";
import { textOf } from "../../model-checker/search/canonical.ts";
import { coreProperties, type Frame, newlyBroken } from "./run.ts";
import {
  act,
  at,
  firstViolationAt,
  frame,
  go,
  isIntro,
  isPlaying,
  narration,
  run,
  world,
} from "./store.ts";

/** In milliseconds, some thirty times slower than a real cluster. */
const PACE = {
  story: 1000,
  /** For each letter that there is to read. */
  letter: 22,
  election: [6000, 12000],
  /** A head start for the timers, so that the first election comes soon. */
  early: 4500,
  heartbeat: 2800,
  latency: [450, 1100],
} as const;

export interface Timer {
  readonly due: number;
  readonly length: number;
}

/** When each server's election timer runs out. */
export const timers = signal<Readonly<Record<string, Timer>>>({});

const heartbeats = new Map<string, number>();
const arrivals = new Map<string, number>();
let nextStep = 0;
let seen = -1;
/** Whether playback began at the end of the run. Any other playback stops there. */
let isFree = false;
let request = 0;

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
  isFree = at.value === run.value.frames.length - 1;
  nextStep = now + readingTime();
  cancelAnimationFrame(request);
  request = requestAnimationFrame(tick);
}

/** Plays the steps that the run has after the current one, and adds none. */
export function playRest(): void {
  if (!isPlaying.value && at.value < run.value.frames.length - 1) play();
}

/** How long a frame stays on screen: the time to read its new text. */
function readingTime(): number {
  const { note, rule, summary } = frame.value;
  const { frames, opening } = run.value;
  const isNew = note !== null || at.value === opening;
  // A rule counts once. The intro is kept short, so there rules do not count.
  const earlier = frames.slice(opening + 1, at.value);
  const isKnown = isIntro.value || earlier.some((it) => it.rule === rule);
  const rest = [...summary, isKnown ? "" : rule?.says].join(" ");
  return PACE.story + PACE.letter * ((isNew ? narration.value.length : 0) + rest.length);
}

function tick(now: number): void {
  const before = at.value;
  const last = run.value.frames.length - 1;
  // The user has gone to the end of what was playing, or has gone back from free play.
  if (isFree !== (before === last)) isPlaying.value = false;
  if (!isPlaying.value) return;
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
  if (at.value > before && hasNewViolation(at.value)) isPlaying.value = false;
  request = requestAnimationFrame(tick);
}

/** Whether this frame has the first violation, or a new one of a core safety property. */
function hasNewViolation(position: number): boolean {
  if (firstViolationAt.value === position) return true;
  const { frames } = run.value;
  return newlyBroken(frames[position] as Frame, frames[position - 1]).some(({ name }) =>
    coreProperties.some((it) => it.name === name),
  );
}

/** Schedules the timers and messages of the last step. */
function observe(now: number): void {
  if (seen === at.value) return;
  seen = at.value;
  for (const { config, effects } of frame.value.outcome.steps) {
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
  for (const { message } of frame.value.flights) {
    if (!arrivals.has(textOf(message))) arrivals.set(textOf(message), now + between(PACE.latency));
  }
}

function nextDue(now: number): Action | null {
  for (const { message } of frame.value.flights) {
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

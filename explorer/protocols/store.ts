/** What the page shows of a protocol: one game, and where in it the visitor stands. */
import { computed, signal } from "@preact/signals";
import { startWorker } from "../model/worker.ts";
import { begin, type Game, type Moment, type Option, optionsAfter, replayed } from "./game.ts";
import { OWN } from "./own.ts";
import type { ProtocolReport, ProtocolSearchRequest } from "./search.ts";

/** Milliseconds for each step of a counterexample. */
const PACE = 1500;

const FIRST = "two-phase-commit";

export const game = signal<Game>(begin(FIRST) as Game);
export const at = signal(0);
/** What the last check of this protocol says. */
export const report = signal<ProtocolReport | null>(null);
export const isPlaying = signal(false);
/** What is wrong with the address that the visitor came with, in a sentence. */
export const remark = signal<string | null>(null);

export const moment = computed(() => game.value.moments[at.value] as Moment);
export const options = computed(() => optionsAfter(game.value, moment.value));

/** Where the visitor's own protocol is served, or undefined. */
export const ownUrl = globalThis.document?.documentElement.dataset["own"] || undefined;

let player: ReturnType<typeof setInterval> | undefined;
let worker: Worker | undefined;

export function show(next: Game, position: number): void {
  if (next.name !== game.value.name) {
    stopCheck();
    report.value = null;
  }
  game.value = next;
  go(position);
}

export function go(position: number): void {
  at.value = Math.max(0, Math.min(game.value.moments.length - 1, position));
}

/** Lets `option` happen now. What was to come is forgotten, unless it is just this. */
export function choose(option: Option): void {
  const { moments } = game.value;
  if (moments[at.value + 1]?.choice !== option.choice) {
    game.value = { ...game.value, moments: [...moments.slice(0, at.value + 1), option] };
  }
  go(at.value + 1);
}

/** Goes on step by step to the end, or stops if it does so already. */
export function play(): void {
  clearInterval(player);
  isPlaying.value = !isPlaying.value && at.value < game.value.moments.length - 1;
  if (!isPlaying.value) return;
  player = setInterval(() => {
    go(at.value + 1);
    if (at.value === game.value.moments.length - 1) play();
  }, PACE);
}

/** Tries every order of events in a worker. A counterexample becomes the game. */
export function checkAll(): void {
  stopCheck();
  const from = game.value;
  report.value = { kind: "progress", distinct: 0, seconds: 0 };
  worker = startWorker();
  worker.onerror = ({ message }) => {
    stopCheck();
    report.value = { kind: "failed", why: message || "the browser allows this page no worker" };
  };
  worker.onmessage = ({ data }: MessageEvent<ProtocolReport>) => {
    report.value = data;
    if (data.kind !== "progress") stopCheck();
    if (data.kind !== "found") return;
    show(replayed(from, data.actions), 0);
    if (!isPlaying.value) play();
  };
  const own =
    from.name === OWN && ownUrl !== undefined ? new URL(ownUrl, location.href).href : undefined;
  worker.postMessage({ name: from.name, own } satisfies ProtocolSearchRequest);
}

/** Ends a check that runs. */
export function stopCheck(): void {
  worker?.terminate();
  worker = undefined;
  if (report.value?.kind === "progress") report.value = null;
}

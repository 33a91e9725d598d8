/** The answers to reads. All that wait share the next ReadIndex round (thesis §6.4). */
import type { Effect, LogIndex, RejectEffect } from "../kernel/index.ts";
import { appendAll, type Vector } from "../kernel/vector.ts";
import type { Answer, Settled } from "./inputs.ts";
import { allOf, countUpTo, emptyQueue, firstOf, sizeOf, withoutFirst } from "./queue.ts";

/** A read is queued, then asked, then confirmed. Each queue has its oldest read first. */
export interface Reads<T> {
  /**
   * Reads for the next round. They came after the running round began, so its index could miss a
   * write that was committed before they came.
   */
  readonly queued: Vector<T>;
  /** The reads of the running round. Empty if no round is running. */
  readonly asked: Vector<T>;
  /** Reads whose round has succeeded. Each waits until the state machine has applied `index`. */
  readonly confirmed: Vector<{ readonly index: LogIndex; readonly ticket: T }>;
  /** The name of the round in progress. */
  readonly round: string | null;
  /** How many rounds have begun since this start. It gives each round a new name. */
  readonly rounds: number;
}

export const noReads: Reads<never> = {
  queued: emptyQueue,
  asked: emptyQueue,
  confirmed: emptyQueue,
  round: null,
  rounds: 0,
};

export function addReads<T>(reads: Reads<T>, tickets: readonly T[]): Reads<T> {
  return { ...reads, queued: appendAll(reads.queued, tickets) };
}

export function needsRound<T>(reads: Reads<T>): boolean {
  return reads.round === null && sizeOf(reads.queued) > 0;
}

export function beginRound<T>(reads: Reads<T>, run: string): Reads<T> & { readonly round: string } {
  const { queued, confirmed } = reads;
  const rounds = reads.rounds + 1;
  return { queued: emptyQueue, asked: queued, confirmed, round: `${run}.${rounds}`, rounds };
}

type EndOfRound = Extract<Effect, { kind: "read-ready" }> | RejectEffect;

function ends(effect: Effect, round: string): effect is EndOfRound {
  return (effect.kind === "read-ready" || effect.kind === "reject") && effect.read === round;
}

/** Confirms or rejects the reads of the round, if one of these effects ends it. */
export function settleRound<T>(reads: Reads<T>, due: readonly Effect[]): Settled<Reads<T>, T> {
  const { round, asked, confirmed } = reads;
  const end = round === null ? undefined : due.find((it) => ends(it, round));
  if (end === undefined) return { waiting: reads, answers: [] };
  const waiting = { ...reads, asked: emptyQueue, round: null };
  if (end.kind === "reject") {
    const rejected = (ticket: T): Answer<T> => ({ kind: "rejected", ticket, rejection: end });
    return { waiting, answers: allOf(asked).map(rejected) };
  }
  const added = allOf(asked).map((ticket) => ({ index: end.index, ticket }));
  return { waiting: { ...waiting, confirmed: appendAll(confirmed, added) }, answers: [] };
}

export function hasConfirmed<T>(reads: Reads<T>): boolean {
  return sizeOf(reads.confirmed) > 0;
}

export function serveReads<T>(reads: Reads<T>, appliedIndex: LogIndex): Settled<Reads<T>, T> {
  if (!hasConfirmed(reads)) return { waiting: reads, answers: [] };
  const count = countUpTo(reads.confirmed, appliedIndex);
  const served = firstOf(reads.confirmed, count);
  return {
    waiting: { ...reads, confirmed: withoutFirst(reads.confirmed, count) },
    answers: served.map(({ ticket, index }) => ({ kind: "readable", ticket, index })),
  };
}

/** Ends the `count` oldest reads. The round goes on, because the kernel still has it. */
export function abandonReads<T>(reads: Reads<T>, count: number): Settled<Reads<T>, T> {
  const { confirmed, asked, queued } = reads;
  const total = Math.min(count, sizeOf(confirmed) + sizeOf(asked) + sizeOf(queued));
  const ofConfirmed = Math.min(total, sizeOf(confirmed));
  const ofAsked = Math.min(total - ofConfirmed, sizeOf(asked));
  const ofQueued = total - ofConfirmed - ofAsked;
  const tickets = [
    ...firstOf(confirmed, ofConfirmed).map((it) => it.ticket),
    ...firstOf(asked, ofAsked),
    ...firstOf(queued, ofQueued),
  ];
  const waiting = {
    ...reads,
    confirmed: withoutFirst(confirmed, ofConfirmed),
    asked: withoutFirst(asked, ofAsked),
    queued: withoutFirst(queued, ofQueued),
  };
  const answers = tickets.map(
    (ticket): Answer<T> => ({ kind: "unknown", ticket, reason: "abandoned" }),
  );
  return { waiting, answers };
}

/**
 * The tactics by which this proof learns what `host/` does. `prover/induction/host.ts` has them.
 * Each runs a part of `host-protocol.ts`: it shows the premises there, and learns the goals.
 */
import type { Clock, HostResult, HostSettings, HostState } from "../../../host/index.ts";
import type { Durable, Effect, Event, LogIndex, State } from "../../../kernel/index.ts";
import type { Books } from "../../contract/host/books.ts";
import type { Input, Ticket } from "../../statement/system-words.ts";
import type { Model } from "../tactics.ts";

/** All effects that the kernel has given to one process. The position of one is its *place*. */
export interface Life {
  readonly count: number;
  readonly effect: (place: number) => Effect;
  /** The state that the last write before this place stores. */
  readonly stored: (place: number) => State;
  /** How far the effects before this place take a state machine. */
  readonly applied: (place: number) => LogIndex;
  /** The turn of the inner cluster that gave an effect, and the place at which a turn ends. */
  readonly turn: (place: number) => number;
  readonly end: (turn: number) => number;
}

declare module "../tactics.ts" {
  interface Kinds {
    Settings: HostSettings;
    Clock: Clock;
    Input: Input;
    Host: HostState<Ticket>;
    Result: HostResult<Ticket, LogIndex>;
    Books: Books;
    Life: Life;
  }
}

/** The arguments of one call of `stepHost`. */
export interface Call {
  readonly settings: HostSettings;
  readonly host: HostState<Ticket>;
  readonly input: Input;
  readonly clock: Clock;
}

/**
 * What the contract of `host/` speaks of: the whole life of a process, the committed log of
 * `future` up to `length`, and one watched request.
 */
export interface Outlook {
  readonly life: Life;
  readonly future: Model;
  readonly length: LogIndex;
  readonly ticket: Ticket;
}

/** Learns what the contract demands of the effect at a place of the life. */
type OfEffect = (place: number) => void;

export declare function callReturns(call: Call): boolean;

/** How many steps of the kernel the call makes, and the event of each. */
export declare function stepsOf(call: Call): number;
export declare function eventOf(call: Call, step: number): Event;

/** Whether that event is the one in the call's input, and not one that `host/` has made. */
export declare function isPassedOn(call: Call, step: number): boolean;

/** The position of the watched ticket in the call's input, or -1. */
export declare function positionIn(call: Call, outlook: Outlook): number;

/** The place of the call's action at `position`, or -1 if the life does not have that action. */
export declare function placeOf(call: Call, outlook: Outlook, position: number): number;

/** Whether `host` has the invariant of `host/` with these books, as it has between calls. */
export declare function isReady(outlook: Outlook, books: Books, host: HostState<Ticket>): boolean;

/** Whether the call has kept the contract for so many steps, and these are the books. */
export declare function isWithin(
  call: Call,
  outlook: Outlook,
  books: Books,
  steps: number,
): boolean;

export declare function firstBooks(
  settings: HostSettings,
  disk: Durable,
  clock: Clock,
  outlook: Outlook,
): Books;

/** The books after the call's entry if `step` is -1, after that step, or else after the exit. */
export declare function nextBooks(call: Call, outlook: Outlook, books: Books, step: number): Books;

/** Learns that `startHost` returns, and is ready with `firstBooks`. */
export declare function byStart(
  settings: HostSettings,
  disk: Durable,
  clock: Clock,
  outlook: Outlook,
): void;

/** From `isReady` to `isWithin` for no steps. */
export declare function byEntry(call: Call, outlook: Outlook, books: Books, proof: OfEffect): void;

/** Learns the formulas and clauses `names` about the arguments of a step. */
export declare function byKernelCall(
  call: Call,
  outlook: Outlook,
  books: Books,
  step: number,
  names: string,
): void;

/** From `isWithin` before a step to `isWithin` after it. */
export declare function byKernelReturn(
  call: Call,
  outlook: Outlook,
  books: Books,
  step: number,
  proof: OfEffect,
): void;

/** Learns that the call returns, and the formulas and clauses `names` about its result. */
export declare function byExit(call: Call, outlook: Outlook, books: Books, names: string): void;

/** From `isWithin` for all steps to `isReady`. */
export declare function byClosedBooks(call: Call, outlook: Outlook, books: Books): void;

/** Learns that `runIn` and `countIn` give the two parts of the name of this round of reads. */
export declare function byRoundName(run: string, count: number): void;
export declare function runIn(name: string): string;
export declare function countIn(name: string): number;

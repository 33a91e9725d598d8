/** What servers tell each other of their seals. A note may be lost, late or repeated. */
import type { LogIndex, Term } from "../../kernel/index.ts";
import { isSeal } from "./seal.ts";
import type { Ballot, Verdict } from "./votes.ts";

/** One comparison. A leader numbers those of its term from 1. */
export interface Round {
  readonly term: Term;
  readonly number: number;
}

/** A leader asks for the seal after the entry `at`, and later adds its verdict. */
export interface Call extends Round {
  readonly at: LogIndex;
  /** The range of a state on disk. */
  readonly from: string;
  /** The leader comes from a release without seals, and has not agreed yet. */
  readonly isOld: boolean;
  readonly verdict?: Verdict | undefined;
}

export interface Answer extends Round, Ballot {
  /** `missed`: it had applied later commands when it heard the call. `failed`: hashing threw. */
  readonly status: "waiting" | "made" | "missed" | "failed";
  /** Where the next range begins. */
  readonly next?: string | undefined;
  /** Present while its state differs from one that stood: the range in which it does, or "". */
  readonly disputes?: string | undefined;
}

/** Even an empty one says that its sender makes seals. */
export interface Note {
  readonly call?: Call | undefined;
  readonly answer?: Answer | undefined;
}

export function isSameRound(one: Round, other: Round | undefined): boolean {
  return one.term === other?.term && one.number === other.number;
}

export function isNote(value: unknown): value is Note {
  if (typeof value !== "object" || value === null) return false;
  const { call, answer } = value as Note;
  const isRound = (it: Round): boolean => [it?.term, it?.number].every(Number.isSafeInteger);
  if (answer !== undefined && !(isRound(answer) && (!answer.seal || isSeal(answer.seal))))
    return false;
  if (call === undefined) return true;
  const hasPlace = isRound(call) && Number.isSafeInteger(call.at) && typeof call.from === "string";
  return hasPlace && (!call.verdict || isSeal(call.verdict.seal));
}

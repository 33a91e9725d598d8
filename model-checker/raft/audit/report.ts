/** The types of an audit's report. */
import type { Assumption } from "../../../spec/statement/assumptions.ts";

/** A line of a journal. */
export interface JournalPosition {
  readonly server: string;
  readonly run: number;
  readonly file: string;
  readonly line: number;
  /** Counts the steps of the run from 1; 0 is its start; null where no step is meant. */
  readonly step: number | null;
}

/** A violated rule, and its position. */
export interface AuditViolation {
  readonly rule: string;
  readonly what: string;
  readonly place: JournalPosition | null;
  /** The line's event, where it has one. */
  readonly event: string | null;
}

/** The journal of one server. */
export interface ServerReport {
  readonly server: string;
  readonly runs: number;
  readonly files: number;
  readonly bytes: number;
  readonly steps: number;
  readonly term: number;
  readonly commitIndex: number;
  readonly lastIndex: number;
  /** The hash of the last line: whoever keeps it can later show that nothing before it changed. */
  readonly head: string;
  /** Whether the last run ends in its seal: otherwise its last steps may be missing. */
  readonly isSealed: boolean;
  /** Runs before the last that a crash ended. */
  readonly crashes: number;
}

/** The periods that a journal lacks. The server may have sent messages in them. */
export interface JournalGaps {
  /** The term that it had stored when its journal begins; null if the journal has the beginning. */
  readonly upTo: number | null;
  /** The term in which its journal ends; null if it is sealed there. */
  readonly from: number | null;
}

/** The number of checks of each kind. */
export interface AuditCounts {
  readonly steps: number;
  readonly conforming: number;
  readonly invariants: number;
  readonly elections: number;
  readonly votes: number;
  readonly entries: number;
  readonly committed: number;
  readonly restarts: number;
  readonly snapshots: number;
  readonly received: number;
}

/** What the journals show of one assumption of the theorem of `quorate prove`. */
export interface AssumptionReport {
  readonly name: Assumption;
  readonly assumes: string;
  /**
   * `partly checked`: it holds in what was read, but something is missing. `outside`: the cluster
   * did something legal that the theorem is not about. `not visible`: journals cannot confirm it.
   */
  readonly status: "checked" | "partly checked" | "broken" | "outside" | "not visible";
  readonly detail: string;
}

export interface AuditReport {
  /** `incomplete`: no violation, but there are `gaps`. */
  readonly verdict: "verified" | "violated" | "interrupted" | "incomplete";
  /** What was to be checked and was not, as clauses. */
  readonly gaps: readonly string[];
  readonly cluster: string;
  readonly servers: readonly ServerReport[];
  readonly counts: AuditCounts;
  readonly actionsExercised: readonly string[];
  /** The limits of this audit, in whole sentences. */
  readonly notCovered: readonly string[];
  readonly assumptions: readonly AssumptionReport[];
  readonly fault: AuditViolation | null;
}

/** Identifies an entry across logs. */
export interface EntryName {
  readonly index: number;
  readonly term: number;
}

/** Carries a violation out of the replay. */
export class AuditFailure extends Error {
  override readonly name = "AuditFailure";
  readonly violation: AuditViolation;
  /** The entry that logs disagree about, if that is the violation. */
  readonly divergentEntry: EntryName | null;
  /** The assumption of the theorem that the violation shows to be false, if any. */
  assumption: Assumption | null = null;

  constructor(violation: AuditViolation, divergentEntry: EntryName | null = null) {
    super(`${violation.rule}: ${violation.what}`);
    this.violation = violation;
    this.divergentEntry = divergentEntry;
  }
}

/** The input is no set of journals. */
export class AuditInputError extends Error {
  override readonly name = "AuditInputError";
}

type Failure = [rule: string, what: string, place: JournalPosition | null, event?: unknown];

function failureOf(...[rule, what, place, event]: Failure): AuditFailure {
  const text = event === undefined ? null : JSON.stringify(event);
  return new AuditFailure({ rule, what, place, event: text });
}

/** Ends an audit: `rule` is broken at `place`. */
export function fail(...failure: Failure): never {
  throw failureOf(...failure);
}

/** The same, where a host has broken an assumption of the theorem. */
export function failAssumption(assumption: Assumption, ...failure: Failure): never {
  throw Object.assign(failureOf(...failure), { assumption });
}

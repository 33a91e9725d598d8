/**
 * Ledger records: the log entries by which a leader fixes the outcomes of commands and the
 * machine's version. The state machine never sees them. Each has the form of an identity record
 * that binds nobody.
 */
import type { Entry, LogIndex, ServerId, Term } from "../../kernel/index.ts";
import type { ServerSessions } from "../../state-machine/server-sessions.ts";
import { recordCommand, recordOf } from "../identity/record.ts";

const FORMAT = 1;
/** The format of an outcome record on a `StrictRefusal`. */
const STRICT_FORMAT = 2;
/** The format of the record `sessions`. */
const SESSIONS_FORMAT = 3;
/** The latest format: of an outcome record that uses up the number of a failed command. */
export const NUMBERS_FORMAT = 4;
/** The version of the fields `judge` and `verdict`. A record without them may lack it. */
const REVISION = 2;

/**
 * What an opening says about its leader, who decides the outcomes of committed commands. A stored
 * opening may lack the optional fields: see `older-openings.ts`.
 */
export interface Judge {
  /** A hash of the source text of the leader's `apply`. */
  readonly source: string;
  /** The leader reveals a success at once. If false, it first commits the outcome record. */
  readonly isPrompt: boolean;
  /** All replicas run these commands with the margin of `stack-margin.ts`. */
  readonly hasStackMargin?: boolean;
  /** This leader refuses SQL by the rules of `strictness.ts`. */
  readonly isStrict?: boolean | undefined;
  /** Whether its machine has client sessions. */
  readonly hasSessions?: boolean | undefined;
  /** Those sessions accept any response: see `ResponseRule`. */
  readonly anyResponse?: boolean | undefined;
  /** All members can read a failure with `usesNumber`. */
  readonly usesUpNumbers?: boolean | undefined;
}

/** How a command has failed. */
export interface Failure {
  readonly message: string;
  /** The command ran out of stack or memory, so no other replica can repeat how far it got. */
  readonly isExhausted: boolean;
  /** The command has failed with a `StrictRefusal`. */
  readonly isStrict?: boolean | undefined;
  /** It is a command of `withSessions`, and uses up its number: see `used-numbers.ts`. */
  readonly usesNumber?: boolean | undefined;
}

/** A leader has applied the entries `upTo` an index, so no later leader decides any of them. */
export interface OutcomeRecord {
  /** Each command after this entry, up to `upTo`, has succeeded unless a record says it failed. */
  readonly after: LogIndex;
  readonly upTo: LogIndex;
  /** How the command at `upTo` has failed; absent if it has not. */
  readonly failure?: Failure | undefined;
  /** The outcome record decides commands that an earlier leader has left open. */
  readonly isInherited?: boolean | undefined;
  /**
   * The leader found the commands up to `after` already applied on its disk, which keeps only
   * successes. So those of them that are still open have succeeded.
   */
  readonly hasKept?: boolean | undefined;
  /** The leader is stopping. It reveals no further success of its term without a record. */
  readonly isLast?: boolean | undefined;
}

/** The rules for the commands that follow in the same term. */
export interface Opening {
  readonly kind: "opening";
  /** The version of the machine that is in force from here on, unless a higher one is. */
  readonly version: number;
  /** `by` is the leader, and `code` the version that the leader's own machine declares. */
  readonly by: ServerId;
  readonly code: number;
  /** Only read: the leader applied each command first, and appended only successes. */
  readonly isRehearsed: boolean;
  /** If absent, nobody decides the commands of this term. */
  readonly judge?: Judge | undefined;
  /** From here on, snapshots begin with the ledger. */
  readonly isInSnapshots: boolean;
}

export type LedgerRecord =
  | Opening
  /** Precedes the first command of a session. */
  | { readonly kind: "sessions" }
  /** Only read: in a rehearsed term, stands in the place of a command at which the leader threw. */
  | { readonly kind: "failure"; readonly command: string; readonly message: string }
  /** `verdict` is the stored name of the outcome record. Without one, the entry means nothing. */
  | { readonly kind: "checkpoint"; readonly verdict?: OutcomeRecord };

/** What the records up to some entry have fixed. It is part of the replicated state. */
export interface Ledger extends Omit<Opening, "kind"> {
  /** The entry of the last opening. */
  readonly index: LogIndex;
  readonly term: Term;
  /** Absent until a session is used. */
  readonly sessions?: ServerSessions | undefined;
}

export const emptyLedger: Ledger = {
  version: 0,
  by: "",
  code: 0,
  isRehearsed: false,
  isInSnapshots: false,
  index: 0,
  term: 0,
};

export function afterOpening(ledger: Ledger, opening: Opening, { index, term }: Entry): Ledger {
  const { by, code, isRehearsed, judge } = opening;
  const version = Math.max(ledger.version, opening.version);
  const isInSnapshots = ledger.isInSnapshots || opening.isInSnapshots;
  const { sessions } = ledger;
  return { version, by, code, isRehearsed, judge, isInSnapshots, index, term, sessions };
}

/**
 * Whether the leader of `term` tried each command before appending it. Then the next command of
 * that term is known to be a success.
 */
export function isRehearsedIn(ledger: Ledger, term: Term): boolean {
  return ledger.isRehearsed && ledger.term === term;
}

/**
 * The judge of the next command, which is of `term`. Undefined if no opening of that term has named
 * one: an opening holds only for its own term.
 */
export function judgeIn(ledger: Ledger, term: Term): Judge | undefined {
  return ledger.term === term ? ledger.judge : undefined;
}

/** The judge of the last opening, if `entries` follow `ledger`. */
export function lastJudge(ledger: Ledger, entries: readonly Entry[]): Judge | undefined {
  const isOpening = (it: unknown): it is Opening => Object(it).kind === "opening";
  return (entries.map(ledgerRecordOf).findLast(isOpening) ?? ledger).judge;
}

function formatOf(record: LedgerRecord): number {
  if (record.kind === "sessions") return SESSIONS_FORMAT;
  const failure = record.kind === "checkpoint" ? record.verdict?.failure : undefined;
  if (failure?.usesNumber) return NUMBERS_FORMAT;
  return failure?.isStrict ? STRICT_FORMAT : FORMAT;
}

export function ledgerCommand(clusterId: string, record: LedgerRecord): string {
  const ledger = { format: formatOf(record), revision: REVISION, ...record };
  return recordCommand({ id: clusterId, incarnations: {}, ledger });
}

/** The record in an entry; null if there is none, and "unknown" if this release cannot read it. */
export function ledgerRecordOf({ index, payload }: Entry): LedgerRecord | "unknown" | null {
  const found = payload.kind === "command" ? recordOf(payload.command)?.ledger : undefined;
  if (found === undefined) return null;
  const fields = Object(found) as Record<string, unknown>;
  const { format, revision = REVISION, kind, command, message, verdict } = fields;
  const isKnown =
    kind === "sessions" ||
    (kind === "checkpoint" && (verdict === undefined || isOutcomeRecord(verdict, index))) ||
    (kind === "opening" && hasRules(found)) ||
    (kind === "failure" && typeof command === "string" && typeof message === "string");
  const record = found as LedgerRecord;
  return isKnown && format === formatOf(record) && revision === REVISION ? record : "unknown";
}

export function outcomeRecordOf(entry: Entry): OutcomeRecord | undefined {
  const record = ledgerRecordOf(entry);
  return record !== "unknown" && record?.kind === "checkpoint" ? record.verdict : undefined;
}

export function isLedger(value: unknown): value is Ledger {
  return hasRules(value) && isCount((value as Ledger).index) && isCount((value as Ledger).term);
}

function hasRules(value: unknown): boolean {
  const { version, by, code, isRehearsed, isInSnapshots, judge } = Object(value) as Opening;
  if (judge !== undefined && !isJudge(judge)) return false;
  const hasFlags = typeof isRehearsed === "boolean" && typeof isInSnapshots === "boolean";
  return isCount(version) && isCount(code) && typeof by === "string" && hasFlags;
}

function isJudge(value: unknown): boolean {
  const { source, isPrompt } = Object(value) as Judge;
  return typeof source === "string" && typeof isPrompt === "boolean";
}

function isOutcomeRecord(value: unknown, index: LogIndex): boolean {
  const { after, upTo, failure } = Object(value) as OutcomeRecord;
  if (!isCount(after) || !isCount(upTo) || after > upTo || upTo >= index) return false;
  return failure === undefined || typeof Object(failure).message === "string";
}

function isCount(value: unknown): boolean {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

/**
 * Ledger records: the log entries by which a leader fixes outcomes, the machine's version and the
 * indexes of digests. The state machine never sees them. They travel in identity records that bind
 * nobody, which earlier releases skip.
 */
import type { Entry, LogIndex, ServerId, Term } from "../../kernel/index.ts";
import type { ServerSessions } from "../../state-machine/server-sessions.ts";
import { recordCommand, recordOf } from "../identity/record.ts";

const FORMAT = 1;
/** Of a verdict on a `StrictRefusal`. 0.2.0 has applied that command, so it must stop. */
const STRICT_FORMAT = 2;
/** Of the record `sessions`. Earlier releases would give the machine headers, so they must stop. */
export const SESSIONS_FORMAT = 3;
/** Of the fields `judge` and `verdict`. 0.2.0 stops at another `FORMAT`, but ignores these. */
const REVISION = 2;

/** The leader that decides the outcomes of commands once they are committed. */
export interface Judge {
  /** A hash of the text of its `apply`. */
  readonly source: string;
  /** It reveals a success at once. If not, only after a verdict on it is committed. */
  readonly isPrompt: boolean;
  /** All replicas run these commands with the margin of `stack-margin.ts`. */
  readonly hasStackMargin?: boolean;
  /** The rules of `strictness.ts` hold for these commands. */
  readonly isStrict?: boolean | undefined;
  /** Whether its machine has client sessions. Releases before 0.4.0 do not say. */
  readonly hasSessions?: boolean | undefined;
}

/** How a command has failed. */
export interface Failure {
  readonly message: string;
  /** It ran out of stack or memory, so no other replica can repeat how far it got. */
  readonly isExhausted: boolean;
  /** By a `StrictRefusal`. */
  readonly isStrict?: boolean | undefined;
}

/** A leader has applied the entries `upTo` an index, so no later leader decides any of them. */
export interface Verdict {
  /** Each command after this entry has succeeded, unless a verdict has its failure. */
  readonly after: LogIndex;
  readonly upTo: LogIndex;
  /** Of the command `upTo`. */
  readonly failure?: Failure | undefined;
  /** It decides commands that an earlier leader has left open. */
  readonly isInherited?: boolean | undefined;
  /** The commands that are open up to `after` were on the leader's disk, which keeps no failure. */
  readonly hasKept?: boolean | undefined;
  /** The leader stops: it reveals no further success of its term at once. */
  readonly isLast?: boolean | undefined;
}

/** The rules for the commands that follow in the same term. */
export interface Opening {
  readonly kind: "opening";
  /** The version of the machine that is in force from here on, unless a higher one is. */
  readonly version: number;
  /** The leader, and the version that its own machine declares. */
  readonly by: ServerId;
  readonly code: number;
  /** Only in logs of 0.2.0: the leader applied each command first, and appended only successes. */
  readonly isRehearsed: boolean;
  /** Absent in logs of 0.2.0. */
  readonly judge?: Judge | undefined;
  /** Every member can read a snapshot that begins with the ledger. */
  readonly isInSnapshots: boolean;
}

/** A part of a state on disk: see `RangeDigests`. */
export interface Range {
  readonly scheme: string;
  readonly from: string;
}

export type LedgerRecord =
  | Opening
  /** Precedes the first command of a session. */
  | { readonly kind: "sessions" }
  /** Only in logs of 0.2.0: stands in the place of a command at which the leader threw. */
  | { readonly kind: "failure"; readonly command: string; readonly message: string }
  /** Without a verdict, each replica takes a digest of its state here, or of one `range`. */
  | { readonly kind: "checkpoint"; readonly verdict?: Verdict; readonly range?: Range };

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

/** Whether the next command is known to be a success, if it is of `term`. */
export function isRehearsedIn(ledger: Ledger, term: Term): boolean {
  return ledger.isRehearsed && ledger.term === term;
}

/** The judge of the next command, if that is of `term`. */
export function judgeIn(ledger: Ledger, term: Term): Judge | undefined {
  return ledger.term === term ? ledger.judge : undefined;
}

function formatOf(record: LedgerRecord): number {
  if (record.kind === "sessions") return SESSIONS_FORMAT;
  return record.kind === "checkpoint" && record.verdict?.failure?.isStrict ? STRICT_FORMAT : FORMAT;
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
    (kind === "checkpoint" && (verdict === undefined || isVerdict(verdict, index))) ||
    (kind === "opening" && hasRules(found)) ||
    (kind === "failure" && typeof command === "string" && typeof message === "string");
  const record = found as LedgerRecord;
  return isKnown && format === formatOf(record) && revision === REVISION ? record : "unknown";
}

export function verdictOf(entry: Entry): Verdict | undefined {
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

function isVerdict(value: unknown, index: LogIndex): boolean {
  const { after, upTo, failure } = Object(value) as Verdict;
  if (!isCount(after) || !isCount(upTo) || after > upTo || upTo >= index) return false;
  return failure === undefined || typeof Object(failure).message === "string";
}

function isCount(value: unknown): boolean {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

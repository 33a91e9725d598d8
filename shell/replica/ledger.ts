/**
 * Ledger records: the log entries by which a leader fixes outcomes, the machine's version and the
 * indexes of digests. The state machine never sees them. They travel in identity records that bind
 * nobody, which earlier releases skip.
 */
import type { Entry, LogIndex, ServerId, Term } from "../../kernel/index.ts";
import { recordCommand, recordOf } from "../identity/record.ts";

const FORMAT = 1;

/** The rules for the commands that follow in the same term. */
export interface Opening {
  readonly kind: "opening";
  /** The version of the machine that is in force from here on, unless a higher one is. */
  readonly version: number;
  /** The leader, and the version that its own machine declares. */
  readonly by: ServerId;
  readonly code: number;
  /** The leader applies each command before it appends it, so each has succeeded there. */
  readonly isRehearsed: boolean;
  /** Every member can read a snapshot that begins with the ledger. */
  readonly isInSnapshots: boolean;
}

export type LedgerRecord =
  | Opening
  /** Stands in the place of a command at which the leader's machine threw. */
  | { readonly kind: "failure"; readonly command: string; readonly message: string }
  /** Each replica takes a digest of its state here. */
  | { readonly kind: "checkpoint" };

/** What the records up to some entry have fixed. It is part of the replicated state. */
export interface Ledger extends Omit<Opening, "kind"> {
  /** The entry of the last opening. */
  readonly index: LogIndex;
  readonly term: Term;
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
  const { by, code, isRehearsed } = opening;
  const version = Math.max(ledger.version, opening.version);
  const isInSnapshots = ledger.isInSnapshots || opening.isInSnapshots;
  return { version, by, code, isRehearsed, isInSnapshots, index, term };
}

/** Whether the next command is known to be a success, if it is of `term`. */
export function isRehearsedIn(ledger: Ledger, term: Term): boolean {
  return ledger.isRehearsed && ledger.term === term;
}

export function ledgerCommand(clusterId: string, record: LedgerRecord): string {
  return recordCommand({ id: clusterId, incarnations: {}, ledger: { format: FORMAT, ...record } });
}

/** The record in an entry; null if there is none, and "unknown" if this release cannot read it. */
export function ledgerRecordOf({ payload }: Entry): LedgerRecord | "unknown" | null {
  const found = payload.kind === "command" ? recordOf(payload.command)?.ledger : undefined;
  if (found === undefined) return null;
  const { format, kind, command, message } = Object(found) as Record<string, unknown>;
  const isKnown =
    kind === "checkpoint" ||
    (kind === "opening" && hasRules(found)) ||
    (kind === "failure" && typeof command === "string" && typeof message === "string");
  return format === FORMAT && isKnown ? (found as LedgerRecord) : "unknown";
}

export function isLedger(value: unknown): value is Ledger {
  return hasRules(value) && isCount((value as Ledger).index) && isCount((value as Ledger).term);
}

function hasRules(value: unknown): boolean {
  const { version, by, code, isRehearsed, isInSnapshots } = Object(value) as Partial<Opening>;
  const hasFlags = typeof isRehearsed === "boolean" && typeof isInSnapshots === "boolean";
  return isCount(version) && isCount(code) && typeof by === "string" && hasFlags;
}

function isCount(value: unknown): boolean {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

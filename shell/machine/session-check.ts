/**
 * Stops a replica whose machine has gained or lost `withSessions` since an entry was written. A
 * machine with sessions refuses a plain command by a response and not by a throw, so a replay of an
 * older log would silently drop all its commands. Applying plain commands instead would be wrong
 * too: if the machine had sessions at the time, it has told the client of a refusal.
 *
 * A leader declares in its opening whether it has sessions. In a term without `judge.hasSessions`,
 * a plain command is in doubt, unless the commands around it show that sessions were in use.
 */
import type { Entry, LogIndex, Term } from "../../kernel/index.ts";
import { parseSessionCommand } from "../../state-machine/session-command.ts";
import { commandOf, type Halt, type Restored } from "./apply-entry.ts";
import { type Ledger, ledgerRecordOf } from "./ledger.ts";

export interface SessionSettings {
  /** Undefined if the machine has switched the check off. */
  readonly hasSessions?: boolean | undefined;
  /**
   * The machine is sure to refuse a plain command: it has sessions, and no wrapper of the program
   * stands between the log and them.
   */
  readonly refusesPlain?: boolean;
  readonly kind: string;
}

/** What the entries so far have shown. Infinity stands for no entry. */
export interface SessionCheck {
  declared: { readonly term: Term; readonly hasSessions: boolean | undefined };
  wereSessionsUsed: boolean;
  /** The first command whose leader has declared the opposite of this machine. */
  conflictAt: LogIndex;
  doubtAt: LogIndex;
}

export function declaredIn({ term, judge }: Ledger): SessionCheck["declared"] {
  return { term, hasSessions: judge?.hasSessions };
}

/** `log` is what the server has stored: a machine on disk begins after some of those entries. */
export function sessionCheckAt(
  { index, ledger }: Restored<unknown>,
  own: SessionSettings,
  log: readonly Entry[] = [],
): SessionCheck {
  // Only a machine that refuses plain commands asks whether sessions were used.
  const applied = (own.refusesPlain ? log : []).flatMap(
    (entry) => (entry.index <= index && commandOf(entry)) || [],
  );
  const areAllPlain = applied.every((it) => parseSessionCommand(it).kind === "malformed");
  return {
    declared: declaredIn(ledger),
    wereSessionsUsed: index > 0 && (applied.length === 0 || !areAllPlain),
    conflictAt: Infinity,
    doubtAt: Infinity,
  };
}

export function checkEntry(check: SessionCheck, own: SessionSettings, entry: Entry): void {
  if (own.hasSessions === undefined) return;
  const { index, term } = entry;
  const command = commandOf(entry);
  if (command === null) {
    const record = ledgerRecordOf(entry);
    if (record === "unknown" || record?.kind !== "opening") return;
    check.declared = { term, hasSessions: record.judge?.hasSessions };
    return;
  }
  const declared = check.declared.term === term ? check.declared.hasSessions : undefined;
  if (declared === !own.hasSessions) check.conflictAt = Math.min(check.conflictAt, index);
  if (declared === false || !own.refusesPlain || check.wereSessionsUsed) return;
  const { kind } = parseSessionCommand(command);
  // Only a server with sessions gives out session numbers, so a command that has one ends the doubt
  // about the plain commands before it. Not so for a database, which may have got sessions later.
  if (kind === "command" && own.kind !== "stored") check.doubtAt = Infinity;
  if (kind !== "malformed" || declared) check.wereSessionsUsed = check.doubtAt === Infinity;
  else check.doubtAt = Math.min(check.doubtAt, index);
}

/** Why the machine must not get the entry `index`; null if it may. */
export function sessionHalt(
  check: SessionCheck,
  own: SessionSettings,
  index: LogIndex,
): Halt | null {
  if (index !== check.conflictAt && index !== check.doubtAt) return null;
  const [then, now] = own.hasSessions ? ["without", "them"] : ["with", "none"];
  const was = index === check.doubtAt ? "may have been" : "was";
  const kinds = `a machine ${then} sessions, and this one has ${now}`;
  const what = `entry ${index} ${was} written for ${kinds}`;
  const otherwise = "only if this machine treats commands as that one did, set `hasSessions: null`";
  return { what, needs: `the previous machine, which keeps the data; ${otherwise}` };
}

/**
 * Stops a replica whose machine has gained or lost client sessions since its log was written.
 * Sessions refuse a plain command by a response, so a replay would drop all of them in silence.
 * Applying them is no cure: a machine that had sessions then has told its client of a refusal.
 */
import type { Entry, Term } from "../../kernel/index.ts";
import { parseSessionCommand } from "../../state-machine/session-command.ts";
import { commandOf, type Halt, type Restored } from "./apply-entry.ts";
import { judgeIn, type Ledger, ledgerRecordOf } from "./ledger.ts";

export class SessionCheck {
  readonly #hasSessions: boolean;
  readonly #isStored: boolean;
  /** The machine is known to be of the kind that wrote the log. */
  #fits = false;
  /** The last committed term whose leader has said that it has sessions. */
  #declaredTerm: Term | null = null;

  constructor(hasSessions: boolean, isStored: boolean, at: Restored<unknown>) {
    this.#hasSessions = hasSessions;
    this.#isStored = isStored;
    this.installed(at);
  }

  /** A machine in memory restores only its own snapshots. One on disk may change at any entry. */
  installed({ index, ledger }: Restored<unknown>): void {
    if (index > 0 && !this.#isStored) this.#fits = true;
    if (ledger.judge?.hasSessions) this.#declaredTerm = ledger.term;
  }

  /**
   * Leaders of earlier releases do not say whether they have sessions, but the commands of their
   * clients show it. Returns true if `entry` is the first that does.
   */
  committed(entry: Entry): boolean {
    if (this.#fits || !this.#hasSessions || entry.term === this.#declaredTerm) return false;
    const record = ledgerRecordOf(entry);
    const opening = record !== "unknown" && record?.kind === "opening" ? record : null;
    if (opening?.judge?.hasSessions) this.#declaredTerm = entry.term;
    this.#fits = parseSessionCommand(commandOf(entry) ?? "").kind === "command";
    return this.#fits;
  }

  /** Why the machine must not get `entry`, which follows `ledger`; null if it may. */
  conflict(entry: Entry, ledger: Ledger): Halt | null {
    const command = this.#fits ? null : commandOf(entry);
    if (command === null) return null;
    const hadSessions = judgeIn(ledger, entry.term)?.hasSessions === true;
    if (hadSessions !== this.#hasSessions) {
      const isPlain = parseSessionCommand(command).kind === "malformed";
      if (hadSessions) return sessionsRemoved(entry);
      if (isPlain) return sessionsAdded(entry);
    }
    // In memory, the first command decides.
    this.#fits = !this.#isStored;
    return null;
  }
}

function sessionsAdded({ index }: Entry): Halt {
  const what = `entry ${index} is a command without a session, so sessions would drop its effect`;
  return { what, needs: "the machine without sessions, if it had none then: that keeps the data" };
}

function sessionsRemoved({ index }: Entry): Halt {
  const what = `entry ${index} was written by a machine with sessions, and this one has none`;
  return { what, needs: "that machine; a wrapper around it must pass on `hasSessions`" };
}

/** A leader's part of the ledger: it proposes the records that are due. */
import {
  baseIndex,
  configurationOf,
  entriesBetween,
  type LogIndex,
  lastIndex,
  otherMembers,
  type ServerId,
  type Term,
} from "../../kernel/index.ts";
import { Refused } from "../base/errors.ts";
import type { LogFunction } from "../base/log.ts";
import { nameOf } from "../base/names.ts";
import type { View } from "../base/view.ts";
import type { IdentityRecords } from "../interfaces/admission.ts";
import {
  type LedgerRecord,
  lastJudge,
  ledgerCommand,
  NUMBERS_FORMAT,
  type Opening,
  type OutcomeRecord,
} from "./ledger.ts";
import type { Monitor } from "./monitor.ts";
import type { Leadership } from "./outcome-rule.ts";
import type { Occasion, Replica } from "./replica.ts";

/**
 * The characters that are kept of an error's message if its record would be too large, and of a
 * command that a warning quotes.
 */
const EXCERPT_CHARS = 100;
/** Stands for the cluster's id in a record, if the cluster has none. */
const NO_ID = "none";

export interface RecorderHost {
  readonly core: View & {
    /** Returns whether the kernel has taken the record. */
    readonly proposeRecord: (command: string) => boolean;
  };
  /** The version that the machine declares. */
  readonly version: number;
  readonly log: LogFunction;
  /** Why no message to a peer can carry `command`; null if one can. */
  readonly oversizeReason: (command: string) => string | null;
  readonly admission: { readonly records: Pick<IdentityRecords, "clusterIdIn"> };
}

export class Recorder<S, R> {
  readonly #replica: Replica<S, R>;
  readonly #monitor: Monitor<S, R>;
  readonly #host: RecorderHost;
  /** What this server has proposed in the last term that it led. */
  #led = { term: 0, opening: null as Opening | null, record: 0, haltAt: 0 };
  /**
   * While the kernel has no room for an outcome record: the commit index at which it refused one.
   */
  #refusedAt: LogIndex | null = null;
  /** The last term in which it has proposed the record `sessions`. */
  #sessionsTerm: Term = 0;
  /** What the last opening of an earlier leader says. */
  #usedUpNumbers = false;

  constructor(replica: Replica<S, R>, monitor: Monitor<S, R>, host: RecorderHost) {
    this.#replica = replica;
    this.#monitor = monitor;
    this.#host = host;
  }

  /** How many of `proposals` to propose now. The others must wait until entries are committed. */
  admit(proposals: readonly { readonly command: string }[], now: number): number {
    if (!this.#leads()) return proposals.length;
    // This replica will halt at an entry of its log, because it has the wrong machine. So it must
    // not append commands: the right machine might not be able to apply them.
    if (this.#led.haltAt > this.#replica.at.index) return 0;
    // The replica is paused for an outcome record that the kernel had no room for. Proposals must
    // not take the room that becomes free, or the pause might never end.
    if (this.#refusedAt !== null && this.#replica.isPaused) return 0;
    if (this.#led.opening === null && !this.#open(this.#opening(now))) return 0;
    const { role, commitIndex } = this.#host.core.state;
    if (role.kind !== "leader" || this.#led.record <= commitIndex) return proposals.length;
    // An uncommitted record takes up some of the kernel's room. A proposal that does not fit now
    // waits, so that no client is refused because of a record.
    let room = this.#host.core.config.maxUncommittedChars - role.uncommittedChars;
    for (const [count, { command }] of proposals.entries()) {
      room -= command.length;
      if (room < 0) return count;
    }
    return proposals.length;
  }

  /**
   * Why the log can take no command of a session now; null if it can. Before the first such command
   * this proposes the record `sessions`.
   */
  admitSessions(): Refused | null {
    if (this.#replica.at.ledger.sessions !== undefined || !this.#leads()) return null;
    if (this.#sessionsTerm === this.#led.term) return null;
    if (!this.#propose({ kind: "sessions" })) {
      const leaderId = nameOf(this.#host.core.config.id);
      return new Refused({ reason: "overloaded", leaderId, detail: "the log has no room" });
    }
    this.#sessionsTerm = this.#led.term;
    return null;
  }

  /**
   * Appends the outcome records that are due on this occasion. Returns whether it has appended any.
   */
  record(leadership: Leadership, occasion: Occasion): boolean {
    const { commitIndex } = this.#host.core.state;
    if (this.#refusedAt === commitIndex) return false;
    this.#refusedAt = null;
    if (!this.#leads()) return false;
    if (occasion === "last" && this.#led.opening === null) return false;
    const due = this.#replica.dueRecords(leadership, occasion);
    for (const record of due) {
      if (!this.#propose({ kind: "checkpoint", verdict: this.#fitted(record) })) {
        this.#refusedAt = commitIndex;
        return record !== due[0];
      }
      this.#replica.appended(record, leadership.term);
      this.#warnOfInheritedFailure(record.upTo, leadership.term);
    }
    return due.length > 0;
  }

  #warnOfInheritedFailure(index: LogIndex, term: Term): void {
    const { held, at } = this.#replica.state;
    const step = held[index - at.index - 1]?.step;
    if (!step?.outcome?.failure || step.at.term === term) return;
    const command = JSON.stringify(step.outcome.command.slice(0, EXCERPT_CHARS));
    const what = `records the failure of ${command}, which an earlier leader left open`;
    const risk = "If that leader's code did not throw, it may have answered with a success";
    this.#host.log("warn", "outcome", `${what}: ${step.outcome.failure.message}. ${risk}`, {
      index,
    });
  }

  /** Appends a new opening if the rules of the term have changed. */
  tick(now: number): void {
    if (!this.#leads() || this.#replica.halt !== null) return;
    const wanted = this.#opening(now);
    const { opening } = this.#led;
    const isChanged =
      wanted.version > (opening ?? this.#replica.at.ledger).version ||
      (opening !== null && wanted.judge?.isPrompt !== opening.judge?.isPrompt) ||
      (opening !== null && wanted.judge?.usesUpNumbers !== opening.judge?.usesUpNumbers);
    if (isChanged) this.#open(wanted);
  }

  #leads(): boolean {
    const { role, currentTerm: term, log } = this.#host.core.state;
    if (role.kind !== "leader" || role.transferTo !== null) return false;
    if (this.#led.term === term) return true;
    const from = Math.max(this.#replica.at.index, baseIndex(log)) + 1;
    const entries = entriesBetween(log, from, lastIndex(log));
    const haltAt = this.#replica.foreseenHalt(entries);
    this.#usedUpNumbers = lastJudge(this.#replica.at.ledger, entries)?.usesUpNumbers === true;
    this.#led = { term, opening: null, record: 0, haltAt };
    return true;
  }

  #fitted(record: OutcomeRecord): OutcomeRecord {
    const { failure } = record;
    if (failure === undefined) return record;
    const saying = (message: string): OutcomeRecord => ({
      ...record,
      failure: { ...failure, message },
    });
    const candidates = [record, saying(failure.message.slice(0, EXCERPT_CHARS))];
    const found = candidates.find((it) => this.#canCarry({ kind: "checkpoint", verdict: it }));
    return found ?? saying("the state machine threw");
  }

  #canCarry(record: LedgerRecord): boolean {
    const { core, oversizeReason } = this.#host;
    const text = this.#textOf(record);
    return text.length <= core.config.maxCommandChars && oversizeReason(text) === null;
  }

  #members(): readonly ServerId[] {
    return otherMembers(configurationOf(this.#host.core.state), this.#host.core.config.id);
  }

  #opening(now: number): Opening {
    const { core, version: code } = this.#host;
    const { source, hasSessions, kind } = this.#replica.settings;
    // A version of the user's machine waits for every member.
    const versions = this.#members().map((id) => this.#monitor.recent(id, now)?.version ?? 0);
    const isPrompt = this.#withOtherText().length === 0;
    const isStrict = kind === "stored" || undefined;
    const usesUpNumbers = (hasSessions !== false && this.#allUseUpNumbers()) || undefined;
    const rules = { hasStackMargin: true, isStrict, hasSessions, anyResponse: true };
    return {
      kind: "opening",
      by: core.config.id,
      code,
      isRehearsed: false,
      judge: { source, isPrompt, ...rules, usesUpNumbers },
      version: Math.max(this.#led.opening?.version ?? 0, Math.min(code, ...versions)),
      isInSnapshots: true,
    };
  }

  /** For a member that this run has not heard, the last opening answers. */
  #allUseUpNumbers(): boolean {
    const before = this.#led.opening?.judge?.usesUpNumbers ?? this.#usedUpNumbers;
    return this.#members().every((id) => {
      const report = this.#monitor.heard(id)?.report;
      return report ? (report.ledgerFormat ?? 0) >= NUMBERS_FORMAT : before;
    });
  }

  /** The members whose `apply` had another text when they were last heard. */
  #withOtherText(): readonly ServerId[] {
    const { source } = this.#replica.settings;
    return this.#members().filter(
      (id) => (this.#monitor.heard(id)?.report.outcomes.source ?? source) !== source,
    );
  }

  #open(opening: Opening): boolean {
    if (!this.#propose(opening)) return false;
    if (!opening.judge?.isPrompt && this.#led.opening?.judge?.isPrompt !== false) {
      const peers = this.#withOtherText();
      const why = `its \`apply\` differs in text from that of ${peers.join(", ")}`;
      this.#host.log("info", "outcome", `needs two commits for each write while ${why}`, { peers });
    }
    this.#led.opening = opening;
    return true;
  }

  #propose(record: LedgerRecord): boolean {
    const isTaken = this.#host.core.proposeRecord(this.#textOf(record));
    if (isTaken) this.#led.record = lastIndex(this.#host.core.state.log);
    return isTaken;
  }

  #textOf(record: LedgerRecord): string {
    const { admission, core } = this.#host;
    return ledgerCommand(admission.records.clusterIdIn(core.state.currentTerm) ?? NO_ID, record);
  }
}

/** A leader's part of the ledger: it rehearses commands, and proposes the records that are due. */
import {
  configurationOf,
  type KernelConfig,
  type LogIndex,
  lastIndex,
  otherMembers,
  type ServerId,
  type State,
  type Term,
} from "../../kernel/index.ts";
import { type LedgerRecord, ledgerCommand, type Opening } from "./ledger.ts";
import type { Monitor } from "./monitor.ts";
import type { Replica } from "./replica.ts";

/** What remains of a command and its error, if their record would be too large. */
const EXCERPT_CHARS = 100;
/** In the place of the cluster's id, if its servers keep none. */
const NO_ID = "none";

export interface RecorderHost {
  readonly config: KernelConfig;
  readonly version: number;
  readonly state: () => State;
  /** Returns whether the kernel has taken the record. */
  readonly propose: (command: string) => boolean;
  /** Whether an entry of this text can be sent to the peers. */
  readonly canCarry: (text: string) => boolean;
  /** The cluster's id; null if it is still to get one; undefined if its servers keep none. */
  readonly clusterId: () => string | null | undefined;
  /** A member that was never heard may run an earlier release. */
  readonly mayMeetEarlierReleases: boolean;
  /** Earlier releases must be able to read the snapshots, unless a version is in force. */
  readonly keepsPlainSnapshots: boolean;
  /** False once `apply` was seen to change its state, which a rehearsal cannot undo. */
  readonly isPure: () => boolean;
}

export class Recorder<S, R> {
  readonly #replica: Replica<S, R>;
  readonly #monitor: Monitor<S, R>;
  readonly #host: RecorderHost;
  /** What this server has proposed in the last term that it led. */
  #led: { term: Term; opening: Opening | null; checkpoint: LogIndex; record: LogIndex };

  constructor(replica: Replica<S, R>, monitor: Monitor<S, R>, host: RecorderHost) {
    this.#replica = replica;
    this.#monitor = monitor;
    this.#host = host;
    this.#led = { term: 0, opening: null, checkpoint: 0, record: 0 };
  }

  /**
   * The texts to propose at once for the first so many `proposals`. The others must wait until
   * entries are committed.
   */
  textsFor(proposals: readonly { readonly command: string }[], now: number): readonly string[] {
    const plain = (): readonly string[] => proposals.map(({ command }) => command);
    if (!this.#leads()) return plain();
    if (this.#led.opening?.isRehearsed !== this.#host.isPure()) {
      const opening = this.#opening(now);
      if (opening === null) return plain();
      if (!this.#open(opening)) return [];
    }
    if (!this.#led.opening?.isRehearsed) return plain();
    return this.#replica.catchUp(this.#host.state().log) ? this.#rehearsed(proposals) : [];
  }

  /** Raises the version, and adds a checkpoint, if that is due. */
  tick(now: number): void {
    const wanted = this.#leads() && this.#replica.halt === null ? this.#opening(now) : null;
    if (wanted === null) return;
    const { opening, checkpoint } = this.#led;
    const isRaised = wanted.version > (opening ?? this.#replica.at.ledger).version;
    if (isRaised || (wanted.isInSnapshots && opening?.isInSnapshots === false)) this.#open(wanted);
    if (!this.#monitor.wantsCheckpoint(this.#host.state(), checkpoint, now)) return;
    if (this.#propose({ kind: "checkpoint" })) this.#led.checkpoint = this.#led.record;
  }

  #leads(): boolean {
    const { role, currentTerm: term } = this.#host.state();
    if (role.kind !== "leader" || role.transferTo !== null) return false;
    if (this.#led.term !== term) this.#led = { term, opening: null, checkpoint: 0, record: 0 };
    return true;
  }

  #rehearsed(proposals: readonly { readonly command: string }[]): readonly string[] {
    const { role, currentTerm, commitIndex } = this.#host.state();
    const texts: string[] = [];
    let waiting = role.kind === "leader" ? role.uncommittedChars : 0;
    // The kernel's rule. A command that it would refuse is not rehearsed.
    const fits = ({ length }: string): boolean =>
      waiting === 0 || waiting + length <= this.#host.config.maxUncommittedChars;
    // Nobody is refused for the room that a record takes.
    const overload = (text: string): readonly string[] =>
      texts.length > 0 || this.#led.record > commitIndex ? texts : [text];
    for (const { command } of proposals) {
      if (!fits(command)) return overload(command);
      if (!this.#replica.hasRoom || !this.#host.isPure()) break;
      const text = this.#replica.rehearse(command, currentTerm, (it) => this.#failure(command, it));
      if (!fits(text)) {
        this.#replica.takeBack();
        return overload(text);
      }
      texts.push(text);
      waiting += text.length;
    }
    return texts;
  }

  #failure(command: string, message: string): string {
    const [shortCommand, shortMessage] = [command, message].map((it) => it.slice(0, EXCERPT_CHARS));
    const candidates = [
      [command, message],
      [shortCommand, message],
      [shortCommand, shortMessage],
    ] as const;
    for (const [command = "", message = ""] of candidates) {
      const text = this.#textOf({ kind: "failure", command, message });
      if (this.#host.canCarry(text)) return text;
    }
    return this.#textOf({ kind: "failure", command: "", message: "the state machine threw" });
  }

  /** The opening that is right now; null if a member may take records for commands. */
  #opening(now: number): Opening | null {
    const { config, version: code, state, keepsPlainSnapshots, isPure } = this.#host;
    const members = otherMembers(configurationOf(state()), config.id);
    const { opening } = this.#led;
    if (opening === null && !this.#allSkipRecords(members)) return null;
    const versions = members.map((id) => this.#monitor.recent(id, now)?.version ?? 0);
    const readsLedger = (id: ServerId): boolean => {
      const heard = this.#monitor.heard(id);
      return heard ? heard.report?.version !== undefined : !this.#host.mayMeetEarlierReleases;
    };
    const wanted: Opening = {
      ...{ kind: "opening", by: config.id, code, isRehearsed: isPure() },
      version: Math.max(opening?.version ?? 0, Math.min(code, ...versions)),
      isInSnapshots: !keepsPlainSnapshots && members.every(readsLedger),
    };
    return opening !== null || this.#host.canCarry(this.#textOf(wanted)) ? wanted : null;
  }

  /** A cluster gets its id only once all members run a release that knows records. */
  #allSkipRecords(members: readonly ServerId[]): boolean {
    const clusterId = this.#host.clusterId();
    const trustsUnheard = clusterId !== undefined || !this.#host.mayMeetEarlierReleases;
    const skips = (id: ServerId): boolean => {
      const heard = this.#monitor.heard(id);
      return heard ? heard.report !== null : trustsUnheard;
    };
    return clusterId !== null && members.every(skips);
  }

  #open(opening: Opening): boolean {
    const isTaken = this.#propose(opening);
    if (isTaken) this.#led.opening = opening;
    return isTaken;
  }

  #propose(record: LedgerRecord): boolean {
    const isTaken = this.#host.propose(this.#textOf(record));
    if (isTaken) this.#led.record = lastIndex(this.#host.state().log);
    return isTaken;
  }

  #textOf(record: LedgerRecord): string {
    return ledgerCommand(this.#host.clusterId() ?? NO_ID, record);
  }
}

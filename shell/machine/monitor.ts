/**
 * Compares one replica with the others: it exchanges reports with them, and says whether this
 * replica may serve. A replica stops serving only at a committed entry that it cannot follow, or if
 * its seal is wrong.
 */
import {
  configurationOf,
  isMember,
  type LogIndex,
  lastIndex,
  otherMembers,
  type ServerId,
  type State,
} from "../../kernel/index.ts";
import type { Seals } from "../../state-machine/seals/seals.ts";
import type { Diagnosis } from "../base/codes.ts";
import type { Timing } from "../base/timers.ts";
import type { View } from "../base/view.ts";
import type { ReplicaReport } from "../interfaces/replica-report.ts";
import { AnnouncedPauses } from "./announced-pauses.ts";
import type { Step } from "./apply-entry.ts";
import { NUMBERS_FORMAT } from "./ledger.ts";
import type { Replica } from "./replica.ts";

/**
 * The heartbeat intervals between two reports. More frequent reports would compete with votes and
 * entries on a slow link.
 */
const REPORT_HEARTBEATS = 3;

export interface MonitorHost<S> {
  readonly core: Pick<View, "config">;
  /** A unique name of this run of the server. */
  readonly run: string;
  readonly version: number;
  readonly timing: Timing;
  readonly send: (peer: ServerId, report: ReplicaReport) => void;
  /** Undefined if this server makes none. */
  readonly seals: Seals<S> | undefined;
}

export interface Heard {
  readonly report: ReplicaReport;
  readonly at: number;
  /** The end of this server's log when it first heard the present run of the peer. */
  readonly foundIndex: LogIndex;
}

export class Monitor<S, R> {
  readonly seals: Seals<S> | undefined;
  readonly pauses: AnnouncedPauses;
  readonly #replica: Replica<S, R>;
  readonly #host: MonitorHost<S>;
  readonly #heard = new Map<ServerId, Heard>();
  #settledAt = Number.NEGATIVE_INFINITY;
  #reportedAt = Number.NEGATIVE_INFINITY;
  #reportedHalt: string | null = null;
  #reportedNews = 0;
  /** The last command that failed here without a record. */
  #unrecordedAt: LogIndex = 0;
  #mayPause = false;

  constructor(replica: Replica<S, R>, host: MonitorHost<S>) {
    this.#replica = replica;
    this.#host = host;
    this.seals = host.seals;
    this.pauses = new AnnouncedPauses(host.timing.electionTimeout);
  }

  /** Why this replica must serve nobody; null if it may. */
  get divergence(): Diagnosis | null {
    const { halt, haltCode } = this.#replica;
    const code = halt === null ? "wrong-machine" : haltCode;
    const how = halt ?? this.seals?.refusal ?? null;
    return how === null ? null : { code, message: `its state machine has diverged: ${how}` };
  }

  /** What is wrong, although this replica may serve. */
  get alarms(): readonly Diagnosis[] {
    const { alarm } = this.#replica.state;
    const ofSeals = this.seals?.alarms ?? [];
    const alarms = ofSeals.map((message): Diagnosis => ({ code: "states-differ", message }));
    if (alarm !== null) alarms.push({ code: "revoked-success", message: alarm });
    return alarms;
  }

  /** The time between two reports of one member. */
  get reportInterval(): number {
    const { heartbeatInterval, electionTimeout } = this.#host.timing;
    return Math.min(REPORT_HEARTBEATS * heartbeatInterval, electionTimeout / 3);
  }

  /** The last entry that a peer has said it has applied. */
  get appliedByPeers(): LogIndex {
    let most = 0;
    for (const { report } of this.#heard.values()) most = Math.max(most, report.confirmed);
    return most;
  }

  heard(peer: ServerId): Heard | undefined {
    return this.#heard.get(peer);
  }

  /** Whether members have reported, and none of them makes seals. */
  isComparedWithNobody(state: State): boolean {
    const reports = this.#members(state).flatMap((id) => this.#heard.get(id)?.report ?? []);
    return reports.length > 0 && reports.every((it) => it.seals === undefined);
  }

  /** The report of `peer`, if it is at most an election timeout old. */
  recent(peer: ServerId, now: number): ReplicaReport | null {
    const heard = this.#heard.get(peer);
    return heard && now - heard.at < this.#host.timing.electionTimeout ? heard.report : null;
  }

  reported(state: State, peer: ServerId, report: ReplicaReport, now: number): void {
    const isTrusted = peer === state.leaderId || isMember(configurationOf(state), peer);
    if (isTrusted) this.#replica.noticed(report.outcomes);
    if (report.outcomes.isBrief) return;
    const last = this.#heard.get(peer);
    const foundIndex = last?.report.run === report.run ? last.foundIndex : lastIndex(state.log);
    if (last?.report.run !== report.run) this.seals?.forget(peer);
    if (isTrusted) this.seals?.heard(peer, report.seals, state);
    this.#heard.set(peer, { report, at: now, foundIndex });
    this.pauses.note(peer, isTrusted && report.mayPause === true, now);
  }

  /** Reports at once that a snapshot begins or has ended. */
  announcePause(state: State, mayPause: boolean, now: number): void {
    if (mayPause === this.#mayPause) return;
    this.#mayPause = mayPause;
    this.#report(state, now);
  }

  /** Tells the followers how far they may apply. */
  sendNotice(state: State): void {
    let report: ReplicaReport | undefined;
    for (const peer of this.#members(state)) {
      report ??= this.#briefReport(true);
      this.#host.send(peer, report);
    }
  }

  applied(step: Step<S, R>): void {
    if (step.mark === "unrecorded") this.#unrecordedAt = step.at.index;
  }

  installed(): void {
    this.seals?.installed(this.#replica.at.index);
    this.#unrecordedAt = 0;
  }

  /**
   * Whether to take a snapshot now, to make final the failures that the log holds without
   * a record: a replay with other code might turn them into successes. Returns true only once, when
   * a leader records outcomes, and a quorum has agreed with this state or nobody can compare it.
   */
  takeSnapshotRequest(): boolean {
    const { ledger } = this.#replica.at;
    const isDue =
      this.#unrecordedAt > 0 && (this.seals?.sharedUpTo ?? Infinity) >= this.#unrecordedAt;
    const recordsOutcomes = ledger.isRehearsed || ledger.judge !== undefined;
    if (!isDue || !recordsOutcomes || ledger.index < this.#unrecordedAt) return false;
    this.#unrecordedAt = 0;
    return true;
  }

  /**
   * Called after each batch of inputs. It sends the reports that are due. Once in a heartbeat
   * interval, and when a halt begins or ends, it returns true.
   */
  settle(state: State, now: number): boolean {
    this.seals?.tick(state);
    // A halt is reported at once, so that nobody hands leadership back to this server.
    const isUrgent = this.#replica.halt !== this.#reportedHalt;
    const isDue = isUrgent || now - this.#settledAt >= this.#host.timing.heartbeatInterval;
    const hasNews = isUrgent || (this.seals?.news ?? 0) !== this.#reportedNews;
    if (isDue) this.#settledAt = now;
    if (hasNews || (isDue && now - this.#reportedAt >= this.reportInterval))
      this.#report(state, now);
    return isDue;
  }

  #members(state: State): readonly ServerId[] {
    return otherMembers(configurationOf(state), this.#host.core.config.id);
  }

  #briefReport(isBrief: boolean): ReplicaReport {
    const { run, version } = this.#host;
    const { at, halt, notice, settings } = this.#replica;
    return {
      run,
      version,
      confirmed: at.index,
      health: halt !== null ? "stopped" : this.seals?.refusal ? "diverged" : "sound",
      outcomes: { ...notice, source: settings.source, isBrief },
    };
  }

  #report(state: State, now: number): void {
    this.#reportedAt = now;
    this.#reportedHalt = this.#replica.halt;
    this.#reportedNews = this.seals?.news ?? 0;
    const report = {
      ...this.#briefReport(false),
      ledgerFormat: NUMBERS_FORMAT,
      ...((this.#mayPause || this.seals?.mayPause) && { mayPause: true }),
    };
    for (const peer of this.#members(state)) {
      const seals = this.seals?.noteFor(peer, state);
      this.#host.send(peer, seals ? { ...report, seals } : report);
    }
  }
}

/**
 * Detects the divergence of a replica. It applies each committed entry at once, but from a
 * failure on it holds the outcomes back until the other replicas have confirmed that failure.
 * Clients, reads and snapshots see only what is confirmed. `docs/divergence.md` explains the rules.
 */
import type { Entry, LogIndex, ServerId, State } from "../../kernel/index.ts";
import type { LogFunction } from "../interfaces/log.ts";
import { type ReplicaReport, ReplicaSet } from "../interfaces/replica-report.ts";
import type { Timing } from "../interfaces/timers.ts";
import { type Digested, Digests } from "./digests.ts";
import { type ConflictingVote, Failures, type OpenFailure } from "./failures.ts";
import type { Outcome, Replica, Restored } from "./replica.ts";

/** Election timeouts after which requests no longer wait for a failure to be confirmed. */
const UNCONFIRMED = 10;
const ADVICE = "run the same state machine on all servers, and restart this one";

export interface Reporting<S> {
  readonly send: (peer: ServerId, report: ReplicaReport) => void;
  /** Begins a digest, for `digested`. Null: states are not compared. */
  readonly digest: ((at: Restored<S>) => void) | null;
}

export interface ReplicaHost<S, R> {
  readonly id: ServerId;
  /** A unique name of this run of the server. */
  readonly run: string;
  readonly timing: Timing;
  readonly log: LogFunction;
  /** Null if the transport carries no reports: then every outcome counts at once. */
  readonly reporting: Reporting<S> | null;
  /** The outcome of `entry` counts now. Returns whether a client was given it. */
  readonly confirm: (entry: Entry, outcome: Outcome<R> | undefined) => boolean;
}

interface Held<S, R> {
  readonly entry: Entry;
  readonly outcome: Outcome<R> | undefined;
  readonly at: Restored<S>;
  readonly failure: OpenFailure | null;
}

interface Heard {
  readonly at: number;
  /** Null if it runs an earlier release. */
  readonly report: ReplicaReport | null;
}

export class ConfirmedReplica<S, R> {
  readonly #replica: Replica<S, R>;
  readonly #host: ReplicaHost<S, R>;
  readonly #digests: Digests;
  readonly #heard = new Map<ServerId, Heard>();
  readonly #startedAt: number;
  #failures: Failures;
  #at: Restored<S>;
  #held: Held<S, R>[] = [];
  /** Why the replica has stopped applying entries. */
  #stopped: string | null = null;
  #differs: string | null = null;
  /** A failure has stayed open for too long. */
  #unconfirmed: string | null = null;
  #progressAt = 0;
  /** The differing peers that were logged last. */
  #differing = "";
  #takesDigests = false;
  /** There is something to decide or to report before the next heartbeat. */
  #isDirty = false;
  #lastRound: { readonly at: number; readonly index: LogIndex };
  #waiting: { index: LogIndex; until: number; done: () => void }[] = [];

  constructor(replica: Replica<S, R>, host: ReplicaHost<S, R>, now: number) {
    this.#replica = replica;
    this.#host = host;
    this.#at = replica.at;
    this.#failures = new Failures(replica.at.index);
    this.#digests = new Digests(host.timing.electionTimeout);
    this.#startedAt = now;
    this.#lastRound = { at: Number.NEGATIVE_INFINITY, index: -1 };
  }

  /** The state after the last entry that is confirmed. */
  get at(): Restored<S> {
    return this.#at;
  }

  /** Why this replica must serve nobody; null if it may. */
  get divergence(): string | null {
    const how = this.#difference;
    return how === null ? this.#unconfirmed : `its state machine has diverged: ${how}; ${ADVICE}`;
  }

  get #difference(): string | null {
    return this.#stopped ?? this.#digests.outvote ?? this.#differs;
  }

  /** Whether `peer` has recently reported that it serves. */
  isHealthy(peer: ServerId, now: number): boolean {
    return this.#isLive(peer, now) && this.#heard.get(peer)?.report?.health === "sound";
  }

  /** Applies the next entry. Throws as `Replica.apply` does. */
  apply(entry: Entry, now: number): void {
    if (this.#stopped !== null) return;
    const outcome = this.#replica.apply(entry);
    const { at } = this.#replica;
    const isOpen = Boolean(outcome?.failure) && this.#host.reporting !== null;
    const failure = isOpen ? this.#failures.add(entry.index, now) : null;
    if (failure === null && this.#held.length === 0) this.#confirm(entry, outcome, at);
    else this.#held.push({ entry, outcome, at, failure });
    this.#isDirty ||= isOpen;
    if (this.#takesDigests && this.#digests.isCheckpoint(entry.index, now)) this.#digest();
  }

  /** Replaces the state by that of a snapshot. Returns false if it applies nothing any more. */
  install(at: Restored<S>): boolean {
    if (this.#stopped !== null) return false;
    this.#replica.install(at);
    this.#at = at;
    this.#held = [];
    this.#unconfirmed = null;
    this.#failures = new Failures(at.index);
    this.#digests.forget();
    return true;
  }

  /** Records the report of `peer`; null if it runs a release without reports. */
  reported(peer: ServerId, report: ReplicaReport | null, now: number): void {
    if (this.#heard.get(peer)?.report?.run !== report?.run) this.#failures.restarted(peer);
    this.#heard.set(peer, { at: now, report });
    if (report === null) return;
    const outvoted = this.#failures.takeFailures(peer, report, this.#at.index);
    if (this.#stopped !== null) return;
    this.#digests.take(peer, report);
    if (outvoted !== null) this.#digests.outvoted(outvoted);
    this.#isDirty ||= outvoted !== null;
    const conflict = this.#failures.takeVotes(peer, report);
    if (conflict !== null) this.#stop(conflict);
  }

  digested(digested: Digested, now: number): void {
    this.#digests.made(digested, now);
    this.#isDirty = true;
  }

  /** Calls `done` when the others had their chance to compare the present state. */
  whenCompared(now: number, done: () => void): void {
    if (!this.#takesDigests) return done();
    const until = now + this.#host.timing.electionTimeout;
    this.#waiting.push({ index: this.#replica.at.index, until, done });
  }

  /** Confirms outcomes, compares digests and sends reports. Called after each batch of inputs. */
  settle(state: State, now: number): void {
    const { id, reporting, timing } = this.#host;
    if (reporting === null) return;
    const isRound = now - this.#lastRound.at >= timing.heartbeatInterval;
    if (!isRound && !this.#hasUpdates && this.#held.length + this.#waiting.length === 0) return;
    const replicas = new ReplicaSet(id, state, (peer) => this.#isLive(peer, now));
    const canCompare = replicas.members.some((peer) => !this.#sendsNoReports(peer));
    this.#takesDigests = reporting.digest !== null && canCompare;
    this.#release(replicas, now);
    if (this.#stopped === null) this.#compare(replicas, isRound, now);
    if (isRound) this.#lastRound = { at: now, index: this.#replica.at.index };
    if (!isRound && !this.#hasUpdates) return;
    this.#isDirty = false;
    for (const peer of new Set([...replicas.members, ...this.#failures.waitingPeers])) {
      reporting.send(peer, this.#reportFor(peer));
    }
  }

  get #hasUpdates(): boolean {
    return this.#isDirty || this.#failures.hasVotes(this.#at.index);
  }

  #reportFor(peer: ServerId): ReplicaReport {
    const [{ run }, confirmed] = [this.#host, this.#at.index];
    const votes = this.#failures.takeOwnVotes(peer, confirmed, this.#difference === null);
    if (this.#stopped !== null) {
      return { run, confirmed, failures: [], votes, digests: [], health: "stopped" };
    }
    const digests = this.#digests.upTo(confirmed);
    const failures = this.#failures.unvotedBy(peer);
    const health = this.divergence === null ? "sound" : "diverged";
    return { run, confirmed, failures, votes, digests, health };
  }

  #confirm(entry: Entry, outcome: Outcome<R> | undefined, at: Restored<S>): void {
    this.#at = at;
    const isAcknowledged = this.#host.confirm(entry, outcome) && outcome?.failure === null;
    if (isAcknowledged) this.#failures.acknowledged(entry.index, entry.term);
  }

  /** Confirms the outcomes up to the first failure that is still open. */
  #release(replicas: ReplicaSet, now: number): void {
    const reportOf = (peer: ServerId): Heard["report"] | undefined => this.#heard.get(peer)?.report;
    let count = 0;
    for (const { entry, outcome, at, failure } of this.#held) {
      if (failure !== null) {
        const hasWaited = now - failure.since >= this.#host.timing.electionTimeout;
        const verdict = this.#failures.verdictOn(failure, replicas, hasWaited, reportOf);
        if (verdict === "open") break;
        if (verdict !== "confirmed") return this.#stop(verdict);
        this.#isDirty = true;
      }
      this.#confirm(entry, outcome, at);
      count++;
    }
    if (count > 0) this.#held = this.#held.slice(count);
    // The wait counts from the last progress, because a replay may bring many failures at once.
    if (count > 0 || this.#held.length === 0) this.#progressAt = now;
    const open = this.#held[0]?.failure;
    const timeout = UNCONFIRMED * this.#host.timing.electionTimeout;
    const isStuck = open && now - Math.max(open.since, this.#progressAt) >= timeout;
    const what = "and too few servers say whether theirs did; see that this one reaches the others";
    this.#unconfirmed = isStuck ? `its state machine threw at entry ${open.index}, ${what}` : null;
  }

  #compare(replicas: ReplicaSet, isRound: boolean, now: number): void {
    const { index } = this.#replica.at;
    const isAtRest = isRound && index === this.#lastRound.index && index > 0;
    const isWanted = this.#waiting.some((it) => it.index === index);
    if (this.#takesDigests && this.#digests.isDueAt(index, isAtRest, isWanted, now)) this.#digest();
    this.#differs = this.#digests.verdict(replicas, this.#at.index, now);
    const differing = this.#digests.differing(replicas).map(([peer]) => peer);
    if (differing.length > 0 && differing.join() !== this.#differing) {
      const text = `has a state that differs from that of ${differing.join(", ")}`;
      this.#host.log("warn", "state-differs", text, { peers: differing });
    }
    this.#differing = differing.join();
    const isAwaited = (peer: ServerId, at: LogIndex): boolean => {
      const report = this.#heard.get(peer)?.report;
      const mayCompare = report && report.health !== "stopped" && report.confirmed <= at;
      return Boolean(mayCompare) && replicas.isLive(peer) && !this.#digests.isSettled(at, peer);
    };
    const before = this.#waiting;
    this.#waiting = before.filter(
      (it) => now < it.until && replicas.members.some((peer) => isAwaited(peer, it.index)),
    );
    for (const it of before) if (!this.#waiting.includes(it)) it.done();
  }

  #digest(): void {
    this.#digests.begun();
    this.#host.reporting?.digest?.(this.#replica.at);
  }

  #stop({ index, by }: ConflictingVote): void {
    const thrown = this.#held.find(({ entry }) => entry.index === index)?.outcome?.failure?.message;
    this.#stopped = `${thrown ?? `the state machine threw at entry ${index}`}, but not on ${by}`;
    this.#held = [];
    this.#waiting = [];
    this.#isDirty = true;
  }

  #isLive(peer: ServerId, now: number): boolean {
    return now - (this.#heard.get(peer)?.at ?? this.#startedAt) < this.#host.timing.electionTimeout;
  }

  #sendsNoReports(peer: ServerId): boolean {
    return this.#heard.get(peer)?.report === null;
  }
}

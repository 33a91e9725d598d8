/**
 * Whether a peer is able to serve. The kernel knows only what a learner has stored, and not what it
 * has applied. By itself it would let all voters be replaced by servers that cannot apply the log,
 * or that compute another state from it.
 */
import {
  baseIndex,
  configurationOf,
  type Event,
  isMember,
  isVoter,
  type LogIndex,
  type ServerId,
  step,
} from "../../kernel/index.ts";
import type { Monitor } from "../replica/monitor.ts";
import type { Shared } from "./shared.ts";

export class Fitness<S, R> {
  readonly #shared: Shared<S, R>;
  readonly #monitor: Monitor<S, R>;

  constructor(shared: Shared<S, R>, monitor: Monitor<S, R>) {
    this.#shared = shared;
    this.#monitor = monitor;
  }

  /** Whether `id` has been heard within an election timeout. */
  answers(id: ServerId): boolean {
    const { options, lastHeard, now } = this.#shared;
    if (id === options.config.id || this.#monitor.recent(id, now) !== null) return true;
    return lastHeard.silentMs(id, now) < options.timing.electionTimeout;
  }

  /** Returns a function that says whether `id` has sent a message and a report since this call. */
  listenTo(id: ServerId): () => boolean {
    const { lastHeard, now: since } = this.#shared;
    const hasReported = this.listenForReport(id);
    return () => lastHeard.silentMs(id, since) < 0 && hasReported();
  }

  /** Returns a function that says whether `id` has sent a report since this call. */
  listenForReport(id: ServerId): () => boolean {
    const before = this.#monitor.heard(id);
    return () => this.#monitor.heard(id) !== before;
  }

  /** Why the member `id` cannot serve, by its last report; null if it can. */
  flawOf(id: ServerId): string | null {
    if (id === this.#shared.options.config.id) return null;
    const { health = "sound", confirmed = 0 } = this.#monitor.heard(id)?.report ?? {};
    if (health !== "sound") return `the state machine of ${id} has stopped or diverged`;
    if (this.differs(id))
      return `the state of ${id} differs from the leader's, so one of them runs the wrong code`;
    const needed = this.#neededBy(id);
    if (confirmed >= needed) return null;
    return `${id} has applied ${confirmed} entries, and needs ${needed} to serve`;
  }

  /** Whether `id` is a learner whose seal differs from this server's. A quorum judges voters. */
  differs(id: ServerId): boolean {
    const isLearner = !isVoter(configurationOf(this.#shared.state), id);
    return isLearner && this.#monitor.seals?.evidenceOn(id, 0) === "differs";
  }

  /** A restart may bring other code, so each run of a server must apply the log that it found. */
  #neededBy(id: ServerId): LogIndex {
    const { configurations, commitIndex } = this.#shared.state;
    const added = configurations.find((it) => isMember(it.configuration, id))?.index ?? 0;
    const found = this.#monitor.heard(id)?.foundIndex ?? commitIndex;
    return Math.max(added, Math.min(found, commitIndex));
  }

  /** Why the learner `id` must not vote yet. If only a comparison is missing, this asks for one. */
  #whyNoVote(id: ServerId): string | null {
    const flaw = this.flawOf(id);
    if (flaw !== null || this.#monitor.seals?.evidenceOn(id, this.#neededBy(id)) !== "missing")
      return flaw;
    this.#monitor.seals?.hurryFor(id);
    return `${id} has applied the log, and waits until its state is compared with the leader's`;
  }

  /** Why a peer that answers has not got the snapshot that it needs; null if no transfer failed. */
  snapshotFailureOf(id: ServerId, matchIndex: LogIndex): string | null {
    const { state, io } = this.#shared;
    if (matchIndex >= baseIndex(state.log) || !this.answers(id)) return null;
    return io.transferFailures.get(id) ?? null;
  }

  /**
   * Why a new voter of `change` cannot serve; null if all can. It is also null if the kernel would
   * refuse the change anyway, so that the caller gets the kernel's reason.
   */
  objectionTo(change: Extract<Event, { kind: "propose-configuration" }>): string | null {
    const { state, options } = this.#shared;
    const promoted = change.voters.filter((id) => !isVoter(configurationOf(state), id));
    const flaw = change.force ? null : promoted.map((id) => this.#whyNoVote(id)).find(Boolean);
    if (!flaw) return null;
    const { effects } = step(options.config, state, change);
    const reason = effects.find((it) => it.kind === "reject")?.reason;
    // A learner may fall a few entries behind while it hashes its state, but that is not the cause.
    const isHashing = reason === "not-caught-up" && promoted.every((id) => !this.flawOf(id));
    return reason === undefined || isHashing ? flaw : null;
  }
}

/**
 * Whether a peer is able to serve. The kernel knows only what a learner has stored, and not what it
 * has applied. By itself it would let all voters be replaced by servers that cannot apply the log.
 */
import {
  baseIndex,
  configurationOf,
  type Event,
  isMember,
  isVoter,
  type LogIndex,
  otherMembers,
  type ServerId,
  step,
} from "../../kernel/index.ts";
import { isLaterId } from "../participation/names.ts";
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

  /**
   * Returns a function that says whether `id` has sent a message since this call, and also a report
   * if it is a server that sends reports.
   */
  listenTo(id: ServerId): () => boolean {
    const { lastHeard, now: since } = this.#shared;
    const hasReported = this.listenForReport(id);
    return () => lastHeard.silentMs(id, since) < 0 && (!this.#reports(id) || hasReported());
  }

  /** Returns a function that says whether `id` has sent a report since this call. */
  listenForReport(id: ServerId): () => boolean {
    const before = this.#monitor.heard(id);
    return () => this.#monitor.heard(id) !== before;
  }

  /** Why the member `id` cannot serve, by its last report; null if it can, or sends no reports. */
  flawOf(id: ServerId): string | null {
    const { state, options } = this.#shared;
    if (id === options.config.id || !this.#reports(id)) return null;
    const { health = "sound", confirmed = 0 } = this.#monitor.heard(id)?.report ?? {};
    if (health !== "sound") return `the state machine of ${id} has stopped or diverged`;
    if (this.isTooOld(id))
      return `${id} must run release 0.5.0 or a later one, because a name has returned`;
    const added = state.configurations.find((it) => isMember(it.configuration, id))?.index ?? 0;
    if (confirmed >= added) return null;
    return `${id} has applied ${confirmed} entries, and needs ${added} to serve`;
  }

  /** Why a peer that answers has not got the snapshot that it needs; null if no transfer failed. */
  snapshotFailureOf(id: ServerId, matchIndex: LogIndex): string | null {
    const { state, io } = this.#shared;
    if (matchIndex >= baseIndex(state.log) || !this.answers(id)) return null;
    return io.transferFailures?.get(id) ?? null;
  }

  isTooOld(id: ServerId): boolean {
    const { state, options } = this.#shared;
    const hasReturns = otherMembers(configurationOf(state), id).some(isLaterId);
    return hasReturns && options.admission?.refusesLaterIds(id) === true;
  }

  /**
   * Why a new voter of `change` cannot serve; null if all can. It is also null if the kernel would
   * refuse the change anyway, so that the caller gets the kernel's reason.
   */
  objectionTo(change: Extract<Event, { kind: "propose-configuration" }>): string | null {
    const { state, options } = this.#shared;
    const promoted = change.voters.filter((id) => !isVoter(configurationOf(state), id));
    const flaw = change.force ? null : promoted.map((id) => this.flawOf(id)).find(Boolean);
    if (!flaw) return null;
    const { effects } = step(options.config, state, change);
    return effects.some(({ kind }) => kind === "reject") ? null : flaw;
  }

  #reports(id: ServerId): boolean {
    return this.#shared.options.reporting !== undefined && this.#monitor.heard(id)?.report !== null;
  }
}

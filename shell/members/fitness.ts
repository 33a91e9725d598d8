/**
 * Whether a peer is able to serve. The kernel knows only what a learner has stored, and not what it
 * has applied. By itself it would let all voters be replaced by servers that cannot apply the log,
 * or that compute another state from it.
 */

import type { Timing } from "../../host/index.ts";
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
import type { Seals } from "../../state-machine/seals/seals.ts";
import type { PeerStatus } from "../base/status.ts";
import type { View } from "../base/view.ts";
import type { Monitor } from "../machine/monitor.ts";
import type { LastHeard } from "./last-heard.ts";

export interface FitnessHost {
  readonly core: View;
  readonly timing: Timing;
  readonly lastHeard: Pick<LastHeard, "silentMs">;
  readonly monitor: Pick<Monitor<unknown, unknown>, "heard" | "recent"> & {
    readonly seals: Pick<Seals<unknown>, "evidenceOn" | "hurryFor"> | undefined;
  };
  /** Why the last snapshot for a peer did not arrive, or was refused there. */
  readonly transferFailures: ReadonlyMap<ServerId, string>;
}

export class Fitness {
  readonly #host: FitnessHost;
  /** The peers whose latest snapshot transfer failed. Another attempt is no progress. */
  readonly #refusing = new Set<ServerId>();

  constructor(host: FitnessHost) {
    this.#host = host;
  }

  /** Whether `id` has been heard within an election timeout. */
  answers(id: ServerId): boolean {
    const { core, timing, lastHeard, monitor } = this.#host;
    if (id === core.config.id || monitor.recent(id, core.now) !== null) return true;
    return lastHeard.silentMs(id, core.now) < timing.electionTimeout;
  }

  /** Returns a function that says whether `id` has sent a message and a report since this call. */
  listenTo(id: ServerId): () => boolean {
    const { lastHeard, core } = this.#host;
    const since = core.now;
    const hasReported = this.listenForReport(id);
    return () => lastHeard.silentMs(id, since) < 0 && hasReported();
  }

  /** Returns a function that says whether `id` has sent a report since this call. */
  listenForReport(id: ServerId): () => boolean {
    const before = this.#host.monitor.heard(id);
    return () => this.#host.monitor.heard(id) !== before;
  }

  /** Returns a function that says whether `id` has reported, or stored more, since this call. */
  listenForProgress(id: ServerId): () => boolean {
    const stored = (): LogIndex | undefined => {
      const { role } = this.#host.core.state;
      return role.kind === "leader" ? role.peers.find((it) => it.id === id)?.matchIndex : undefined;
    };
    const [before, hasReported] = [stored(), this.listenForReport(id)];
    return () => stored() !== before || hasReported();
  }

  noteTransfer(event: Event): void {
    if (event.kind === "snapshot-sent") this.#refusing.delete(event.peer);
    if (event.kind === "snapshot-failed") this.#refusing.add(event.peer);
  }

  takesSnapshot({ id, mode }: Pick<PeerStatus, "id" | "mode">): boolean {
    return mode === "snapshot" && !this.#refusing.has(id);
  }

  /** Why the member `id` cannot serve, by its last report; null if it can. */
  flawOf(id: ServerId): string | null {
    if (id === this.#host.core.config.id) return null;
    const { health = "sound", confirmed = 0 } = this.#host.monitor.heard(id)?.report ?? {};
    if (health !== "sound") return `the state machine of ${id} has stopped or diverged`;
    if (this.differs(id))
      return `the state of ${id} differs from the leader's, so one of them runs the wrong code`;
    const needed = this.#neededBy(id);
    if (confirmed >= needed) return null;
    return `${id} has applied ${confirmed} entries, and needs ${needed} to serve`;
  }

  /** Whether `id` is a learner whose seal differs from this server's. A quorum judges voters. */
  differs(id: ServerId): boolean {
    const isLearner = !isVoter(configurationOf(this.#host.core.state), id);
    return isLearner && this.#host.monitor.seals?.evidenceOn(id, 0) === "differs";
  }

  /** A restart may bring other code, so each run of a server must apply the log that it found. */
  #neededBy(id: ServerId): LogIndex {
    const { configurations, commitIndex } = this.#host.core.state;
    const added = configurations.find((it) => isMember(it.configuration, id))?.index ?? 0;
    const found = this.#host.monitor.heard(id)?.foundIndex ?? commitIndex;
    return Math.max(added, Math.min(found, commitIndex));
  }

  /** Why the learner `id` must not vote yet. If only a comparison is missing, this asks for one. */
  #whyNoVote(id: ServerId): string | null {
    const flaw = this.flawOf(id);
    if (flaw !== null || this.#host.monitor.seals?.evidenceOn(id, this.#neededBy(id)) !== "missing")
      return flaw;
    this.#host.monitor.seals?.hurryFor(id);
    return `${id} has applied the log, and waits until its state is compared with the leader's`;
  }

  /** Why a peer that answers has not got the snapshot that it needs; null if no transfer failed. */
  snapshotFailureOf(id: ServerId, matchIndex: LogIndex): string | null {
    const { core, transferFailures } = this.#host;
    if (matchIndex >= baseIndex(core.state.log) || !this.answers(id)) return null;
    return transferFailures.get(id) ?? null;
  }

  /**
   * Why a new voter of `change` cannot serve; null if all can. It is also null if the kernel would
   * refuse the change anyway, so that the caller gets the kernel's reason.
   */
  objectionTo(change: Extract<Event, { kind: "propose-configuration" }>): string | null {
    const { state, config } = this.#host.core;
    const promoted = change.voters.filter((id) => !isVoter(configurationOf(state), id));
    const flaw = change.force ? null : promoted.map((id) => this.#whyNoVote(id)).find(Boolean);
    if (!flaw) return null;
    const { effects } = step(config, state, change);
    const reason = effects.find((it) => it.kind === "reject")?.reason;
    // A learner may fall a few entries behind while it hashes its state, but that is not the cause.
    const isHashing = reason === "not-caught-up" && promoted.every((id) => !this.flawOf(id));
    return reason === undefined || isHashing ? flaw : null;
  }
}

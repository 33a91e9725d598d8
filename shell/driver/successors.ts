/** To whom a leader hands over (thesis §3.10). */

import type { ServerId } from "../../kernel/index.ts";
import type { PeerStatus, Status } from "../base/status.ts";

/** The longest pause between two transfers by a leader that cannot serve, in election timeouts. */
export const LONGEST_PAUSE = 256;

/** A successor may be unable to serve too. So a leader tries them in turn, and ever more rarely. */
export class TransferBackoff {
  readonly #tried = new Set<ServerId>();
  #attempts = 0;

  /** The best of `able` whose turn it is, and the election timeouts until the next attempt. */
  next(able: readonly ServerId[]): { readonly to: ServerId; readonly timeouts: number } | null {
    if (able.every((id) => this.#tried.has(id))) this.#tried.clear();
    const to = able.find((id) => !this.#tried.has(id));
    if (to === undefined) return null;
    this.#tried.add(to);
    return { to, timeouts: Math.min(2 ** ++this.#attempts, LONGEST_PAUSE) };
  }
}

/**
 * The other voters of a leader, the best successor first: it is sound, answers, and has applied
 * most. A successor serves nobody until it has applied its whole log.
 */
export function successorsOf({ id, role, peers, configuration }: Status): readonly PeerStatus[] {
  if (role !== "leader") return [];
  // A name that is returning with a new directory is listed as a voter and as a learner. Its voter
  // is the old directory, which cannot take over.
  const voters = configuration.voters.filter((it) => !configuration.learners.includes(it));
  const others = peers.filter((peer) => peer.id !== id && voters.includes(peer.id));
  // Silence counts before progress, because a frozen server keeps its connection, and in an idle
  // cluster also its match index.
  return others.sort(
    (a, b) =>
      Number(a.hasDiverged ?? false) - Number(b.hasDiverged ?? false) ||
      (a.silentMs ?? 0) - (b.silentMs ?? 0) ||
      Number(b.mode === "replicate") - Number(a.mode === "replicate") ||
      (b.appliedIndex ?? 0) - (a.appliedIndex ?? 0) ||
      b.matchIndex - a.matchIndex,
  );
}

/** The voter that should lead next. Null if this server is not the leader or the only voter. */
export function successorOf(status: Status): ServerId | null {
  return successorsOf(status)[0]?.id ?? null;
}

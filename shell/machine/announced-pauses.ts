/**
 * A snapshot can block the event loop for longer than an election timeout, even in parts: V8 lists
 * a million keys of one object in one step of half a second. So a server reports that it is making
 * a snapshot, and its peers then wait longer before they take it for dead. That only delays
 * timeouts, which is always safe.
 */
import type { ServerId, State } from "../../kernel/index.ts";

/**
 * The lengths of silence, in election timeouts, that are taken for an announced pause. A server
 * that is not blocked reports three times in each timeout, and so stays below `least`. It must be
 * replaced as usual if it fails to lead.
 */
const SILENCE = { least: 0.5, most: 5 };

export class AnnouncedPauses {
  readonly #electionTimeout: number;
  readonly #reportedAt = new Map<ServerId, number>();

  constructor(electionTimeout: number) {
    this.#electionTimeout = electionTimeout;
  }

  note(peer: ServerId, mayPause: boolean, now: number): void {
    if (mayPause) this.#reportedAt.set(peer, now);
    else this.#reportedAt.delete(peer);
  }

  /** Whether a follower should not campaign yet, and a leader not step down. */
  delaysElection({ role, leaderId }: State, now: number): boolean {
    for (const [peer, at] of this.#reportedAt) {
      const silence = (now - at) / this.#electionTimeout;
      const isNeeded = role.kind === "leader" || peer === leaderId;
      if (isNeeded && silence >= SILENCE.least && silence < SILENCE.most) return true;
    }
    return false;
  }
}

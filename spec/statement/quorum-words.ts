/**
 * The definitions about configurations that the prover itself relies on. It splits cases by
 * `latest`, and the induction replaces `isQuorum` and `areNear` with proved facts about them.
 *
 * This file is trusted, so it is no part of the contract. If `isQuorum` had a further parameter,
 * for example, a clause could be true where the kernel's cases prove it, and false where the
 * induction assumes it.
 */
import type { Configuration, ConfigurationAt, ServerId, State } from "../../kernel/index.ts";
import { all, at, count, sameNames } from "./logic.ts";

/** The configuration in force. */
export function latest({ configurations }: State): ConfigurationAt {
  return at(configurations, configurations.length - 1);
}

/** Whether `a` has the names of `b`, each once. */
export function isReordered(a: readonly ServerId[], b: readonly ServerId[]): boolean {
  const isNewName = (k: number): boolean => b.includes(at(a, k)) && a.indexOf(at(a, k)) === k;
  return a.length === b.length && all(0, a.length, isNewName);
}

function isMajority(voters: readonly ServerId[], holds: (id: ServerId) => boolean): boolean {
  return count(voters.length, (k) => holds(at(voters, k))) * 2 > voters.length;
}

/** A majority of the voters, and of the outgoing voters if there are any (§4.3). */
export function isQuorum(members: Configuration, holds: (id: ServerId) => boolean): boolean {
  const { voters, outgoingVoters } = members;
  return (
    isMajority(voters, holds) && (outgoingVoters.length === 0 || isMajority(outgoingVoters, holds))
  );
}

/**
 * A sufficient condition for each quorum of `d` to hold a majority of the voters of `c`, and so to
 * share a server with each quorum of `c`.
 */
export function areNear(c: Configuration, d: Configuration): boolean {
  return (
    sameNames(d.outgoingVoters, c.voters) ||
    sameNames(d.voters, c.voters) ||
    isReordered(d.voters, c.voters)
  );
}

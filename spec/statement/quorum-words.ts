/**
 * The definitions about configurations. The prover itself relies on some: it splits cases by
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

export function isVoter({ voters, outgoingVoters }: Configuration, id: ServerId): boolean {
  return voters.includes(id) || outgoingVoters.includes(id);
}

export function isMember(members: Configuration, id: ServerId): boolean {
  return isVoter(members, id) || members.learners.includes(id);
}

/** Whether `names` has the names of `others`, each once. */
export function isReordered(names: readonly ServerId[], others: readonly ServerId[]): boolean {
  const isNewName = (position: number): boolean =>
    others.includes(at(names, position)) && names.indexOf(at(names, position)) === position;
  return names.length === others.length && all(0, names.length, isNewName);
}

function isMajority(voters: readonly ServerId[], holds: (id: ServerId) => boolean): boolean {
  return count(voters.length, (position) => holds(at(voters, position))) * 2 > voters.length;
}

/** A majority of the voters, and of the outgoing voters if there are any (§4.3). */
export function isQuorum(members: Configuration, holds: (id: ServerId) => boolean): boolean {
  const { voters, outgoingVoters } = members;
  return (
    isMajority(voters, holds) && (outgoingVoters.length === 0 || isMajority(outgoingVoters, holds))
  );
}

/**
 * A sufficient condition for each quorum of `after` to hold a majority of the voters of `before`,
 * and so to share a server with each quorum of `before`.
 */
export function areNear(before: Configuration, after: Configuration): boolean {
  return (
    sameNames(after.outgoingVoters, before.voters) ||
    sameNames(after.voters, before.voters) ||
    isReordered(after.voters, before.voters)
  );
}

/** What the kernel tells operators and clients: formulas for `cluster.ts` and `system.ts`. */
import type {
  Configuration,
  ConfigurationAt,
  Effect,
  LogIndex,
  ServerId,
  State,
  Term,
} from "../../kernel/index.ts";
import { base, each } from "./log-words.ts";
import { some } from "./logic.ts";
import { isMember, isVoter, latest } from "./quorum-words.ts";
import { hasVoter, votersOf } from "./voters.ts";

interface Leaders {
  readonly hasLed: (id: ServerId, term: Term) => boolean;
}

/** The server that `state` takes for the leader of its term has led that term. */
export function knowsTrueLeader({ hasLed }: Leaders, { leaderId, currentTerm }: State): boolean {
  return leaderId === null || hasLed(leaderId, currentTerm);
}

/** A `reject` of a step from `state` to `next` names only a leader of one of their terms. */
export function namesTrueLeader(
  { hasLed }: Leaders,
  state: State,
  next: State,
  effect: Effect,
): boolean {
  if (effect.kind !== "reject" || effect.leaderId === null) return true;
  return hasLed(effect.leaderId, state.currentTerm) || hasLed(effect.leaderId, next.currentTerm);
}

/** A `removed` names a committed index, and the server knew no later configuration in `state`. */
export function isRemovalCurrent(committed: LogIndex, state: State, effect: Effect): boolean {
  if (effect.kind !== "removed") return true;
  return effect.index > 0 && effect.index <= committed && effect.index >= latest(state).index;
}

/** The server `id` is no member at the index of its `removed`, by any configuration of `other`. */
export function isRemovalTrue(
  isChangeCommitted: (index: LogIndex) => boolean,
  id: ServerId,
  other: State,
  effect: Effect,
): boolean {
  return (
    effect.kind !== "removed" ||
    each(other.configurations, (it) =>
      isNoLongerListed(isChangeCommitted, id, other, it, effect.index),
    )
  );
}

/**
 * If this configuration of `other` makes `id` a member before `removal`, a committed change has
 * replaced it by then. Only committed entries and the founding voters make members. Founding
 * learners do not, since each server may begin with others.
 */
export function isNoLongerListed(
  isChangeCommitted: (index: LogIndex) => boolean,
  id: ServerId,
  other: State,
  { index, configuration }: ConfigurationAt,
  removal: LogIndex,
): boolean {
  const isFounder = index === 0 && configuration.voters.length > 0 && isVoter(configuration, id);
  const isAdded = index > base(other) && index <= other.commitIndex && isMember(configuration, id);
  const isListed = index <= removal && (isFounder || isAdded);
  return !isListed || some(index + 1, removal + 1, isChangeCommitted);
}

/** This is no property. It defines `hasVoter` for the prover: `votersOf` keeps just the voters. */
export function keepsItsVoters(members: Configuration, id: ServerId): boolean {
  return hasVoter(votersOf(members), id) === isVoter(members, id);
}

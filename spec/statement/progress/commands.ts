/** Two things that a leader does at once, so that they need no mark and no rounds. */
import type { LogIndex, Peer, ServerId, State } from "../../../kernel/index.ts";
import { base, each, entry, last, termAt } from "../log-words.ts";
import { all, at } from "../logic.ts";
import { isQuorum, latest } from "../quorum-words.ts";
import { fit } from "./limits.ts";
import { isInOffice } from "./office.ts";
import { isIntact, type Step } from "./rounds.ts";

/** A leader in office appends the commands that are proposed to it, if they `fit`. */
export function acceptsWhatFits({
  event,
  config,
  state,
  next,
}: Omit<Step, "id" | "effects">): boolean {
  if (!isIntact(state) || !isInOffice(state)) return true;
  const takes = (commands: readonly string[]): boolean =>
    !fit(config, state, commands) || endsWith(next, last(state), commands);
  if (event.kind === "propose") return takes([event.command]);
  return event.kind !== "propose-batch" || takes(event.commands);
}

/** Whether the entries after the index `from` are exactly these commands. */
function endsWith(state: State, from: LogIndex, commands: readonly string[]): boolean {
  if (from < base(state) || last(state) !== from + commands.length) return false;
  return all(0, commands.length, (position) => {
    const { payload } = entry(state, from + 1 + position);
    return payload.kind === "command" && payload.command === at(commands, position);
  });
}

/**
 * Take an entry of the leader's term, with no change of members after it. The leader has committed
 * it as soon as it knows that a `quorum` of voters has stored it.
 */
export function commitsInTime(
  id: ServerId,
  state: State,
  quorum: readonly ServerId[],
  index: LogIndex,
): boolean {
  const { role, commitIndex, currentTerm } = state;
  if (role.kind !== "leader" || index <= commitIndex || index > last(state)) return true;
  const { index: changedAt, configuration } = latest(state);
  const { voters, outgoingVoters } = configuration;
  const lacksIt = (peer: Peer): boolean => quorum.includes(peer.id) && peer.matchIndex < index;
  return (
    index < changedAt ||
    termAt(state, index) !== currentTerm ||
    !each(quorum, (it) => voters.includes(it) || outgoingVoters.includes(it)) ||
    !isQuorum(configuration, (it) => quorum.includes(it)) ||
    (quorum.includes(id) && role.durableIndex < index) ||
    !each(role.peers, (it) => !lacksIt(it))
  );
}

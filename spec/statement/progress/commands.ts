/** Two things that a leader does at once, so that they need no mark and no rounds. */
import type { KernelConfig, LogIndex, Peer, ServerId, State } from "../../../kernel/index.ts";
import { each, entry, last, termAt } from "../log-words.ts";
import { at, sum, sumsAreExact } from "../logic.ts";
import { isQuorum, latest } from "../quorum-words.ts";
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
    !fit(config, state, commands) || last(next) === last(state) + commands.length;
  if (event.kind === "propose") return takes([event.command]);
  return event.kind !== "propose-batch" || takes(event.commands);
}

/**
 * No command is too long, and there is room beside the commands that wait for their commit. Once
 * those are committed, there is room for any one command. Sums are exact below 2^53 characters.
 */
export function fit(config: KernelConfig, state: State, commands: readonly string[]): boolean {
  const waiting = uncommittedChars(state);
  const chars = sum(0, commands.length, (position) => at(commands, position).length);
  return (
    sumsAreExact() &&
    commands.length > 0 &&
    each(commands, (it) => it.length <= config.maxCommandChars) &&
    (waiting + chars <= config.maxUncommittedChars || (waiting === 0 && commands.length === 1))
  );
}

/** The characters of the commands that are not committed. */
export function uncommittedChars(state: State): number {
  return sum(state.commitIndex, last(state), (index) => {
    const { payload } = entry(state, index + 1);
    return payload.kind === "command" ? payload.command.length : 0;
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

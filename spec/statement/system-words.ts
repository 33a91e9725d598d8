/** The words in which `system.ts` speaks of requests, entries and actions. */
import type { HostInput } from "../../host/index.ts";
import type { Effect, LogIndex, Payload, Term } from "../../kernel/index.ts";
import { isSameSet, sameEntry } from "./log-words.ts";
import { all, at, sameNames, some } from "./logic.ts";

export type Ticket = number;
export type Input = HostInput<Ticket, LogIndex>;

/** An entry of the committed log, without its index. */
export interface LogEntry {
  readonly term: Term;
  readonly value: Payload;
}

/**
 * How many requests an input brings. A proposal or a transfer that comes as an `event` counts too.
 * It has no ticket, so it gets no answer.
 */
export function countRequests(input: Input): number {
  if (input.kind === "propose") return input.proposals.length;
  if (input.kind === "read") return input.tickets.length;
  const it = input.kind === "event" ? input.event : input;
  if (it.kind === "propose-batch") return it.commands.length;
  const { kind } = it;
  return kind === "propose" || kind === "propose-configuration" || kind === "transfer-leadership"
    ? 1
    : 0;
}

/** Whether the tickets of an input, if it has any, count up from `first`. */
export function hasNumberedTickets(input: Input, first: Ticket): boolean {
  if (input.kind === "propose-configuration" || input.kind === "transfer-leadership")
    return input.ticket === first;
  if (input.kind === "read")
    return all(0, input.tickets.length, (it) => at(input.tickets, it) === first + it);
  if (input.kind !== "propose") return true;
  return all(0, input.proposals.length, (it) => at(input.proposals, it).ticket === first + it);
}

/** Whether the request at `position` of an input asks for an entry with this payload. */
export function asksFor(input: Input, position: number, payload: Payload): boolean {
  if (payload.kind === "no-op") return false;
  if (payload.kind === "command") return commandIn(input, position) === payload.command;
  const it = input.kind === "event" ? input.event : input;
  const { voters, learners } = payload.configuration;
  return (
    it.kind === "propose-configuration" &&
    isSameSet(voters, it.voters) &&
    isSameSet(learners, it.learners)
  );
}

function commandIn(input: Input, position: number): string | undefined {
  if (input.kind === "propose") return input.proposals[position]?.command;
  if (input.kind !== "event") return undefined;
  const { event } = input;
  if (event.kind === "propose-batch") return event.commands[position];
  return event.kind === "propose" ? event.command : undefined;
}

/** Whether the payload is a configuration that is not joint (thesis §4.3). */
export function isFinal(payload: Payload): boolean {
  return payload.kind === "configuration" && payload.configuration.outgoingVoters.length === 0;
}

type Entries = (index: LogIndex) => LogEntry;

/** Whether a log has a configuration at an index from `from` to just before `to`. */
export const hasChange = (entry: Entries, from: LogIndex, to: LogIndex): boolean =>
  some(from, to, (it) => entry(it).value.kind === "configuration");

/** A leader appends two kinds of entry unasked: a no-op, and the end of a joint configuration. */
export const isRaftsOwn = (payload: Payload): boolean =>
  payload.kind === "no-op" || isFinal(payload);

/**
 * Suppose that a log has configurations at `earlier` and at `index`, and none between them. If the
 * first is joint, the second is its end, with the same voters and learners. Else somebody has asked
 * for the second.
 */
export function followsTheLastChange(
  entry: Entries,
  earlier: LogIndex,
  index: LogIndex,
  isAsked: boolean,
): boolean {
  const [first, second] = [entry(earlier).value, entry(index).value];
  if (first.kind !== "configuration" || second.kind !== "configuration") return true;
  if (earlier < 1 || earlier >= index || hasChange(entry, earlier + 1, index)) return true;
  if (isFinal(first)) return isAsked;
  return (
    isFinal(second) &&
    sameNames(second.configuration.voters, first.configuration.voters) &&
    sameNames(second.configuration.learners, first.configuration.learners)
  );
}

/** The last index that an action gives to a state machine, or 0 if it gives nothing. */
export function lastGiven(action: Effect): LogIndex {
  if (action.kind === "install-snapshot") return action.snapshot.lastIndex;
  if (action.kind !== "apply" || action.entries.length === 0) return 0;
  return at(action.entries, 0).index + action.entries.length - 1;
}

/** Whether an action gives a state machine such an entry, or a snapshot that ends with it. */
export function gives(action: Effect, index: LogIndex, term: Term): boolean {
  if (action.kind === "install-snapshot")
    return action.snapshot.lastIndex === index && action.snapshot.lastTerm === term;
  if (action.kind !== "apply" || action.entries.length === 0) return false;
  const first = at(action.entries, 0).index;
  return (
    index >= first && index <= lastGiven(action) && at(action.entries, index - first).term === term
  );
}

/** A machine at the index `machine` gets the entries that directly follow, or a later snapshot. */
export function follows(machine: LogIndex, action: Effect): boolean {
  if (action.kind === "install-snapshot") return action.snapshot.lastIndex > machine;
  if (action.kind !== "apply") return true;
  return all(0, action.entries.length, (it) => at(action.entries, it).index === machine + 1 + it);
}

/** Whether all that an action gives a state machine is in a log with these entries and this end. */
export function isOfLog(entry: Entries, end: LogIndex, action: Effect): boolean {
  if (action.kind === "install-snapshot") {
    const { lastIndex, lastTerm } = action.snapshot;
    return lastIndex >= 1 && lastIndex <= end && entry(lastIndex).term === lastTerm;
  }
  if (action.kind !== "apply") return true;
  const { entries } = action;
  const isRight = (position: number): boolean => {
    const index = at(entries, 0).index + position;
    if (index < 1 || index > end) return false;
    const { term, value } = entry(index);
    return sameEntry(at(entries, position), { index, term, payload: value });
  };
  return entries.length > 0 && all(0, entries.length, isRight);
}

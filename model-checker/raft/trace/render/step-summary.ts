/** What happens in a step, and what comes of it, in a few plain words: for charts. */
import {
  baseIndex,
  type Effect,
  type Entry,
  lastIndex,
  type Message,
  type State,
} from "../../../../kernel/index.ts";
import { entriesOf, firstDifference, membersText } from "../../../../spec/index.ts";
import type { Process } from "../../model/process.ts";
import { type Action, positionOf, type World, type WorldStep } from "../../model/world.ts";
import { entriesText } from "./format.ts";

/** A message by the name of its RPC, with what it brings. */
function titleOf(message: Message): string {
  switch (message.kind) {
    case "pre-vote-request":
      return "PreVote";
    case "pre-vote-response":
      return `PreVote ${message.voteGranted ? "granted" : "refused"}`;
    case "request-vote-request":
      return "RequestVote";
    case "request-vote-response":
      return `vote ${message.voteGranted ? "granted" : "refused"}`;
    case "append-entries-request": {
      const { prevLogIndex, entries } = message;
      const place = prevLogIndex === 0 ? "" : ` after ${prevLogIndex}`;
      return `AppendEntries ${entriesText(entries)}${place}`;
    }
    case "append-entries-accepted":
      return `accepted up to ${message.matchIndex}`;
    case "append-entries-rejected":
      return `rejected after ${message.prevLogIndex}`;
    case "heartbeat-request":
      return "heartbeat";
    case "heartbeat-response":
      return "heartbeat answered";
    case "install-snapshot-request":
      return `InstallSnapshot up to ${message.snapshot.lastIndex}`;
    case "timeout-now-request":
      return "TimeoutNow";
    case "read-index-request":
      return `ReadIndex for ${message.read}`;
    case "read-index-response":
      return `${message.read} may be answered at ${message.index}`;
  }
}

/** What happens: the message that arrives or is lost, or what happens to a server by itself. */
export function titleOfAction(action: Action): string {
  switch (action.kind) {
    case "deliver":
      return titleOf(action.message);
    case "duplicate":
      return `${titleOf(action.message)}, a copy`;
    case "drop":
      return `${titleOf(action.message)} is lost`;
    case "partition":
      return `the network splits: ${action.groups.map((group) => group.join(" ")).join(" | ")}`;
    case "heal":
      return "the network is whole again";
    case "propose":
      return `a client proposes ${action.command}`;
    case "propose-batch":
      return `clients propose ${action.commands.join(", ")}`;
    case "read":
      return `a client asks for read ${action.read}`;
    case "configure":
      return `change of members to ${action.target}`;
    case "transfer":
      return `request to hand over to ${action.peer}`;
    case "snapshot-sent":
    case "snapshot-failed":
      return `snapshot to ${action.peer} ${action.kind === "snapshot-sent" ? "sent" : "failed"}`;
    case "disconnect":
      return `connection to ${action.peer} breaks`;
    case "flush":
      return "write done";
    case "crash":
    case "restart":
      return action.kind;
    default:
      return action.kind.replace("-", " ");
  }
}

/** What came of a step. */
export interface StepSummary {
  /** What the server did, the most important first: each begins with a verb. */
  readonly news: readonly string[];
  /** The server ignored what happened. */
  readonly isIgnored: boolean;
}

/** What came of a step for the server to which it happened. */
export function summarizeStep(
  before: World,
  { server, world, steps, sent, broken }: WorldStep,
): StepSummary {
  const position = server === null ? -1 : positionOf(before, server);
  const [then, now] = [before.processes[position], world.processes[position]];
  if (then === undefined || now === undefined) return { news: [], isIgnored: false };
  if (broken !== null) return { news: [`contradicts itself: ${broken}`], isIgnored: false };
  // What the kernel says when a write completes matters to few.
  const effects = steps.flatMap((step) => (step.event.kind === "persisted" ? [] : step.effects));
  const changes = [...changesOf(then, now), ...answersOf(sent), ...effects.flatMap(effectNews)];
  const ignored = effects.find((effect) => effect.kind === "ignored");
  if (changes.length > 0 || ignored === undefined) return { news: changes, isIgnored: false };
  return { news: [`ignores it: ${ignored.reason.replaceAll("-", " ")}`], isIgnored: true };
}

function changesOf(then: Process, now: Process): readonly string[] {
  if (then.kind === "down") {
    return now.kind === "down" ? [] : [`is up again in term ${now.state.currentTerm}`];
  }
  if (now.kind === "down") {
    const end = now.durable.snapshot.lastIndex + now.durable.entries.length;
    const lost = lastIndex(then.state.log) - end;
    return [lost > 0 ? `is down and has lost ${lost} entries that it had not stored` : "is down"];
  }
  const [was, is] = [then.state, now.state];
  return [...standingNews(was, is), ...logNews(was, is), ...progressNews(was, is)];
}

/** Role, term and vote. */
function standingNews(was: State, is: State): readonly string[] {
  const [from, to] = [was.role.kind, is.role.kind];
  const term = is.currentTerm;
  const isNewTerm = term !== was.currentTerm;
  const vote = `votes for ${is.votedFor} in term ${term}`;
  const isNewVote = is.votedFor !== null && (is.votedFor !== was.votedFor || isNewTerm);
  // With a bug, a server may vote in any role.
  if (from === to && !isNewTerm && isNewVote) return [vote];
  if (to === "leader") return from === "leader" ? [] : [`leads term ${term}`];
  if (to === "candidate") {
    if (from !== to || isNewTerm) return [`runs for term ${term}`];
    return votesOf(was) === votesOf(is) ? [] : [`has the votes of ${votesOf(is)}`];
  }
  if (to === "pre-candidate") {
    if (from !== to || isNewTerm) return [`asks for pre-votes in term ${term + 1}`];
    return votesOf(was) === votesOf(is) ? [] : [`has the pre-votes of ${votesOf(is)}`];
  }
  return [
    ...(from === "leader" ? ["steps down"] : []),
    ...(from === "candidate" ? ["gives up"] : []),
    ...(isNewVote ? [vote] : []),
    ...(isNewTerm && !isNewVote ? [`moves to term ${term}`] : []),
  ];
}

function votesOf({ role }: State): string {
  return "votesGranted" in role ? role.votesGranted.join(" and ") : "";
}

/** A leader that goes back in what it sends to a peer. */
function progressNews(was: State, is: State): readonly string[] {
  if (was.role.kind !== "leader" || is.role.kind !== "leader") return [];
  const { peers } = was.role;
  return is.role.peers.flatMap(({ id, nextIndex }) => {
    const before = peers.find((peer) => peer.id === id)?.nextIndex ?? 0;
    return nextIndex < before ? [`goes back to entry ${nextIndex}`] : [];
  });
}

/** The log and what of it is committed. */
function logNews(was: State, is: State): readonly string[] {
  const news: string[] = [];
  const entries = entriesOf(is.log);
  const end = lastIndex(was.log);
  const changed = firstDifference(was.log, is.log, end) ?? end + 1;
  const added = namesOf(entries.filter(({ index }) => index >= changed));
  if (baseIndex(is.log) > baseIndex(was.log)) {
    news.push(`drops its log up to entry ${baseIndex(is.log)}`);
  } else if (changed <= end) {
    news.push(`replaces its log from entry ${changed} on by ${added}`);
  } else if (lastIndex(is.log) > end) news.push(`appends ${added}`);
  if (is.commitIndex > was.commitIndex) {
    const isNew = ({ index }: Entry): boolean => index > was.commitIndex && index <= is.commitIndex;
    const commands = entries.filter((entry) => isNew(entry) && entry.payload.kind === "command");
    const entry = `${is.commitIndex > was.commitIndex + 1 ? "up to " : ""}entry ${is.commitIndex}`;
    news.push(`commits ${commands.length === 0 ? entry : namesOf(commands)}`);
  }
  return news;
}

/** More entries than these are counted, not named. */
const NAMED = 3;

/** Entries by what clients and leaders want of them. No-ops are named only if there is no more. */
function namesOf(entries: readonly Entry[]): string {
  const names = entries.flatMap(({ payload }) => {
    if (payload.kind === "command") return [payload.command];
    return payload.kind === "no-op" ? [] : [`the members ${membersText(payload.configuration)}`];
  });
  if (names.length > NAMED) return `${entries.length} entries`;
  return names.length === 0 ? "a no-op" : names.join(" and ");
}

/** Answers that say no. */
function answersOf(sent: readonly Message[]): readonly string[] {
  return sent.flatMap((message) => {
    if (message.kind === "request-vote-response" || message.kind === "pre-vote-response") {
      if (!message.voteGranted) return ["refuses"];
      return message.kind === "pre-vote-response" ? [`would vote for ${message.to}`] : [];
    }
    return message.kind === "append-entries-rejected"
      ? [`lacks entry ${message.prevLogIndex}`]
      : [];
  });
}

function effectNews(effect: Effect): readonly string[] {
  switch (effect.kind) {
    case "reject":
      return [`rejects it: ${effect.reason.replaceAll("-", " ")}`];
    case "read-ready":
      return [`answers ${effect.read} at index ${effect.index}`];
    case "install-snapshot":
      return [`installs the snapshot up to ${effect.snapshot.lastIndex}`];
    default:
      return [];
  }
}

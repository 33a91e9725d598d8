/** Maps the events and sends of a server to actions of `tla/Raft.tla`, with their arguments. */
import {
  type KernelConfig,
  leaseRequestOf,
  type Message,
  type Role,
  roundOf,
  type ServerId,
  type State,
} from "../../../kernel/index.ts";
import { abstractNames } from "../../../spec/index.ts";
import { finiteSet, tlaString, tuple, type Value } from "../../../tla-checker/values/index.ts";
import { valueOfPlain } from "../../../tla-checker/values/plain.ts";
import type { Process, ServerEvent } from "../model/process.ts";
import type { ServerStep } from "../model/step-process.ts";

/** The actions for messages that the specification lets a server send at any time. */
const PERMITTED: Partial<Record<Message["kind"], string>> = {
  "pre-vote-request": "SendPreVoteRequest",
  "append-entries-request": "SendAppendEntries",
  "heartbeat-request": "Heartbeat",
  "install-snapshot-request": "SendInstallSnapshot",
  "timeout-now-request": "SendTimeoutNow",
  "read-index-request": "SendReadIndexRequest",
};

/** The actions that permit a send, and have no other visible effect. */
export const PERMITTED_SENDS: readonly string[] = Object.values(PERMITTED);

/** How the specification permits a send. */
export interface Permission {
  /** The action of `Next`. */
  readonly action: string;
  /** The operator within it that determines the message, and its arguments. */
  readonly part: string;
  readonly given: readonly Value[];
}

/** How the specification permits a send at any time; null where it prescribes it. */
export function permissionOf(message: Message): Permission | null {
  const action = PERMITTED[message.kind];
  if (action === undefined) return null;
  const ends = [tlaString(message.from), tlaString(message.to)];
  switch (message.kind) {
    case "heartbeat-request": {
      const context = valueOfPlain(abstractNames(roundOf(message.from, message.context)));
      const lease = leaseRequestOf(message) !== null;
      return { action, part: "HeartbeatFor", given: [...ends, context, lease] };
    }
    case "read-index-request":
      return { action, part: action, given: [...ends, tlaString(message.read)] };
    case "append-entries-request": {
      const { prevLogIndex, entries, leaderCommit } = message;
      const last = prevLogIndex + entries.length;
      return { action, part: "AppendEntries", given: [...ends, prevLogIndex, last, leaderCommit] };
    }
    default:
      return { action, part: action, given: ends };
  }
}

/** Whether the specification leaves it to the server when to send this. */
export function isPermittedSend({ kind }: Message): boolean {
  return PERMITTED[kind] !== undefined;
}

/**
 * The server after the event of a step, before the sends that are permitted. One of them leaves a
 * trace in the server: TimeoutNow, after which no lease holds in its term.
 */
export function beforeSends({ before, after, sent }: ServerStep): Process {
  return sent.some(isTimeoutNow) ? withSentTimeoutNow(after, hasSentTimeoutNow(before)) : after;
}

/** The server once it has sent this, in the course of a step. */
export function afterSend(process: Process, message: Message, { after }: ServerStep): Process {
  return isTimeoutNow(message) ? withSentTimeoutNow(process, hasSentTimeoutNow(after)) : process;
}

function isTimeoutNow({ kind }: Message): boolean {
  return kind === "timeout-now-request";
}

function hasSentTimeoutNow(process: Process): boolean {
  return (
    process.kind === "up" &&
    process.state.role.kind === "leader" &&
    process.state.role.sentTimeoutNow
  );
}

function withSentTimeoutNow(process: Process, sentTimeoutNow: boolean): Process {
  if (process.kind === "down") return process;
  const { role } = process.state;
  if (role.kind !== "leader" || role.sentTimeoutNow === sentTimeoutNow) return process;
  return { ...process, state: { ...process.state, role: { ...role, sentTimeoutNow } } };
}

/** The action for a message that arrives, by its kind. */
const HANDLERS: Readonly<Record<Message["kind"], string>> = {
  "pre-vote-request": "HandlePreVoteRequest",
  "pre-vote-response": "HandlePreVoteResponse",
  "request-vote-request": "HandleRequestVoteRequest",
  "request-vote-response": "HandleRequestVoteResponse",
  "append-entries-request": "HandleAppendEntriesRequest",
  "append-entries-accepted": "HandleAppendEntriesAccepted",
  "append-entries-rejected": "HandleAppendEntriesRejected",
  "heartbeat-request": "HandleHeartbeatRequest",
  "heartbeat-response": "HandleHeartbeatResponse",
  "install-snapshot-request": "HandleInstallSnapshotRequest",
  "timeout-now-request": "HandleTimeoutNowRequest",
  "read-index-request": "HandleReadIndexRequest",
  "read-index-response": "HandleReadIndexResponse",
};

/** The actions for other events. Reports on links change no specified variable. */
const ACTIONS: Readonly<Record<Exclude<ServerEvent["kind"], "message">, readonly string[]>> = {
  "election-timeout": ["CheckQuorum", "GiveUpTransfer", "GiveUpReads", "PreVoteTimeout", "Timeout"],
  "minimum-election-timeout": ["MinimumElectionTimeout"],
  "heartbeat-timeout": [],
  "lease-timeout": ["LeaseTimeout"],
  propose: ["ClientRequest"],
  "propose-batch": ["ClientBatch"],
  "propose-configuration": ["ProposeConfiguration"],
  "transfer-leadership": ["TransferLeadership"],
  read: ["Read", "ReadAtFollower"],
  campaign: ["PreVoteTimeout", "Timeout"],
  "snapshot-taken": ["SnapshotTaken"],
  "snapshot-sent": [],
  "snapshot-failed": [],
  "peer-unreachable": [],
  flush: ["Persisted"],
  crash: ["Crash"],
  restart: ["Restart"],
  "restart-other": ["Restart"],
};

/** The actions by which the specification may take an event; the first that fits counts. */
export function actionsFor(event: ServerEvent): readonly string[] {
  if (event.kind !== "message") return ACTIONS[event.kind];
  const { kind } = event.message;
  const refusals = kind === "request-vote-request" ? ["RefuseRemoved"] : [];
  return ["DropStaleMessage", ...refusals, HANDLERS[kind]];
}

/**
 * Actions that may be skipped though enabled: stepping down, and forwarding a read, which needs a
 * known leader.
 */
const OPTIONAL: readonly string[] = ["CheckQuorum", "ReadAtFollower"];

/** The actions of which the step must take one if it is enabled. */
export function demandedFor({ config, event, before }: ServerStep): readonly string[] {
  return before.kind === "up" && isRefusable(event, before.state, config)
    ? []
    : actionsFor(event).filter((action) => !OPTIONAL.includes(action));
}

/** The reads that a server has not answered. */
function pendingAt(role: Role): number {
  if (role.kind === "follower") return role.reads.length;
  if (role.kind !== "leader") return 0;
  return role.reads.waiting.length + (role.reads.round?.reads.length ?? 0);
}

/** Requests that the kernel may reject explicitly although the specification enables them. */
function isRefusable(
  event: ServerEvent,
  { leaderContact, role }: State,
  config: KernelConfig,
): boolean {
  const { maxPendingReads } = config;
  switch (event.kind) {
    case "campaign":
      return leaderContact;
    case "propose-configuration":
      return !event.force;
    case "read":
      return pendingAt(role) >= maxPendingReads;
    case "message":
      return event.message.kind === "read-index-request" && pendingAt(role) >= maxPendingReads;
    case "propose":
      return exceedsLimits([event.command], role, config);
    case "propose-batch":
      return exceedsLimits(event.commands, role, config);
    default:
      return false;
  }
}

/** Whether the commands exceed the limit on one command, or on the uncommitted ones. */
function exceedsLimits(commands: readonly string[], role: Role, config: KernelConfig): boolean {
  let waiting = role.kind === "leader" ? role.uncommittedChars : 0;
  return commands.some(({ length }) => {
    const isOver = waiting > 0 && waiting + length > config.maxUncommittedChars;
    waiting += length;
    return isOver || length > config.maxCommandChars;
  });
}

/** The arguments of the actions for an event. Handlers take their message from `messages`. */
export function argumentsOf(event: ServerEvent, id: ServerId): readonly Value[] {
  const server = tlaString(id);
  const set = (names: readonly ServerId[]): Value => finiteSet(names.map(tlaString));
  switch (event.kind) {
    case "message":
      return [];
    case "propose":
      return [server, tlaString(event.command)];
    case "propose-batch":
      return [server, tuple(event.commands.map(tlaString))];
    case "propose-configuration":
      return [server, set(event.voters), set(event.learners)];
    case "transfer-leadership":
      return [server, tlaString(event.to)];
    case "snapshot-taken":
      return [server, event.lastIndex];
    case "read":
      return [server, tlaString(event.read)];
    default:
      return [server];
  }
}

/** Every action of `Next`, once. */
export const SPEC_ACTIONS: readonly string[] = [
  ...new Set([
    ...Object.values(ACTIONS).flat(),
    ...PERMITTED_SENDS,
    "DropStaleMessage",
    "RefuseRemoved",
    ...Object.values(HANDLERS),
  ]),
];

/**
 * Flow control: what a leader takes from clients and sends to peers, and that every AppendEntries
 * gets an answer. Thesis §3.5, §10.2.
 */
import {
  type Entry,
  entriesBetween,
  type InFlight,
  type KernelConfig,
  lastIndex,
  type Peer,
  type State,
} from "../../kernel/index.ts";
import { inFlightTo } from "./in-flight.ts";
import { charsOf, entryAt, spanOf } from "./logs.ts";
import { type Always, invariant, whileUp } from "./property.ts";
import { answerText, isIgnored, isRefused, proposed, received, sends } from "./steps.ts";
import { SERVER } from "./violation-message.ts";

export const flowInvariants: readonly Always[] = [
  invariant(
    "step",
    "Proposals Are Taken Within Limits",
    "A leader takes a command if it is short enough and not too much is uncommitted, and only " +
      "then. It takes a batch if it would take each command in turn. One that hands over takes " +
      "none (§10.2).",
    (fail, { event, config, before, after }) => {
      const commands = proposed(event);
      if (commands === null || before.role.kind !== "leader") return true;
      if (before.role.transferTo !== null) return true;
      const { entries } = spanOf(before);
      const waiting = charsOf(entries.filter(({ index }) => index > before.commitIndex));
      const { maxCommandChars, maxUncommittedChars } = config;
      let total = waiting;
      const fitting = commands.filter(({ length }) => {
        const fits = total === 0 || total + length <= maxUncommittedChars;
        total += length;
        return fits && length <= maxCommandChars;
      });
      const mustTake = commands.length > 0 && fitting.length === commands.length;
      const isTaken = lastIndex(after.log) > lastIndex(before.log);
      const what = commands.length === 1 ? "a command" : "a batch";
      return (
        isTaken === mustTake ||
        fail`${SERVER} ${isTaken ? "takes" : "refuses"} ${what} of ${total - waiting} characters
          with ${waiting} uncommitted; the limits are ${maxCommandChars} and ${maxUncommittedChars}`
      );
    },
  ),
  invariant(
    "step",
    "A Batch Is Taken Whole And In Order",
    "A leader appends exactly the commands that were proposed, in their order, or none (§10.2.2).",
    (fail, { event, before, after }) => {
      const commands = proposed(event);
      const [first, last] = [lastIndex(before.log) + 1, lastIndex(after.log)];
      if (commands === null || last < first) return true;
      const taken = entriesBetween(after.log, first, last).map(({ payload }) =>
        payload.kind === "command" ? payload.command : payload.kind,
      );
      return (
        (taken.length === commands.length && taken.every((it, i) => it === commands[i])) ||
        fail`${SERVER} is asked for ${commands.join(" ")}, and appends ${taken.join(" ")}`
      );
    },
  ),
  invariant(
    "step",
    "Messages Are As Full As They May Be",
    "An AppendEntries has as many entries as its limits of entries and characters allow, and no " +
      "more. A single entry may have more characters. Into a full window go none (§10.2).",
    (fail, step) =>
      sends(step).every(({ message }) => {
        if (message.kind !== "append-entries-request") return true;
        const { log } = step.after;
        const { entries, prevLogIndex, to } = message;
        const { maxEntriesPerMessage, maxCharsPerMessage } = step.config;
        const peer = leadersPeers(step.after).find(({ id }) => id === to);
        const hasNoRoom = peer !== undefined && isFull(step.config, peer.mode, peer.inFlight);
        if (entries.length === 0 && hasNoRoom) return true;
        const fits = (some: readonly Entry[]): boolean =>
          some.length <= maxEntriesPerMessage &&
          (some.length <= 1 || charsOf(some) <= maxCharsPerMessage);
        const next = prevLogIndex + entries.length + 1;
        // What a step appends after the message could not be in it.
        const added = proposed(step.event)?.length ?? 1;
        const end = Math.min(lastIndex(log), lastIndex(step.before.log) + added);
        const rest = next > end ? [] : entriesBetween(log, next, next);
        return (
          (fits(entries) && (rest.length === 0 || !fits([...entries, ...rest]))) ||
          fail`${SERVER} sends ${to} ${entries.length} entries with ${charsOf(entries)} characters
            of a log that ends at ${lastIndex(log)}; the limits are ${maxEntriesPerMessage} and
            ${maxCharsPerMessage}`
        );
      }),
  ),
  invariant(
    "step",
    "Every AppendEntries Is Answered",
    "A follower accepts entries that follow an entry of its log, also when it has them already. " +
      "It rejects all others, and leaves none unanswered (§3.5).",
    (fail, step) => {
      const message = received(step);
      if (message?.kind !== "append-entries-request") return true;
      if (isIgnored(step, "stale-term") || isRefused(step)) return true;
      const [answer, ...more] = sends(step).map((effect) => effect.message);
      const { prevLogIndex, prevLogTerm, entries, from } = message;
      const log = spanOf(step.before);
      const { lastIndex: start, lastTerm } = log.base;
      const previous = prevLogIndex === start ? lastTerm : entryAt(log, prevLogIndex)?.term;
      const isRejected = prevLogIndex >= start && previous !== prevLogTerm;
      const isRight = isRejected
        ? answer?.kind === "append-entries-rejected" && answer.prevLogIndex === prevLogIndex
        : answer?.kind === "append-entries-accepted" &&
          answer.matchIndex === prevLogIndex + entries.length;
      return (
        (isRight && answer?.to === from && more.length === 0) ||
        fail`${SERVER} must ${isRejected ? "reject" : "accept"} what ${from} sent to follow index
          ${prevLogIndex}, but answers ${answerText(answer)}`
      );
    },
  ),
  invariant(
    "step",
    "A Pipeline Sends Nothing Twice",
    "When a peer acknowledges entries of a pipeline, its leader sends it only what it has not " +
      "sent yet (§10.2.2).",
    (fail, step) => {
      const { before } = step;
      const message = received(step);
      if (message?.kind !== "append-entries-accepted") return true;
      if (before.role.kind !== "leader") return true;
      const peer = before.role.peers.find(({ id }) => id === message.from);
      if (peer?.mode !== "replicate") return true;
      const again = sends(step).some(
        ({ message: sent }) =>
          sent.kind === "append-entries-request" &&
          sent.to === peer.id &&
          sent.entries.some(({ index }) => index < peer.nextIndex),
      );
      return !again || fail`${SERVER} sends ${peer.id} entries again that are still in flight`;
    },
  ),
  invariant(
    "step",
    "What Is Sent Is In Flight",
    "A leader counts every AppendEntries that has entries as in flight, with its characters " +
      "(§10.2.2).",
    (fail, step) =>
      sends(step).every(({ message }) => {
        if (message.kind !== "append-entries-request" || message.entries.length === 0) return true;
        const { entries, prevLogIndex, to } = message;
        const [end, chars] = [prevLogIndex + entries.length, charsOf(entries)];
        const peer = leadersPeers(step.after).find(({ id }) => id === to);
        return (
          peer === undefined ||
          peer.inFlight.some((it) => it.lastIndex === end && it.chars === chars) ||
          fail`${SERVER} sends ${to} ${chars} characters up to index ${end}, and does not count
            them as in flight`
        );
      }),
  ),
  invariant(
    "step",
    "A Broken Connection Loses What Was In Flight",
    "A leader that loses the connection to a peer goes on after what the peer has acknowledged. " +
      "A probe goes on where it was (§10.2.2).",
    (fail, { event, before, after }) => {
      if (event.kind !== "peer-unreachable") return true;
      const [was, now] = [before, after].map((it) =>
        leadersPeers(it).find(({ id }) => id === event.peer),
      );
      if (was === undefined || was.mode === "snapshot") return true;
      const next = was.mode === "probe" ? was.nextIndex : was.matchIndex + 1;
      return (
        (now?.mode === "probe" && now.nextIndex === next && now.inFlight.length === 0) ||
        fail`${SERVER} lost the connection to ${event.peer} and must go on at index ${next}`
      );
    },
  ),
  invariant(
    "step",
    "A Retry Frees Only The Room It Needs",
    "When a peer answers a heartbeat, the leader counts messages in flight as lost only while " +
      "the window is full (§10.2.2).",
    (fail, { event, config, before, after }) => {
      if (event.kind !== "message" || event.message.kind !== "heartbeat-response") return true;
      const { from } = event.message;
      const [was, now] = [before, after].map((it) =>
        leadersPeers(it).find(({ id }) => id === from),
      );
      if (was?.mode !== "replicate" || now?.mode !== "replicate") return true;
      return was.inFlight.every(
        ({ lastIndex: end }, i) =>
          now.inFlight.some((it) => it.lastIndex === end) ||
          isFull(config, was.mode, was.inFlight.slice(i)) ||
          fail`${SERVER} forgets that entries up to index ${end} are in flight to ${from}`,
      );
    },
  ),
  whileUp(
    "The Window Is Kept And Used",
    "A leader sends a peer more only while less is in flight than the limits of messages and " +
      "characters. In a pipeline it sends all that they allow (§10.2.2).",
    (fail, { state, config }) =>
      leadersPeers(state).every(({ id, mode, nextIndex, inFlight }) => {
        if (isFull(config, mode, inFlight.slice(0, -1))) {
          return fail`${SERVER} sent ${id} more although what was in flight had reached a limit`;
        }
        return (
          mode !== "replicate" ||
          nextIndex > lastIndex(state.log) ||
          isFull(config, mode, inFlight) ||
          fail`${SERVER} does not send ${id} the entry at ${nextIndex}, although it may`
        );
      }),
  ),
  whileUp(
    "The Network Holds No More Than The Window",
    "The AppendEntries with entries that a leader has sent a peer, and that are neither answered " +
      "nor known to be lost, stay within the limits of messages and characters (§10.2.2).",
    (fail, { state, config, host }) =>
      leadersPeers(state).every(({ id, mode }) => {
        const appends = inFlightTo(id, state, host);
        return (
          !isFull(config, mode, appends.slice(0, -1)) ||
          fail`${SERVER} has ${appends.length} AppendEntries under way to ${id}: more than its
            window allows`
        );
      }),
  ),
];

function isFull(config: KernelConfig, mode: Peer["mode"], inFlight: readonly InFlight[]): boolean {
  const chars = inFlight.reduce((sum, message) => sum + message.chars, 0);
  const hasMost = inFlight.length >= (mode === "probe" ? 1 : config.maxInFlight);
  return inFlight.length > 0 && (hasMost || chars >= config.maxCharsInFlight);
}

function leadersPeers({ role }: State): readonly Peer[] {
  return role.kind === "leader" ? role.peers : [];
}

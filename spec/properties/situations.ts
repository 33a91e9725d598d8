/**
 * Situations that a scope can declare as its witnesses. A `sometimes` property is waived where the
 * bounds lack its `needs`; a witness never is. Most of those defined here involve a client's
 * command, since a cluster that replicates only no-ops has nothing to lose.
 */
import {
  baseIndex,
  configurationOf,
  type Entry,
  hasEntry,
  isQuorum,
  lastIndex,
  type State,
} from "../../kernel/index.ts";
import { meetings } from "./features.ts";
import { committedBy, entriesOf, entryAt, payloadText } from "./logs.ts";
import type { KernelStep, Situation } from "./property.ts";
import { sometimes } from "./sometimes.ts";
import { staleArrivals } from "./stale-messages.ts";
import { isIgnored, received, sometimesStep } from "./steps.ts";

function inStep(name: string, rule: string, reached: (step: KernelStep) => boolean): Situation {
  return sometimesStep(name, rule, {}, reached);
}

function isCommand(entry: Entry | undefined): entry is Entry {
  return entry?.payload.kind === "command";
}

function commandsOf({ log }: State): readonly Entry[] {
  return entriesOf(log).filter(isCommand);
}

/** The commands that a leader commits in this step. */
function committedCommands(step: KernelStep): readonly Entry[] {
  return step.before.role.kind === "leader" ? committedBy(step).filter(isCommand) : [];
}

function isUncommittedOnMajority({ config, after }: KernelStep, entry: Entry): boolean {
  const { role, commitIndex } = after;
  if (role.kind !== "leader" || entry.index <= commitIndex) return false;
  const { voters } = configurationOf(after);
  const replicas = [...role.peers, { id: config.id, matchIndex: role.durableIndex }];
  const holders = replicas.filter((it) => voters.includes(it.id) && it.matchIndex >= entry.index);
  return holders.length * 2 > voters.length;
}

const ofCommands: readonly Situation[] = [
  {
    name: "commands compete for an index",
    rule: "Two logs hold different commands at the same index.",
    over: "pair",
    reached: (mine, theirs) =>
      mine.entries.filter(isCommand).some((entry) => {
        const other = entryAt(theirs, entry.index);
        return isCommand(other) && payloadText(other) !== payloadText(entry);
      }),
  },
  inStep(
    "command acknowledged",
    "A leader commits a command, so its client gets an answer.",
    (step) => committedCommands(step).length > 0,
  ),
  inStep(
    "inherited command committed",
    "A leader commits a command that an earlier leader accepted (§3.6.2).",
    (step) => committedCommands(step).some(({ term }) => term < step.before.currentTerm),
  ),
  inStep(
    "command overwritten",
    "A follower truncates its log, and so deletes a command (§3.5).",
    ({ before, after: { log } }) =>
      commandsOf(before).some(
        (it) => it.index > baseIndex(log) && !hasEntry(log, it.index, it.term),
      ),
  ),
  {
    name: "leader after a committed command",
    rule: "A server leads a term after a command was committed: Leader Completeness has a subject.",
    over: "server-history",
    reached: ({ leadsTerm }, { committed }) =>
      committed.some((it) => isCommand(it.entry) && it.committedInTerm < (leadsTerm ?? 0)),
  },
  {
    name: "stale leader",
    rule: "A server still leads its term while a later leader has committed an entry.",
    over: "server-history",
    reached: ({ leadsTerm }, { committed }) =>
      leadsTerm !== null && committed.some((it) => it.committedInTerm > leadsTerm),
  },
  {
    kind: "sometimes",
    name: "restart with a command",
    rule: "A server crashes, and restarts with a command in its log (§3.8).",
    needs: {},
    over: "restart",
    reached: ({ durable }) => durable.entries.some(isCommand),
  },
  inStep(
    "old command on a majority stays uncommitted",
    "A leader knows that a majority stores a command of an earlier term, and waits (Figure 8c).",
    (step) =>
      commandsOf(step.after).some(
        (entry) => entry.term < step.after.currentTerm && isUncommittedOnMajority(step, entry),
      ),
  ),
  inStep(
    "read sees a command",
    "A read is answered at an index that covers a command (§6.4).",
    ({ after, effects }) =>
      effects.some(
        (it) =>
          it.kind === "read-ready" && commandsOf(after).some(({ index }) => index <= it.index),
      ),
  ),
  inStep(
    "command committed during a change",
    "A leader commits a command while a change of the members is uncommitted (§4.3).",
    (step) =>
      committedCommands(step).length > 0 &&
      step.before.configurations.some(({ index }) => index > step.before.commitIndex),
  ),
  inStep(
    "command compacted",
    "A server replaces a command in its log by a snapshot of its own (§5.1).",
    ({ event, before, after }) =>
      event.kind === "snapshot-taken" &&
      commandsOf(before).some(({ index }) => index <= baseIndex(after.log)),
  ),
  inStep(
    "snapshot behind the commit index",
    "A server compacts its log while it has committed more than the snapshot covers (§5.1).",
    ({ event, before, after }) =>
      event.kind === "snapshot-taken" &&
      baseIndex(before.log) < baseIndex(after.log) &&
      baseIndex(after.log) < after.commitIndex,
  ),
];

const ofMessages: readonly Situation[] = [
  inStep(
    "snapshot meets a conflicting entry",
    "A follower installs a snapshot whose last entry conflicts with its own log (Figure 5.3).",
    ({ before, after: { log } }) =>
      entriesOf(before.log).some((it) => it.index === baseIndex(log) && it.term !== log.baseTerm),
  ),
  inStep("entries arrive twice", "A follower receives an entry that it already has.", (step) => {
    const message = received(step);
    if (message?.kind !== "append-entries-request" || isIgnored(step)) return false;
    return message.entries.some(({ index, term }) => hasEntry(step.before.log, index, term));
  }),
  inStep("vote arrives twice", "A candidate receives a vote that it has counted.", (step) => {
    const [message, { role }] = [received(step), step.before];
    if (message?.kind !== "request-vote-response" || isIgnored(step)) return false;
    return role.kind === "candidate" && role.votesGranted.includes(message.from);
  }),
  inStep(
    "acknowledgement from an earlier term",
    "A server that leads again receives an acknowledgement from its earlier term.",
    (step) =>
      step.before.role.kind === "leader" &&
      received(step)?.kind === "append-entries-accepted" &&
      isIgnored(step, "stale-term"),
  ),
];

/** What happens only with the settings of our servers. */
const ofServerSettings: readonly Situation[] = [
  inStep(
    "read confirmed by a pair",
    "A leader that has no lease, and is no quorum alone, answers a follower's read at once (§6.4).",
    (step) => {
      const { config, before, effects } = step;
      if (before.role.kind !== "leader" || before.role.reads.lease) return false;
      return (
        received(step)?.kind === "read-index-request" &&
        !isQuorum(configurationOf(before), [config.id]) &&
        effects.some((it) => it.kind === "send" && it.message.kind === "read-index-response")
      );
    },
  ),
  {
    name: "heartbeat response overtakes a write",
    rule: "The response to a heartbeat leaves a follower that has not yet stored its last entry.",
    over: "reply",
    reached: ({ state, durable: { snapshot, entries } }, { kind }, sent) =>
      kind === "heartbeat-request" &&
      state !== null &&
      snapshot.lastIndex + entries.length < lastIndex(state.log) &&
      sent.some((it) => it.kind === "heartbeat-response"),
  },
];

/** All that can be a witness, every `sometimes` property included. */
export const situations: readonly Situation[] = [
  ...sometimes,
  ...ofCommands,
  ...ofMessages,
  ...ofServerSettings,
  ...staleArrivals,
  ...meetings,
];

/** A command that nobody has proposed is in no log and in no message. */
import { type Entry, type ServerId, step } from "../../../kernel/index.ts";
import { base, type Clauses, each, entry, inLog, last } from "../../contract/terms.ts";
import { type Cluster, proposes, type Turn } from "../../statement/cluster.ts";
import { first } from "../../statement/logic.ts";
import { fold, lemma, predicate, unfold, value } from "../tactics.ts";
import { type Hypothesis, type Probe, probeOf } from "./ghost.ts";
import { DiskHolds, mayStep, messageAt, sendsAt } from "./predicates.ts";
import { knowContract } from "./steps.ts";

const isOther = ({ payload }: Entry, command: string): boolean =>
  payload.kind !== "command" || payload.command !== command;

/** No entry in the state's log has this command. */
export const LogLacks = predicate({
  takes: "State Name",
  body: (state, command) => inLog(state, (index) => isOther(entry(state, index), command)),
});

/** No entry in the message has this command. */
export const MessageLacks = predicate({
  takes: "Message Name",
  body: (message, command) =>
    message.kind !== "append-entries-request" ||
    each(message.entries, (it) => isOther(it, command)),
});

const turnLacks = (
  { state, effects }: Omit<Turn, "config">,
  effectIndex: number,
  command: string,
): boolean =>
  LogLacks(state, command) &&
  (!sendsAt(effects, effectIndex) || MessageLacks(messageAt(effects, effectIndex), command));

/**
 * The part of the invariant about commands: if nobody proposed `text`, no turn or message has it.
 */
export function ofCommands(
  cluster: Cluster,
  { id, turnNumber, effectIndex, message, text }: Probe,
): Clauses {
  if (cluster.requests.wasProposed(text)) return {};
  return {
    turnsLackIt:
      turnNumber < 0 ||
      turnNumber > cluster.lastTurn(id) ||
      turnLacks(cluster.turn(id, turnNumber), effectIndex, text),
    messagesLackIt: !cluster.wasSent(message) || MessageLacks(message, text),
  };
}

/**
 * If a command is not in a server's log, and the event neither proposes it nor brings it in a
 * message, then it is not in the log after the step, nor in any message that the step sends.
 */
export const stepInventsNoCommand = lemma({
  takes: "Model Config State Event Int Name",
  given: (model, config, state, event, _effectIndex, command) =>
    mayStep(model, config, state, event) &&
    LogLacks(state, command) &&
    !proposes(event, command) &&
    (event.kind !== "message" || MessageLacks(event.message, command)),
  shows: (_model, config, state, event, effectIndex, command) =>
    turnLacks(step(config, state, event), effectIndex, command),
  proof: (model, config, state, event, effectIndex, command) => {
    const { state: next, effects } = step(config, state, event);
    knowContract(model, config, state, event, effectIndex, "rules effectRules");
    unfold(LogLacks, state, command);
    if (event.kind === "message") unfold(MessageLacks, event.message, command);
    fold(LogLacks, next, command);
    unfold(LogLacks, next, command);
    if (sendsAt(effects, effectIndex)) fold(MessageLacks, messageAt(effects, effectIndex), command);
  },
});

/**
 * A command is not in the log of a recovered state if the disk has no entries, or stores an earlier
 * state whose log lacked the command.
 */
export const startInventsNoCommand = lemma({
  takes: "Disk State State Name",
  given: (disk, state, next, command) =>
    DiskHolds(disk, next) &&
    (disk.entries.length === 0 || (DiskHolds(disk, state) && LogLacks(state, command))),
  shows: (_disk, _state, next, command) => LogLacks(next, command),
  proof: (disk, state, next, command) => {
    unfold(DiskHolds, disk, next);
    if (disk.entries.length > 0) {
      unfold(DiskHolds, disk, state);
      unfold(LogLacks, state, command);
    }
    fold(LogLacks, next, command);
  },
});

/** Takes the first command in the log of `id` that nobody proposed, and refutes it. */
export function concludeCommands(cluster: Cluster, before: Hypothesis, id: ServerId): void {
  const turnNumber = cluster.lastTurn(id);
  const { state } = cluster.turn(id, turnNumber);
  const isInvented = (index: number): boolean => {
    const { payload } = entry(state, index);
    return payload.kind === "command" && !cluster.requests.wasProposed(payload.command);
  };
  const index = value(() => first(base(state) + 1, last(state) + 1, isInvented));
  if (index > last(state)) return;
  const { payload } = entry(state, index);
  if (payload.kind !== "command") return;
  before(probeOf({ part: "commands", id, turnNumber, text: payload.command }));
  unfold(LogLacks, state, payload.command);
}

/** A command that nobody has proposed is in no log and in no message. */
import { type Entry, type ServerId, step } from "../../../kernel/index.ts";
import { base, type Clauses, each, entry, inLog, last } from "../../contract/terms.ts";
import { type Cluster, proposes, type Turn } from "../../statement/cluster.ts";
import { first } from "../../statement/logic.ts";
import { fold, lemma, predicate, unfold, value } from "../tactics.ts";
import { type Hypothesis, type Probe, probeOf } from "./ghost.ts";
import { Holds, mayStep, messageAt, sendsAt } from "./predicates.ts";
import { knowContract } from "./steps.ts";

const isOther = ({ payload }: Entry, command: string): boolean =>
  payload.kind !== "command" || payload.command !== command;

export const LogLacks = predicate({
  takes: "State Name",
  body: (s, command) => inLog(s, (i) => isOther(entry(s, i), command)),
});

export const MessageLacks = predicate({
  takes: "Message Name",
  body: (m, command) =>
    m.kind !== "append-entries-request" || each(m.entries, (it) => isOther(it, command)),
});

const turnLacks = ({ state, effects }: Omit<Turn, "config">, j: number, command: string): boolean =>
  LogLacks(state, command) &&
  (!sendsAt(effects, j) || MessageLacks(messageAt(effects, j), command));

export function ofCommands(cluster: Cluster, { id, k, j, message, text }: Probe): Clauses {
  if (cluster.requests.wasProposed(text)) return {};
  return {
    turnsLackIt: k < 0 || k > cluster.lastTurn(id) || turnLacks(cluster.turn(id, k), j, text),
    messagesLackIt: !cluster.wasSent(message) || MessageLacks(message, text),
  };
}

export const stepInventsNothing = lemma({
  takes: "Model Config State Event Int Name",
  given: (g, c, s, e, _j, command) =>
    mayStep(g, c, s, e) &&
    LogLacks(s, command) &&
    !proposes(e, command) &&
    (e.kind !== "message" || MessageLacks(e.message, command)),
  shows: (_g, c, s, e, j, command) => turnLacks(step(c, s, e), j, command),
  proof: (g, c, s, e, j, command) => {
    const { state: n, effects } = step(c, s, e);
    knowContract(g, c, s, e, j, "rules effectRules");
    unfold(LogLacks, s, command);
    if (e.kind === "message") unfold(MessageLacks, e.message, command);
    fold(LogLacks, n, command);
    unfold(LogLacks, n, command);
    if (sendsAt(effects, j)) fold(MessageLacks, messageAt(effects, j), command);
  },
});

export const startInventsNothing = lemma({
  takes: "Disk State State Name",
  given: (disk, s, n, command) =>
    Holds(disk, n) && (disk.entries.length === 0 || (Holds(disk, s) && LogLacks(s, command))),
  shows: (_disk, _s, n, command) => LogLacks(n, command),
  proof: (disk, s, n, command) => {
    unfold(Holds, disk, n);
    if (disk.entries.length > 0) {
      unfold(Holds, disk, s);
      unfold(LogLacks, s, command);
    }
    fold(LogLacks, n, command);
  },
});

/** Takes the first command in the log of `id` that nobody proposed, and refutes it. */
export function concludeCommands(cluster: Cluster, before: Hypothesis, id: ServerId): void {
  const k = cluster.lastTurn(id);
  const { state } = cluster.turn(id, k);
  const isInvented = (i: number): boolean => {
    const { payload } = entry(state, i);
    return payload.kind === "command" && !cluster.requests.wasProposed(payload.command);
  };
  const index = value(() => first(base(state) + 1, last(state) + 1, isInvented));
  if (index > last(state)) return;
  const { payload } = entry(state, index);
  if (payload.kind !== "command") return;
  before(probeOf({ part: "commands", id, k, text: payload.command }));
  unfold(LogLacks, state, payload.command);
}

/**
 * No term or index jumps.
 *
 * The statement assumes that terms and indexes stay below 2^44, because JavaScript rounds large
 * numbers. A kernel that leapt to such a number would break that assumption itself, and the
 * statement would say nothing about it. So the proof also shows these formulas, for every `most`:
 * a call that gets no term or index beyond `most` returns none that is much larger.
 *
 * They cover the fields that `TIED` lists in `prover/raft/input-bounds.ts`. The prover bounds the
 * other fields directly, from the calculations that fill them.
 */
import type {
  Durable,
  Effect,
  Entry,
  Event,
  Message,
  Snapshot,
  State,
} from "../../kernel/index.ts";
import { base, each, entry, inLog, last } from "./log-words.ts";

const areWithin = (most: number, numbers: readonly number[]): boolean =>
  numbers.every((it) => -most <= it && it <= most);

/**
 * The bound for the results of a step. A step may add one to the term or to the log, or an entry
 * for each command of a batch. It may also name the term or the index after that.
 */
export function mostAfter(most: number, event: Event): number {
  return most + 2 + (event.kind === "propose-batch" ? event.commands.length : 0);
}

export function isSmallState(most: number, state: State): boolean {
  const { currentTerm, log, commitIndex, configurations, role } = state;
  return (
    areWithin(most, [currentTerm, log.baseTerm, base(state), commitIndex, last(state)]) &&
    inLog(state, (index) => isSmallEntry(most, entry(state, index))) &&
    each(configurations, ({ index }) => areWithin(most, [index])) &&
    (role.kind !== "leader" || areWithin(most, [role.durableIndex])) &&
    hasSmallPeers(most, state)
  );
}

/** This must also hold in each round of a loop that changes the state. */
export function hasSmallPeers(most: number, { role }: State): boolean {
  if (role.kind !== "leader") return true;
  return each(role.peers, ({ matchIndex, nextIndex }) => areWithin(most, [matchIndex, nextIndex]));
}

export function isSmallEvent(most: number, event: Event): boolean {
  return event.kind !== "message" || isSmallMessage(most, event.message);
}

export function isSmallDisk(most: number, { currentTerm, snapshot, entries }: Durable): boolean {
  return (
    areWithin(most, [currentTerm]) &&
    isSmallSnapshot(most, snapshot) &&
    each(entries, (it) => isSmallEntry(most, it))
  );
}

/** Only messages and writes come back to the kernel. */
export function isSmallEffect(most: number, effect: Effect): boolean {
  if (effect.kind === "send" || effect.kind === "send-snapshot")
    return isSmallMessage(most, effect.message);
  if (effect.kind !== "persist") return true;
  const { currentTerm, replaceFrom, lastIndex, lastTerm, snapshot, entries } = effect;
  return (
    areWithin(most, [currentTerm, replaceFrom, lastIndex, lastTerm]) &&
    (snapshot === null || isSmallSnapshot(most, snapshot)) &&
    each(entries, (it) => isSmallEntry(most, it))
  );
}

export function areSmallEffects(most: number, effects: readonly Effect[]): boolean {
  return each(effects, (it) => isSmallEffect(most, it));
}

function isSmallMessage(most: number, message: Message): boolean {
  if (!areWithin(most, [message.term])) return false;
  switch (message.kind) {
    case "append-entries-request": {
      const { prevLogIndex, prevLogTerm, leaderCommit, entries } = message;
      return (
        areWithin(most, [prevLogIndex, prevLogIndex + entries.length, prevLogTerm, leaderCommit]) &&
        each(entries, (it) => isSmallEntry(most, it))
      );
    }
    case "append-entries-accepted":
      return areWithin(most, [message.matchIndex]);
    case "append-entries-rejected":
      return areWithin(most, [message.prevLogIndex, message.conflictIndex, message.conflictTerm]);
    case "heartbeat-request":
      return areWithin(most, [message.leaderCommit]);
    case "install-snapshot-request":
      return isSmallSnapshot(most, message.snapshot);
    default:
      return true;
  }
}

function isSmallEntry(most: number, { index, term }: Entry): boolean {
  return areWithin(most, [index, term]);
}

function isSmallSnapshot(most: number, { lastIndex, lastTerm }: Snapshot): boolean {
  return areWithin(most, [lastIndex, lastTerm]);
}

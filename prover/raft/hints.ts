/**
 * Loop invariants and lemmas for the kernel. The prover reads this file, and proves each before it
 * uses it, so a wrong one cannot prove anything false. They name no variable of the kernel: a
 * renaming leaves them valid. Counters, and loops that only search or send, need none.
 */
import type {
  AppendEntriesRequest,
  ConfigurationAt,
  Configurations,
  Durable,
  Entry,
  LeaderRole,
  Payload,
  ServerId,
  State,
  Term,
} from "../../kernel/index.ts";
import { arePeersRight } from "../../spec/contract/invariant.ts";
import {
  ascend,
  type Clauses,
  isChange,
  isEntryOf,
  last,
  latest,
  type Past,
  sameConfiguration,
  sameMembers,
} from "../../spec/contract/terms.ts";
import { all, at, count, first, some } from "../../spec/statement/logic.ts";

/** A loop after `round` rounds. */
interface Loop<Args, Item, Variables> {
  /** The arguments of its function. */
  readonly args: Args;
  /** What it runs over. */
  readonly items: readonly Item[];
  readonly round: number;
  /** The variables that it changes, in the order of their declaration, without counters. */
  readonly before: Variables;
  readonly now: Variables;
}

/** For a loop that keeps the term of the entry before, and demands that none falls below it. */
function termsAscend({
  items,
  round,
  before: [least],
  now: [previous],
}: Loop<unknown, Entry, [Term]>): Clauses {
  const termAt = (k: number): Term => at(items, k).term;
  return {
    previous: previous === (round === 0 ? least : termAt(round - 1)) && previous >= least,
    bounds: all(0, round, (k) => termAt(k) >= 1 && termAt(k) >= least && termAt(k) <= previous),
    ascend: all(0, round, (j) => all(0, j, (i) => termAt(i) <= termAt(j))),
  };
}

/** By `FILE FUNCTION NUMBER`, or by `FUNCTION NUMBER`. The loops of a function count from 1. */
export const loops = {
  "validate-message.ts validateEntries 1": (loop: Loop<[AppendEntriesRequest], Entry, [Term]>) => {
    const {
      args: [message],
      items,
      round,
      now: [previous],
    } = loop;
    return {
      ...termsAscend(loop),
      term: previous <= message.term,
      indexes: all(0, round, (k) => at(items, k).index === message.prevLogIndex + 1 + k),
    };
  },
  "validate-durable.ts validateEntries 1": (loop: Loop<[Durable], unknown, [Term]>) => {
    const { entries, snapshot, currentTerm } = loop.args[0];
    const isValid = (k: number): boolean =>
      at(entries, k).index === snapshot.lastIndex + 1 + k && at(entries, k).term <= currentTerm;
    return { ...termsAscend({ ...loop, items: entries }), valid: all(0, loop.round, isValid) };
  },
  "appendEntries 1": ({ items, round, before, now }: Loop<unknown, Entry, [Term]>) => ({
    previous: now[0] === (round === 0 ? before[0] : at(items, round - 1).term),
  }),
  "firstIndexOfTerm 1": ({ before, now }: Loop<unknown, never, [number, number]>) => ({
    inside: before[0] <= now[0] && now[0] <= now[1] && now[1] <= before[1],
  }),
  "isMajority 1": ({
    args,
    items,
    round,
    now,
  }: Loop<[unknown, ServerId[]], ServerId, [number]>) => ({
    counts: now[0] === count(round, (k) => args[1].includes(at(items, k))),
  }),
  "onPropose 1": ({ items, round, now }: Loop<unknown, string, [number, Payload[]]>) => {
    const isCommand = (it: Payload, k: number): boolean =>
      it.kind === "command" && it.command === at(items, k);
    return {
      commands: now[1].length === round && all(0, round, (k) => isCommand(at(now[1], k), k)),
    };
  },
  "configurationsAfter 1": (loop: Loop<[Configurations, Entry[]], never, [Configurations]>) => {
    const {
      args: [listed, entries],
      now: [kept],
    } = loop;
    const isKept = (k: number): boolean => sameConfiguration(at(kept, k), at(listed, k));
    return {
      prefix: kept.length >= 1 && kept.length <= listed.length && all(0, kept.length, isKept),
      dropped:
        kept.length >= listed.length || at(listed, kept.length).index >= at(entries, 0).index,
    };
  },
  "configurationsAfter 2": (loop: Loop<unknown, Entry, [Configurations]>) => {
    const {
      items,
      round,
      before: [kept],
      now: [listed],
    } = loop;
    const from = at(items, 0).index;
    const isAdded = (it: ConfigurationAt): boolean =>
      it.index >= from && it.index < from + round && isEntryOf(at(items, it.index - from), it);
    const isListed = (k: number): boolean =>
      some(kept.length, listed.length, (j) => at(listed, j).index === from + k);
    return {
      prefix:
        listed.length >= kept.length &&
        all(0, kept.length, (k) => sameConfiguration(at(listed, k), at(kept, k))),
      ascends: ascend(listed),
      added: all(kept.length, listed.length, (j) => isAdded(at(listed, j))),
      complete: all(0, round, (k) => !isChange(at(items, k)) || isListed(k)),
    };
  },
};

/** What each round lowers, for the loops whose test does not show that. By `FUNCTION NUMBER`. */
export const ranks = {
  "configurationsAfter 1": ({ now }: Loop<unknown, never, [Configurations]>) => now[0].length,
  // A pipeline runs out of entries. After a probe or a snapshot, the leader waits.
  "replicateTo 1": ({ args: [{ state }, id] }: Loop<[{ state: State }, ServerId], never, []>) => {
    const { peers } = state.role as LeaderRole;
    const k = first(0, peers.length, (j) => at(peers, j).id === id);
    const { mode, nextIndex, inFlight } = at(peers, k);
    if (mode === "replicate") return last(state) + 1 - nextIndex;
    return mode === "probe" && inFlight.length === 0 ? 1 : 0;
  },
};

/** For each loop that changes a leader's peers. It may change nothing else of the state. */
export function ofPeers(self: ServerId, now: State, past: Past): Clauses {
  return { areRight: arePeersRight(self, now, (now.role as LeaderRole).peers, past) };
}

/** Lemmas at the call of a function, by its name. They get its arguments. */
export const lemmasBefore = {
  // So a leader drops no configuration when it appends.
  appendAllAsLeader: ({ state }: { readonly state: State }) => ({
    configurationsAreNotAhead: latest(state).index <= last(state),
  }),
};

/** Lemmas at its return. They get its result, and then its arguments. */
export const lemmasAfter = {
  configurationsFrom: (result: Configurations, listed: Configurations, index: number) => {
    const [now, before] = [at(result, result.length - 1), at(listed, listed.length - 1)];
    return {
      configurationsKeepTheLatest:
        sameMembers(now.configuration, before.configuration) &&
        now.index === Math.max(index, before.index),
    };
  },
};

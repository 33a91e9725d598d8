/** The invariants of the loops of `host/`. The prover shows each before it uses it. */
import type { Barrier, Released } from "../../host/barrier.ts";
import type { Action } from "../../host/index.ts";
import type { Proposals } from "../../host/proposals.ts";
import type { Effect, Entry, PersistEffect, ServerId, Snapshot } from "../../kernel/index.ts";
import { at as elementAt, type Vector } from "../../kernel/vector.ts";
import { all, at } from "../contract/logic.ts";
import { isWriteOf } from "../contract/rules.ts";
import {
  base,
  type Clauses,
  each,
  entry,
  isBaseOf,
  keeps,
  last,
  sameBase,
  sameEntry,
} from "../contract/terms.ts";
import { answerRules } from "./answer-rules.ts";
import type { Answers, Books, Call } from "./books.ts";
import {
  type Host,
  hostInvariant,
  inAll,
  lacksIt,
  ofProposals,
  ofQueue,
  sizeOf,
} from "./host-invariant.ts";
import { turnRules } from "./host-rules.ts";
import { isSame, positionOf } from "./identity.ts";
import { hasBounds, type Life, leadsTo } from "./life.ts";

/** A loop after `round` rounds, as in `prover/raft/hints.ts`. */
interface Loop<Args, Variables> {
  readonly args: Args;
  readonly round: number;
  readonly before: Variables;
  readonly now: Variables;
}

interface Scene {
  readonly life: Life;
  readonly id: ServerId;
  readonly call: Call;
  /** The books at the moment of the question. */
  readonly books: () => Books;
}

/** All that the proof keeps of the result. */
function addEffects(
  { life, books }: Scene,
  result: Barrier,
  before: Barrier,
  added: readonly Effect[],
): Clauses {
  const { queue, seen, begun, durable } = result;
  return {
    keepsItsCounts: seen === before.seen && begun === before.begun && durable === before.durable,
    grows: sizeOf(queue) === sizeOf(before.queue) + added.length,
    ...ofQueue(life, books(), result),
  };
}

function release({ life, books }: Scene, { round, now }: Loop<unknown, [Action[]]>): Clauses {
  const [actions] = now;
  return {
    ...turnRules(life, books(), actions, books().done + round),
    releasesNoWrite: each(actions, (it) => it.kind !== "persist"),
  };
}

/** All that the proof keeps of the result. */
function released({ life, books }: Scene, { barrier, due, actions }: Released): Clauses {
  const { effects, begun, durable } = books();
  const done = effects - sizeOf(barrier.queue);
  const isGiven = (it: Effect): boolean =>
    positionOf(life.effects, it) >= 0 && positionOf(life.effects, it) < effects;
  return {
    ...turnRules(life, books(), actions, done),
    ...ofQueue(life, books(), barrier),
    counts:
      barrier.seen === sizeOf(barrier.queue) &&
      barrier.durable === 0 &&
      durable <= done &&
      done + barrier.begun === Math.max(begun, done),
    releasesNoWrite: each(actions, (it) => it.kind !== "persist"),
    dueWereGiven: each(due, isGiven),
  };
}

function countUpTo({ args: [queue, index], round }: Loop<[Vector<Entry>, number], []>): Clauses {
  const end = queue.start + round;
  const isUpTo = (k: number): boolean => elementAt(queue, k).index <= index;
  return { passed: end <= queue.length && all(queue.start, end, isUpTo) };
}

type Merging = Loop<unknown, [PersistEffect, Snapshot | null, Vector<Entry>]>;

function mergeWrites({ life, books }: Scene, { round, now }: Merging): Clauses {
  const [write, snapshot, kept] = now;
  const { durable, effects } = books();
  const next = durable + 1 + round;
  const after = at(life.stored, next);
  const before = at(life.stored, durable);
  const { start, length } = kept;
  const rest = { snapshot: null, replaceFrom: length, entries: [] };
  const isInside =
    hasBounds(after) && base(after) < start && start <= length && length === last(after) + 1;
  return {
    nextFollows:
      next >= effects || leadsTo(after, at(life.effects, next), at(life.stored, next + 1)),
    isInside: isInside && hasBounds(before),
    hasTheLastFields: write.kind === "persist" && isWriteOf(after, after, { ...write, ...rest }),
    hasTheBase:
      snapshot === null
        ? sameBase(before, after)
        : snapshot !== undefined && isBaseOf(after, snapshot),
    haveTheirTypes: inAll(
      kept,
      ({ payload }) => payload.kind !== "configuration" || payload.configuration !== undefined,
    ),
    hasTheEntries: !isInside || inAll(kept, (it, index) => sameEntry(it, entry(after, index))),
    keepsTheOthers: start === base(after) + 1 || keeps(before, after, start - 1),
  };
}

function onWritten(
  { life }: Scene,
  { before, now }: Loop<unknown, [Books, unknown, Host]>,
): Clauses {
  const [books, , host] = now;
  return { ...hostInvariant(life, books, host), isDurable: books.durable === before[0].durable };
}

type Proposing = Loop<unknown, [Books, unknown, Answers, Host]>;

function onPropose({ life, id, call }: Scene, { round, now }: Proposing): Clauses {
  const [books, , answers, host] = now;
  const { kind, fate, isAnswered } = books.request;
  return {
    ...hostInvariant(life, books, host),
    ...answerRules(life, id, books, call.input, answers),
    takesInTurn: books.taken === round,
    onlyRefuses: each(
      answers,
      (it) => !isSame(it.ticket, life.ticket) || (it.kind === "rejected" && kind === "propose"),
    ),
    restWaits: call.position < round || (kind === "propose" && fate === "waiting" && !isAnswered),
  };
}

type Settling = Loop<[Proposals<unknown>], [Proposals<unknown>, Answers]>;

function settleProposals({ life, id, call, books }: Scene, loop: Settling): Clauses {
  const [proposals] = loop.args;
  const [waiting, answers] = loop.now;
  const isUnanswered = each(answers, (it) => !isSame(it.ticket, life.ticket));
  const isNotKept = each(waiting, (it) => lacksIt(life, it));
  const isNotAhead = all(loop.round, proposals.length, (k) => lacksIt(life, at(proposals, k)));
  return {
    ...ofProposals(life, books(), waiting),
    ...answerRules(life, id, books(), call.input, answers),
    answeredProposalIsGone:
      isUnanswered || (isNotKept && isNotAhead && books().request.kind === "propose"),
    keptProposalIsNotAhead: isNotKept || isNotAhead,
  };
}

function ticketsOf({ life, books }: Scene, loop: Loop<[Proposals<unknown>], [unknown[]]>): Clauses {
  const [proposals] = loop.args;
  const [tickets] = loop.now;
  const { kind, isAnswered } = books().request;
  const isOther = (k: number): boolean => !isSame(at(tickets, k), life.ticket);
  const isNotAhead = all(loop.round, proposals.length, (k) => lacksIt(life, at(proposals, k)));
  return {
    proposalIsOpen:
      all(0, tickets.length, isOther) || (kind === "propose" && !isAnswered && isNotAhead),
    proposalIsOnce: all(0, tickets.length, (j) => isOther(j) || all(0, j, isOther)),
  };
}

export function hostHints(scene: Scene): object {
  return {
    addEffects: (result: never, before: never, added: never) =>
      addEffects(scene, result, before, added),
    release: (result: never) => released(scene, result),
    "release 1": (loop: never) => release(scene, loop),
    "countUpTo 1": countUpTo,
    "mergeWrites 1": (loop: never) => mergeWrites(scene, loop),
    "onWritten 1": (loop: never) => onWritten(scene, loop),
    "onPropose 1": (loop: never) => onPropose(scene, loop),
    "settleProposals 1": (loop: never) => settleProposals(scene, loop),
    "ticketsOf 1": (loop: never) => ticketsOf(scene, loop),
  };
}

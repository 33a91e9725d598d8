/** The lemmas that join the theorem of the cluster to the contract of `host/`. */
import type {
  Effect,
  KernelConfig,
  LogIndex,
  PersistEffect,
  ServerId,
  State,
} from "../../kernel/index.ts";
import {
  appendsWhatIsNew,
  givesCommitted,
  isCommittedAsItIs,
  requesting,
} from "../cluster/requests.ts";
import { invariant } from "../contract/invariant.ts";
import { type Step, writeRules } from "../contract/rules.ts";
import { last, sameLog } from "../contract/terms.ts";
import { all, at } from "../statement/logic.ts";
import { reading } from "../statement/safety.ts";
import { answered, answerRules } from "./answer-rules.ts";
import { type Answers, type Books, decided, type Input } from "./books.ts";
import { committedOf, hasBounds, hasEffects, type Life, leadsTo, ofEffects } from "./life.ts";
import { type Proposed, toldOfProposal, toldOfRead } from "./theorem.ts";
import { given, reach, show } from "./words.ts";

/**
 * The kernel's invariant implies `hasBounds`. The premise uses the `Past` in which every server has
 * stored and voted for everything, because the invariant demands least there.
 */
export function bounded(config: KernelConfig, s: State): void {
  given(invariant, config, s, { stored: () => last(s), voted: () => true });
  show(hasBounds, s);
}

/** Whether `stored` has its bounds, and the same term, vote, promise and log as `s`. */
export function storesTheSame(stored: State, s: State): boolean {
  const { currentTerm, votedFor, leasePromise } = stored;
  const hasItsVote = currentTerm === s.currentTerm && votedFor === s.votedFor;
  return hasBounds(stored) && hasItsVote && leasePromise === s.leasePromise && sameLog(stored, s);
}

/** `life.stored` begins with the recovered state `s`. */
export function lifeBegins(life: Life, s: State): void {
  given(hasBounds, s);
  show(storesTheSame, s, s);
  show(ofEffects, life, 0, 0);
}

/** `life.stored` goes on with `n` after a step's write, and stays at its other effects. */
export function stepIsStored(stored: State, s: State, n: State, write: PersistEffect | null): void {
  given(hasBounds, s);
  given(hasBounds, n);
  given(storesTheSame, stored, s);
  given(writeRules, { s, n } as Step, write);
  if (write !== null) show(leadsTo, stored, write, n);
  show(storesTheSame, write === null ? stored : n, n);
}

export function effectIsGiven(life: Life, from: number, to: number): void {
  const { effects, stored, log } = life;
  given(hasEffects, life, from, to);
  given(hasEffects, life, to, to + 1);
  given(ofEffects, life, from, to);
  given(leadsTo, at(stored, to), at(effects, to), at(stored, to + 1));
  given(givesCommitted, committedOf(log, log.length), at(effects, to));
  show(ofEffects, life, from, to + 1);
}

/** Defines `proposed`: the step at which `afterStep` has decided the watched request. */
export function hasDecided({ log }: Life, { request }: Books, proposed: Proposed): boolean {
  const { s, event, n, isRejected, offset, committed } = proposed;
  const { fate, index, term } = decided(
    request,
    s,
    { event, state: n, end: 0, isRejected },
    offset,
  );
  const isOfBatch = event.kind === "propose-batch" && offset >= 0 && offset < event.commands.length;
  const isAlone = event.kind === request.kind && offset === 0;
  const isItsEvent =
    request.kind === "propose"
      ? isAlone || isOfBatch
      : isAlone && request.kind === "propose-configuration";
  const isInBooks = request.fate === fate && request.index === index && request.term === term;
  return isItsEvent && isInBooks && committed >= 0 && committed <= log.length;
}

export function proposalIsAnswered(
  life: Life,
  id: ServerId,
  books: Books,
  proposed: Proposed,
  input: Input,
  answers: Answers,
): void {
  const { log } = life;
  const { s, event, n, isRejected, committed } = proposed;
  given(hasDecided, life, books, proposed);
  given(hasBounds, s);
  given(hasBounds, n);
  given(requesting, s, event, n, isRejected);
  given(appendsWhatIsNew, committedOf(log, committed), s, n);
  given(isCommittedAsItIs, committedOf(log, log.length), n, books.request.index);
  given(answerRules, life, id, books, input, answers);
  show(toldOfProposal, life, proposed, input, answers);
  reach(answered, life, answers);
}

/** A premise that selects the case in which the watched request is a read. */
export function isRead(life: Life, { request, effects }: Books): boolean {
  return request.kind === "read" && hasEffects(life, 0, effects);
}

/** Whether each `read-ready` for the watched read's round has an index of at least `committed`. */
export function roundIsFresh(
  { effects }: Life,
  id: ServerId,
  books: Books,
  committed: LogIndex,
): boolean {
  const name = { origin: id, read: books.request.name };
  const isFresh = (effect: Effect): boolean =>
    reading(id, name, committed, effect)["readsAreLinearizable"] === true;
  return all(0, books.effects, (p) => isFresh(at(effects, p)));
}

export function readIsAnswered(
  life: Life,
  id: ServerId,
  books: Books,
  committed: LogIndex,
  input: Input,
  answers: Answers,
): void {
  given(isRead, life, books);
  given(roundIsFresh, life, id, books, committed);
  given(answerRules, life, id, books, input, answers);
  show(toldOfRead, life, committed, input, answers);
  reach(answered, life, answers);
}

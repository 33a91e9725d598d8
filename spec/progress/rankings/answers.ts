/** A command in `host/`: from the effect that applies it to the answer of its client. */
import type { Action } from "../../../host/index.ts";
import type { ServerId } from "../../../kernel/index.ts";
import { answerRules, ofWatched, wasAccepted } from "../../contract/host/answer-rules.ts";
import {
  type Answers,
  afterActions,
  afterAnswers,
  type Books,
  type Input,
} from "../../contract/host/books.ts";
import { reportsItsMachine, turnRules } from "../../contract/host/host-rules.ts";
import { type Host, hostInvariant } from "../../contract/host/invariants/core.ts";
import { hasBounds, type Life } from "../../contract/host/life.ts";
import {
  dutyRules,
  endRules,
  isImpossible,
  wakeRules,
} from "../../contract/host/progress-rules.ts";
import type { Moment } from "../../contract/host/timer-rules.ts";
import { given, show } from "../../contract/lemmas/words.ts";
import { each } from "../../contract/terms.ts";
import { at } from "../../statement/logic.ts";
import { applies, handsOut } from "../milestones.ts";
import { outcome, situation } from "./steps.ts";

/** What `needsFlush` and `nextTick` said before a flush, its actions, and its counts after it. */
export interface Flush extends Pick<Books, "effects" | "done" | "passed" | "seen"> {
  readonly isNeeded: boolean;
  readonly nextTick: number;
  readonly actions: readonly Action[];
}

/**
 * The effect at `position` is waiting in the host, and each flush brings it closer to leaving
 * unless a write is under way. Its rank is, in this order: the number of effects before it, whether
 * the host has yet to see some effects, and whether the write before it has yet to begin.
 */
export function effectLeaves(
  life: Life,
  books: Books,
  host: Host,
  t: Moment,
  flush: Flush,
  position: number,
): void {
  const { effects, done, passed, seen, actions } = flush;
  const { index, term } = books.request;
  given(hostInvariant, life, books, host);
  given(situation, {
    waits: books.done <= position && position < books.effects,
    isOfThisLife: books.effects <= effects && effects <= life.effects.length,
  });
  const stepped = { ...books, effects };
  given(wakeRules, books, flush.isNeeded, flush.nextTick);
  given(turnRules, life, stepped, actions, flush);
  const after = afterActions(stepped, actions, flush, t.now);
  given(dutyRules, life, books, after, t, { kind: "flush" }, actions);
  const isWriting = books.begun > books.durable;
  show(outcome, {
    asksForAFlush: isWriting || flush.isNeeded,
    isNeverSetBack:
      done >= books.done && passed >= Math.max(done, books.passed) && seen >= books.effects,
    rankFalls: isWriting || done > books.done || books.seen < effects || after.begun > position,
  });
  given(applies, at(life.effects, position), index, term);
  // An `apply` leaves when `passed` moves over it, which is by its turn.
  if (books.passed <= position && position < passed) show(handsOut, actions, index, term);
}

/**
 * Once the caller reports as applied the entries that `actions` gave it, the watched command gets
 * its response. `input` is that report, and `answers` is what the host returns for it.
 */
export function commandIsAnswered(
  life: Life,
  id: ServerId,
  books: Books,
  actions: readonly Action[],
  input: Extract<Input, { kind: "applied" }>,
  answers: Answers,
): void {
  const { index, term, isAnswered } = books.request;
  const isReported = !each(input.entries, (it) => it.index !== index || it.term !== term);
  given(hasBounds, books.state);
  given(handsOut, actions, index, term);
  given(situation, {
    waits: wasAccepted(books, "propose") && !isAnswered,
    callerReports: each(actions, (it) => !applies(it, index, term) || isReported),
    reportIsPossible: !isImpossible(books, input),
  });
  given(reportsItsMachine, life, input);
  given(answerRules, life, id, books, input, answers);
  given(endRules, life, books, afterAnswers(life, books, answers), input, answers);
  show(outcome, {
    isAnswered: !ofWatched(life, answers, () => false),
    hasItsResponse: ofWatched(life, answers, (it) => it.kind === "applied"),
  });
}

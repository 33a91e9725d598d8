/**
 * The premises and goals of a call of `host/`, in the order in which they come. Both sides of the
 * proof run this very text:
 *
 * - The lemmas of `host-lemmas.ts` call it around the real code. They assume each `given`, and
 *   prove each `show`.
 * - The rule of induction calls it with the words turned round. It proves each `given`, and may
 *   then assume each `show`. So no premise can be added on one side alone.
 */
import type { Clock, HostResult } from "../../../host/index.ts";
import type { Durable, Effect, Event, KernelConfig, State } from "../../../kernel/index.ts";
import { given, show, showAtThrow } from "../lemmas/words.ts";
import { answerRules } from "./answer-rules.ts";
import {
  afterActions,
  afterAnswers,
  afterChange,
  afterInput,
  afterRound,
  afterStep,
  type Books,
  type Call,
  type Counts,
  firstBooks,
  type SeenStep,
} from "./books.ts";
import {
  actionRules,
  callRules,
  eventRules,
  passRules,
  recoverRules,
  reportsItsMachine,
  type Settings,
  showsItsKernel,
  ticketIsNew,
  turnRules,
} from "./host-rules.ts";
import { type Host, hostInvariant } from "./invariants/core.ts";
import { committedTerms, requesting } from "./kernel-facts.ts";
import { committedOf, hasBounds, hasEffects, type Life, ofEffects, type Resets } from "./life.ts";
import { dutyRules, endRules, isImpossible } from "./progress-rules.ts";
import {
  areResetsOf,
  isClock,
  isTiming,
  momentOf,
  timeAfterInput,
  timeAfterStep,
  timerRules,
  timersAfter,
} from "./timer-rules.ts";

/** What stays the same throughout a call. */
export interface Scene {
  readonly life: Life;
  readonly settings: Settings;
  readonly clock: Clock;
}

/** Before `startHost`. The kernel's `recover` will return these effects. */
export function startBegins(scene: Scene, effects: readonly Effect[], resets: Resets): void {
  given(hasEffects, scene.life, 0, 0);
  given(isTiming, scene.settings.timing);
  given(isClock, scene.clock);
  given(areResetsOf, effects, resets);
}

/** `startHost` has got `disk`, and calls `recover` with `config` and `durable`. */
export function startRecovers(
  { settings }: Scene,
  disk: Durable,
  config: KernelConfig,
  durable: Durable,
  state: State,
): void {
  show(recoverRules, settings, disk, config, durable);
  given(hasBounds, state);
}

/** `startHost` returns `host`. */
export function startEnds(scene: Scene, state: State, resets: Resets, host: Host): Books {
  const moment = momentOf(scene.settings.timing, scene.clock);
  const blank = firstBooks(state);
  const timers = timersAfter(blank.timers, moment, "", resets);
  // A clock may begin anywhere, also far below zero.
  const books = { ...blank, turnsUntil: moment.now, timers };
  show(showsItsKernel, books, host.kernel);
  show(hostInvariant, scene.life, books, host);
  return books;
}

/** Before `stepHost`. */
export function callBegins(scene: Scene, call: Call, before: Books, host: Host): Books {
  const { life, settings, clock } = scene;
  given(hostInvariant, life, before, host);
  given(committedTerms, committedOf(life.log, life.log.length));
  given(ofEffects, life, 0, before.effects);
  given(reportsItsMachine, life, call.input);
  given(ticketIsNew, life, before, call);
  given(isTiming, settings.timing);
  given(isClock, clock);
  showAtThrow(isImpossible, before, call.input);
  return timeAfterInput(afterInput(before, call), momentOf(settings.timing, clock), call.input);
}

/** `stepHost` calls the kernel's `step` with `config`, `state` and `event`. */
export function stepBegins(
  { life, settings, clock }: Scene,
  { input }: Call,
  books: Books,
  config: KernelConfig,
  state: State,
  event: Event,
): void {
  show(callRules, settings, books, config, state);
  show(eventRules, life, settings, books, input, event);
  show(timerRules, settings.config, books, momentOf(settings.timing, clock), input, event);
}

/**
 * That step from `state` returns `effects`, which the life has from `books.effects` to `seen.end`.
 */
export function stepEnds(
  { life, settings, clock }: Scene,
  call: Call,
  books: Books,
  state: State,
  effects: readonly Effect[],
  seen: SeenStep & { readonly resets: Resets },
): Books {
  given(hasBounds, seen.state);
  given(requesting, state, seen.event, seen.state, seen.isRejected);
  given(ofEffects, life, books.effects, seen.end);
  given(areResetsOf, effects, seen.resets);
  const timed = timeAfterStep(books, momentOf(settings.timing, clock), call.input, seen);
  return afterStep(life, timed, call, seen);
}

/**
 * The rules only demand that some counts `done`, `seen` and `passed` exist. Reading them from the
 * state of `host/` tells the prover which ones to try.
 */
export function countsOf(effects: number, { barrier }: Host): Counts {
  const done = effects - (barrier.queue.length - barrier.queue.start);
  return { done, passed: done + barrier.passed.count, seen: done + barrier.seen };
}

/** `stepHost` returns `result`. */
export function callEnds(
  { life, settings, clock }: Scene,
  { input }: Call,
  books: Books,
  result: HostResult<unknown, unknown>,
): void {
  const counts = countsOf(books.effects, result.host);
  show(showsItsKernel, books, result.host.kernel);
  show(turnRules, life, books, result.actions, counts);
  show(passRules, life, books, momentOf(settings.timing, clock), counts.done, counts.passed);
  show(actionRules, life, books, input, result.actions);
  show(answerRules, life, settings.config.id, books, input, result.answers);
}

/** The books after that result, with which the next call begins. */
export function booksClose(
  { life, settings, clock }: Scene,
  { input }: Call,
  before: Books,
  books: Books,
  result: HostResult<unknown, unknown>,
): Books {
  const moment = momentOf(settings.timing, clock);
  const counts = countsOf(books.effects, result.host);
  const turned = afterChange(life, afterRound(life, before, books, counts.seen), counts.passed);
  const acted = afterActions(turned, result.actions, counts, moment.now);
  const after = afterAnswers(life, acted, result.answers);
  show(dutyRules, life, before, after, moment, input, result.actions);
  show(endRules, life, before, after, input, result.answers);
  show(hostInvariant, life, after, result.host);
  return after;
}

/** A command in the kernel: from a leader in office to the effect that applies it. */
import type { Event, LogIndex, PersistEffect, State } from "../../../kernel/index.ts";
import { finalRules, orderRules } from "../../contract/effects.ts";
import { decided, firstBooks } from "../../contract/host/books.ts";
import { requesting } from "../../contract/host/kernel-facts.ts";
import { given, show } from "../../contract/lemmas/words.ts";
import { writeRules } from "../../contract/rules.ts";
import { appliedAfter, excludes, last, latest, leads } from "../../contract/terms.ts";
import { sumsAreExact } from "../../statement/logic.ts";
import { officeDuties } from "../duties/leadership.ts";
import { leaderDuties, peerDuties } from "../duties/replication.ts";
import { applies, awaitsCommit, commits, isInOffice, lags } from "../milestones.ts";
import { durableIn, isJoint, type Watch } from "../terms.ts";
import { acceptance, uncommittedChars } from "../theorem.ts";
import {
  anyEffect,
  type Call,
  contractOf,
  isItsLeader,
  keepsTheRules,
  outcome,
  sameVoters,
  situation,
  step,
} from "./steps.ts";

/**
 * A leader in office appends a command that fits its limits. Once its whole log is committed it has
 * room for any command that is not too long, so it cannot stay overloaded for ever.
 */
export function commandIsTaken(
  watch: Watch,
  call: Call,
  command: string,
  isRejected: boolean,
): void {
  const { config, s, n } = call;
  const event: Event = { kind: "propose", command };
  const move = step(call, event, watch);
  given(isInOffice, s);
  given(acceptance, move, n);
  for (const duties of [leaderDuties, officeDuties, peerDuties]) given(duties, move);
  given(situation, {
    sumsAreExact: sumsAreExact(),
    isNotTooLong: command.length <= config.maxCommandChars,
    hasRoom:
      s.commitIndex === last(s) ||
      uncommittedChars(s) + command.length <= config.maxUncommittedChars,
  });
  const isListed = (it: State): boolean => !excludes(latest(it).configuration, watch.peer);
  const isMember = watch.peer !== config.id && isListed(s) && isListed(n);
  if (isMember && leads(n) && last(n) > last(s)) show(lags, n, move.nextPeer);
  given(requesting, s, event, n, isRejected);
  const seen = { event, state: n, end: 0, isRejected };
  const { fate, index, term } = decided(firstBooks(s).request, s, seen, 0);
  show(outcome, {
    hostWaitsForIt: fate === "accepted" && term === s.currentTerm && index === last(n),
    isAppended: leads(n) && last(n) > last(s),
    isNotWrittenYet: durableIn(n) < index,
  });
  if (n.commitIndex < index) show(awaitsCommit, n, index);
}

export function entryIsNeverSetBack(watch: Watch, call: Call, event: Event): void {
  const { s, n } = call;
  const move = step(call, event, watch);
  const { peer, nextPeer } = move;
  given(awaitsCommit, s, watch.index);
  for (const duties of [leaderDuties, officeDuties, peerDuties]) given(duties, move);
  keepsTheRules(move);
  given(situation, { stillWaits: leads(n) && n.commitIndex < watch.index });
  show(awaitsCommit, n, watch.index);
  show(outcome, {
    keepsItsWrite: durableIn(n) >= durableIn(s),
    keepsItsAnswers: peer === null || nextPeer === null || nextPeer.matchIndex >= peer.matchIndex,
    keepsItsVoters: sameVoters(s, n) || isJoint(s) || event.kind === "propose-configuration",
  });
}

/**
 * A leader comes to count its own copy of an entry. Step `a` appends the entry and asks for a
 * write, and step `b` takes the report that the write is durable.
 */
export function leaderStoresEntry(
  watch: Watch,
  a: Call,
  event: Event,
  write: PersistEffect | null,
  b: Call,
): void {
  given(writeRules, contractOf(step(a, event, watch)), write);
  given(awaitsCommit, a.n, watch.index);
  given(situation, { isNew: watch.index > last(a.s), stays: isItsLeader({ ...a, s: a.n }, b) });
  show(outcome, { asksForAWrite: write !== null });
  const { currentTerm, lastIndex, lastTerm } = write as PersistEffect;
  given(leaderDuties, step(b, { kind: "persisted", currentTerm, lastIndex, lastTerm }, watch));
  show(outcome, { countsItself: durableIn(b.n) >= watch.index });
}

/**
 * A step that commits the watched entry also applies it. Its effects take the state machine from
 * the old commit index to `end`, so one of them passes the entry. `applied` is the state machine's
 * last index before that effect.
 */
export function commitIsApplied(
  watch: Watch,
  call: Call,
  event: Event,
  applied: LogIndex,
  end: LogIndex,
): void {
  const [{ s, n }, { index }] = [call, watch];
  const move = step(call, event, watch);
  given(commits, s, n, index);
  keepsTheRules(move);
  given(finalRules, contractOf(move), end);
  show(outcome, { someEffectPassesIt: s.commitIndex < index && index <= end });
  const effect = anyEffect(call, move);
  given(orderRules, applied, effect);
  given(situation, { isThatEffect: applied < index && index <= appliedAfter(applied, effect) });
  show(applies, effect, index, s.currentTerm);
}

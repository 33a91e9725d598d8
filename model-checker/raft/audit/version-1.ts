/**
 * Journals of format version 1, which revision 1 of the kernel wrote. Their digests cover
 * effects as the kernel gave them then, so this file turns a current effect into that form.
 */
import type { Effect, Event, State } from "../../../kernel/index.ts";
import { awaitedTransfers, reportOf } from "../../../spec/index.ts";

/**
 * `event` as the kernel takes it now. A report once did not say which snapshot transfer had ended,
 * and a leader took it for the one that it awaited.
 */
export function upgradeEvent(event: Event, state: State): Event {
  const report = reportOf(event);
  if (report === null || report.lastIndex !== undefined) return event;
  const awaited = awaitedTransfers(state).find(({ peer }) => peer === report.peer);
  return { ...report, ...(awaited ?? { term: 0, lastIndex: 0 }) };
}

/** `effect` as the kernel gave it when version 1 was written, with its fields in that order. */
export function effectOfVersion1(effect: Effect): unknown {
  if (effect.kind === "persist") {
    const { replaceFrom: _, ...rest } = effect;
    return rest;
  }
  if (effect.kind === "ignored" && effect.reason === "no-snapshot-transfer") {
    return { ...effect, reason: "no-transfer-of-snapshot" };
  }
  return effect;
}

/**
 * The answers to proposals. A proposal is committed if an entry with its index and its term is
 * committed (§3.5).
 */
import type { LogIndex, Term } from "../kernel/index.ts";
import { appendAll, at, type Vector } from "../kernel/vector.ts";
import type { Answer, AppliedEntry, Proposal, Settled } from "./inputs.ts";
import { allOf, countUpTo, emptyQueue, firstOf, sizeOf, withoutFirst } from "./queue.ts";

/** What this server appended as the leader of `term`, by rising index. */
interface OfTerm<T> {
  readonly term: Term;
  readonly queue: Vector<{ readonly index: LogIndex; readonly ticket: T }>;
}

/**
 * The proposals that wait, by rising term. Proposals of several terms can wait for the same index:
 * an entry that was replaced in this log may survive on another server and come back, until another
 * entry is committed at that index.
 */
export type Proposals<T> = readonly OfTerm<T>[];

/**
 * Whether all proposals in the queue come before `index`. That always holds for a leader's new
 * entries in its own term. The check keeps each queue sorted even if the kernel were wrong.
 */
function endsBelow<T>({ queue }: OfTerm<T>, index: LogIndex): boolean {
  return sizeOf(queue) === 0 || at(queue, queue.length - 1).index < index;
}

/** The kernel has appended `added` in `term`, and the last of them has `lastIndex`. */
export function addProposals<T>(
  proposals: Proposals<T>,
  added: readonly Proposal<T>[],
  lastIndex: LogIndex,
  term: Term,
): Proposals<T> {
  const first = lastIndex + 1 - added.length;
  const places = added.map(({ ticket }, offset) => ({ index: first + offset, ticket }));
  const latest = proposals.at(-1);
  if (latest?.term !== term || !endsBelow(latest, first))
    return [...proposals, { term, queue: appendAll(emptyQueue, places) }];
  return [...proposals.slice(0, -1), { term, queue: appendAll(latest.queue, places) }];
}

/**
 * The state machine has reached the entry of `lastIndex` and `lastTerm`. `entries` are those that
 * it applied on the way, and end there. A snapshot brings none.
 */
export function settleProposals<T, R>(
  proposals: Proposals<T>,
  entries: readonly AppliedEntry<R>[],
  lastIndex: LogIndex,
  lastTerm: Term,
): Settled<Proposals<T>, T, R> {
  const first = lastIndex + 1 - entries.length;
  const waiting: OfTerm<T>[] = [];
  let answers: readonly Answer<T, R>[] = [];
  for (const { term, queue } of proposals) {
    // Terms never fall along a log. So once an entry of a later term is applied, no proposal of
    // this term can follow it, and all of them end now.
    const count = term < lastTerm ? sizeOf(queue) : countUpTo(queue, lastIndex);
    const ended = firstOf(queue, count).map(({ index, ticket }): Answer<T, R> => {
      if (index < first) return { kind: "unknown", ticket, reason: "skipped" };
      const entry = entries[index - first];
      if (entry?.term !== term) return { kind: "displaced", ticket, index, term };
      return { kind: "applied", ticket, response: entry.response };
    });
    answers = answers.length === 0 ? ended : answers.concat(ended);
    if (count < sizeOf(queue)) waiting.push({ term, queue: withoutFirst(queue, count) });
  }
  return { waiting, answers };
}

export function ticketsOf<T>(proposals: Proposals<T>): readonly T[] {
  let tickets: readonly T[] = [];
  for (const { queue } of proposals) tickets = tickets.concat(allOf(queue).map((it) => it.ticket));
  return tickets;
}

/** What `host/` must do in one call, so that the kernel's timers run. */
import { type Clauses, messageOf } from "../contract/terms.ts";
import { type Books, type Input, ticketsOf } from "./books.ts";
import { isDue, isInTurns, type Moment } from "./timer-rules.ts";

function hasDue({ timers }: Books, now: number): boolean {
  const { lease, heartbeat, minimumElection, election } = timers;
  return [lease, heartbeat, minimumElection, election].some((it) => isDue(it, now));
}

/** For the result of `nextTick`. */
export function wakeRules(books: Books, nextTick: number): Clauses {
  return {
    asksForEachTick: !hasDue(books, nextTick - 1),
  };
}

/** The core has timers of its own, and a server that yields its turn campaigns again. */
function mayDrop(books: Books, t: Moment, { event }: Extract<Input, { kind: "event" }>): boolean {
  const m = messageOf(event);
  if (m?.kind === "pre-vote-response") return m.voteGranted && isInTurns(books, t);
  return event.kind === "election-timeout" || event.kind === "minimum-election-timeout";
}

/** For the books after each call. */
export function dutyRules(after: Books, t: Moment, input: Input): Clauses {
  return {
    firesWhatIsDue: input.kind !== "tick" || !hasDue(after, t.now),
    passesEachEventOn: input.kind !== "event" || after.taken === 1 || mayDrop(after, t, input),
    passesEachRequestOn:
      input.kind === "event" || input.kind === "read" || after.taken === ticketsOf(input).length,
  };
}

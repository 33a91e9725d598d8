/**
 * A pre-check that refutes a history without a search. It finds an output that no nearby operation
 * can explain: a value that was never written, or was overwritten before the read began.
 */
import { deadState, type Model, type Operation, unknown } from "./model.ts";
import type { Timeline } from "./timeline.ts";

/**
 * Whether some output is impossible in every order of the other operations. Each is checked
 * separately, from the last known state before it. False after examining `limit` operations.
 */
export function failsPreCheck<State, Input, Output>(
  model: Model<State, Input, Output>,
  timeline: Timeline<Input, Output>,
  limit: number,
): boolean {
  const { lookahead, stateAfter } = model;
  if (lookahead === undefined) return false;
  const { operations, completed, byInvocation, invokedAt, respondedAt } = timeline;
  const earliest = earliestInvocations(timeline);
  let examined = 0;
  let state = model.initial;
  /** The invocation after which that state was known. */
  let since = -1;
  /** The first response after that. */
  let first = 0;
  let past = 0;
  for (const number of byInvocation) {
    for (; (respondedAt[past] as number) < (invokedAt[number] as number); past++) {
      if (stateAfter === undefined || (invokedAt[past] as number) < since) continue;
      const known = stateAfter(...answerOf(operations[past] as Operation<Input, Output>));
      if (known === unknown) continue;
      state = known;
      since = invokedAt[past] as number;
    }
    while ((respondedAt[first] as number) < since) first++;
    const [input, output] = answerOf(operations[number] as Operation<Input, Output>);
    if (output === unknown) continue;
    const end = respondedAt[number] as number;
    const hasOther: Parameters<typeof lookahead>[3] = (test) => {
      const passes = (other: number): boolean => {
        examined++;
        return other !== number && test(...answerOf(operations[other] as Operation<Input, Output>));
      };
      // The operation that explains an output mostly ended just before it, so scan backwards.
      for (let other = number - 1; other >= first && examined < limit; other--) {
        if (passes(other)) return true;
      }
      for (let other = number + 1; (earliest[other] as number) < end && examined < limit; other++) {
        if ((invokedAt[other] as number) < end && passes(other)) return true;
      }
      for (let other = completed; (invokedAt[other] as number) < end; other++) {
        if (passes(other)) return true;
      }
      return examined >= limit;
    };
    if (lookahead(state, input, output, hasOther) === deadState) return true;
    if (examined >= limit) return false;
  }
  return false;
}

function answerOf<Input, Output>({ input, response }: Operation<Input, Output>) {
  return [input, response === null ? unknown : response.output] as const;
}

/** For each response: the earliest invocation of what responds then or later. */
function earliestInvocations<Input, Output>(timeline: Timeline<Input, Output>): Int32Array {
  const { completed, invokedAt } = timeline;
  const earliest = new Int32Array(completed);
  let least = Number.POSITIVE_INFINITY;
  for (let number = completed - 1; number >= 0; number--) {
    least = Math.min(least, invokedAt[number] as number);
    earliest[number] = least;
  }
  return earliest;
}

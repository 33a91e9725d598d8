/** Chooses how to decide the history of one object. */
import { type Data, hashData } from "./data.ts";
import type { History, Model } from "./model.ts";
import { type QueueInput, type RegisterInput, register } from "./models.ts";
import { persistentQueue } from "./persistent-queue.ts";
import { itemNumbers } from "./queue-items.ts";
import { QueueSweep } from "./queue-sweep.ts";
import { type Decider, Search } from "./search.ts";
import { type Timeline, timelineOf } from "./timeline.ts";

/** The sweep for the built-in queue with distinct values, and otherwise the search. */
export function deciderOf<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: History<Input, Output>,
): Decider<State, Input, Output> {
  const timeline = timelineOf(model, Object.is(model, register) ? seenOf(history) : history);
  if (!Object.is(model, persistentQueue)) return new Search(model, timeline);
  const ofQueue = timeline as unknown as Timeline<QueueInput, Data>;
  const items = itemNumbers(ofQueue.operations);
  if (items === null) return new Search(model, timeline);
  return new QueueSweep(ofQueue, items) as unknown as Decider<State, Input, Output>;
}

/**
 * A register's history without the writes that have no response, and whose value nobody has read.
 * They explain nothing, but the search would try each of them whenever it backtracks.
 */
function seenOf<Input, Output>(history: History<Input, Output>): History<Input, Output> {
  const answers = history.flatMap(({ input, response }) =>
    (input as RegisterInput).kind === "read" && response !== null ? hashData(response.output) : [],
  );
  const read = new Set(answers);
  return history.filter(({ input, response }) => {
    const it = input as RegisterInput;
    return response !== null || (it.kind === "write" && read.has(hashData(it.value)));
  });
}

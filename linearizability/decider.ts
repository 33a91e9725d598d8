/** Chooses how to decide the history of one object. */
import type { Data } from "./data.ts";
import type { History, Model } from "./model.ts";
import type { QueueInput } from "./models.ts";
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
  const timeline = timelineOf(model, history);
  if (!Object.is(model, persistentQueue)) return new Search(model, timeline);
  const ofQueue = timeline as unknown as Timeline<QueueInput, Data>;
  const items = itemNumbers(ofQueue.operations);
  if (items === null) return new Search(model, timeline);
  return new QueueSweep(ofQueue, items) as unknown as Decider<State, Input, Output>;
}

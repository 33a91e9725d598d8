/**
 * Operations of which one ends when the other starts count as concurrent. With a coarse clock, such
 * as `Date.now`, that lets a client's read take effect before its own earlier write.
 */
import { hashData, interchangeable } from "./data.ts";
import type { History, Model, Operation } from "./model.ts";

/** An input that must wait until its process has completed `after` operations. */
interface Waiting<Input> {
  readonly input: Input;
  readonly process: string;
  readonly after: number | undefined;
}

interface Counting<State> {
  readonly state: State;
  readonly done: Readonly<Record<string, number>>;
}

/** How many completed operations of its process precede each. Not for processes that overlap. */
function ranksIn<Input, Output>(
  history: History<Input, Output>,
): ReadonlyMap<Operation<Input, Output>, number> {
  const endOf = (it: Operation<Input, Output>): number => it.response?.at ?? Infinity;
  const completed = history.filter(({ response }) => response !== null);
  completed.sort((a, b) => a.invoked - b.invoked || endOf(a) - endOf(b));
  const byProcess = new Map<string, Operation<Input, Output>[]>();
  for (const it of completed) {
    const own = byProcess.get(it.process) ?? [];
    byProcess.set(it.process, own);
    own.push(it);
  }
  const sequential = [...byProcess.values()].filter((own) =>
    own.every((it, at) => at === 0 || endOf(own[at - 1] as typeof it) <= it.invoked),
  );
  return new Map(sequential.flatMap((own) => own.map((it, at) => [it, at] as const)));
}

/** Whether each process has its operations in `order` as it has made them. */
export function keepsProgramOrder<Input, Output>(
  order: History<Input, Output>,
  history: History<Input, Output>,
): boolean {
  const ranks = ranksIn(history);
  const done = new Map<string, number>();
  return order.every((it) => {
    if (!ranks.has(it)) return true;
    const count = done.get(it.process) ?? 0;
    done.set(it.process, count + 1);
    return ranks.get(it) === count;
  });
}

/** A model and a history that are linearizable only in an order that keeps that of each process. */
export function inProgramOrder<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: History<Input, Output>,
): readonly [Model<Counting<State>, Waiting<Input>, Output>, History<Waiting<Input>, Output>] {
  const { name, initial, equal = interchangeable, hash = hashData } = model;
  const ranks = ranksIn(history);
  const waiting: Model<Counting<State>, Waiting<Input>, Output> = {
    name,
    initial: { state: initial, done: {} },
    step({ state, done }, { input, process, after }, output) {
      const count = Object.hasOwn(done, process) ? done[process] : 0;
      if (after !== undefined && after !== count) return [];
      const now = after === undefined ? done : { ...done, [process]: after + 1 };
      return model.step(state, input, output).map((it) => ({ state: it, done: now }));
    },
    // The operations that were taken determine `done`, and the search compares those itself.
    equal: (a, b) => equal(a.state, b.state),
    hash: ({ state }) => hash(state),
    isReadOnly: ({ input }, output) => model.isReadOnly?.(input, output) ?? false,
  };
  const operations = history.map((it) => {
    return { ...it, input: { input: it.input, process: it.process, after: ranks.get(it) } };
  });
  return [waiting, operations];
}

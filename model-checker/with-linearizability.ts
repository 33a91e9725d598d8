/** Linearizability as a property of a protocol, with the calls of its clients as the history. */
import { checkLinearizability } from "../linearizability/check.ts";
import type { Failure } from "../linearizability/explain.ts";
import type { Model, Operation } from "../linearizability/model.ts";
import { onCopies } from "../linearizability/on-copies.ts";
import { canRefuse } from "../linearizability/vacuity.ts";
import { explained } from "./protocol/explained-properties.ts";
import { textOf } from "./protocol/format-counterexample.ts";
import { ProtocolError } from "./protocol/plain-data.ts";
import type { Protocol } from "./protocol/protocol.ts";
import { packContent } from "./protocol/values/pack.ts";

/**
 * What a client reports in `seen`: that it begins an operation, or has its answer. If it can have
 * several open calls, as after a timeout or a crash, it gives each call and its answer an `id`.
 * @example
 * ```ts
 * import type { ClientFact } from "quorate/model-checker";
 *
 * const facts: ClientFact<"read", number>[] = [{ call: "read" }, { answer: 7 }];
 * ```
 */
export type ClientFact<Input, Output> = ({ readonly call: Input } | { readonly answer: Output }) & {
  readonly id?: string | number;
};

/** It has no clock, so runs that order the same calls and answers alike have one history. */
interface Call {
  readonly id?: string | number;
  readonly call: unknown;
  /** By client: how many answers it had when this call began. */
  readonly after: Readonly<Record<string, number>>;
  readonly answer?: unknown;
  /** Which of its client's answers that was, from 1. */
  readonly nth?: number;
}

interface History {
  readonly calls: Readonly<Record<string, readonly Call[]>>;
  /** A report that fits no call. It is kept, so that it gets a trace. */
  readonly mistake?: string;
}

/**
 * `protocol` with the invariant "linearizable": the calls and answers that its steps report must
 * fit `model`, which is one of `quorate/linearizability` or your own. A call without an answer may
 * take effect at any later time, or never. The check is incomplete if no answer could be wrong.
 * @throws ProtocolError if the protocol has a `history` of its own.
 * @example
 * ```ts
 * import { type Data, type RegisterInput, register } from "quorate/linearizability";
 * import { type ClientFact, type Protocol, withLinearizability } from "quorate/model-checker";
 *
 * // In its `step`: return { next, sent, seen: [{ call: { kind: "write", value: 1 } }] };
 * // And later: return { next, seen: [{ answer: null }] };
 * declare const store: Protocol<number, string, string, ClientFact<RegisterInput, Data>>;
 * export const protocol = withLinearizability(register, store);
 * ```
 */
export function withLinearizability<State, Input, Output, P, M, I = string, V = P>(
  model: Model<State, Input, Output>,
  protocol: Protocol<P, M, I, NoInfer<ClientFact<Input, Output>>, null, V>,
): Protocol<P, M, I, ClientFact<Input, Output>, unknown, V> {
  if (typeof model?.step !== "function") {
    throw new ProtocolError("withLinearizability takes a model first, such as `register`");
  }
  if (protocol.history !== undefined || protocol.always?.["linearizable"] !== undefined) {
    throw new ProtocolError(
      'withLinearizability sets `history` and "linearizable": leave them out',
    );
  }
  const isLinearizable = (history: History): boolean => {
    if (history.mistake !== undefined) throw new Error(history.mistake);
    const operations = operationsOf(history) as readonly Operation<Input, Output>[];
    const { verdict } = checkLinearizability(model, operations);
    if (verdict === "unknown") throw new ProtocolError("the history is too long: limit the calls");
    return verdict !== "violated";
  };
  const explain = (history: History): string | null => {
    if (history.mistake !== undefined) return null;
    const operations = operationsOf(history) as readonly Operation<Input, Output>[];
    const result = checkLinearizability(model, operations);
    return result.verdict === "violated" ? sentenceOf(result.failure) : null;
  };
  const holds = explained(isLinearizable, explain);
  const hasAnswer = ({ calls }: History): boolean => answersIn(Object.values(calls).flat()) > 0;
  const hasCheckedAnswer = (history: History): boolean =>
    canRefuse(onCopies(model), operationsOf(history) as readonly Operation<Input, Output>[]);
  return {
    ...protocol,
    history: { initial: { calls: {} }, after: historyAfter },
    always: { ...protocol.always, linearizable: { over: "history", holds } },
    sometimes: {
      ...protocol.sometimes,
      "a call is answered": { over: "history", holds: hasAnswer },
      "the model checks an answer, as it does that of a read": {
        over: "history",
        holds: hasCheckedAnswer,
      },
    },
  };
}

/** Names the first answer that cannot be linearized, and the others that contradict it. */
function sentenceOf({ core, unexplained }: Failure<unknown, unknown, unknown>): string {
  const told = ({ process, input, response }: Operation<unknown, unknown>): string =>
    `${process} got ${textOf(packContent(response?.output))} for ${textOf(packContent(input))}`;
  const others = core.filter((it) => it !== unexplained).map(told);
  const because = others.length === 0 ? "" : `, given that ${others.join(", and that ")}`;
  return `No order of the calls explains that ${told(unexplained)}${because}.`;
}

function answersIn(calls: readonly Call[]): number {
  return calls.filter(({ nth }) => nth !== undefined).length;
}

function historyAfter(history: History, fact: ClientFact<unknown, unknown>, name: string): History {
  if (typeof fact !== "object" || fact === null || "call" in fact === "answer" in fact) {
    throw new ProtocolError("expected { call } or { answer } in `seen`");
  }
  const { calls } = history;
  const own = calls[name] ?? [];
  if ("call" in fact) {
    const counts = Object.entries(calls).map(([client, all]) => [client, answersIn(all)] as const);
    const after = Object.fromEntries(counts.filter(([, count]) => count > 0));
    return { ...history, calls: { ...calls, [name]: [...own, { ...fact, after }] } };
  }
  const [open, ...others] = own.filter(({ id, nth }) => id === fact.id && nth === undefined);
  if (open === undefined) return { calls, mistake: "an answer fits no open call of its process" };
  if (others.length > 0) return { calls, mistake: "an answer fits several calls: give each an id" };
  const answered = { ...open, answer: fact.answer, nth: answersIn(own) + 1 };
  return { ...history, calls: { ...calls, [name]: own.with(own.indexOf(open), answered) } };
}

/** Time counts the answers so far. An operation ends just before the first that follows it. */
function operationsOf({ calls }: History): readonly Operation<unknown, unknown>[] {
  const all = Object.values(calls).flat();
  const startOf = ({ after }: Call): number => Object.values(after).reduce((a, b) => a + b, 0);
  return Object.entries(calls).flatMap(([process, own]) =>
    own.map((it) => {
      const { call, answer, nth } = it;
      const begun = { process, input: call, invoked: startOf(it) };
      if (nth === undefined) return { ...begun, response: null };
      const later = all.filter(({ after }) => (after[process] ?? 0) >= nth);
      const at = Math.min(all.length, ...later.map(startOf)) - 0.5;
      return { ...begun, response: { at, output: answer } };
    }),
  );
}

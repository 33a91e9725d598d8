/**
 * Sequential specifications of common objects. `key` selects one of several independent objects. An
 * operation without a result has the output null.
 */

import { type Data, hashData, hashText, sameData } from "./data.ts";
import { deadState, type Model, type Unknown, unknown } from "./model.ts";

export interface Keyed {
  /** The partition; absent for a single object. */
  readonly key?: string;
}

const byKey = ({ key }: Keyed): string | undefined => key;

/** Whether an output may be `actual`. */
function allows(output: Data | Unknown, actual: Data | undefined): boolean {
  return output === unknown || sameData(output, actual);
}

/** An operation on a register. A read answers the value, null before the first write. */
export type RegisterInput = Keyed &
  ({ readonly kind: "read" } | { readonly kind: "write"; readonly value: Data });

/** One value that can be read and replaced. */
export const register: Model<Data, RegisterInput, Data> = {
  name: "register",
  initial: null,
  partition: byKey,
  isReadOnly: ({ kind }) => kind === "read",
  stateAfter: (input, output) => (input.kind === "write" ? input.value : output),
  lookahead: (value, { kind }, output, hasOther) => {
    if (kind === "write") return value;
    const canBe = (other: RegisterInput): boolean =>
      other.kind === "write" && sameData(other.value, output);
    return sameData(value, output) || hasOther(canBe) ? value : deadState;
  },
  step: (value, input, output) => {
    if (input.kind === "write") return [input.value];
    return allows(output, value) ? [value] : [];
  },
};

/** As for a register; `cas` answers whether the value was `from`, and is `to` now. */
export type CasRegisterInput =
  RegisterInput | (Keyed & { readonly kind: "cas"; readonly from: Data; readonly to: Data });

/** A register that can also be compared and set. */
export const casRegister: Model<Data, CasRegisterInput, Data> = {
  name: "cas-register",
  initial: null,
  partition: byKey,
  isReadOnly: ({ kind }, output) => kind === "read" || (kind === "cas" && output === false),
  stateAfter: (input, output) => {
    if (input.kind !== "cas") return input.kind === "write" ? input.value : output;
    return output === true ? input.to : unknown;
  },
  lookahead: (value, input, output, hasOther) => {
    if (input.kind === "write") return value;
    const isRight = (it: Data): boolean =>
      input.kind === "cas" ? sameData(it, input.from) === output : sameData(it, output);
    const canBe = (other: CasRegisterInput): boolean =>
      other.kind !== "read" && isRight(other.kind === "cas" ? other.to : other.value);
    return isRight(value) || hasOther(canBe) ? value : deadState;
  },
  step: (value, input, output) => {
    if (input.kind !== "cas") return register.step(value, input, output);
    const isSet = sameData(value, input.from);
    return allows(output, isSet) ? [isSet ? input.to : value] : [];
  },
};

/**
 * An operation on a map. `get` answers the value, "" where there is none; `append` puts a text
 * behind the value, and cannot be done where that is not a text.
 */
export type KeyValueInput = { readonly key: string } & (
  | { readonly kind: "get" }
  | { readonly kind: "put"; readonly value: Data }
  | { readonly kind: "append"; readonly value: string }
);

/**
 * The value of one key, with its incremental hash. undefined stands for any text that will be
 * overwritten before it is read.
 */
export interface KeyValueState {
  readonly value: Data | undefined;
  readonly hash: number;
  /** What the lookahead has found out. It does not count for equality. */
  readonly compared?: Comparison;
}

/**
 * Whether `value` is the start of the answer `text`. Appended values share their memory, but to
 * compare one makes a whole copy of it. So an append compares only its own part.
 */
interface Comparison {
  readonly value: string;
  readonly text: string;
  readonly isStart: boolean;
}

/** A derived model may have copied the comparison into a state with another value. */
function comparisonIn({ value, compared }: KeyValueState): Comparison | undefined {
  return compared?.value === value ? compared : undefined;
}

function comparedWith(state: KeyValueState, text: Data): KeyValueState {
  const { value, hash } = state;
  if (typeof value !== "string" || typeof text !== "string") return { value, hash };
  if (comparisonIn(state)?.text === text) return state;
  return { value, hash, compared: { value, text, isStart: text.startsWith(value) } };
}

function appended(state: KeyValueState, before: string, more: string): KeyValueState {
  const [value, hash] = [before + more, hashText(more, state.hash)];
  const known = comparisonIn(state);
  if (known === undefined) return { value, hash };
  const isStart = known.isStart && known.text.startsWith(more, before.length);
  return { value, hash, compared: { value, text: known.text, isStart } };
}

function isSameValue(a: KeyValueState, b: KeyValueState): boolean {
  const [one, other] = [comparisonIn(a), comparisonIn(b)];
  if (!one?.isStart || !other?.isStart || one.text !== other.text)
    return sameData(a.value, b.value);
  return one.value.length === other.value.length;
}

const unread: KeyValueState = { value: undefined, hash: 0 };

function begins(start: Data | undefined, output: Data | Unknown, at = 0): boolean {
  return typeof start === "string" && typeof output === "string" && output.startsWith(start, at);
}

type Lookahead = NonNullable<Model<KeyValueState, KeyValueInput, Data>["lookahead"]>;

const isPut = ({ kind }: KeyValueInput): boolean => kind === "put";
const isGet = ({ kind }: KeyValueInput): boolean => kind === "get";

/** A read reveals all appends since the last put, and their order. */
const keyValueLookahead: Lookahead = (given, { kind }, output, hasOther) => {
  const { value } = given;
  if (kind !== "get" || sameData(value, output)) return given;
  const state = comparedWith(given, output);
  const isNext = (other: KeyValueInput): boolean =>
    other.kind === "append" && begins(other.value, output, (value as string).length);
  if (state.compared?.isStart && hasOther(isNext)) return state;
  const canReplace = (other: KeyValueInput): boolean =>
    other.kind === "put" && (sameData(other.value, output) || begins(other.value, output));
  if (!hasOther(canReplace, isPut)) return deadState;
  if (typeof value !== "string") return state;
  const reads = ({ kind }: KeyValueInput, answer: Data | Unknown): boolean =>
    kind === "get" && begins(value, answer);
  return hasOther(reads, isGet) ? state : unread;
};

/** A map from keys to values, each key an object of its own. */
export const keyValue: Model<KeyValueState, KeyValueInput, Data> = {
  name: "key-value",
  initial: { value: "", hash: hashText("") },
  partition: byKey,
  isReadOnly: ({ kind }) => kind === "get",
  equal: (a, b) => a === b || (a.hash === b.hash && isSameValue(a, b)),
  hash: ({ hash }) => hash,
  lookahead: keyValueLookahead,
  stateAfter: (input, output) => {
    if (input.kind === "append") return unknown;
    const value = input.kind === "put" ? input.value : output;
    return value === unknown ? unknown : { value, hash: hashData(value) };
  },
  step: (state, input, output) => {
    if (input.kind === "put") return [{ value: input.value, hash: hashData(input.value) }];
    const { value } = state;
    if (input.kind === "get") return allows(output, value) ? [state] : [];
    if (value === undefined) return [state];
    if (typeof value !== "string") return [];
    return [appended(state, value, input.value)];
  },
};

/** An operation on a queue. `dequeue` answers what it took, null where the queue was empty. */
export type QueueInput = Keyed &
  ({ readonly kind: "enqueue"; readonly value: Data } | { readonly kind: "dequeue" });

/** First in, first out. */
export const queue: Model<readonly Data[], QueueInput, Data> = {
  name: "queue",
  initial: [],
  partition: byKey,
  isReadOnly: ({ kind }, output) => kind === "dequeue" && output === null,
  stateAfter: ({ kind }, output) => (kind === "dequeue" && output === null ? [] : unknown),
  lookahead: (items, { kind }, output, hasOther) => {
    if (kind === "enqueue" || output === null) return items;
    const isThere = items.some((item) => sameData(item, output));
    const puts = (other: QueueInput): boolean =>
      other.kind === "enqueue" && sameData(other.value, output);
    return isThere || hasOther(puts) ? items : deadState;
  },
  step: (items, input, output) => {
    if (input.kind === "enqueue") return [[...items, input.value]];
    const [first = null, ...others] = items;
    return allows(output, first) ? [others] : [];
  },
};

/**
 * An operation on a lock. Each answers whether it succeeded: `acquire` where nobody holds the
 * lock, `release` where its owner does.
 */
export type LockInput = Keyed & {
  readonly kind: "acquire" | "release";
  readonly owner: string;
};

/** A lock that at most one owner holds, and none twice. The state: who holds it, or null. */
export const lock: Model<string | null, LockInput, Data> = {
  name: "lock",
  initial: null,
  partition: byKey,
  isReadOnly: (_, output) => output === false,
  stateAfter: ({ kind, owner }, output) => {
    if (output !== true) return unknown;
    return kind === "acquire" ? owner : null;
  },
  lookahead: (holder, { kind, owner }, output, hasOther) => {
    const isRight = (it: string | null): boolean =>
      (it === (kind === "acquire" ? null : owner)) === output;
    const canBe = (other: LockInput): boolean =>
      isRight(other.kind === "acquire" ? other.owner : null);
    return isRight(holder) || hasOther(canBe) ? holder : deadState;
  },
  step: (holder, { kind, owner }, output) => {
    const succeeds = holder === (kind === "acquire" ? null : owner);
    if (!allows(output, succeeds)) return [];
    if (!succeeds) return [holder];
    return [kind === "acquire" ? owner : null];
  },
};

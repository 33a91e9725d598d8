/** Buggy protocols, written with sight of the closure. Each aims at a gap in its argument. */
import type { AnyProtocol } from "../../../model-checker/engine/auxiliary-state.ts";
import type { Protocol, ProtocolBounds, ProtocolEvent } from "../../../model-checker/index.ts";

interface Case {
  protocol: AnyProtocol;
  bounds?: ProtocolBounds;
  /** The length of the shortest counterexample of an invariant. */
  steps?: number;
}
type Flags = Record<string, true>;

function buggy<P, M = string, Input = string, Fact = never, History = null, View = P>(
  rest: Omit<Case, "protocol">,
  protocol: Protocol<P, M, Input, Fact, History, View>,
): Case {
  return { ...rest, protocol: protocol as unknown as AnyProtocol };
}

const order = (record: object) => Object.keys(record).join("");
const missing = (record: object) => ["x", "y"].filter((key) => !(key in record));
const flag = (flags: Flags, key: string): Flags => ({ ...flags, [key]: true });
const flagsOf = (keys: string): Flags => [...keys].reduce(flag, {});
const payload = <T>(event: ProtocolEvent<T, T>): T =>
  event.kind === "input" ? event.input : event.message;
/** The inputs "x" and "y" in any order, and then `last`. */
const collectThen = <T>(flags: Flags, last: T[]) =>
  missing(flags).length > 0 ? missing(flags) : last;
const atStart =
  <T>(...inputs: T[]) =>
  (_name: string, state: unknown) =>
    state === "start" ? inputs : [];
const neverBad = {
  "never bad": { over: "process", holds: (state: unknown) => state !== "bad" },
} as const;

/** Writes only if it has to, so a frozen record in the right order passes. */
function sortInPlace(flags: Flags): Flags {
  if (order(flags) !== "yx") return flags;
  delete flags["y"];
  flags["y"] = true;
  return flags;
}

/** One process that collects "x" and "y". A search meets the order "xy" first. */
const collector = () => ({
  processes: { p: flagsOf("") },
  inputs: (_name: string, flags: Flags) => missing(flags),
  step: (_name: string, flags: Flags, event: ProtocolEvent<string>) => ({
    next: flag(flags, payload(event)),
  }),
});

/** The process keeps one of two values, and then uses it. */
function eitherOf<T>(good: () => T, evil: () => T, isBad: (value: T) => boolean): Case {
  return buggy<string | { value: T }>(
    { steps: 2 },
    {
      processes: { p: "start" },
      inputs: (_, state) => (state === "start" ? ["good", "evil"] : ["use"]),
      step(_, state, event) {
        if (typeof state === "object") return { next: isBad(state.value) ? "bad" : "done" };
        if (state !== "start") return { next: state };
        return { next: { value: payload(event) === "good" ? good() : evil() } };
      },
      always: neverBad,
    },
  );
}

/** Two interchangeable processes that take one step each. */
const twins = () => ({
  processes: { a: "start", b: "start" },
  symmetry: [["a", "b"]],
  inputs: atStart("go"),
  step: () => ({ next: "done" }),
});

export const AIMED: Record<string, () => Case> = {
  "a step sorts its state in place, which hides the order from a property over steps": () =>
    buggy<Flags>(
      { steps: 3 },
      {
        ...collector(),
        inputs: (_, flags) => collectThen(flags, ["flush"]),
        step: (_, flags, event) => ({
          next: payload(event) === "flush" ? sortInPlace(flags) : flag(flags, payload(event)),
        }),
        always: { sorted: { over: "step", holds: ({ before }) => order(before) !== "yx" } },
      },
    ),

  "a restart sorts its state in place": () =>
    buggy<Flags>(
      { steps: 3, bounds: { crashes: 1 } },
      {
        ...collector(),
        restart: (_, flags) => sortInPlace(flags),
        always: {
          "a crash keeps the order": {
            over: "step",
            holds: ({ isCrash, before, next }) => !isCrash || order(before) === order(next),
          },
        },
      },
    ),

  "a step sorts its message in place": () =>
    buggy<string, Flags>(
      { steps: 2 },
      {
        processes: { p: "start", q: "waiting" },
        inputs: atStart("xy", "yx"),
        step: (_, __, event) =>
          event.kind === "input"
            ? { next: "done", sent: [{ to: "q", message: flagsOf(event.input) }] }
            : { next: order(sortInPlace(event.message)) },
        always: {
          sorted: {
            over: "step",
            holds: ({ event }) => event.kind === "input" || order(event.message) === "xy",
          },
        },
      },
    ),

  "`inputs` sorts the state in place before the step sees it": () =>
    buggy<Flags, never, string | { commit: string }>(
      { steps: 3 },
      {
        processes: { p: {} },
        inputs: (_, flags) => collectThen(flags, [{ commit: order(sortInPlace(flags)) }]),
        step(_, flags, event) {
          const input = payload(event);
          if (typeof input === "string") return { next: flag(flags, input) };
          return { next: order(flags) === "yx" ? flagsOf("!") : flags };
        },
        always: { intact: { over: "process", holds: (flags) => !("!" in flags) } },
      },
    ),

  "a step freezes its state in one order only": () =>
    eitherOf(
      () => flagsOf("xy"),
      () => Object.freeze(flagsOf("yx")),
      (flags) => !Reflect.set(flags, "x", true),
    ),

  "two fields are one list on the second path": () =>
    eitherOf<number[][]>(
      () => [[], []],
      () => new Array<number[]>(2).fill([]),
      ([one, other]) => one === other,
    ),

  "a sealed record refuses a new key": () =>
    eitherOf(
      () => flagsOf("x"),
      () => Object.seal(flagsOf("x")),
      (flags) => !Reflect.set(flags, "y", true),
    ),

  "minus zero in a Map": () =>
    eitherOf(
      () => new Map([["x", 0]]),
      () => new Map([["x", -0]]),
      (map) => Object.is(map.get("x"), -0),
    ),

  "a Set with the member __proto__": () =>
    eitherOf(
      () => new Set(["x", "__proto__"]),
      () => new Set(["__proto__", "x"]),
      ([first]) => first !== "x",
    ),

  "the order of a record that is the key of a Map": () =>
    eitherOf(
      () => new Map([[flagsOf("xy"), 1]]),
      () => new Map([[flagsOf("yx"), 1]]),
      (map) => [...map.keys()].some((key) => order(key) === "yx"),
    ),

  "the order of a Set in the cause of an Error": () =>
    eitherOf(
      () => new Error("lost", { cause: new Set([1, 2]) }),
      () => new Error("lost", { cause: new Set([2, 1]) }),
      ({ cause }) => [...(cause as Set<number>)][0] === 2,
    ),

  "a decoder forgets the offset of its bytes": () =>
    eitherOf(
      () => Uint8Array.of(7),
      () => Uint8Array.of(0, 7).subarray(1),
      (bytes) => new DataView(bytes.buffer).getUint8(0) !== 7,
    ),

  "an Error whose message was assigned shows it in JSON": () =>
    eitherOf(
      () => new Error("secret"),
      () => Object.assign(new Error(), { message: "secret" }),
      (error) => JSON.stringify(error).includes("secret"),
    ),

  "a constant is recognised in one order only": () => {
    const OPEN = { phase: "open" };
    return buggy<{ mode: object; votes: Flags }>(
      { steps: 2 },
      {
        processes: { p: { mode: OPEN, votes: {} } },
        inputs: (_, { votes }) => missing(votes),
        step: (_, state, event) => ({
          next: { ...state, votes: flag(state.votes, payload(event)) },
        }),
        always: {
          sorted: { over: "process", holds: (it) => it.mode !== OPEN || order(it.votes) !== "yx" },
        },
      },
    );
  },

  "a constant is recognised in one order of a Set only": () => {
    const OPEN = { phase: "open" };
    return buggy<{ mode: object; votes: Set<string> }>(
      { steps: 2 },
      {
        processes: { p: { mode: OPEN, votes: new Set() } },
        inputs: () => ["x", "y"],
        step: (_, { mode, votes }, event) => ({
          next: { mode, votes: new Set([...votes, payload(event)]) },
        }),
        always: {
          sorted: {
            over: "process",
            holds: ({ mode, votes }) => mode !== OPEN || [...votes].join("") !== "yx",
          },
        },
      },
    );
  },

  "a constant is recognised under one name only": () => {
    const IDLE = { phase: "idle" };
    return buggy<string | object>(
      { steps: 2 },
      {
        ...twins(),
        inputs: () => ["go"],
        step(name, state) {
          if (state === "start") return { next: IDLE };
          return { next: state === IDLE && name > "a" ? "bad" : "done" };
        },
        always: neverBad,
      },
    );
  },

  "two inputs differ only in their order": () =>
    buggy<string, never, Flags>(
      { steps: 1 },
      {
        processes: { p: "start" },
        inputs: atStart(flagsOf("xy"), flagsOf("yx")),
        step: (_, __, event) => ({ next: order(payload(event)) === "yx" ? "bad" : "done" }),
        always: neverBad,
      },
    ),

  "the order of two inputs is stored, and read later": () =>
    buggy<string | Flags, never, Flags>(
      { steps: 2 },
      {
        processes: { p: "start" },
        inputs: (_, state) => (state === "start" ? [flagsOf("xy"), flagsOf("yx")] : [{}]),
        step(_, state, event) {
          if (state === "start") return { next: payload(event) };
          return { next: typeof state === "object" && order(state) === "yx" ? "bad" : "done" };
        },
        always: neverBad,
      },
    ),

  "two messages that differ in an order both arrive despite mergeEqual": () =>
    buggy<number, Flags>(
      { steps: 3, bounds: { mergeEqual: true } },
      {
        processes: { p: -1, q: 0 },
        inputs: (_, count) => (count < 0 ? ["send"] : []),
        step: (_, count, event) =>
          event.kind === "input"
            ? { next: 0, sent: ["xy", "yx"].map((it) => ({ to: "q", message: flagsOf(it) })) }
            : { next: count + 1 },
        always: { once: { over: "process", holds: (count) => count < 2 } },
      },
    ),

  "two forgeries differ only in their order": () =>
    buggy<string, Flags, never>(
      { steps: 1, bounds: { byzantine: ["z"] } },
      {
        processes: { z: "start", p: "start" },
        byzantineMessages: () => ["xy", "yx"].map((it) => ({ to: "p", message: flagsOf(it) })),
        step: (_, __, event) => ({ next: order(payload(event)) === "yx" ? "bad" : "done" }),
        always: neverBad,
      },
    ),

  "the initial messages of twins differ in an order": () =>
    buggy<string, Flags, never>(
      { steps: 1 },
      {
        processes: { a: "start", b: "start" },
        symmetry: [["a", "b"]],
        packets: [
          { from: "b", to: "a", message: flagsOf("xy") },
          { from: "a", to: "b", message: flagsOf("yx") },
        ],
        step: (_, __, event) => ({ next: order(payload(event)) === "yx" ? "bad" : "done" }),
        always: neverBad,
      },
    ),

  "only one twin has a detail": () =>
    buggy<string>(
      { steps: 1 },
      {
        ...twins(),
        step: (name) => (name === "b" ? { next: "done", detail: "alarm" } : { next: "done" }),
        always: { quiet: { over: "step", holds: ({ detail }) => detail === undefined } },
      },
    ),

  "a quorum tells twins apart behind a Byzantine process": () =>
    buggy<string>(
      { steps: 1, bounds: { byzantine: ["z"] } },
      {
        ...twins(),
        processes: { z: "start", a: "start", b: "start" },
        byzantineMessages: () => [{ to: "z", message: "noise" }],
        always: {
          "b is not alone": {
            over: "quorum",
            holds: (state) => state === "done",
            enough: (names) => names.join() !== "b",
          },
        },
      },
    ),

  "twins with numbers as names are sorted by the history's record": () =>
    buggy<string, string, string, string, { first: string; done: Flags }>(
      { steps: 2 },
      {
        processes: { 1: "start", 2: "start" },
        symmetry: [["1", "2"]],
        inputs: atStart("go"),
        step: () => ({ next: "done", seen: ["done"] }),
        history: {
          initial: { first: "", done: {} },
          after: ({ first, done }, _, name) => ({ first: first || name, done: flag(done, name) }),
        },
        always: { kept: { over: "history", holds: (it) => order(it.done).startsWith(it.first) } },
      },
    ),

  "the history rules out every order but the second": () =>
    buggy<string, string, string, Flags, number>(
      { steps: 1 },
      {
        processes: { p: "start" },
        inputs: atStart("xy", "yx"),
        step: (_, __, event) => ({ next: "bad", seen: [flagsOf(payload(event))] }),
        history: { initial: 0, after: (_, fact) => (order(fact) === "xy" ? null : 1) },
        always: neverBad,
      },
    ),

  "a pair of equal views has two orders": () =>
    buggy<Flags, string, string, never, null, Set<string>>(
      { steps: 4 },
      {
        ...collector(),
        processes: { a: {}, b: {} },
        symmetry: [["a", "b"]],
        view: (_, flags) => new Set(Object.keys(flags)),
        always: {
          agree: {
            over: "pair",
            holds: (one, other) => one.size + other.size < 4 || [...one][0] === [...other][0],
          },
        },
      },
    ),

  "a `rename` that changes nothing": () =>
    buggy<string>(
      { steps: 1 },
      {
        ...twins(),
        rename: (value) => value,
        always: { "a leads": { over: "all", holds: ({ a, b }) => a === "done" || b !== "done" } },
      },
    ),

  "retries pile up, and the second order is fatal": () =>
    buggy<number, Flags>(
      { steps: 2 },
      {
        processes: { p: 0, q: 0 },
        inputs: (name) => (name === "p" ? ["xy", "yx"] : []),
        step: (_, __, event) =>
          event.kind === "input"
            ? { next: 0, sent: [{ to: "q", message: flagsOf(event.input) }] }
            : { next: order(event.message).indexOf("x") },
        always: { first: { over: "process", holds: (place) => place === 0 } },
      },
    ),

  "a goal is missed in one order": () =>
    buggy<Flags>(
      {},
      {
        ...collector(),
        always: neverBad,
        eventually: { sorted: { over: "process", holds: (flags) => order(flags) === "xy" } },
      },
    ),

  "a fair run polls only while that just rotates the queue": () =>
    buggy<{ queue: Set<string>; gate: string }>(
      {},
      {
        processes: { p: { queue: new Set("xy"), gate: "shut" } },
        inputs: (_, { gate }) => (gate === "passed" ? [] : ["poll", "toggle"]),
        step(_, { queue, gate }, event) {
          if (payload(event) === "toggle")
            return { next: { queue, gate: gate === "shut" ? "open" : "shut" } };
          if (gate === "open") return { next: { queue, gate: "passed" } };
          return { next: { queue: new Set([...queue].reverse()), gate } };
        },
        always: neverBad,
        eventually: { passes: { over: "process", holds: ({ gate }) => gate === "passed" } },
      },
    ),
};

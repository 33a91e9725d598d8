/** Mistakes in a user's protocol: each must be reported, and none may end as "verified". */
import { describe, expect, it } from "vitest";
import {
  checkProtocol,
  formatCounterexample,
  type Protocol,
  type ProtocolBounds,
  referenceModel,
} from "../../../model-checker/index.ts";

interface Counter {
  readonly n: number;
  readonly votes?: Readonly<Record<string, true>>;
}
type Counting = Protocol<Counter, string>;

/** Two processes that count to 3. Each test makes one mistake in it. */
const right: Counting = {
  processes: { a: { n: 0 }, b: { n: 0 } },
  inputs: (_name, { n }) => (n < 3 ? ["add"] : []),
  step: (_name, process, event) =>
    event.kind === "input"
      ? { next: { ...process, n: process.n + 1 }, sent: [{ to: "a", message: "added" }] }
      : { next: process },
  always: { "is small": { over: "process", holds: ({ n }) => n < 4 } },
};
const add = (n: number): Counter => ({ n: n + 1 });

/** `right` with parts that no compiler would let pass. */
function wrong(parts: object): Counting {
  return { ...right, ...parts };
}

it("the protocol without a mistake is verified", async () => {
  const found = await checkProtocol(right, { network: "unordered-duplicating" });
  expect(found).toMatchObject({ verdict: "exhausted", gaps: [], notes: [] });
});

it.each<[object, object, string]>([
  [{ symmetric: [["a", "b"]] }, {}, "protocol: there is no symmetric"],
  [{}, { faulty: ["a"] }, "bounds: there is no faulty"],
  [{}, { network: "duplicating" }, "bounds.network: expected one of"],
])("the reference model does not ignore %j or %j", (parts, bounds, message) => {
  expect(() => referenceModel(wrong(parts), bounds)).toThrow(message);
});

describe("is refused, and says where", () => {
  it.each<[string, object, ProtocolBounds, string]>([
    [
      "an unknown Byzantine process",
      {},
      { byzantine: ["c"] },
      "bounds.byzantine: there is no process c",
    ],
    [
      "a Byzantine process without messages",
      {},
      { byzantine: ["a"] },
      "needs protocol.byzantineMessages",
    ],
    ["unknown symmetric names", { symmetry: [["a", "bb"]] }, {}, "there is no process bb"],
    ["a flat symmetry", { symmetry: ["a", "b"] }, {}, "protocol.symmetry[0]: expected a list"],
    ["an unknown bound", {}, { crashs: 1 } as ProtocolBounds, "bounds: there is no crashs"],
    ["an unknown network", {}, { network: "onse" } as never, 'bounds.network: expected one of "un'],
    ["a limit that is no number", {}, { inputs: { add: "1" } } as never, "bounds.inputs.add: exp"],
    ["an unknown part", { restarts: () => 0 }, {}, "protocol: there is no restarts"],
    [
      "a property over nothing",
      { always: { x: { over: "proces" } } },
      {},
      "protocol.always.x.over: e",
    ],
    ["no process", { processes: {} }, {}, "there is no process"],
    [
      "a WeakMap",
      { processes: { a: { n: new WeakMap() } } },
      {},
      "protocol.processes.a.n is a WeakMap",
    ],
  ])("%s", async (_, parts, bounds, message) => {
    await expect(checkProtocol(wrong(parts), bounds)).rejects.toThrow(message);
  });

  it.each<[string, object, string]>([
    [
      "inputs that are a text",
      { inputs: () => "add" },
      "inputs of a, called with process {n: 0}: e",
    ],
    [
      "a property without a result",
      { always: { x: { over: "process", holds() {} } } },
      'always "x" o',
    ],
    ["a restart without a result", { restart() {} }, "restart of a, called with process {n: 0}: "],
  ])("%s", async (_, parts, message) => {
    await expect(checkProtocol(wrong(parts), { crashes: 1 })).rejects.toThrow(message);
  });
});

describe("a step that is not pure is refused", () => {
  let calls = 0;
  let last = 0;
  it.each<[string, (name: string, process: { n: number }) => unknown, string]>([
    [
      "uses Math.random",
      ({ length }) => ({ next: { n: length * Math.random() } }),
      "not deterministic",
    ],
    ["reads a clock", () => ({ next: { n: Date.now() } }), "not deterministic"],
    ["counts outside", () => ({ next: { n: calls++ } }), "not deterministic"],
    [
      "shares a variable with others",
      (name, { n }) => {
        if (name === "a") last = n;
        return { next: { n: n + 1, last } };
      },
      "not deterministic",
    ],
  ])("%s", async (_, answer, message) => {
    const impure = wrong({
      step: (name: string, process: { n: number }, event: Parameters<Counting["step"]>[2]) =>
        event.kind === "input" ? answer(name, process) : { next: process },
      always: { anything: { over: "process", holds: () => true } },
    });
    await expect(checkProtocol(impure)).rejects.toThrow(message);
  });
});

describe("processes that are not symmetric are searched without symmetry", () => {
  const symmetry = [["a", "b"]];
  const silent = { step: (_: string, { n }: Counter) => ({ next: add(n) }), symmetry };
  it.each<[string, object]>([
    ["a step", { step: (name: string, { n }: Counter) => ({ next: add(name < "b" ? n : 0) }) }],
    [
      "inputs",
      { inputs: (name: string, { n }: Counter) => (name === "a" && n < 3 ? ["add"] : []) },
    ],
    [
      "a property",
      { always: { x: { over: "process", holds: (_: Counter, it: string) => it < "b" } } },
    ],
  ])("because of %s", async (_, parts) => {
    const protocol = wrong({ ...silent, ...parts });
    const { verdict, distinct } = await checkProtocol(protocol, {}, { symmetry: false });
    const note = expect.stringMatching(/^Symmetry is off.*says that a and b are interchangeable/);
    expect(await checkProtocol(protocol)).toMatchObject({ verdict, distinct, notes: [note] });
  });
});

it.each([
  ["a", {}],
  ["b", {}],
  ["a and b", { symmetry: [["a", "b"]] }],
])("a property over pairs is evaluated in both orders, when %s may count", async (names, more) => {
  const protocol = wrong({
    inputs: (name: string, { n }: Counter) => (names.includes(name) && n === 0 ? ["add"] : []),
    step: (_: string, { n }: Counter) => ({ next: add(n) }),
    always: { x: { over: "pair", holds: (one: Counter, other: Counter) => one.n <= other.n } },
    ...more,
  });
  expect((await checkProtocol(protocol)).violation?.steps).toHaveLength(1);
});

describe("what was not checked is a gap", () => {
  it.each<[string, object, ProtocolBounds, string]>([
    ["nothing can happen", { inputs: () => [] }, {}, "nothing ever happens"],
    ["there is no room", {}, { messages: 0 }, "a step cannot happen that sends 1"],
    ["a limit is for no input", {}, { inputs: { goo: 1 } }, "bounds.inputs limits goo"],
    [
      "a property is never evaluated",
      { processes: { a: { n: 0 } }, always: { x: { over: "pair", holds: () => true } } },
      {},
      '"x" was never evaluated',
    ],
  ])("if %s", async (_, parts, bounds, gap) => {
    const { gaps } = await checkProtocol(wrong(parts), bounds);
    expect(gaps.join("\n")).toContain(gap);
  });

  it.each([false, "at once"] as const)(
    "but a large step that no run takes is none: %s",
    async (reduce) => {
      const sending = wrong({
        step: (name: string, { n }: Counter) => {
          const sent = (n < 2 ? ["x"] : ["x", "y"]).map((message) => ({ to: name, message }));
          return n < 3 ? { next: add(n), sent, seen: ["step"] } : null;
        },
        history: { initial: 0, after: (steps: number) => (steps < 2 ? steps + 1 : null) },
      });
      const { gaps, notes } = await checkProtocol(sending, { messages: 1 }, { reduce });
      expect(notes.join()).toContain("need more room");
      expect(gaps).toEqual([]);
    },
  );

  it("and a note says where step returns null, and what grows", async () => {
    const endless = wrong({ inputs: () => ["add"], always: {} });
    const stopped = await checkProtocol(endless, {}, { maxStates: 5000 });
    expect(stopped.notes.join()).toMatch(/[ab]\.n is \d+ by now: if it grows for ever/);
    const queues = await checkProtocol(endless, { network: "fifo" }, { maxStates: 100 });
    expect(queues.notes.join()).toContain("limit bounds.messages");
    const refusing = wrong({ step: () => null });
    expect((await checkProtocol(refusing)).notes.join()).toContain("add (always)");
  });
});

it("a counterexample shows what is sent, and what arrives again", async () => {
  const limited = { "b hears it once": { over: "process", holds: ({ n }: Counter) => n < 12 } };
  const echo = wrong({
    inputs: (name: string, { n }: Counter) => (name === "a" && n === 0 ? ["ask"] : []),
    step: (_: string, { n }: Counter, event: { readonly kind: string }) =>
      event.kind === "input"
        ? { next: { n: 1 }, sent: [{ to: "b", message: "hello" }] }
        : { next: { n: n + 6 } },
    always: limited,
  });
  const { violation } = await checkProtocol(echo, { network: "unordered-duplicating" });
  expect(formatCounterexample(echo, violation?.steps ?? [])).toEqual([
    "1. a: ask                      -> n: 1; sends hello to b",
    "2. b gets from a: hello        -> n: 6",
    "3. b gets again from a: hello  -> n: 12",
  ]);
});

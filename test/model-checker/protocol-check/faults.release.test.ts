/** A fault may happen, and never has to: on random protocols, with every network and property. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  checkProtocol,
  type Protocol,
  type ProtocolBounds,
  replayProtocol,
} from "../../../model-checker/index.ts";
import { formatProtocolTrace } from "../../../model-checker/protocol-check/trace-file.ts";
import { missesGoal } from "./manual-search.ts";

type Drawn = Protocol<number, string, string, number, number>;
type Rule = Drawn["always"][string];

const EVENTS = ["x", "y", "once", "tick"];
const reaction = fc.record({
  // Most steps lead to the goal, mode 2, or stay: so many protocols depend on a retry.
  move: fc.constantFrom(0, 0, 1, 1, 1, 2, -1),
  sends: fc.constantFrom(null, null, null, "x", "y"),
});

/** `b` is in mode 2 exactly if `isWanted`, said in each way. Some ways ask that of `a` too. */
function rulesOf(isWanted: boolean): readonly Rule[] {
  const is = (mode: number | undefined) => (mode === 2) === isWanted;
  return [
    { over: "all", holds: ({ b }) => is(b) },
    { over: "processes", holds: ({ b }) => is(b) },
    { over: "process", holds: (mode, name) => name !== "b" || is(mode) },
    { over: "pair", holds: (one, other) => is(one) || is(other) },
    { over: "history", holds: is },
    { over: "process-history", holds: (_mode, history) => is(history) },
    { over: "quorum", holds: is, enough: (names) => names.includes("b") },
  ];
}

const protocols = fc
  .record({
    table: fc.array(reaction, { minLength: 24, maxLength: 24 }),
    first: fc.array(fc.constantFrom("x", "y"), { minLength: 1, maxLength: 2 }),
    inputs: fc.subarray(["once", "tick"]),
    ticker: fc.constantFrom("a", "b"),
    isDurable: fc.boolean(),
  })
  .map(
    ({ table, first, inputs, ticker, isDurable }): Drawn => ({
      processes: { a: 0, b: 0, z: 2 },
      packets: first.map((message) => ({ from: "a", to: "b", message })),
      inputs: (name) => (name === ticker ? inputs : []),
      step(name, mode, event) {
        const what = EVENTS.indexOf(event.kind === "input" ? event.input : event.message);
        const { move, sends } = table[(name === "a" ? 0 : 12) + 3 * what + mode]!;
        const next = Math.min(2, Math.max(0, mode + move));
        const sent = sends ? [{ to: name === "a" ? "b" : "a", message: sends }] : [];
        return { next, sent, seen: name === "b" && next !== mode ? [next] : [] };
      },
      ...(isDurable && { restart: (_name, mode) => mode }),
      history: { initial: 0, after: (_before, mode) => mode },
      always: {},
    }),
  );

const NETWORKS = ["fifo", "unordered-non-duplicating", "unordered-duplicating"] as const;
/** There are four different messages, so this bound hides nothing on a duplicating network. */
const boundsOf = fc.record(
  {
    network: fc.constantFrom(...NETWORKS),
    loss: fc.constantFrom(false, false, true),
    crashes: fc.constantFrom(0, 0, 1),
    duplications: fc.constantFrom(0, 0, 1),
    messages: fc.constant(4),
    inputs: fc.constant({ once: 1 }),
    byzantine: fc.constant(["z"]),
  },
  { noNullPrototype: true },
);

const SILENT = { byzantineMessages: () => [] };
/** `z` may send `y`: on a duplicating network, only once it can quote an `x` of `b`. */
const lying = ({ network }: ProtocolBounds) => {
  const quotes = network === "unordered-duplicating" ? [{ from: "b", message: "x" }] : [];
  return { byzantineMessages: () => [{ to: "b", message: "y", quotes }] };
};

async function isViolated(protocol: Drawn, bounds: ProtocolBounds) {
  const { violation } = await checkProtocol(protocol, bounds, { threads: 1 });
  if (violation === null) return false;
  const trace = formatProtocolTrace(bounds, violation);
  expect(() => replayProtocol(protocol, trace)).toThrow(/rule/);
  return true;
}

test("a violation stays one when any fault is added", async () => {
  const step: Rule = { over: "step", holds: ({ before, next }) => before <= next };
  const goals = rulesOf(true).map((rule) => ({ eventually: { rule } }));
  const invariants = [...rulesOf(false), step].map((rule) => ({ always: { rule } }));
  const properties = fc.constantFrom<Partial<Drawn>>(...goals, ...goals, ...invariants);
  let violations = 0;
  await fc.assert(
    fc.property(protocols, properties, boundsOf, async (drawn, property, bounds) => {
      const protocol = { ...drawn, ...property, ...SILENT };
      if (!(await isViolated(protocol, bounds))) return;
      violations++;
      const worse = NETWORKS.slice(NETWORKS.indexOf(bounds.network) + 1);
      for (const fault of [
        { loss: true },
        { crashes: bounds.crashes + 1 },
        { duplications: bounds.duplications + 1 },
        ...worse.map((network) => ({ network })),
      ])
        expect(await isViolated(protocol, { ...bounds, ...fault }), JSON.stringify(fault)).toBe(
          true,
        );
      expect(await isViolated({ ...protocol, ...lying(bounds) }, bounds)).toBe(true);
    }),
    { numRuns: 120 },
  );
  expect(violations).toBeGreaterThan(30);
});

test("`eventually` is decided as the manual says", async () => {
  const seen = { true: 0, false: 0 };
  await fc.assert(
    fc.property(protocols, boundsOf, fc.boolean(), async (drawn, bounds, lies) => {
      const eventually = { rule: rulesOf(true)[0]! };
      const protocol = { ...drawn, ...(lies ? lying(bounds) : SILENT), eventually };
      const expected = missesGoal(protocol, bounds, ({ b }) => b === 2);
      expect(await isViolated(protocol, bounds)).toBe(expected);
      seen[`${expected}`]++;
    }),
    { numRuns: 300 },
  );
  expect(Math.min(seen.true, seen.false)).toBeGreaterThan(30);
});

/** Which texts a schema lets into the log, and as what. */
import { Schema } from "effect";
import * as v from "valibot";
import { describe, expect, it, vi } from "vitest";
import { z } from "zod";
import { z as z3 } from "zod/v3";
import { type CommandSchema, causeOf, encoded } from "../../state-machine/command-schema.ts";
import { openSession, typedMachine, withSessions } from "../../state-machine/index.ts";
import { acceptorOf } from "../../state-machine/text-commands.ts";

function machineOf(schema: unknown) {
  const command = schema as CommandSchema<unknown, null>;
  return typedMachine({ command, initial: 0, apply: (state) => ({ state, response: null }) });
}

const acceptor = (schema: unknown) => acceptorOf(machineOf(schema))!;
const own = (validate: (value: unknown) => object) => ({
  "~standard": { version: 1, vendor: "own", validate },
});
const toNumber = z.string().transform(Number);
const Money = z.object({ n: toNumber });
const Tree = z.object({
  n: toNumber,
  get kids() {
    return z.array(Tree);
  },
});

const CONVERTING = {
  Zod: z.object({ n: toNumber, to: z.string() }),
  "Zod 3": z3.object({ n: z3.string().transform(Number), to: z3.string() }),
  Valibot: v.object({ n: v.pipe(v.string(), v.transform(Number)), to: v.string() }),
  Effect: Schema.toStandardSchemaV1(
    Schema.Struct({ n: Schema.NumberFromString, to: Schema.String }),
  ),
};

const HEALTHY: [string, unknown, unknown][] = [
  ...Object.entries(CONVERTING).map(([name, it]) => [name, it, { n: "5", to: "ann" }] as never),
  ["a default", z.object({ id: z.string().default(() => crypto.randomUUID()) }), {}],
  ["a factor", z.object({ n: z.number().transform((it) => it * 100) }), { n: 2 }],
  ["a factor of its own", own((it) => ({ value: Number(it) * 100 })), 2],
  ["a new name", z.object({ a: z.number() }).transform(({ a }) => ({ b: a })), { a: 1 }],
  ["a fallback", z.object({ n: toNumber.catch(0) }), { n: "5" }],
  ["a list", z.object({ all: z.string().transform((it) => it.split(",")) }), { all: "a,b" }],
  ["a shared part", z.object({ a: Money, b: Money }), { a: { n: "1" }, b: { n: "2" } }],
  ["a record", z.record(z.string(), z.array(Money)), { ann: [{ n: "1" }] }],
  ["a union", z.object({ it: z.union([Money, z.null()]) }), { it: { n: "1" } }],
  ["a tree", Tree, { n: "1", kids: [{ n: "2", kids: [] }] }],
];

describe.each(HEALTHY)("the output of a schema with %s", (_, schema, input) => {
  it("is taken unchanged from `encode`", () => {
    const text = machineOf(schema).encode(input);
    expect(acceptor(schema)(text)).toBe(JSON.stringify(JSON.parse(text)));
  });

  it("is taken unchanged without a mark, as 0.10.0 encodes it", () => {
    const text = encoded(schema as never, input);
    expect(acceptor(schema)(text)).toBe(text);
  });
});

it("parses a text without a mark equally often, however many of its items are converted", () => {
  const accept = acceptor(z.array(toNumber));
  const parsesOf = (length: number): number => {
    const text = JSON.stringify(Array.from({ length }, (_, at) => at));
    using parse = vi.spyOn(JSON, "parse");
    expect(accept(text)).toBe(text);
    return parse.mock.calls.length;
  };
  expect(parsesOf(1000)).toBe(parsesOf(1));
});

it.each([
  own((it) => (typeof it === "string" ? { value: Number(it) } : { issues: [{ message: "no" }] })),
  z.string().length(2).trim(),
])("`encode` works for a schema that hides its conversion", (schema) => {
  const text = machineOf(schema).encode("5 ");
  expect(acceptor(schema)(text)).toBe(encoded(schema as never, "5 "));
  expect(() => acceptor(schema)(text.trim())).toThrow("the command: ");
});

it.each(Object.entries(CONVERTING))("%s refuses what no conversion can have made", (_, schema) => {
  const accept = acceptor(schema);
  expect(() => accept('{"n":5,"to":7}')).toThrow("to: ");
  expect(() => accept('{"to":"ann"}')).toThrow("n: ");
  expect(() => accept("7")).toThrow("the command: ");
  expect(() => accept('{"n":"5","to":"ann"}')).toThrow("propose the text that `encode` gives");
});

describe("a schema that converts nothing", () => {
  const schema = z.object({ to: z.string().trim(), n: z.int().default(1) });

  it("fills in, trims and strips the JSON of an input", () => {
    expect(acceptor(schema)('{ "to": " ann", "more": 1 }')).toBe('{"to":"ann","n":1}');
  });

  it.each(['{"to":"ann","n":"5"}', ' {"n":5}', "null", "pay ann"])("refuses %s", (text) => {
    expect(() => acceptor(schema)(text)).toThrow(TypeError);
  });

  it("has plain JSON as the text of `encode`", () => {
    expect(machineOf(schema).encode({ to: "ann" })).toBe('{"to":"ann","n":1}');
  });

  it("sees only the command inside a session, also through a wrapper", () => {
    const accept = acceptorOf({ ...withSessions(machineOf(schema), { maxSessions: 1 }) })!;
    expect(accept('session 1 2 {"to":"ann"}')).toBe('session 1 2 {"to":"ann","n":1}');
    expect([accept(openSession), accept("nonsense")]).toEqual([openSession, "nonsense"]);
    expect(() => accept("session 1 2 {}")).toThrow("to: ");
  });
});

const fail = (): never => {
  throw new Error("no address");
};

it.each([
  ["throws", z.string().refine(fail)],
  ["throws in Zod 3", z3.string().refine(fail)],
  ["rejects", z.string().refine(async () => fail())],
  ["rejects in `superRefine`", z.string().superRefine(async () => fail())],
  ["rejects in `transform`", z.string().transform(async () => fail())],
  [
    "rejects in Valibot",
    v.pipeAsync(
      v.string(),
      v.checkAsync(async () => fail()),
    ),
  ],
])(
  "a check that %s is the cause of the refusal, and no rejection is unhandled",
  async (_, schema) => {
    const cause = await (async () => machineOf(schema).encode("a"))().catch(causeOf);
    expect(cause).toEqual(new Error("no address"));
    // Node reports an unhandled rejection only after the microtasks, and that fails the file.
    await new Promise(setImmediate);
  },
);

/**
 * The prover executes each statement of the core on arbitrary states and inputs, and refuses none.
 * The kernel's results are arbitrary too. No solver runs, so this proves no property.
 */
import { expect, it } from "vitest";
import type { HostInput } from "../../host/index.ts";
import { Program } from "../../prover/interpreter/program.ts";
import type { Sources } from "../../prover/interpreter/syntax.ts";
import * as kernel from "../../prover/raft/shapes.ts";
import { vectorModel, vectorOf } from "../../prover/raft/vector.ts";
import { add, app, forgetTerms, len } from "../../prover/smt/terms.ts";
import { Execution } from "../../prover/symbolic/execution.ts";
import {
  anyVariant,
  array,
  boolean,
  integer,
  literal,
  names,
  nullable,
  oneOf,
  optional,
  record,
  type Shape,
  text,
} from "../../prover/symbolic/shapes.ts";
import { rec, refuse, Unsupported, type Value } from "../../prover/symbolic/values.ts";
import { sourcesWith } from "./sources.ts";

type Fields = Record<string, Shape>;
const of = (fields: Fields): Shape => record<never>(fields as never);

function vector(element: Shape): Shape {
  return {
    any(name, at) {
      const start = app(`${name}.start`, "Int", at);
      const end = add(start, len(app(name, "Names", at)));
      return vectorOf(start, end, (position) => element.any(`${name}[]`, [...at, position]));
    },
    fits: () => refuse("a vector as a result"),
  };
}

const ticket = integer;
const places = vector(of({ index: integer, ticket }));
const rejected = of({ kind: literal("rejected"), ticket, rejection: kernel.effects.reject });
const items = vector(oneOf(kernel.effect, rejected));
const countdown = of({ deadline: nullable(integer), promised: nullable(integer) });
const timing = of({ electionTimeout: integer, heartbeatInterval: integer, leaseDuration: integer });
const clock = of({ now: integer, wall: integer, jitterMs: integer });
const host = of({
  kernel: kernel.state,
  barrier: of({ ready: items, held: items, inFlight: integer }),
  timers: of({
    lease: countdown,
    heartbeat: countdown,
    minimumElection: countdown,
    election: countdown,
    leaseStart: integer,
  }),
  proposals: array(of({ term: integer, queue: places })),
  reads: of({
    queued: vector(ticket),
    asked: vector(ticket),
    confirmed: places,
    round: nullable(text),
    rounds: integer,
  }),
  change: nullable(of({ ticket, index: integer, term: integer })),
  transfer: nullable(of({ ticket, to: text, term: integer })),
});

const INPUTS: Record<HostInput<number, string>["kind"], Fields> = {
  event: { event: anyVariant(kernel.events) },
  propose: { proposals: array(of({ ticket, command: text })) },
  read: { tickets: array(ticket) },
  "propose-configuration": { ticket, voters: names, learners: names, force: optional(boolean) },
  "transfer-leadership": { ticket, to: text },
  written: {},
  tick: { mayCampaign: optional(boolean) },
  flush: {},
  applied: { entries: array(of({ index: integer, term: integer, response: text })) },
  installed: { lastIndex: integer, lastTerm: integer },
  "serve-reads": { appliedIndex: integer },
  abandon: {},
  "abandon-reads": { count: integer },
};

interface Call {
  readonly name: string;
  readonly args: readonly (Shape | "settings")[];
}

function stepCall(kind: string, fields: Fields): Call {
  return {
    name: "stepHost",
    args: ["settings", host, of({ kind: literal(kind), ...fields }), clock],
  };
}

const CALLS: readonly Call[] = [
  { name: "hostSettings", args: [kernel.config, text, timing] },
  { name: "startHost", args: ["settings", kernel.durable, clock] },
  { name: "needsFlush", args: [host] },
  { name: "nextTick", args: ["settings", host, integer] },
  ...Object.entries(INPUTS).map(([kind, fields]) => stepCall(kind, fields)),
  stepCall("misspelt", {}),
];

/** The places of the statements that the call did not reach. */
function execute(sources: Sources, { name, args }: Call): readonly string[] {
  forgetTerms();
  const run = new Execution();
  const any = (shape: Shape): Value => shape.any(run.newName("any"), run.bound);
  const step = (): Value => any(of({ state: kernel.state, effects: kernel.effectList }));
  const settings = rec({
    config: any(kernel.config),
    run: any(text),
    timing: any(timing),
    step,
    recover: step,
  });
  const program = new Program(run, sources, { models: { "kernel/vector.ts": vectorModel(run) } });
  const values = args.map((it) => (it === "settings" ? settings : any(it)));
  try {
    program.load("host/index.ts");
    run.attempt(() => program.function("host/index.ts", name)(...values));
  } catch (cause) {
    if (!(cause instanceof Unsupported)) throw cause;
    throw new Error(`refused at ${run.place}`, { cause });
  }
  return program.unexecuted("host/");
}

const FILES = "{kernel,host}/*.ts";

it("the prover executes every statement of the core", () => {
  const sources = sourcesWith(FILES);
  const missed = CALLS.map((call) => execute(sources, call));
  expect(missed[0]?.length).toBeGreaterThan(200);
  expect(missed.reduce((all, next) => all.filter((it) => next.includes(it)))).toEqual([]);
});

it.each([
  ["a class", "class Reads {}"],
  ["a Map", "new Map().set(count, reads);"],
  ["an assignment to a field", "reads.rounds = 0;"],
  ["a product of variables", "const square = count * count;"],
])("it refuses %s", (_, code) => {
  const find = "const served =";
  const sources = sourcesWith(FILES, { file: "host/reads.ts", find, replace: `${code} ${find}` });
  const call = stepCall("serve-reads", INPUTS["serve-reads"]);
  expect(() => execute(sources, call)).toThrow("refused at host/reads.ts");
});

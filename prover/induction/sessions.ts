/** The two statements about sessions for the rule of induction, which runs their real code. */
import type * as Server from "../../spec/statement/server-sessions.ts";
import type * as Client from "../../spec/statement/sessions.ts";
import type { SessionCommand } from "../../state-machine/session-command.ts";
import type { Sessions } from "../../state-machine/session-snapshot.ts";
import type { Applied } from "../../state-machine/state-machine.ts";
import { modelsOfData } from "../lemmas/session-models.ts";
import { add, and, app, FALSE, ite, ONE, or, type Term, TRUE, ZERO } from "../smt/terms.ts";
import { areIdentical, opaqueFamily } from "../symbolic/identities.ts";
import {
  anyVariant,
  integer,
  memberOf,
  nullable,
  open,
  optional,
  orUndefined,
  record,
  type Shape,
  text,
  variants,
} from "../symbolic/shapes.ts";
import {
  type Callable,
  casesOf,
  mapCases,
  merge,
  Opaque,
  rec,
  refuse,
  type Value,
} from "../symbolic/values.ts";
import { call, type Kind } from "./kinds.ts";
import { PRIMITIVES, type Reasoning } from "./reasoning.ts";
import { SessionTables } from "./session-table.ts";
import type { Statement, Surroundings } from "./statement.ts";

const TABLE = "state-machine/session-table.ts";
/** The code of sessions is run, so each of its throws is a condition already. */
const RUN = { tactics: {}, allReturn: () => TRUE };

function aroundServerSessions(reasoning: Reasoning): Surroundings {
  const tables = new SessionTables(reasoning, integer);
  reasoning.kinds.addShape("Table", tables.shape);
  return { ...RUN, models: { [TABLE]: tables.functions } };
}

const HEADER = { client: "Int", sequence: "Int", since: "Int" };

export const SERVER_SESSIONS_STATEMENT: Statement = {
  noun: "world",
  file: "spec/statement/server-sessions.ts",
  reads: /^spec\/proof\/sessions\/server-|^state-machine\/(server-sessions|retry-rule)\.ts$/,
  surroundings: aroundServerSessions,
  state: {
    sender: [
      "Int",
      { phase: "Name", command: { header: HEADER, isInDoubt: "Bool" }, attempt: "Int" },
    ],
    sent: "Int",
    attempt: ["Int", { ...HEADER, fate: "Name" }],
    committed: "Int",
    sessions: { table: "Table", expiredUpTo: "Int" },
    runs: ["Int Int", "Int"],
    wasDenied: ["Int Int", "Bool"],
  } satisfies Record<keyof Server.World, Kind>,
  first: { name: "firstWorld", takes: {} },
  events: {
    begin: "Int",
    send: "Int Int Bool",
    fail: "Int Name Bool Bool",
    commit: "Int",
    commitOther: "",
    expire: "Int",
  } satisfies Record<keyof typeof Server.EVENTS, string>,
  properties: "Int Int",
  proof: "spec/proof/sessions/server-sessions.ts",
  lemmas: [],
};

// The states and responses of the machine inside may be anything, so code can only pass them on.
const state = memberOf<unknown>(opaqueFamily("machine's state"));
const response = memberOf<unknown>(opaqueFamily("machine's response"));
const kept = orUndefined(nullable(response)) as Shape<unknown>;

const latest = record<NonNullable<Client.World["latest"]>>({
  command: anyVariant(
    variants<SessionCommand>({
      open: {},
      command: { client: integer, sequence: integer, command: text },
      malformed: { fault: text },
    }),
  ),
  answer: anyVariant(
    variants<Client.Answer>({
      opened: { client: integer },
      answered: { response: kept },
      failed: { response: kept },
      refused: { reason: text, detail: text },
    }),
  ),
});

/** Each call counts on the paths on which it is made. */
function countCalls(reasoning: Reasoning): Callable {
  return reasoning.tactic((result, work) => {
    let calls = ZERO;
    const counted = reasoning.tactic(() => {
      calls = add(calls, ite(reasoning.run.path, ONE, ZERO));
      return result;
    });
    const value = call(work, counted);
    return rec({ value, calls });
  });
}

/** `state-machine/session-failures.ts`, and the primitive that catches what `failAgain` throws. */
function modelsOfFailures(reasoning: Reasoning): Record<string, Callable> {
  let reported: Value;
  let onThrow = (_failure: Value): Value => refuse("a failure that nothing catches");
  return {
    isFailure: (kept) =>
      mapCases(kept, (it) =>
        it instanceof Opaque
          ? and(app("isKept", "Bool", [it.number]), app("isFailure", "Bool", [it.number]))
          : FALSE,
      ),
    failureOfNewCommand: () => reported,
    withReportedFailure: reasoning.tactic((failure, work) => {
      reported = failure;
      const result = call(work);
      reported = undefined;
      return result;
    }),
    failAgain: reasoning.tactic((failure) => onThrow(failure)),
    // On the paths that have thrown, the first throw decides, whatever the code returns after it.
    unlessItFails: reasoning.tactic((work, instead) => {
      const thrown: [Term, Value][] = [];
      const outer = onThrow;
      onThrow = (failure) => {
        const { path } = reasoning.run;
        const result = call(instead, failure);
        thrown.push([path, result]);
        return result;
      };
      const returned = call(work);
      onThrow = outer;
      return thrown.reduceRight((rest, [path, result]) => merge(path, result, rest), returned);
    }),
  };
}

/** Less than the real `isSame`, which also holds of copies. The statement never negates it. */
function isSame(one: Value, other: Value): Value {
  if (other !== null) return areIdentical(one, other);
  return or(...casesOf(one).flatMap(([when, it]) => (it === null ? when : [])));
}

function aroundSessions(reasoning: Reasoning): Surroundings {
  const tables = new SessionTables(reasoning, kept);
  const table = tables.shape as Shape<unknown>;
  const skipped = optional(integer);
  const shapes = {
    Sessions: record<Sessions<unknown>>({ machine: state, opened: integer, skipped, table }),
    InnerState: state,
    Response: kept,
    Result: open(record<Applied<unknown, unknown>>({ state, response })),
    Latest: nullable(latest),
    IntOrUndefined: orUndefined(integer),
  };
  for (const [kind, shape] of Object.entries(shapes)) reasoning.kinds.addShape(kind, shape);
  const { unlessItFails, ...failures } = modelsOfFailures(reasoning);
  const models = {
    "state-machine/session-failures.ts": failures,
    ...modelsOfData(reasoning.run),
    [TABLE]: tables.functions,
    [PRIMITIVES]: { countCalls: countCalls(reasoning), isSame, unlessItFails },
    "spec/proof/sessions/tactics.ts": { oldestIsOpen: tables.oldestIsOpen },
    // The statement calls nothing that these add. The cases of the contract check their arguments.
    "state-machine/session-snapshot.ts": { sessionSnapshots: () => rec({}) },
    "state-machine/source.ts": { inheritSource: (outer: Value) => outer },
    "state-machine/wrapped-initial.ts": { innerMachines: rec({ set: () => undefined }) },
  };
  return { ...RUN, models };
}

const SETUP: Record<keyof Client.Setup, Kind> = {
  maxSessions: "Int",
  initial: "InnerState",
  isImmutable: "Bool",
  hasAfterRestore: "Bool",
  isStored: "Bool",
};

export const SESSIONS_STATEMENT: Statement = {
  noun: "world",
  file: "spec/statement/sessions.ts",
  reads: /^spec\/proof\/sessions\/sessions\.ts$|^state-machine\/(sessions|continued-above)\.ts$/,
  surroundings: aroundSessions,
  state: {
    setup: SETUP,
    sessions: "Sessions",
    runs: ["Int Int", "Int"],
    outcome: ["Int Int", { response: "Response", isStorable: "Bool", hasFailed: "Bool" }],
    latest: "Latest",
  } satisfies Record<keyof Client.World, Kind>,
  first: { name: "firstWorld", takes: { setup: SETUP } },
  events: {
    apply: "Name Int IntOrUndefined Result",
    fail: "Name Int IntOrUndefined Result Response",
    restore: "Int IntOrUndefined InnerState",
    expire: "Int",
  } satisfies Record<keyof typeof Client.EVENTS, string>,
  properties: "Int Int",
  proof: "spec/proof/sessions/sessions.ts",
  lemmas: [],
};

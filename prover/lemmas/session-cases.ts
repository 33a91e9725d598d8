/** The cases of `state-machine/sessions.ts`, and the models of the modules that it trusts. */
import type { PlainTable } from "../../spec/clients/plain-table.ts";
import { applies, begins, restores, type Setup } from "../../spec/clients/session-lemmas.ts";
import type {
  Application,
  Declared,
  PlainSessions,
  WatchedCommand,
} from "../../spec/clients/session-rules.ts";
import {
  openSession,
  type SessionCommand,
  sessionCommand,
} from "../../state-machine/session-command.ts";
import type { Session } from "../../state-machine/session-table.ts";
import type { Applied } from "../../state-machine/state-machine.ts";
import { app, FALSE, ite, max, ONE, type Term } from "../smt/terms.ts";
import { concrete } from "../symbolic/concrete.ts";
import type { Execution } from "../symbolic/execution.ts";
import { opaqueFamily } from "../symbolic/identities.ts";
import {
  anyVariant,
  array,
  boolean,
  integer,
  memberOf,
  nullable,
  omissible,
  open,
  optional,
  orUndefined,
  record,
  type Shape,
  text,
  variants,
} from "../symbolic/shapes.ts";
import { Opaque, type Rec, rec, refuse, type Value } from "../symbolic/values.ts";
import { COMMANDS } from "./grounds.ts";
import { response } from "./host-shapes.ts";
import type { Lemma, Models } from "./lemma.ts";

const machine = memberOf<unknown>(opaqueFamily("machine's state"));
const count: Shape<number> = {
  any: (name, positions) => max(ONE, app(name, "Int", positions)),
  fits: () => FALSE,
};
const command = anyVariant(
  variants<SessionCommand>({
    open: {},
    command: { client: count, sequence: count, command: text },
    malformed: { fault: text },
  }),
);
const session = open(
  record<Session>({ client: integer, sequence: integer, response: nullable(response) }),
);
const sessions = record<PlainSessions>({
  machine,
  opened: integer,
  skipped: optional(integer),
  table: open(
    record<PlainTable>({
      size: integer,
      oldest: integer,
      newest: integer,
      sessions: array(session),
    }),
  ),
});
const watched = record<WatchedCommand>({
  client: integer,
  sequence: integer,
  runs: integer,
  response,
});
const setup = record<Setup>({
  declared: open(
    record<Declared>({
      initial: machine,
      isImmutable: omissible(boolean),
      version: omissible(integer),
    }),
  ),
  hasCheck: boolean,
  hasAfterRestore: boolean,
  options: open(record<Setup["options"]>({ maxSessions: integer })),
});

/** Of a parsed command it is known only that its text decides it. */
const parsed = (from: Term): Value => command.any("parsed", [from]);

function models(run: Execution): Models {
  return {
    "state-machine/session-command.ts": {
      parseSessionCommand: (it) => parsed(run.expect(it, "Str")),
    },
    "state-machine/json.ts": {
      keptResponse(it, isImmutable) {
        if (!(it instanceof Opaque)) return refuse("a response that is not the machine's");
        const copy = app("copy", "Int", [it.number]);
        // In a replay a response is a number, and so its own copy.
        if (run.unrolling !== null) return it;
        return it.family.at(ite(run.expect(isImmutable, "Bool"), it.number, copy));
      },
    },
    "state-machine/session-snapshot.ts": { sessionSnapshots: () => rec({}) },
    "state-machine/source.ts": { inheritSource: (outer) => outer },
    "state-machine/wrapped-initial.ts": { innerMachines: rec({ set: () => undefined }) },
  };
}

function textOf(it: SessionCommand): string {
  if (it.kind === "command") return sessionCommand(it.client, it.sequence, it.command);
  return it.kind === "open" ? openSession : "malformed";
}

const common = {
  result: sessions,
  models,
  standIns: { "state-machine/session-table.ts": 'export * from "../spec/clients/plain-table.ts";' },
  mayThrow: (calls: readonly string[]): boolean => calls.at(-1) === "withSessions",
};

export const SESSION_LEMMAS: readonly Lemma[] = [
  {
    ...common,
    title: "the first state",
    proves: begins,
    parameters: { setup, watched },
    baseOf: COMMANDS,
  },
  {
    ...common,
    title: "any command",
    proves: applies,
    parameters: {
      setup,
      s: sessions,
      watched,
      entry: record<Omit<Application, "state">>({
        command: text,
        index: integer,
        version: orUndefined(integer),
      }),
      result: open(record<Applied<unknown, unknown>>({ state: machine, response })),
    },
    situations: ["opened", "first", "retry", "refusal"],
    forNode(args, model) {
      const entry = args.raw("entry") as Rec;
      const meant = concrete(parsed(entry.raw("command") as Term), model) as SessionCommand;
      return { entry: { ...(concrete(entry, model) as object), command: textOf(meant) } };
    },
  },
  {
    ...common,
    title: "the restore of a backup",
    proves: restores,
    parameters: {
      setup,
      s: sessions,
      watched,
      floor: integer,
      index: orUndefined(integer),
      result: machine,
    },
  },
];

/** The modules that `state-machine/sessions.ts` trusts, and how it must use them. */
import { sessionsOf } from "../../spec/contract/sessions/lemmas.ts";
import type { SessionCommand } from "../../state-machine/session-command.ts";
import { nameOf } from "../argument/formulas.ts";
import { app, FALSE, ite, max, ONE, type Term, TRUE } from "../smt/terms.ts";
import type { Execution } from "../symbolic/execution.ts";
import { field } from "../symbolic/operators.ts";
import { anyVariant, type Shape, text, variants } from "../symbolic/shapes.ts";
import { type Callable, mapCases, Opaque, rec, refuse, type Value } from "../symbolic/values.ts";
import type { Surroundings } from "./lemma.ts";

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

/** Of a parsed command it is known only that its text decides it. */
export const parsed = (from: Term): Value => command.any("parsed", [from]);

/**
 * How sessions read a command, and what they keep of a result. The real `lacksState` throws for a
 * promise, and `keptResponse` under the JSON rule for responses. The assumption `results` in
 * `spec/statement/assumptions.ts` rules out both.
 */
export function modelsOfData(run: Execution): Readonly<Record<string, Record<string, Callable>>> {
  return {
    "state-machine/session-command.ts": {
      parseSessionCommand: (it) => parsed(run.expect(it, "Str")),
    },
    "state-machine/json.ts": {
      keptResponse(it, isImmutable) {
        if (!(it instanceof Opaque)) return refuse("a response that is not the machine's");
        // In a replay a response is a number, and so its own copy.
        if (run.unrolling !== null) return it;
        const copy = app("copy", "Int", [it.number]);
        return it.family.at(ite(run.expect(isImmutable, "Bool"), it.number, copy));
      },
      isKept: (kept) =>
        mapCases(kept, (it) => {
          if (it instanceof Opaque && run.unrolling === null)
            return app("isKept", "Bool", [it.number]);
          return it === undefined ? FALSE : TRUE;
        }),
      lacksState(result, before) {
        // In a replay a state is a number too, and so never missing.
        if (run.unrolling !== null) return FALSE;
        const numbers = [field(run, result, "state"), before].map((it) =>
          it instanceof Opaque ? it.number : refuse("a state that is not the machine's"),
        );
        return app("lacksState", "Bool", numbers);
      },
    },
  };
}

/** The parts of a machine with sessions that a lemma reads or calls, and those that are trusted. */
const PROVED = [
  "initial",
  "isImmutable",
  "hasSessions",
  "version",
  "apply",
  "check",
  "afterRestore",
];
const TRUSTED = ["snapshot", "snapshotParts", "restore"];

export function aroundSessions(run: Execution): Surroundings {
  const snapshots = rec(
    Object.fromEntries(TRUSTED.map((key) => [key, () => refuse(`a call of ${key}`)])),
  );
  let given: { readonly machine: Value; readonly maxSessions: Value } | undefined;
  const demandOwn = (machine: Value): undefined =>
    machine === given?.machine ? undefined : refuse("another machine than the given one");

  const watched =
    (withSessions: Callable): Callable =>
    (machine, options) => {
      given = { machine, maxSessions: field(run, options, "maxSessions") };
      const { store } = run.point;
      const result = run.expect(withSessions(machine, options), "Rec");
      // A lemma makes one call of a new machine. So none may keep a variable for its next call.
      run.point = {
        ...run.point,
        store: new Map([...run.point.store].filter(([cell]) => store.has(cell))),
      };
      for (const key of new Set([...result.keys, ...TRUSTED])) {
        if (!PROVED.includes(key) && result.raw(key) !== snapshots.raw(key))
          refuse(`a machine with its own ${key}`);
      }
      return result;
    };

  const maker = nameOf(sessionsOf);
  return {
    call: (file, name, declared) =>
      file === maker.file && name === maker.name ? watched(declared) : declared,
    models: {
      ...modelsOfData(run),
      // The tables of these cases hold no failures. `spec/statement/sessions.ts` covers those.
      "state-machine/session-failures.ts": {
        isFailure: () => FALSE,
        failureOfNewCommand: () => undefined,
        failAgain: () => refuse("a failure that no session has stored"),
      },
      "state-machine/session-snapshot.ts": {
        sessionSnapshots(machine, maxSessions) {
          demandOwn(machine);
          return maxSessions === given?.maxSessions ? snapshots : refuse("another maxSessions");
        },
      },
      "state-machine/source.ts": {
        inheritSource(outer, inner) {
          demandOwn(inner);
          return outer;
        },
      },
      "state-machine/wrapped-initial.ts": {
        innerMachines: rec({ set: (_, inner) => demandOwn(inner) }),
      },
    },
  };
}

/**
 * A process with a storage of its own: `hold` keeps it open until it is killed; `fill` writes until
 * a write fails, and tells how that and every later call failed. Prints one line of JSON.
 */
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import * as Effect from "effect/Effect";
import type { Entry, PersistEffect, Snapshot } from "../../../kernel/index.ts";
import type { StorageOptions } from "../../../shell/index.ts";
import { type Calls, openStorage } from "./in-effects.ts";

/** What `fill` prints. */
export interface Filled {
  /** Writes that succeeded: each appended one entry. */
  readonly written: number;
  /** The first error, and those of a write, a snapshot and a read after it. */
  readonly errors: readonly string[];
}

/** The write that appends entry `index`. */
export function append(index: number): PersistEffect {
  const payload = { kind: "command", command: `${index} `.padEnd(2000, "x") } as const;
  const entry: Entry = { index, term: 1, payload };
  const hard = { kind: "persist", currentTerm: 1, votedFor: null, snapshot: null } as const;
  return { ...hard, replaceFrom: index, entries: [entry], lastIndex: index, lastTerm: 1 };
}

/** The write that makes a log that ends at `lastIndex` begin after `snapshot`. */
export function compact(lastIndex: number, snapshot: Snapshot): PersistEffect {
  return { ...append(lastIndex), replaceFrom: lastIndex + 1, entries: [], snapshot };
}

/** Waits for ever. Nothing refers to the storage meanwhile, and the garbage is collected. */
function waitWithoutReferences(): Promise<never> {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as () => void;
  setTimeout(() => {
    collect();
    // What the first collection finds is closed before the second.
    setTimeout(() => {
      collect();
      process.stdout.write('"held"\n');
    }, 100);
  }, 100);
  return new Promise(() => setInterval(() => {}, 60_000));
}

function fill(storage: Calls): Effect.Effect<Filled> {
  const message = (effect: Effect.Effect<unknown, { message: string }>): Effect.Effect<string> =>
    Effect.match(effect, { onFailure: (error) => error.message, onSuccess: () => "" });
  return Effect.gen(function* () {
    for (let written = 0; ; written++) {
      const first = yield* message(storage.write(append(written + 1)));
      if (first === "") continue;
      const at = {
        lastIndex: 1,
        lastTerm: 1,
        configuration: { voters: [], outgoingVoters: [], learners: [] },
      };
      const errors = [
        first,
        yield* message(storage.write(append(written + 1))),
        yield* message(storage.saveSnapshot(at, [new Uint8Array(1)])),
        yield* message(storage.readSnapshot(at)),
      ];
      return { written, errors };
    }
  });
}

if (process.argv[2] !== undefined) {
  const { mode, options } = JSON.parse(process.argv[2]) as {
    readonly mode: "hold" | "fill";
    readonly options: StorageOptions;
  };
  const print = (line: unknown): Effect.Effect<void> =>
    Effect.sync(() => process.stdout.write(`${JSON.stringify(line)}\n`));
  const program = Effect.flatMap(openStorage(options), (storage) =>
    mode === "fill"
      ? Effect.flatMap(fill(storage), print)
      : Effect.andThen(storage.write(append(1)), Effect.promise(waitWithoutReferences)),
  );
  await Effect.runPromise(
    Effect.catch(Effect.scoped(program), (error) => print({ refused: error.message })),
  );
}

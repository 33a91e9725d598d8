/** Adapts an async function to the handler of a subcommand. */
import { TerminalCapabilities } from "effect/cli/TerminalCapabilities";
import * as Effect from "effect/Effect";
import { type Concluding, conclude, type OutputSettings } from "./conclusion.ts";
import { exitAfter } from "./process-exit.ts";

type Handler = Effect.Effect<void, unknown>;

/** `run` as an effect that fails if it rejects. It returns its exit code, unless that is 0. */
export function work(run: (canColor: boolean) => Promise<number> | Promise<void>): Handler {
  return Effect.gen(function* () {
    const { canColor } = yield* TerminalCapabilities;
    const handle = (): Promise<void> => exitAfter(() => run(canColor));
    yield* Effect.tryPromise({ try: handle, catch: (error) => error });
  });
}

/** The handler of a command that returns its conclusion. */
export function concluding(flags: Omit<OutputSettings, "canColor">, run: Concluding): Handler {
  return work((canColor) => conclude({ ...flags, canColor }, run));
}

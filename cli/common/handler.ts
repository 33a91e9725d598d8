/** Adapts an async function to the handler of a subcommand. */
import { TerminalCapabilities } from "effect/cli/TerminalCapabilities";
import * as Effect from "effect/Effect";

/** `run` as an effect that fails if it rejects. */
export function work(run: (canColor: boolean) => Promise<void>): Effect.Effect<void, unknown> {
  return Effect.gen(function* () {
    const { canColor } = yield* TerminalCapabilities;
    yield* Effect.tryPromise({ try: () => run(canColor), catch: (error) => error });
  });
}

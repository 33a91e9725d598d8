/** Adapts an async function to the handler of a subcommand. */
import { TerminalCapabilities } from "effect/cli/TerminalCapabilities";
import * as Effect from "effect/Effect";

let running = 0;

/** Whether a handler has begun and not ended. */
export const isWorking = (): boolean => running > 0;

/** `run` as an effect that fails if it rejects. */
export function work(run: (canColor: boolean) => Promise<void>): Effect.Effect<void, unknown> {
  return Effect.gen(function* () {
    const { canColor } = yield* TerminalCapabilities;
    const counted = async (): Promise<void> => {
      running += 1;
      try {
        await run(canColor);
      } finally {
        running -= 1;
      }
    };
    yield* Effect.tryPromise({ try: counted, catch: (error) => error });
  });
}

/** A storage that measures how long its writes take. */
import * as Effect from "effect/Effect";
import type { Storage } from "../shell/interfaces/services.ts";
import type { Durations } from "./api/durations.ts";

/** The same storage. It adds the time of each successful write to `durations`. */
export function timedStorage(
  storage: Storage["Service"],
  durations: Durations,
): Storage["Service"] {
  return {
    ...storage,
    write: (write) =>
      Effect.suspend(() => {
        const startedAt = performance.now();
        return Effect.tap(storage.write(write), () =>
          Effect.sync(() => durations.add((performance.now() - startedAt) / 1000)),
        );
      }),
  };
}

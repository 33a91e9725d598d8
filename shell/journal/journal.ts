/** `Journal` in files. */
import * as Effect from "effect/Effect";
import * as Layer from "effect/Layer";
import { Journal, type JournalError } from "../interfaces/services.ts";
import { makeDirectory } from "../storage/files.ts";
import { previousRun } from "./previous-run.ts";
import { type JournalOptions, JournalWriter, journalError } from "./writer.ts";

/**
 * The journal of one run, in files of `options.directory`: see `docs/audit.md`. It is sealed when
 * the scope closes, which must be after the server has stopped. If it cannot be written, `flush`
 * throws, and the server stops. Fails if the directory cannot be used.
 */
export function fileJournal(options: JournalOptions): Layer.Layer<Journal, JournalError> {
  const open = Effect.try({
    try: () => {
      makeDirectory(options.directory);
      return new JournalWriter(options, previousRun(options.directory, options.server));
    },
    catch: (error) => journalError(options.directory, error),
  });
  // Without a seal, an audit says that the last steps may be missing.
  const close = (writer: JournalWriter): Effect.Effect<void> =>
    Effect.ignore(Effect.try(() => writer.close()));
  return Layer.effect(
    Journal,
    Effect.map(Effect.acquireRelease(open, close), (writer) => ({
      started: (config, durable, state) => writer.started(config, durable, state),
      stepped: (event, state, effects) => writer.stepped(event, state, effects),
      flush: () => writer.flush(),
    })),
  );
}

/** Ctrl-C: the first asks for a graceful stop, the second ends the process. */
import { EXIT } from "./exit-codes.ts";

export interface Interruption {
  readonly signal: AbortSignal;
  /** The exit code of the signal that came, or null. */
  readonly exitCode: () => number | null;
  /** Stops listening. */
  readonly dispose: () => void;
}

/**
 * Launchers (npx, tsx) and our supervisor forward a Ctrl-C that the terminal has sent already. It
 * counts once.
 */
export const ECHO_MILLISECONDS = 500;

/** Listens for SIGINT and SIGTERM until one has come: then they have their usual effect again. */
export function onInterruption(): Interruption {
  const controller = new AbortController();
  let exitCode: number | null = null;
  const stop = (signal: NodeJS.Signals): void => {
    if (exitCode !== null) return;
    exitCode = signal === "SIGINT" ? EXIT.interrupted : EXIT.terminated;
    setTimeout(stopListening, ECHO_MILLISECONDS).unref();
    controller.abort();
  };
  const stopListening = (): void => {
    process.off("SIGINT", stop);
    process.off("SIGTERM", stop);
  };
  process.on("SIGINT", stop);
  process.on("SIGTERM", stop);
  // After a signal the timer does that: the echo must not end a process that prints its report.
  const dispose = (): void => (exitCode === null ? stopListening() : undefined);
  return { signal: controller.signal, exitCode: () => exitCode, dispose };
}

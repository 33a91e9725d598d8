/** Owns the exit code of the process. Everything else in `cli/` returns a code. */
import { EXIT } from "./exit-codes.ts";

let running = 0;

export function setExitCode(code: number): void {
  process.exitCode = code;
}

/** Runs the work of a subcommand. It returns its exit code, unless that is 0. */
export async function exitAfter(work: () => Promise<number> | Promise<void>): Promise<void> {
  running += 1;
  try {
    setExitCode((await work()) ?? EXIT.ok);
  } finally {
    running -= 1;
  }
}

/** A reader may close the pipe (`| head`). That is no error, but unfinished work is no success. */
export function endQuietlyOnClosedPipe(): void {
  for (const stream of [process.stdout, process.stderr]) {
    stream.on("error", (error: NodeJS.ErrnoException) => {
      if (error.code !== "EPIPE") throw error;
      // A command that has just printed its last line gets the time to return.
      setImmediate(() =>
        process.exit(process.exitCode ?? (running > 0 ? EXIT.closedPipe : EXIT.ok)),
      );
    });
  }
}

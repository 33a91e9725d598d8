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

/** Such as on a full disk. The exit code is no verdict, and lets systemd restart a server. */
function failToWrite(stream: NodeJS.WriteStream, { message }: Error): void {
  if (stream !== process.stderr) process.stderr.write(`quorate: the output is lost: ${message}\n`);
  process.exit(EXIT.internal);
}

/** A reader may close the pipe (`| head`). That is no error, but unfinished work is no success. */
export function endWhenOutputFails(): void {
  for (const stream of [process.stdout, process.stderr]) {
    stream.on("error", (error: NodeJS.ErrnoException) => {
      if (error.code !== "EPIPE") return failToWrite(stream, error);
      // A command that has just printed its last line gets the time to return.
      setImmediate(() =>
        process.exit(process.exitCode ?? (running > 0 ? EXIT.closedPipe : EXIT.ok)),
      );
    });
  }
}

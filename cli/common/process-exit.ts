/** Owns the exit code of the process. Everything else in `cli/` returns a code. */
import type { Writable } from "node:stream";
import { EXIT } from "./exit-codes.ts";

/** So long a server that has stopped waits for the reader of its log. */
const LAST_LINES_MS = 2000;
/** If so many bytes of a log wait for their reader, further lines are dropped. */
const MAX_UNREAD_BYTES = 1 << 20;

let running = 0;
let isOutputLog = false;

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
    if (running === 0) process.off("exit", denySuccess);
  }
}

/** Call this before a user's code runs, so that its `process.exit(0)` is no success. */
export function refuseEarlySuccess(): void {
  if (running > 0) process.off("exit", denySuccess).on("exit", denySuccess);
}

function denySuccess(code: number): void {
  if (code !== EXIT.ok) return;
  process.stderr.write("quorate: your code has ended the command. Does it call process.exit?\n");
  setExitCode(EXIT.usage);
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
      if (isOutputLog) return;
      if (error.code !== "EPIPE") return failToWrite(stream, error);
      // A command that has just printed its last line gets the time to return.
      setImmediate(() =>
        process.exit(process.exitCode ?? (running > 0 ? EXIT.closedPipe : EXIT.ok)),
      );
    });
  }
}

/** Runs servers. Their output is a log and no result, so it may fail or stall while they go on. */
export async function withOutputAsLog(work: () => Promise<number>): Promise<number> {
  const streams = [process.stdout, process.stderr];
  isOutputLog = true;
  // Node's writes to a terminal block, so Ctrl-S or a stalled ssh would freeze the process.
  for (const stream of streams) if (stream.isTTY) Object(stream)._handle?.setBlocking?.(false);
  try {
    return await work();
  } finally {
    const giveUp = () => streams.some((it) => it.writableLength > 0) && process.exit();
    setTimeout(giveUp, LAST_LINES_MS).unref();
  }
}

/** Writes a line of a log, unless the reader is far behind. */
export function writeLog(stream: Writable, line: string): void {
  if (stream.writableLength < MAX_UNREAD_BYTES) stream.write(line);
}

/**
 * Runs a checker in a child process, so that the command ends with a report even if V8 aborts at a
 * full heap. A worker thread would not do: one large allocation in it aborts the whole process.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { constants } from "node:os";
import type { Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { ECHO_MILLISECONDS } from "../common/interrupt.ts";
import { ownCommand } from "../common/own-command.ts";
import { endWhenOutputFails, setExitCode } from "../common/process-exit.ts";
import { reportFullHeap } from "./full-heap.ts";
import { SUPERVISOR } from "./supervised.ts";

/** How V8's account of a fatal error begins. */
const CRASH = /\n?(?:<--- Last few GCs|FATAL ERROR: |#\n# Fatal )/;
const OUT_OF_MEMORY = /out of memory|Fatal JavaScript invalid (?:size|array length)/;
/** A program that the checker has started may outlive it, and keep its pipe open. */
const LAST_WORDS_MILLISECONDS = 500;

/** Runs `quorate ARGS` in a child process, and ends as that does. */
export async function supervise(args: readonly string[]): Promise<void> {
  // V8 writes to descriptor 2, so the child gets our standard error under another number.
  const stdio = [0, 1, "pipe" as const, ...descriptorsIn(args), 2];
  const env = { ...process.env, [SUPERVISOR]: `${process.pid} ${stdio.length - 1}` };
  const child = spawn(process.execPath, ownCommand(args), { env, stdio });
  const stopForwarding = forwardSignals((signal) => child.kill(signal));
  const crash = withholdCrash(child.stderr as Readable);
  const closed = new Promise((resolve) => child.once("close", resolve));
  const [code, signal] = (await once(child, "exit")) as [number | null, NodeJS.Signals | null];
  await Promise.race([closed, sleep(LAST_WORDS_MILLISECONDS, null, { ref: false })]);
  child.stderr?.destroy();
  if (signal !== null && OUT_OF_MEMORY.test(crash())) {
    endWhenOutputFails();
    return setExitCode(reportFullHeap(args));
  }
  if (crash() !== "") process.stderr.write(crash());
  if (signal === null) return setExitCode(code as number);
  setExitCode(128 + constants.signals[signal]);
  // A shell stops a script at Ctrl-C only if the command has died of the signal.
  stopForwarding();
  process.kill(process.pid, signal);
}

/** The descriptors from 3 on. A shell passes `<(zcat history.gz)` as a name such as /dev/fd/63. */
function descriptorsIn(args: readonly string[]): readonly (number | "ignore")[] {
  const named = args.flatMap((word) => /\/(?:dev|proc\/self)\/fd\/(\d+)$/.exec(word)?.[1] ?? []);
  const open = named.map(Number).filter((it) => existsSync(`/dev/fd/${it}`));
  const length = Math.max(2, ...open) - 2;
  return Array.from({ length }, (_, at) => (open.includes(at + 3) ? at + 3 : "ignore"));
}

/** Passes on each signal but its echoes. Returns a function that stops listening. */
function forwardSignals(send: (signal: NodeJS.Signals) => void): () => void {
  let last = Number.NEGATIVE_INFINITY;
  const forward = (signal: NodeJS.Signals): void => {
    if (performance.now() - last < ECHO_MILLISECONDS) return;
    last = performance.now();
    send(signal);
  };
  process.on("SIGINT", forward).on("SIGTERM", forward);
  return () => void process.off("SIGINT", forward).off("SIGTERM", forward);
}

/** Copies `stream` to standard error, until a fatal error begins. The function returns the rest. */
function withholdCrash(stream: Readable): () => string {
  let withheld = "";
  // The child decides what a closed output means for the exit code.
  process.stderr.on("error", () => {});
  stream.setEncoding("utf8").on("data", (text: string) => {
    const at = withheld === "" ? text.search(CRASH) : 0;
    if (at !== 0) process.stderr.write(at === -1 ? text : text.slice(0, at));
    if (at !== -1) withheld += text.slice(at);
  });
  return () => withheld;
}

/**
 * Runs an adapter's process, and relays its lines. The engine's `step` cannot await, so the main
 * thread blocks in `Atomics.wait` while this thread's event loop does the I/O.
 */
import { spawn } from "node:child_process";
import { type MessagePort, workerData } from "node:worker_threads";

export interface RelayData {
  readonly command: string;
  /** Requests arrive here, and null to end the process. Each `Relayed` leaves here. */
  readonly port: MessagePort;
  /** Counts what was relayed. */
  readonly counter: Int32Array;
}

/** A line of the adapter, or why there will be no more. */
export type Relayed = string | { readonly ended: string };

const MAX_LINE = 2 ** 24;
/** An adapter that floods its output is cut off after so many lines that nobody asked for. */
const MAX_UNASKED = 2;

const { command, port, counter } = workerData as RelayData;
const hasGroups = process.platform !== "win32";
// In its own process group: Ctrl+C does not reach it, and `kill` reaches what its shell started.
const child = spawn(command, {
  shell: true,
  detached: hasGroups,
  stdio: ["pipe", "pipe", "inherit"],
});
let partial = "";
let unasked = -1;

function relay(relayed: Relayed): void {
  port.postMessage(relayed);
  Atomics.add(counter, 0, 1);
  Atomics.notify(counter, 0);
}

function kill(): void {
  child.stdout.destroy();
  try {
    if (child.pid !== undefined) process.kill(hasGroups ? -child.pid : child.pid, "SIGKILL");
  } catch {
    // It has ended already.
  }
}

child.stdout.setEncoding("utf8").on("data", (chunk: string) => {
  const lines = chunk.split("\n");
  lines[0] = partial + lines[0];
  partial = lines.pop() as string;
  // Only the first line can be longer than a chunk.
  if ((lines[0] ?? partial).length > MAX_LINE) {
    relay({ ended: `printed a line longer than the limit of ${MAX_LINE} characters` });
    return kill();
  }
  for (const line of lines) {
    if (++unasked > MAX_UNASKED) return kill();
    relay(line);
  }
});
// A broken pipe means that the process has ended, which `close` reports.
child.stdin.on("error", () => {});
child.on("error", ({ message }) => relay({ ended: `could not start (${message})` }));
child.on("close", (code, signal) => {
  relay({ ended: signal === null ? `exited with code ${code}` : `was killed by ${signal}` });
});
port.on("message", (request: string | null) => {
  if (request !== null) {
    unasked--;
    child.stdin.write(`${request}\n`);
    return;
  }
  kill();
  child.stdin.destroy();
  port.close();
});

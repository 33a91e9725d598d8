/** The side of the child process that runs a checker for `supervise`. */
import { fstatSync, writeFileSync } from "node:fs";
import { Socket } from "node:net";
import { Writable } from "node:stream";
import { isatty, WriteStream } from "node:tty";
import { Worker } from "node:worker_threads";

/** The variable that has the supervisor's process id, and the descriptor of its standard error. */
export const SUPERVISOR = "QUORATE_SUPERVISOR";

/** The environment for a checker whose parent reports a crash by itself. */
export const OWN_SUPERVISION: NodeJS.ProcessEnv = { [SUPERVISOR]: "own" };

/** A thread of its own, because one evaluation may keep the main thread busy for ever. */
const END_WITH_PARENT = `
  const { workerData: parent } = require("node:worker_threads");
  setInterval(() => process.ppid === parent || process.kill(process.pid, "SIGKILL"), 200);
`;

/** Whether this process has a supervisor. If so, it takes its standard error, and ends with it. */
export function attachToSupervisor(): boolean {
  const supervisor = process.env[SUPERVISOR];
  if (supervisor === undefined) return false;
  // A program that the checker starts may be quorate again.
  delete process.env[SUPERVISOR];
  const [parent, descriptor] = supervisor.split(" ").map(Number);
  if (descriptor === undefined) return true;
  Object.defineProperty(process, "stderr", { value: streamOf(descriptor), configurable: true });
  new Worker(END_WITH_PARENT, { eval: true, workerData: parent, execArgv: [], env: {} }).unref();
  return true;
}

/** The kind of stream that Node makes for standard error. */
function streamOf(fd: number): Writable {
  if (isatty(fd)) return new WriteStream(fd);
  const kind = fstatSync(fd);
  if (kind.isFIFO() || kind.isSocket()) return new Socket({ fd, readable: false, writable: true });
  return new Writable({
    write(chunk: Buffer, _encoding, done): void {
      try {
        writeFileSync(fd, chunk);
      } catch (error) {
        done(error as Error);
        return;
      }
      done();
    },
  });
}

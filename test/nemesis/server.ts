/** One server of the nemesis's cluster, and the faults that it has at present. */
import { addressesOf } from "../e2e/partitions/namespaces.ts";
import type { ExitStatus, ServerProcess } from "../e2e/server-process.ts";
import type { Disk } from "./disk.ts";
import { isComplaint, type LogEvent } from "./events.ts";

/** A server, whether it runs or not. */
export class Server {
  readonly id: string;
  readonly disk: Disk;
  readonly isBootstrapMember: boolean;
  host: string;
  process: ServerProcess | null = null;
  /** It cannot answer, so nobody should ask it. */
  isUnresponsive = false;
  /** The release of the machine that it runs, or will run after its next start. */
  release = 0;
  /** The same for quorate itself: whether it is the earlier release. */
  runsEarlier = false;
  /** It was started on its own, sound data directory. */
  hasOwnData = true;
  #isListening = false;
  #isPaused = false;

  constructor(id: string, host: string, disk: Disk, isBootstrapMember: boolean) {
    this.id = id;
    this.host = host;
    this.disk = disk;
    this.isBootstrapMember = isBootstrapMember;
  }

  get place(): { readonly id: string; readonly peer: string; readonly client: string } {
    return { id: this.id, ...addressesOf(this.host) };
  }

  /** It has a new process. Completes when that serves, or has ended. */
  async runs(process: ServerProcess, hasOwnData: boolean): Promise<"serves" | ExitStatus> {
    this.process = process;
    this.hasOwnData = hasOwnData;
    this.isUnresponsive = this.#isPaused = this.#isListening = false;
    const begun = await process.begun;
    if (this.process === process) this.#isListening = begun === "serves";
    return begun;
  }

  /** Why its code cannot follow the log. The operator judges whether that is so. */
  get complaint(): LogEvent | undefined {
    return this.process?.events.find(isComplaint);
  }

  /** It runs, on a sound disk and its own data, with code that can follow the log. */
  get isHealthy(): boolean {
    const isUp = this.process?.isRunning === true && this.#isListening && !this.#isPaused;
    return isUp && this.disk.isSound && this.hasOwnData && this.complaint === undefined;
  }

  pause(): void {
    this.#isPaused = true;
    this.process?.child.kill("SIGSTOP");
  }

  resume(): void {
    this.process?.child.kill("SIGCONT");
    this.#isPaused = false;
  }

  async kill(): Promise<void> {
    await this.process?.end("SIGKILL");
  }
}

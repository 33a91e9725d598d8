/** One `quorate serve` with a limited heap, and what it tells about its memory. */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { residentBytes, start } from "../shell/process.ts";

/** The highest figures in bytes, and the warnings about memory. */
export interface Peaks {
  live: number;
  resident: number;
  readonly warnings: string[];
}

const noPeaks = (): Peaks => ({ live: 0, resident: 0, warnings: [] });

export class ServerProcess {
  readonly id: string;
  readonly url: string;
  /** Why the process has ended without being asked to; null if it has not. */
  failure: string | null = null;
  readonly #words: readonly string[];
  #child: ChildProcess | null = null;
  #peaks = noPeaks();

  /** `words` are the arguments of Node. */
  constructor(id: string, url: string, words: readonly string[]) {
    this.id = id;
    this.url = url;
    this.#words = words;
  }

  start(): void {
    const child = start(process.execPath, this.#words, { stdio: ["ignore", "ignore", "pipe"] });
    this.#child = child;
    let why = "";
    createInterface({ input: child.stderr as NodeJS.ReadableStream }).on("line", (line) => {
      if (/ warn .* heap/.test(line)) this.#peaks.warnings.push(line);
      if (/FATAL| error /.test(line)) why = line;
    });
    child.once("close", (code, signal) => {
      if (this.#child !== child) return;
      this.#child = null;
      this.failure = `${this.id} ended with ${code ?? signal}: ${why}`;
    });
  }

  /** Ends the process as a crash would. */
  async kill(): Promise<void> {
    const child = this.#child;
    if (child === null) return;
    this.#child = null;
    child.kill("SIGKILL");
    await once(child, "close");
  }

  /** The value of a metric without labels; 0 if the server lacks it or does not answer. */
  async metric(name: string): Promise<number> {
    const answer = fetch(`${this.url}/metrics`).then((it) => it.text());
    const text = await answer.catch(() => "");
    return Number(new RegExp(`^quorate_${name} (\\S+)`, "m").exec(text)?.[1] ?? 0);
  }

  async isReady(): Promise<boolean> {
    const answer = await fetch(`${this.url}/ready`).catch(() => null);
    await answer?.body?.cancel();
    return answer?.ok === true;
  }

  async sample(): Promise<void> {
    const live = await this.metric("heap_live_bytes");
    this.#peaks.live = Math.max(this.#peaks.live, live);
    try {
      const resident = residentBytes(this.#child?.pid ?? 0);
      this.#peaks.resident = Math.max(this.#peaks.resident, resident);
    } catch {
      // The process has ended, which `failure` reports.
    }
  }

  /** The peaks since the last call. */
  takePeaks(): Peaks {
    const peaks = this.#peaks;
    this.#peaks = noPeaks();
    return peaks;
  }
}

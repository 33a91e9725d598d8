/** `quorate serve` as a process of its own, started as a user starts it on its host. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import type { LogEvent } from "../nemesis/events.ts";
import { MAIN } from "../tools/server-command.ts";

/** The command `quorate serve`. `program` is what Node.js is given. */
export function serve(
  flags: readonly string[],
  program: readonly string[] = [MAIN],
): readonly string[] {
  return [process.execPath, ...program, "serve", ...flags];
}

/** How a server ended. */
export interface ExitStatus {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

/** A server from its start to its end. */
export class ServerProcess {
  readonly child: ChildProcess;
  /** The lines that it has printed. */
  readonly said: string[] = [];
  /** Those of them that are JSON, as with `--log-format json`. */
  readonly events: LogEvent[] = [];
  /** Completes when it serves, or has ended before. */
  readonly begun: Promise<"serves" | ExitStatus>;
  readonly ended: Promise<ExitStatus>;

  /** Runs a command that starts a server: see `serve`. */
  constructor(words: readonly string[]) {
    // The channel tells when it serves; and a server whose parent is gone goes, too.
    this.child = spawn(words[0] as string, words.slice(1), {
      env: { ...process.env, NODE_V8_COVERAGE: undefined },
      stdio: ["ignore", "pipe", "pipe", "ipc"],
    });
    for (const stream of [this.child.stdout, this.child.stderr]) {
      if (stream === null) continue;
      createInterface({ input: stream }).on("line", (line) => this.#hears(line));
    }
    this.ended = once(this.child, "close").then(([code, signal]) => ({ code, signal }));
    const serves = once(this.child, "message").then(() => "serves" as const);
    this.begun = Promise.race([serves, this.ended]);
  }

  #hears(line: string): void {
    this.said.push(line);
    // A kill may cut the last line.
    if (line.startsWith('{"') && line.endsWith("}")) this.events.push(JSON.parse(line));
  }

  get isRunning(): boolean {
    return this.child.exitCode === null && this.child.signalCode === null;
  }

  /** Sends a signal and waits for the end. */
  async end(signal: "SIGTERM" | "SIGKILL"): Promise<ExitStatus> {
    this.child.kill(signal);
    return this.ended;
  }
}

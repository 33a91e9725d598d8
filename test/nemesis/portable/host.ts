/** One of three hosts. Its server keeps the port and the directory, but may get a new name. */
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { join } from "node:path";
import type { Status } from "../../../portable/index.ts";
import type { Call, Report, Settings } from "./program.ts";

const PROGRAM = join(import.meta.dirname, "program.ts");

export class Host {
  readonly name: string;
  /** The operator never takes `create` out of these. */
  settings: Settings;
  /** Why the server has ended by itself since its last start; null if it has not. */
  why: string | null = null;
  #process: ChildProcess | null = null;
  #isListening = false;
  #calls = 0;
  #names = 1;
  readonly #open = new Map<number, (reply: unknown) => void>();

  constructor(settings: Settings) {
    this.name = settings.id;
    this.settings = settings;
  }

  start(): void {
    const execArgv = ["--conditions=quorate-source"];
    const child = fork(PROGRAM, [JSON.stringify(this.settings)], { execArgv });
    this.#process = child;
    this.why = null;
    child.on("message", (report: Report) => {
      if ("why" in report) this.why = report.why;
      else if (report.number === 0) this.#isListening = true;
      else this.#answer(report.number, report.reply);
    });
    child.on("close", (code) => {
      if (code !== null) this.why ??= `it ended with ${code}`;
      this.#process = null;
      this.#isListening = false;
      for (const number of this.#open.keys()) this.#answer(number, { name: "OutcomeUnknown" });
    });
  }

  async kill(): Promise<void> {
    const child = this.#process;
    child?.kill("SIGKILL");
    if (child !== null) await once(child, "close");
  }

  wipe(): void {
    rmSync(this.settings.directory, { recursive: true });
  }

  /** Gives the stopped server an empty store and a new name, as one that is to be added. */
  rename(): void {
    this.wipe();
    this.settings = { ...this.settings, id: `${this.name}.${++this.#names}`, create: [] };
  }

  /** An error comes back as an object with its `name`. */
  call(call: Call): Promise<unknown> {
    if (!this.#isListening) return Promise.resolve({ name: "Refused" });
    const number = ++this.#calls;
    // If the process is gone, its `close` answers.
    this.#process?.send({ ...call, number }, () => {});
    return new Promise((resolve) => this.#open.set(number, resolve));
  }

  /** It has no fields while the server does not run. */
  async status(): Promise<Partial<Status>> {
    return (await this.call({ name: "status" })) as Partial<Status>;
  }

  #answer(number: number, reply: unknown): void {
    this.#open.get(number)?.(reply);
    this.#open.delete(number);
  }
}

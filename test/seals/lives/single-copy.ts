/** One copy of a state machine, without quorate. It says what reads must return. */
import { DatabaseSync } from "node:sqlite";
import type { Loose } from "../corpus/program.ts";
import { type Build, commandFor, hasSchema, partsOf } from "./build.ts";

export interface Applied {
  readonly command: unknown;
  readonly index: number;
  readonly version: number;
}

export class SingleCopy {
  readonly #build: Build;
  readonly #parts: Loose;
  #state: Loose;
  #count = 0;

  constructor(build: Build) {
    this.#build = build;
    this.#parts = partsOf(build);
    this.#state = build.program.sqlite ? new DatabaseSync(":memory:") : this.#parts.initial;
    if (build.program.sqlite) this.#state.exec(this.#parts.schema);
  }

  /** `log` may only grow from call to call. */
  viewAfter(log: readonly Applied[]): unknown {
    while (this.#count < log.length) this.#apply(log[this.#count++]!);
    return this.#build.program.view(this.#state);
  }

  #apply({ command, index, version }: Applied): void {
    const [parts, { sqlite, throws }] = [this.#parts, this.#build.program];
    const given = commandFor(parts, command);
    const checked = hasSchema(parts) ? parts.command["~standard"].validate(given).value : given;
    if (sqlite) this.#state.exec("BEGIN");
    try {
      const result = parts.apply(this.#state, checked, index, version);
      if (sqlite) this.#state.exec("COMMIT");
      else this.#state = result.state;
    } catch (error) {
      if (!throws) throw error;
      if (sqlite) this.#state.exec("ROLLBACK");
    }
  }
}

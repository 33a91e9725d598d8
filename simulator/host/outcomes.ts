/** Holds what hosts tell their clients of commands against what is committed, then or later. */
import { inspect } from "node:util";
import { commandsIn, type HostContext } from "./context.ts";
import type { HostOutcome } from "./environment.ts";

/** A host with a plain `propose` acknowledges without a response. */
export type Told = HostOutcome | { readonly kind: "acknowledged" };

export function isSuccess({ kind }: Told): boolean {
  return kind === "ok" || kind === "acknowledged";
}

export class Outcomes {
  readonly #context: HostContext;
  /** For each refused command, who refused it and when. */
  readonly #refusals = new Map<string, string>();
  /** So many committed entries hold no refused command. */
  #checked = 0;

  constructor(context: HostContext) {
    this.#context = context;
  }

  told(id: string, command: string, outcome: Told): void {
    const { count, events } = this.#context;
    if (isSuccess(outcome)) return this.#checkSuccess(id, command, outcome);
    if (outcome.kind === "unknown") return count("unknown outcomes");
    if (outcome.kind !== "refused") {
      throw new TypeError(`the kind of ${inspect(outcome)} is not ok, refused or unknown`);
    }
    count("refusals");
    this.#refusals.set(command, `${id} refused ${command} at ${events.now} ms`);
    this.#checked = 0;
  }

  checkRefusals(): void {
    const { committed, report } = this.#context;
    for (const command of commandsIn(committed.slice(this.#checked))) {
      const refusal = this.#refusals.get(command);
      if (refusal === undefined) continue;
      report("Refused Means Never Committed", `${refusal}, but it is committed`, [
        "After a timeout, a lost leadership or a snapshot, the outcome of a proposal is unknown.",
      ]);
    }
    this.#checked = committed.length;
  }

  #checkSuccess(id: string, command: string, outcome: Told): void {
    const { committed, count, trace, report } = this.#context;
    const what = `${id} acknowledges ${command}`;
    count("commands");
    trace(what);
    const commands = commandsIn(committed);
    const position = commands.indexOf(command);
    if (position < 0) report("Acknowledged Means Committed", `${what}, which is not committed`);
    if (outcome.kind !== "ok") return;
    count("responses");
    // A host that retries may commit a command twice: either position will do.
    if (typeof outcome.value === "number" && commands[outcome.value] === command) return;
    const wrong = `${what} with ${inspect(outcome.value)}, but its position is ${position}`;
    report("Responses Match Commands", wrong);
  }
}

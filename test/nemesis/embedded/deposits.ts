/** What the clients of embedded servers were told, and whether a list of deposits fits it. */
import { Violation } from "../violation.ts";

export interface Reply {
  readonly value?: unknown;
  readonly error?: string;
  /** That of a `Refused`. */
  readonly reason?: string;
}

/** The errors that promise that a command has no effect, now or later. */
const DEFINITE = /^(?:NotLeader|Refused|Stopped|MachineFailed)\b/;

export class Deposits {
  /** How many calls have ended in each way. */
  readonly outcomes: Record<string, number> = {};
  acknowledged = 0;
  #begun = 0;
  #lastPosition = 0;
  readonly #positions = new Map<number, number>();
  readonly #refusals = new Map<number, string>();
  #violation: string | null = null;

  /** Makes one deposit. Each fiftieth makes the machine throw. */
  async make(call: string, send: (command: string) => Promise<Reply>, padding = ""): Promise<void> {
    const number = ++this.#begun;
    const bounces = number % 50 === 0;
    const before = this.#lastPosition;
    const { value, error } = await send(`${number} ${padding}${bounces ? " bounces" : ""}`);
    const kind = `${call}: ${error?.split(":")[0] ?? "acknowledged"}`;
    this.outcomes[kind] = (this.outcomes[kind] ?? 0) + 1;
    if (error === undefined) {
      const position = value as number;
      if (bounces || !(position > before)) {
        this.#violation ??= `deposit ${number} got ${position}, but began after ${before}`;
      }
      this.#positions.set(number, position);
      this.#lastPosition = Math.max(this.#lastPosition, position);
      this.acknowledged++;
    } else if (error.startsWith("MachineFailed") && !bounces) {
      this.#violation ??= `deposit ${number} is sound, but was told ${error}`;
    } else if (DEFINITE.test(error)) this.#refusals.set(number, error);
    else if (!/^(?:OutcomeUnknown|Ended)\b/.test(error)) this.#violation ??= error;
  }

  /** `read` gives the deposits in their order, linearizably. @throws Violation */
  async check(read: () => Promise<readonly number[]>): Promise<void> {
    const acknowledged = [...this.#positions];
    const list = await read();
    if (this.#violation !== null) throw new Violation(this.#violation);
    const seen = new Set<number>();
    for (const number of list) {
      if (seen.has(number)) throw new Violation(`deposit ${number} counts twice`);
      const refusal = this.#refusals.get(number);
      if (refusal) throw new Violation(`deposit ${number} counts, but was told ${refusal}`);
      seen.add(number);
    }
    for (const [number, position] of acknowledged) {
      if (list[position - 1] === number) continue;
      throw new Violation(`deposit ${number} was acknowledged at ${position}, and is not there`);
    }
  }
}

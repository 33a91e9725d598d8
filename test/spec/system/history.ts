/** What the clients of a run saw, as a history for the checker of linearizability. */
import type { History, Model, Operation } from "../../../linearizability/index.ts";

/** A command, or null for a read. */
type Request = string | null;

/** A list of distinct commands. Each request returns the list as it was just before. */
export const list: Model<string, Request, string> = {
  name: "list",
  initial: "",
  step: (state, command, output) => (output === state ? [appended(state, command)] : []),
  isReadOnly: (command) => command === null,
};

export const appended = (state: string, command: Request): string =>
  command === null ? state : `${state}<${command}>`;

export class Clients {
  #time = 0;
  readonly #open = new Map<number, Operation<Request, string>>();
  readonly #ended: Operation<Request, string>[] = [];

  ask(ticket: number, input: Request): void {
    this.#open.set(ticket, { process: `${ticket}`, input, invoked: this.#time++, response: null });
  }

  succeed(ticket: number, output: string): void {
    this.#ended.push({ ...this.#open.get(ticket)!, response: { at: this.#time++, output } });
    this.#open.delete(ticket);
  }

  /** The request is left out, so no order explains an output that shows it. */
  deny(ticket: number): void {
    this.#open.delete(ticket);
  }

  /**
   * A command without an answer has taken effect if an output shows it, and that output tells its
   * place. This spares the checker all other orders of such commands.
   */
  get history(): History<Request, string> {
    const outputs = this.#ended.map(({ response }) => response!.output as string);
    const shown = [...this.#open.values()].flatMap((it) => {
      const text = appended("", it.input);
      const output = text && outputs.find((other) => other.includes(text))?.split(text)[0];
      if (it.input === null || output === undefined) return [];
      return { ...it, response: { at: this.#time, output } };
    });
    return [...this.#ended, ...shown];
  }
}

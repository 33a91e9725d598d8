/** The clients of an application's run, which call the test's operation at the planned times. */
import type { Outcome } from "./answers.ts";
import { whenSettled } from "./calls.ts";
import { Chance } from "./chance.ts";
import type { ApplicationPlan } from "./plan.ts";
import type { Recorder } from "./recorder.ts";
import { contexts, type Process, type Scheduler } from "./scheduler.ts";

const FALSE_ADVICE = "If false is no failure here, let the operation return nothing";
const FUNCTION_ADVICE = "Nobody calls that function. Let the operation itself do the work";
const CATCH_ADVICE = "Calls fail under faults. If a client may give up, let it catch the error";

type Operation = (client: string) => unknown;

export class Clients {
  readonly all: readonly Process[];
  /** The names of those that are in an operation. */
  readonly busy: Set<string> = new Set();
  readonly #orders: ApplicationPlan["orders"];
  readonly #scheduler: Scheduler;
  readonly #recorder: Recorder;

  constructor(
    { orders }: ApplicationPlan,
    least: number,
    scheduler: Scheduler,
    recorder: Recorder,
  ) {
    const count = orders.reduce((most, it) => Math.max(most, it.client + 1), least);
    this.all = Array.from({ length: count }, (_, at) => scheduler.spawn(`c${at + 1}`));
    this.#orders = orders;
    this.#scheduler = scheduler;
    this.#recorder = recorder;
  }

  /** A client that is behind its plan works without a break, but begins nothing after `end`. */
  work(operation: Operation, end: number): Promise<unknown> {
    const scheduler = this.#scheduler;
    const began = scheduler.now;
    const workAs = async (client: Process, index: number): Promise<void> => {
      for (const { at } of this.#orders.filter((it) => it.client === index)) {
        if (scheduler.now > began + end) return;
        await new Promise<void>((resolve) => {
          const begin = (): void => this.#begin(client, at, operation, resolve);
          scheduler.after(began + at - scheduler.now, () => client.whenRunning(begin));
        });
        this.busy.delete(client.name);
      }
    };
    return Promise.all(this.all.map(workAs));
  }

  #begin(process: Process, at: number, operation: Operation, done: () => void): void {
    const { name } = process;
    this.busy.add(name);
    this.#recorder.count("operations");
    // With its own random numbers, an operation stays the same while others are shrunk away.
    contexts.run({ process, chance: new Chance(`${name} ${at}`) }, () =>
      whenSettled(
        () => operation(name),
        (outcome) => {
          this.#judge(`an operation of ${name}`, outcome);
          done();
        },
      ),
    );
  }

  #judge(operation: string, outcome: Outcome): void {
    const recorder = this.#recorder;
    const refuse = (what: string, advice: string): void =>
      recorder.find({ rule: "Your Test", what: `${operation} ${what}`, details: [advice] });
    if ("error" in outcome) {
      const advice = "_tag" in Object(outcome.error) ? [CATCH_ADVICE] : [];
      recorder.threw(outcome.error, `${operation} throws`, ...advice);
    } else if (outcome.value === false) refuse("returns false", FALSE_ADVICE);
    else if (typeof outcome.value === "function") refuse("returns a function", FUNCTION_ADVICE);
  }
}

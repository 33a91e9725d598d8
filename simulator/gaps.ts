/**
 * A *gap* is a reason why the runs so far could not have failed, such as a workload that never
 * changes the state. One run may have a gap by bad luck, so a gap is an error only if many have it.
 */
import { messageOf } from "../shell/base/error-message.ts";
import { readInitial } from "../shell/machine/state-copies.ts";
import type { StateMachine } from "../state-machine/index.ts";
import { textOf } from "../state-machine/text-of.ts";
import { versionOf } from "../state-machine/version.ts";
import type { AppliedCommands } from "./applied-commands.ts";
import { contentOf, removeScratches } from "./database-machine.ts";
import { type Finished, runClusterFirst } from "./drafts.ts";
import { quoted } from "./format.ts";
import { InvariantGaps } from "./invariant-gaps.ts";
import type { ObservedSystem } from "./observed-system.ts";
import type { Plan } from "./plan.ts";
import type { SystemUnderTest } from "./system-under-test.ts";

/** So many runs must have a gap. If the user has asked for fewer, more are made. */
const LEAST_RUNS = 50;
const MAX_EXAMPLE_CHARS = 300;

/** Whether the commands of a workload have changed the state of one release. */
class Changes {
  hasChanged = false;
  /** What became of some command. */
  example: string | undefined;

  try(machine: StateMachine<unknown, unknown>, commands: readonly string[]): void {
    if (this.hasChanged) return;
    const content = (state: unknown): string => contentOf(state) ?? machine.snapshot(state);
    let state = machine.restore(machine.snapshot(readInitial(machine)));
    const initial = content(state);
    for (const [at, command] of commands.entries()) {
      try {
        const applied = machine.apply(state, command, at + 1, versionOf(machine));
        state = applied.state;
        this.example = `${quoted(command)} is answered ${textOf(applied.response)}`;
        this.hasChanged ||= content(state) !== initial;
      } catch (error) {
        this.example = `${quoted(command)} throws: ${messageOf(error)}`;
      }
    }
  }

  get forExample(): string {
    return this.example ? `. For example, ${this.example.slice(0, MAX_EXAMPLE_CHARS)}` : "";
  }
}

export class Gaps<S, R> {
  readonly #system: ObservedSystem<S, R>;
  readonly #fitsOldSchema: () => boolean;
  readonly #new = new Changes();
  readonly #old = new Changes();
  readonly #ofInvariant: InvariantGaps<S> | undefined;
  /** Null once the model has judged a history that could have been wrong. */
  #ofModel: string | null;
  #runs = 0;

  constructor(system: SystemUnderTest<S, R>, fitsOldSchema: () => boolean) {
    this.#fitsOldSchema = fitsOldSchema;
    this.#ofModel = system.model ? "it has seen no response" : null;
    this.#ofInvariant = system.invariant && new InvariantGaps(system.invariant);
    this.#system = {
      ...system,
      onRefusal: (command, reason) => {
        this.#new.example ??= `\`check\` refuses ${quoted(command)}: ${reason}`;
      },
      onApplied: (applied) => this.#applied(applied),
      onInvariant: (...call) => this.#ofInvariant?.offer(...call),
      onModel: (gap) => {
        // Its cure is for those who record a history.
        this.#ofModel &&= gap?.replace(/: [^:]*$/, "") ?? null;
      },
    };
  }

  /** As `runClusterFirst`, and notes what the run has reached. */
  run(draft: Plan): Finished {
    const finished = runClusterFirst(this.#system, draft);
    const { upgradeFrom } = this.#system;
    this.#runs++;
    if (upgradeFrom && finished.run.finding === null) {
      const oldShapes = finished.plan.orders.flatMap(({ oldShape }) => oldShape ?? []);
      this.#old.try(upgradeFrom, oldShapes);
      removeScratches();
    }
    return finished;
  }

  /**
   * Makes more runs while there is a gap. Returns the first that fails, or null. Throws RangeError
   * if the gap remains.
   */
  close(draftAt: (run: number) => Plan): Finished | null {
    while (this.#gap !== null) {
      if (this.#runs >= LEAST_RUNS) throw new RangeError(this.#gap);
      const { incidents: _, ...onDrivers } = draftAt(this.#runs);
      const finished = this.run(onDrivers);
      if (finished.run.finding !== null) return finished;
    }
    return null;
  }

  #applied({ system, commands }: AppliedCommands<S, R>): void {
    this.#new.try(system.machine as StateMachine<unknown, unknown>, commands);
    if (system.upgradeFrom) this.#old.try(system.upgradeFrom, commands);
  }

  get #gap(): string | null {
    const none = `no command of ${this.#runs} runs`;
    if (!this.#new.hasChanged) {
      const cause = `${none} has changed the state, so only \`initial\` was checked`;
      return `commands: ${cause}. Pass commands that your machine accepts${this.#new.forExample}`;
    }
    const cure = "so the releases were not compared. Add commands that the old release accepts";
    if (!this.#fitsOldSchema()) return `upgradeFrom: ${none} fits its schema, ${cure}`;
    if (this.#system.upgradeFrom && !this.#old.hasChanged) {
      return `upgradeFrom: ${none} has changed its state, ${cure}${this.#old.forExample}`;
    }
    const blind = this.#ofInvariant?.gap;
    if (blind) return `invariant: in ${this.#runs} runs, ${blind}`;
    if (this.#ofModel === null) return null;
    const cause = `none of ${this.#runs} runs could have violated it, because ${this.#ofModel}`;
    return `model: ${cause}. Let \`step\` return [] for a wrong response to one of your commands`;
  }
}

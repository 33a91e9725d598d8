/** `simulateStored`: a machine on real files, which is killed between its writes. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Entry } from "../../kernel/index.ts";
import { randomNumbers } from "../../lib/tables/random-numbers.ts";
import type { StoredMachine } from "../../state-machine/index.ts";
import { assertKnownOptions } from "../../state-machine/known-options.ts";
import { validateStoredMachine } from "../../state-machine/stored-machine.ts";
import { noState } from "../drafts.ts";
import type { Counts } from "../fault-injector.ts";
import { assertCommands, assertInteger } from "../options.ts";
import type { Commands, CommandsOf } from "../plan.ts";
import { Deadline } from "./deadline.ts";
import { Broken, type StoredRule, StoredRun } from "./run.ts";

export interface StoredSimulationOptions<M> {
  /** As in `simulate`, but a function gets no state. */
  readonly commands: Commands;
  /** All that the machine holds, as plain data in a fixed order. */
  readonly stateOf: (machine: M) => unknown;
  /** The same seed gives the same runs. Default: another one each time. */
  readonly seed?: number;
  /** How many runs: 30. They grow, so that the first that fails is short. */
  readonly runs?: number;
  /** The entries of the last run's log: 30. */
  readonly length?: number;
  /** How long to wait for a promise of the machine, in milliseconds: 30,000. */
  readonly callTimeout?: number;
}

/** The summary of a simulation that found no violation. */
export interface StoredSimulation {
  readonly seed: number;
  readonly runs: number;
  /** The number of commands, captures, installs, and crashes of each kind. */
  readonly counts: Counts;
}

/** Thrown when a stored machine breaks a rule. The message has the run. */
export class StoredSimulationError extends Error {
  override readonly name = "StoredSimulationError";
  readonly rule: StoredRule;

  constructor(rule: StoredRule, message: string) {
    super(message);
    this.rule = rule;
  }
}

/**
 * Tests a stored machine. `machineIn` makes one that keeps all its files in `folder`. Rejects with
 * `StoredSimulationError` if a crash, a capture or an install gives it a wrong state, with
 * RangeError for bad options, and with TypeError for what is no stored machine.
 */
export async function simulateStored<M extends StoredMachine<unknown, unknown>>(
  machineIn: (folder: string) => M,
  options: StoredSimulationOptions<M>,
): Promise<StoredSimulation> {
  assertKnownOptions("simulateStored", options, {
    commands: 0,
    stateOf: 0,
    seed: 0,
    runs: 0,
    length: 0,
    callTimeout: 0,
  });
  const {
    commands,
    stateOf,
    seed = Math.floor(Math.random() * 2 ** 31),
    runs = 30,
    length = 30,
    callTimeout = 30_000,
  } = options;
  assertInteger("seed", seed, 0);
  assertInteger("runs", runs, 1);
  assertInteger("length", length, 1);
  assertInteger("callTimeout", callTimeout, 1);
  assertCommands(commands);
  if (typeof machineIn !== "function")
    throw new TypeError("expected a function that makes a machine in a folder");
  const checked = (folder: string): M => {
    const machine = machineIn(folder);
    const error = validateStoredMachine(Object(machine));
    if (error !== null) throw new TypeError(error);
    return machine;
  };
  const counts: Counts = {};
  const count = (name: string): void => {
    counts[name] = (counts[name] ?? 0) + 1;
  };
  const subject = { machineIn: checked, stateOf, deadline: new Deadline(callTimeout) };
  let hasChanged = false;
  const seeds = randomNumbers(seed);
  for (let at = 1; at <= runs; at++) {
    const random = randomNumbers(Math.floor(seeds() * 2 ** 31));
    const log = logOf(commands, Math.ceil((length * at) / runs), random);
    const folder = mkdtempSync(join(tmpdir(), "quorate-simulation-"));
    const run = new StoredRun(subject, folder, log, random, count);
    try {
      await run.run();
      hasChanged ||= run.hasChanged;
    } catch (error) {
      if (!(error instanceof Broken)) throw error;
      const again = `See it again:\n  simulateStored(machineIn, { ...options, seed: ${seed} })`;
      const story = run.lines.map((line) => `  ${line}`).join("\n");
      throw new StoredSimulationError(
        error.rule,
        `${error.rule}: ${error.message}\n\n${story}\n\n${again}`,
      );
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  }
  if (!hasChanged) {
    const cure = "Let it return all that the machine holds, and pass commands that change this";
    throw new RangeError(`stateOf: it never changed, so the runs show nothing. ${cure}`);
  }
  return { seed, runs, counts };
}

/** Some entries are Raft's own, so that indexes skip. */
function logOf(
  commands: CommandsOf<string, never>,
  length: number,
  random: () => number,
): readonly Entry[] {
  const state = noState("`simulateStored` has no state to give to a function");
  return Array.from({ length }, (_, at) => {
    const [index, term] = [at + 1, 1];
    if (random() < 0.15) return { index, term, payload: { kind: "no-op" } };
    const command =
      typeof commands === "function"
        ? commands(random, index * 1000, state)
        : commands[Math.floor(random() * commands.length)];
    if (typeof command !== "string")
      throw new RangeError(`commands: expected texts, got ${typeof command}`);
    return { index, term, payload: { kind: "command", command } };
  });
}

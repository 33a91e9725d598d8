/**
 * A test for your own state machine: can it be replicated (thesis §2.1, §5.1)? All servers apply
 * the same commands, and some start from a snapshot. They diverge if a machine reads anything
 * besides its state and the command, or forgets something in its snapshot.
 */

import { isEncoding } from "./command-codec.ts";
import {
  assertSameTypes,
  ContractError,
  RETURN_NEW,
  StateChanged,
  validateMachine,
  withContractChecks,
} from "./contract.ts";
import { withDefaultSnapshot } from "./default-snapshot.ts";
import { assertKnownOptions } from "./known-options.ts";
import { withPurityChecks } from "./purity.ts";
import { roundTrip } from "./round-trip.ts";
import { snapshotParts } from "./snapshot-parts.ts";
import { byValue } from "./snapshot-value.ts";
import type { Applied, StateMachine, TextMachineOptions } from "./state-machine.ts";
import { textOf } from "./text-of.ts";
import { versionOf, versionsUpTo } from "./version.ts";

export interface DeterminismOptions {
  /**
   * After how many commands to continue from a snapshot, each from 0 to the number of commands.
   * Default: after every command.
   */
  readonly cuts?: readonly number[];
}

/** The run that all others must equal. `states[i]` is the state before command `i`. */
interface Run<S> {
  readonly states: readonly S[];
  readonly snapshots: readonly string[];
  readonly responses: readonly string[];
}

/** Thrown for the first difference, and caught by `checkDeterminism`. */
class Difference extends Error {}

/** A function of the machine threw, or returned something wrong. */
class ContractViolation extends Difference {}

/**
 * Runs `commands` from the initial state, and returns the first violation in words, or
 * null. These must hold:
 * - Each function returns what it should, and uses no clock and no randomness.
 * - A second run gives the same responses and snapshots.
 * - `apply` does not change the old state.
 * - The parts of a snapshot give the same text, even if commands are applied between them.
 * - After a restart from any snapshot, all further responses and snapshots are the same.
 * - Snapshots change nothing: servers make them at different times.
 * - No snapshot has a lone surrogate, which cannot be stored as UTF-8.
 * - Nothing throws.
 *
 * A machine with a `version` is tested under version 0, and under the last 32 up to its own.
 *
 * The message counts commands from 0. For n commands, `apply` runs O(n^2) times; fewer `cuts` make
 * it faster. Throws RangeError for options and commands that make no sense.
 */
export function checkDeterminism<S, R>(
  given: TextMachineOptions<S, R>,
  commands: readonly string[],
  options: DeterminismOptions = {},
): string | null {
  assertKnownOptions("checkDeterminism", options, { cuts: true });
  if (!Array.isArray(commands)) throw new RangeError('commands: expected a list, such as ["up"]');
  const invalidAt = commands.findIndex((it) => typeof it !== "string");
  if (invalidAt !== -1) throw new RangeError(`commands: command ${invalidAt} is no text`);
  const cuts = options.cuts ?? Array.from({ length: commands.length + 1 }, (_, cut) => cut);
  for (const cut of cuts) {
    if (!Number.isInteger(cut) || cut < 0 || cut > commands.length) {
      throw new RangeError(`cuts: ${cut} is no whole number from 0 to ${commands.length}`);
    }
  }
  const machine = withDefaultSnapshot(given);
  const error = validateMachine(machine);
  if (error !== null) return error;
  // Its `apply` would get texts in the place of values, and might ignore them all.
  if (isEncoding(given)) return "the state machine has a schema. `typedMachine` makes one of texts";
  const own = versionOf(machine);
  for (const version of versionsUpTo(own)) {
    const difference = firstDifference(under(machine, version), commands, cuts);
    if (difference === null) continue;
    return own === 0 ? difference : `under version ${version}: ${difference}`;
  }
  return null;
}

/** `machine` while `version` is in force. */
function under<S, R>(machine: StateMachine<S, R>, version: number): StateMachine<S, R> {
  return {
    get initial() {
      return machine.initial;
    },
    apply: (state, command, index) => machine.apply(state, command, index, version),
    snapshot: (state) => machine.snapshot(state),
    ...(machine.snapshotParts && { snapshotParts: (state) => snapshotParts(machine, state) }),
    restore: (text) => machine.restore(text),
  };
}

function firstDifference<S, R>(
  machine: StateMachine<S, R>,
  commands: readonly string[],
  cuts: readonly number[],
): string | null {
  try {
    withPurityChecks(() => {
      const own = withContractChecks(machine);
      const initial = snapshotOf(own, own.initial, "of the initial state");
      runCopy(own, initial, commands);
      const after = snapshotOf(own, own.initial, "of the initial state");
      const rule = "the initial state has another snapshot after a run";
      assertSame(rule, ["was", initial], ["is", after]);
      const run = runTwice(own, commands);
      for (const cut of cuts) runFromSnapshot(own, commands, run, cut);
      runWithoutSnapshots(machine, commands, run);
    });
    return null;
  } catch (error) {
    if (error instanceof Difference) return error.message;
    throw error;
  }
}

/**
 * Begins with a copy of the initial state. If `apply` changes states in place, this shows it before
 * the user's own object is changed, which later runs begin with.
 */
function runCopy<S, R>(
  machine: StateMachine<S, R>,
  snapshot: string,
  commands: readonly string[],
): void {
  const copy = {
    ...machine,
    get initial() {
      return attempt("the initial state", () => machine.restore(snapshot));
    },
  };
  try {
    runTwice(copy, commands);
  } catch (error) {
    // A `ContractViolation` may be due to a faulty `restore`, which made the copy. So it is left to
    // the next run, which begins with the machine's own initial state.
    if (!(error instanceof ContractViolation)) throw error;
  }
}

function runTwice<S, R>(machine: StateMachine<S, R>, commands: readonly string[]): Run<S> {
  const run = firstRun(machine, commands);
  runAgain(machine, commands, run);
  checkOldStates(machine, commands, run);
  return run;
}

function firstRun<S, R>(machine: StateMachine<S, R>, commands: readonly string[]): Run<S> {
  let state = machine.initial;
  const states = [state];
  const snapshots = [snapshotOf(machine, state, "of the initial state")];
  const responses: string[] = [];
  for (const [i, command] of commands.entries()) {
    const finishParts = beginParts(machine, state);
    const next = applied(machine, state, command, i);
    const parts = `${named(command, i)}: the snapshot before it, in parts of which some came later`;
    assertSame(parts, ["whole", snapshots[i] as string], ["in parts", finishParts()]);
    state = next.state;
    states.push(state);
    snapshots.push(snapshotOf(machine, state, `after command ${i}`));
    responses.push(responseOf(next, named(command, i)));
  }
  return { states, snapshots, responses };
}

function responseOf({ response }: Applied<unknown, unknown>, command: string): string {
  try {
    return textOf(response);
  } catch (error) {
    // A stack overflow.
    if (!(error instanceof RangeError)) throw error;
    throw new Difference(`${command}: \`apply\` returned a response that contains itself`);
  }
}

function runAgain<S, R>(
  machine: StateMachine<S, R>,
  commands: readonly string[],
  run: Run<S>,
): void {
  let state = machine.initial;
  for (const [i, command] of commands.entries()) {
    const next = applied(machine, state, command, i);
    assertResponse(next, `${named(command, i)}: another response in a second run`, run, i);
    const rule = `${named(command, i)}: another snapshot after it in a second run`;
    assertSnapshot(machine, next.state, rule, run, i + 1);
    state = next.state;
  }
}

/** Checks all old states once more, now that the run has gone on. */
function checkOldStates<S, R>(
  machine: StateMachine<S, R>,
  commands: readonly string[],
  run: Run<S>,
): void {
  for (const [i, command] of commands.entries()) {
    const state = run.states[i] as S;
    const changed = `${named(command, i)}: the state before it changed when the run went on`;
    try {
      assertSnapshot(machine, state, `${changed}; its snapshot`, run, i);
      const next = applied(machine, state, command, i);
      assertResponse(next, `${changed}; the response`, run, i);
      assertSnapshot(machine, next.state, `${changed}; the snapshot after it`, run, i + 1);
    } catch (error) {
      if (!(error instanceof Difference)) throw error;
      throw new Difference(`${error.message}. ${RETURN_NEW}`);
    }
  }
}

function runFromSnapshot<S, R>(
  machine: StateMachine<S, R>,
  commands: readonly string[],
  run: Run<S>,
  cut: number,
): void {
  const text = run.snapshots[cut] as string;
  const place = `restored from the snapshot after ${cut} commands`;
  let state = attempt(`the snapshot after ${cut} commands`, () => {
    const restored = machine.restore(text);
    assertSameTypes(run.states[cut], restored);
    return restored;
  });
  assertSnapshot(machine, state, `${place}: another snapshot at once`, run, cut);
  for (const [i, command] of commands.entries()) {
    if (i < cut) continue;
    const next = applied(machine, state, command, i, `, ${place}`);
    assertResponse(next, `${named(command, i)}: another response, ${place}`, run, i);
    state = next.state;
  }
  assertSnapshot(machine, state, `${place}: another snapshot at the end`, run, commands.length);
  // A Map that has come back empty need not show in any response or later snapshot.
  attempt(`the snapshot after ${cut} commands`, () =>
    roundTrip(machine, run.states[cut] as S, text),
  );
}

/**
 * Detects a `snapshot` that changes the state. The other runs could miss it, because they all make
 * snapshots.
 */
function runWithoutSnapshots<S, R>(
  machine: StateMachine<S, R>,
  commands: readonly string[],
  run: Run<S>,
): void {
  let state = machine.restore(run.snapshots[0] as string);
  for (const [i, command] of commands.entries()) {
    const next = machine.apply(state, command, i + 1);
    const rule = `${named(command, i)}: another response without snapshots before it`;
    assertResponse(next, `${rule}, so \`snapshot\` changes the state`, run, i);
    state = next.state;
  }
}

function named(command: string, index: number): string {
  return `command ${index} ${JSON.stringify(command)}`;
}

function attempt<T>(what: string, act: () => T): T {
  try {
    return act();
  } catch (error) {
    if (!(error instanceof ContractError)) throw error;
    const message = `${what}: ${error.message}`;
    throw error instanceof StateChanged ? new Difference(message) : new ContractViolation(message);
  }
}

function applied<S, R>(
  machine: StateMachine<S, R>,
  state: S,
  command: string,
  index: number,
  place = "",
): Applied<S, R> {
  return attempt(named(command, index) + place, () => machine.apply(state, command, index + 1));
}

function snapshotOf<S, R>(machine: StateMachine<S, R>, state: S, place: string): string {
  const text = attempt(`the snapshot ${place}`, () => machine.snapshot(state));
  if (text.isWellFormed()) return text;
  throw new Difference(`the snapshot ${place} has a lone surrogate: ${textOf(text)}`);
}

/** Asks for the first part of a snapshot. The returned function asks for the others. */
function beginParts<S, R>(machine: StateMachine<S, R>, state: S): () => string {
  return attempt("the snapshot in parts", () => {
    const parts = snapshotParts(machine, state)[Symbol.iterator]();
    const first = parts.next();
    return () => {
      let text = "";
      for (let it = first; it.done !== true; it = parts.next()) text += it.value;
      return text;
    };
  });
}

function assertSnapshot<S, R>(
  machine: StateMachine<S, R>,
  state: S,
  rule: string,
  run: Run<S>,
  at: number,
): void {
  const text = snapshotOf(machine, state, `after ${at} commands`);
  assertSame(rule, ["was", byValue(run.snapshots[at] as string)], ["is", byValue(text)]);
}

function assertResponse<S, R>(
  { response }: Applied<S, R>,
  rule: string,
  run: Run<S>,
  at: number,
): void {
  assertSame(rule, ["was", run.responses[at] as string], ["is", textOf(response)]);
}

type Labelled = readonly [label: string, text: string];

function assertSame(rule: string, [before, a]: Labelled, [after, b]: Labelled): void {
  if (a !== b) throw new Difference(`${rule}: ${before} ${a}, ${after} ${b}`);
}

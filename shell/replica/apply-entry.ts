/**
 * What one entry does to a replica, as pure functions. `test/shell/replica/model.ts` model-checks
 * them, and `docs/embedding.md` explains the rules.
 */
import type { Entry, LogIndex, Term } from "../../kernel/index.ts";
import { validateResult } from "../../state-machine/contract.ts";
import type { Applied, StateMachine } from "../../state-machine/index.ts";
import { silenceIfPromise } from "../../state-machine/unhandled-rejection.ts";
import { versionOf } from "../../state-machine/version.ts";
import { recordOf } from "../identity/record.ts";
import { messageOf } from "../interfaces/error-message.ts";
import { MachineFailed } from "../interfaces/server.ts";
import { afterOpening, emptyLedger, isRehearsedIn, type Ledger, ledgerRecordOf } from "./ledger.ts";
import { sharedFailure } from "./shared-failure.ts";

/** The machine's state after the entry (`index`, `term`). */
export interface Restored<S> {
  readonly index: LogIndex;
  readonly term: Term;
  readonly state: S;
  readonly ledger: Ledger;
}

/** The outcome of a command. A response may be any value, even one whose getters throw. */
export type Outcome<R> =
  | { readonly failure: null; readonly response: R }
  | { readonly failure: MachineFailed; readonly command: string };

export interface Step<S, R> {
  readonly at: Restored<S>;
  readonly outcome?: Outcome<R>;
  /** The entry is a checkpoint, or a command that failed without a record. */
  readonly mark?: "checkpoint" | "unrecorded";
  readonly halt?: Halt;
}

/** Why a replica must not take a step, and the code with which it could. */
export interface Halt {
  readonly what: string;
  readonly needs: string;
}

export function haltText({ what, needs }: Halt): string {
  return `${what}: it needs ${needs}`;
}

export function beginningOf<S, R>(machine: StateMachine<S, R>): Restored<S> {
  return { index: 0, term: 0, state: machine.initial, ledger: emptyLedger };
}

/** Throws if entries are missing, or if the machine's error may be local to this server. */
export function applyEntry<S, R>(
  machine: StateMachine<S, R>,
  before: Restored<S>,
  entry: Entry,
): Step<S, R> {
  const { index, term, payload } = entry;
  if (index !== before.index + 1) {
    throw new Error(`entry ${index} cannot be applied after entry ${before.index}`);
  }
  const at = { index, term, state: before.state, ledger: before.ledger };
  if (payload.kind !== "command") return { at };
  const record = recordOf(payload.command);
  if (record?.floor !== undefined && machine.afterRestore) {
    return { at: { ...at, state: machine.afterRestore(at.state, record.floor, index) } };
  }
  if (record !== null) return applyRecord(versionOf(machine), at, entry);
  const step = applyCommand(machine, before, term, payload.command);
  if (!step.outcome?.failure) return step;
  // The leaders of earlier releases append commands that fail.
  if (!isRehearsedIn(at.ledger, term)) return { ...step, mark: "unrecorded" };
  const { by, code } = at.ledger;
  const what = `${step.outcome.failure.message}, but the log has that command as a success`;
  const declared = code === 0 ? "" : ` (version ${code} of the machine)`;
  return { ...step, halt: { what, needs: `the code that ${by} ran in term ${term}${declared}` } };
}

/** Gives the machine `command` as the next entry. If it throws, the state stays. */
export function applyCommand<S, R>(
  machine: StateMachine<S, R>,
  before: Restored<S>,
  term: Term,
  command: string,
): Step<S, R> {
  const [index, { ledger }] = [before.index + 1, before];
  const applied = attempt(machine, before, command);
  if (applied instanceof MachineFailed) {
    return { at: { ...before, index, term }, outcome: { failure: applied, command } };
  }
  const { state, response } = applied;
  return { at: { index, term, state, ledger }, outcome: { failure: null, response } };
}

/** Why a machine of version `own` cannot follow `ledger`; null if it can. */
export function versionShortfall(own: number, { version }: Ledger): Halt | null {
  if (version <= own) return null;
  const what = `version ${version} of the machine is in force, and this one has version ${own}`;
  return { what, needs: `version ${version} or a later one` };
}

function applyRecord<S, R>(own: number, at: Restored<S>, entry: Entry): Step<S, R> {
  const record = ledgerRecordOf(entry);
  if (record === null) return { at };
  if (record === "unknown") {
    const what = `entry ${at.index} is a record of a later release`;
    return { at, halt: { what, needs: "the release of quorate that the others run" } };
  }
  if (record.kind === "checkpoint") return { at, mark: "checkpoint" };
  if (record.kind === "failure") {
    const { command, message } = record;
    return { at, outcome: { failure: new MachineFailed({ message }), command } };
  }
  const ledger = afterOpening(at.ledger, record, entry);
  const halt = versionShortfall(own, ledger);
  return { at: { ...at, ledger }, ...(halt && { halt }) };
}

function attempt<S, R>(
  machine: StateMachine<S, R>,
  before: Restored<S>,
  command: string,
): Applied<S, R> | MachineFailed {
  const index = before.index + 1;
  try {
    const applied = machine.apply(before.state, command, index, before.ledger.version);
    const error = validateResult(applied);
    if (error !== null) {
      return new MachineFailed({ message: `at entry ${index}: apply returned ${error}` });
    }
    const { state, response } = applied;
    // An unhandled rejection must not end the process.
    silenceIfPromise(response);
    return { state, response };
  } catch (error) {
    const failure = sharedFailure(error, `entry ${index}`);
    if (failure !== null) return failure;
    const message = `the state machine threw at entry ${index}: ${messageOf(error)}`;
    throw new Error(message, { cause: error });
  }
}

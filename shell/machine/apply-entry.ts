/** What one entry does to a machine. `replica.ts` decides when, and whether the result stands. */
import { types } from "node:util";
import type { Entry, LogIndex, Term } from "../../kernel/index.ts";
import { validateResult } from "../../state-machine/contract.ts";
import { copyOfData } from "../../state-machine/data-copy.ts";
import type { StateMachine } from "../../state-machine/index.ts";
import { noSessions } from "../../state-machine/server-sessions.ts";
import { silenceIfPromise } from "../../state-machine/unhandled-rejection.ts";
import { versionOf } from "../../state-machine/version.ts";
import type { ErrorCode } from "../base/codes.ts";
import { messageOf } from "../base/error-message.ts";
import { MachineFailed } from "../base/errors.ts";
import { isReserved, recordOf } from "../identity/record.ts";
import { afterOpening, emptyLedger, type Ledger, ledgerRecordOf } from "./ledger.ts";
import { afterCommand, headerOf, isSkipped, type Skipped, withoutHeader } from "./sessions.ts";
import { isExhaustion, isLocal, isRepeatedFailure, isStrictRefusal } from "./shared-failure.ts";
import { takeInitial } from "./state-copies.ts";

/** The machine's state after the entry (`index`, `term`). */
export interface Restored<S> {
  readonly index: LogIndex;
  readonly term: Term;
  readonly state: S;
  readonly ledger: Ledger;
  /**
   * The top-level fields that came from the `initial` of this release or another, as of the last
   * restore. If absent, they are just those of this release's `initial`.
   */
  readonly fields?: readonly string[] | undefined;
  /**
   * If present, the commands after this index, up to `index`, have succeeded but had no outcome
   * record yet when this state was taken.
   */
  readonly openAfter?: LogIndex | undefined;
}

/** The outcome of a command. A response may be any value, even one whose getters throw. */
export type Outcome<R> =
  | { readonly failure: null; readonly response: R }
  | { readonly failure: MachineFailed; readonly command: string };

/** The copy that the full server gives to a program. Node can tell it which objects are proxies. */
export function copyOfResponse<R>(response: R): R {
  return copyOfData(response, types.isProxy);
}

export interface Step<S, R> {
  readonly at: Restored<S>;
  readonly outcome?: Outcome<R>;
  /** The entry is a command that failed here, and no outcome record has that failure. */
  readonly mark?: "unrecorded";
  /** The command has failed for lack of stack or memory. */
  readonly isExhausted?: boolean;
  /** The command has failed with a `StrictRefusal`. */
  readonly isStrict?: boolean;
  /** The command has failed, and uses up its number: see `used-numbers.ts`. */
  readonly usesNumber?: boolean;
  readonly halt?: Halt;
}

/** Why a replica must stop before an entry (`what`), and what it must run to go on (`needs`). */
export interface Halt {
  /** By default `wrong-machine`. */
  readonly code?: ErrorCode;
  readonly what: string;
  readonly needs: string;
}

export function haltText({ what, needs }: Halt): string {
  return `${what}: it needs ${needs}`;
}

/** The state before the first entry. For `mayShare`, see `takeInitial`. */
export function beginningOf<S, R>(machine: StateMachine<S, R>, mayShare = false): Restored<S> {
  return { index: 0, term: 0, state: takeInitial(machine, mayShare), ledger: emptyLedger };
}

/**
 * Applies `entry` to the state `before`. Throws if `entry` is not the next one, or if the machine
 * throws an error that may be local to this server, such as a failed system call.
 */
export function applyEntry<S, R>(
  machine: StateMachine<S, R>,
  before: Restored<S>,
  entry: Entry,
): Step<S, R> {
  const { index, term, payload } = entry;
  if (index !== before.index + 1) {
    throw new Error(`entry ${index} cannot be applied after entry ${before.index}`);
  }
  const at = { index, term, state: before.state, ledger: before.ledger, fields: before.fields };
  if (payload.kind !== "command") return { at };
  if (!isReserved(payload.command)) return applyCommand(machine, at, payload.command);
  const record = recordOf(payload.command);
  if (record?.floor !== undefined && machine.afterRestore) {
    return { at: { ...at, state: machine.afterRestore(at.state, record.floor, index) } };
  }
  if (record !== null) return applyRecord(versionOf(machine), at, entry);
  const next = inSession(at, entry);
  // A repeated or expired command of a session does not run. Every replica skips it alike, so the
  // rule of outcomes treats it as a success, whose response says why it was skipped.
  if (isSkipped(next)) return { at, outcome: { failure: null, response: next as R } };
  return applyCommand(machine, next, withoutHeader(payload.command));
}

/**
 * Notes the command of `entry` in its session, if it has one, or returns why the command must be
 * skipped. The command has used up its sequence number even if it then fails.
 */
export function inSession<S>(at: Restored<S>, entry: Entry): Restored<S> | Skipped {
  const header = headerOf(entry);
  if (header === null) return at;
  const sessions = afterCommand(at.ledger.sessions ?? noSessions, header, at.index);
  return isSkipped(sessions) ? sessions : { ...at, ledger: { ...at.ledger, sessions } };
}

/** The command of a client that `entry` holds; null if it is one of Raft or of the server. */
export function commandOf(entry: Entry): string | null {
  const { payload } = entry;
  if (payload.kind !== "command") return null;
  const { command } = payload;
  if (!isReserved(command)) return command;
  if (headerOf(entry) !== null) return withoutHeader(command);
  return recordOf(command) === null ? command : null;
}

export function mayChangeState(entry: Entry): boolean {
  if (entry.payload.kind !== "command") return false;
  const record = ledgerRecordOf(entry);
  return record === null || record === "unknown" || record.kind === "failure";
}

/** What a seal takes for the response of `step`. The wording of a failure may change. */
export function responseOf({ outcome }: Step<unknown, unknown>): unknown {
  return outcome?.failure === null ? outcome.response : undefined;
}

/**
 * Gives the machine `command` as the entry `at.index`. If the machine throws, the step keeps
 * `at.state`, with any change that the machine has made to it in place.
 */
export function applyCommand<S, R>(
  machine: StateMachine<S, R>,
  at: Restored<S>,
  command: string,
): Step<S, R> {
  const { index, term, ledger, fields } = at;
  try {
    const applied = machine.apply(at.state, command, index, ledger.version);
    const error = validateResult(applied);
    if (error !== null)
      return failedStep(at, command, `at entry ${index}: apply returned ${error}`);
    const { state, response } = applied;
    // An unhandled rejection must not end the process.
    silenceIfPromise(response);
    return { at: { index, term, state, ledger, fields }, outcome: { failure: null, response } };
  } catch (error) {
    if (isRepeatedFailure(error)) return failedStep(at, command, error.message);
    const message = `the state machine threw at entry ${index}: ${messageOf(error)}`;
    if (isLocal(error)) throw new Error(message, { cause: error });
    if (isStrictRefusal(error)) return { ...failedStep(at, command, message), isStrict: true };
    return { ...failedStep(at, command, message), isExhausted: isExhaustion(error) };
  }
}

export function failedStep<S>(at: Restored<S>, command: string, message: string): Step<S, never> {
  // A stack trace would show only the server, and costs as much as a hundred commands.
  const { stackTraceLimit } = Error;
  Reflect.set(Error, "stackTraceLimit", 0);
  const failure = new MachineFailed({ message });
  Reflect.set(Error, "stackTraceLimit", stackTraceLimit);
  return { at, outcome: { failure, command } };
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
    const needs = "the release of quorate that the others run";
    return { at, halt: { what, needs, code: "wrong-release" } };
  }
  if (record.kind === "checkpoint") return { at };
  if (record.kind === "failure") return failedStep(at, record.command, record.message);
  if (record.kind === "sessions")
    return { at: { ...at, ledger: { ...at.ledger, sessions: at.ledger.sessions ?? noSessions } } };
  const ledger = afterOpening(at.ledger, record, entry);
  const halt = versionShortfall(own, ledger);
  return { at: { ...at, ledger }, ...(halt && { halt }) };
}

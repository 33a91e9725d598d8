/**
 * The statement of `withSessions`. A client that numbers its commands may rely on this:
 *
 * - The state machine inside gets a command at most once. That is so however often the client sends
 *   it, and after its session has expired. A restored cluster does not repeat what ran before its
 *   backup was taken.
 * - That is so whatever `apply` returns, even a response that is not plain JSON, or a result
 *   without `state`. It is also so if `apply` throws.
 * - Each attempt at a command gets the response or the failure of that one run, or a refusal with a
 *   true reason.
 * - The counters and the table of sessions in memory always pass the checks with which a snapshot
 *   is read.
 *
 * So a retried command takes effect at its first entry that runs. That entry lies between the first
 * request and any response, so all attempts together are linearizable as one operation. A refusal
 * speaks of one attempt, and not of the others.
 *
 * In full: begin with any `firstWorld`, and let any of the `EVENTS` happen, with any arguments, in
 * any order and any number of times. Then each clause of `properties` is true, for all arguments,
 * and the sessions throw nothing of their own but a stored failure. An event that returns null
 * cannot happen. The events call the real `withSessions`, around a machine that may return
 * anything, or throw. Each "Assumed" names its entry in `assumptions.ts`.
 *
 * The cluster is one log here, which each server applies once and in order. That is what
 * `system.ts` gives: a request has at most one entry, above all that was committed when it came,
 * and a request that was denied has none. The log may hold any texts, so nothing is assumed of
 * clients.
 *
 * Not claimed here: that the text of a snapshot reads back as the same state. Nor does a backup
 * know what ran after it was taken: a restored cluster goes on from the world of its backup. That
 * the machine inside gets the right command and state, and that its new state is kept, is proved of
 * each call, in `spec/contract/sessions/`. `server-sessions.ts` is about another kind of session,
 * and neither statement builds on the other.
 */

import type { LogIndex } from "../../kernel/index.ts";
import { isKept, type Json, keptResponse, lacksState } from "../../state-machine/json.ts";
import { parseSessionCommand, type SessionCommand } from "../../state-machine/session-command.ts";
import {
  isFailure,
  type KeptFailure,
  withReportedFailure,
} from "../../state-machine/session-failures.ts";
import type { Sessions } from "../../state-machine/session-snapshot.ts";
import {
  emptySessionTable,
  type SessionTable,
  sessionOf,
  useSession,
  withoutSession,
} from "../../state-machine/session-table.ts";
import { type Refusal, type SessionResponse, withSessions } from "../../state-machine/sessions.ts";
import type { Applied, StateMachine } from "../../state-machine/state-machine.ts";
import type { Clauses } from "./log-words.ts";
import { countCalls, isSame, unlessItFails } from "./primitives.ts";

/** What never changes in a cluster. */
export interface Setup {
  /** `withSessions` refuses a limit below 1, so here such a limit stands for 1. */
  readonly maxSessions: number;
  /** The initial state of the machine inside, and what that machine declares. */
  readonly initial: unknown;
  readonly isImmutable: boolean;
  readonly hasAfterRestore: boolean;
  /** Whether the table is on disk, as with `storedSessions`. */
  readonly isStored: boolean;
}

/** What the machine inside responded when a command ran. */
export interface Outcome {
  /** If it is plain JSON, this is a copy: the machine may change the original later. */
  readonly response: unknown;
  /** False if the response is not plain JSON, or if `apply` returned no state. */
  readonly isStorable: boolean;
  /** `apply` has thrown, and `response` is that failure. */
  readonly hasFailed: boolean;
}

/** What an attempt gets. `failed` stands for a throw. */
export type Answer =
  SessionResponse<unknown> | { readonly kind: "failed"; readonly response: unknown };

export interface World {
  readonly setup: Setup;
  /** The state of each server that has applied the log so far. */
  readonly sessions: Sessions<unknown>;
  /** How often the machine inside was called for a command, and the outcome of the first call. */
  readonly runs: (client: number, sequence: number) => number;
  readonly outcome: (client: number, sequence: number) => Outcome;
  /** The entry that the latest event has applied, with the response to it. */
  readonly latest: {
    readonly command: SessionCommand;
    readonly answer: Answer;
  } | null;
}

/** What always holds of each command. */
export function properties(world: World, client: number, sequence: number): Clauses {
  const { latest, setup } = world;
  const runs = world.runs(client, sequence);
  const answer = latest !== null && isOf(latest.command, client, sequence) ? latest.answer : null;
  return {
    takesEffectAtMostOnce: runs <= 1,
    getsItsFirstResponse:
      answer === null ||
      answer.kind === "refused" ||
      (answer.kind !== "opened" &&
        runs === 1 &&
        (answer.kind === "failed") === world.outcome(client, sequence).hasFailed &&
        isSame(answer.response, world.outcome(client, sequence).response)),
    refusalIsTrue: answer?.kind !== "refused" || isReason(world, client, sequence, answer.reason),
    canBeRestored: setup.isStored || isRestorable(limitOf(setup), world.sessions, client),
  };
}

/**
 * What each refusal of a well-formed command means. Only `unknown-session` says that the command
 * has not run.
 */
export function isReason(world: World, client: number, sequence: number, reason: Refusal): boolean {
  const session = sessionOf(world.sessions.table, client);
  const runs = world.runs(client, sequence);
  if (reason === "unknown-session") return client > world.sessions.opened && runs === 0;
  if (reason === "expired") return session === undefined;
  const isOvertaken = session !== undefined && session.sequence > sequence;
  const { isStorable, hasFailed } = world.outcome(client, sequence);
  const lacksResponse = runs === 1 && !isStorable && !hasFailed;
  return reason === "stale" && (isOvertaken || lacksResponse);
}

/** What `restore` demands of the counters in a snapshot, and of each client's session there. */
export function isRestorable(limit: number, sessions: Sessions<unknown>, client: number): boolean {
  const { opened, skipped = 0, table } = sessions;
  const session = sessionOf(table, client);
  const hasItsSize =
    skipped >= 0 && opened >= skipped && table.size === Math.min(opened - skipped, limit);
  if (session === undefined) return hasItsSize;
  const isValid =
    session.sequence > 0 || (session.sequence === 0 && isSame(session.response, null));
  return hasItsSize && skipped < client && client <= opened && isValid;
}

export function firstWorld(setup: Setup): World {
  return {
    setup,
    sessions: around(setup, {}).initial,
    runs: () => 0,
    outcome: () => ({ response: undefined, isStorable: false, hasFailed: false }),
    latest: null,
  };
}

export const EVENTS = {
  /**
   * The servers apply an entry with any text. If the machine inside is called, it returns `result`.
   * Assumed (`actions`): each server applies each entry once and in order.
   * Assumed (`snapshots`): a server that starts from a snapshot has the same state as the others.
   * Assumed (`machine`): `apply` is deterministic.
   * Assumed (`results`): `result` is no promise, and the JSON rule for responses is not in
   * force.
   */
  apply: (
    world: World,
    text: string,
    index: LogIndex,
    version: number | undefined,
    result: Applied<unknown, Json>,
  ): World | null => {
    const outcome = outcomeOf(world, result);
    // Plain JSON never has the form of a failure. The prover's model of JSON does not know that.
    if (outcome.isStorable && isFailure(outcome.response)) return null;
    const { value, calls } = attemptAt(world, { text, index, version }, result);
    return afterEntry(world, text, value, calls, outcome);
  },

  /**
   * The servers apply an entry, and the machine inside throws. That ends the call of the sessions,
   * so what they would make of any `result` is dropped. The servers then report the `failure`.
   * Assumed (`results`): each server reports that failure to the sessions.
   */
  fail: (
    world: World,
    text: string,
    index: LogIndex,
    version: number | undefined,
    result: Applied<unknown, Json>,
    failure: unknown,
  ): World | null => {
    const entry = { text, index, version };
    const first = attemptAt(world, entry, result);
    if (first.calls === 0 || !isFailure(failure)) return null;
    const { value, calls } = withReportedFailure(failure, () => attemptAt(world, entry, result));
    const outcome = { response: failure, isStorable: false, hasFailed: true };
    return afterEntry(world, text, failed(value.state, failure), first.calls + calls, outcome);
  },

  /**
   * A new cluster begins from a backup of this world. If the machine inside has an `afterRestore`,
   * that returns `result`. `storedSessions` has its own code for this, which is trusted.
   */
  restore: (
    world: World,
    floor: number,
    index: LogIndex | undefined,
    result: unknown,
  ): World | null => {
    const observers = world.setup.hasAfterRestore ? { afterRestore: () => result } : {};
    const sessions = around(world.setup, observers).afterRestore(world.sessions, floor, index);
    return { ...world, sessions, latest: null };
  },

  /** A table on disk lets any session expire. A table in memory does that only within `apply`. */
  expire: (world: World, client: number): World | null => {
    if (!world.setup.isStored) return null;
    const table = withoutSession(world.sessions.table, client);
    return { ...world, sessions: { ...world.sessions, table }, latest: null };
  },
};

type Step = Applied<Sessions<unknown>, Answer>;

interface Entry {
  readonly text: string;
  readonly index: LogIndex;
  readonly version: number | undefined;
}

/** One call of the real sessions, and how often they call the machine inside. */
function attemptAt(
  { setup, sessions }: World,
  { text, index, version }: Entry,
  result: Applied<unknown, Json>,
): { readonly value: Step; readonly calls: number } {
  // `storedSessions` passes only the session that the command names, and writes that one back.
  const row = withRow(emptySessionTable, sessions.table, clientOf(parseSessionCommand(text)));
  const given = setup.isStored ? { ...sessions, table: row } : sessions;
  return countCalls(result, (apply) =>
    unlessItFails<Step>(
      () => around(setup, { apply }).apply(given, text, index, version),
      (failure) => failed(given, failure),
    ),
  );
}

function failed(state: Sessions<unknown>, failure: KeptFailure): Step {
  return { state, response: { kind: "failed", response: failure } };
}

/** The world after an entry that has called the machine inside so often, with this `outcome`. */
function afterEntry(
  world: World,
  text: string,
  step: Step,
  calls: number,
  outcome: Outcome,
): World {
  const { setup, sessions } = world;
  const { state, response: answer } = step;
  const command = parseSessionCommand(text);
  const named = answer.kind === "opened" ? answer.client : clientOf(command);
  const written = withRow(sessions.table, state.table, named);
  const isFirst = (client: number, sequence: number): boolean =>
    isOf(command, client, sequence) && calls > 0 && world.runs(client, sequence) === 0;
  return {
    setup,
    sessions: setup.isStored ? { ...state, table: written } : state,
    runs: (client, sequence) =>
      world.runs(client, sequence) + (isOf(command, client, sequence) ? calls : 0),
    outcome: (client, sequence) =>
      isFirst(client, sequence) ? outcome : world.outcome(client, sequence),
    latest: { command, answer },
  };
}

function clientOf(command: SessionCommand): number | null {
  return command.kind === "command" ? command.client : null;
}

/** Whether an entry is an attempt at this command. */
export function isOf(command: SessionCommand, client: number, sequence: number): boolean {
  return command.kind === "command" && command.client === client && command.sequence === sequence;
}

export function limitOf({ maxSessions }: Setup): number {
  return Math.max(1, maxSessions);
}

type Inner = StateMachine<unknown, Json>;
type Outer = Required<StateMachine<Sessions<unknown>, SessionResponse<unknown>>>;

/** The real sessions, around a machine with these functions. */
function around(setup: Setup, functions: Partial<Inner>): Outer {
  const machine = { initial: setup.initial, isImmutable: setup.isImmutable, ...functions };
  return withSessions(machine as Inner, { maxSessions: limitOf(setup) }) as Outer;
}

function outcomeOf({ setup, sessions }: World, result: Applied<unknown, Json>): Outcome {
  if (lacksState(result, sessions.machine))
    return { response: undefined, isStorable: false, hasFailed: false };
  const kept = keptResponse(result.response, setup.isImmutable);
  return {
    response: isKept(kept) ? kept : result.response,
    isStorable: isKept(kept),
    hasFailed: false,
  };
}

/** `table`, with the session that `client` has in `source`, if it has one there. */
function withRow(table: SessionTable, source: SessionTable, client: number | null): SessionTable {
  const session = client === null ? undefined : sessionOf(source, client);
  return session === undefined ? table : useSession(table, session);
}

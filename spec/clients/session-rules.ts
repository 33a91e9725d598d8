/** The contract of `state-machine/sessions.ts`. One command is watched, which may be any. */
import { isKept } from "../../state-machine/json.ts";
import type { SessionCommand } from "../../state-machine/session-command.ts";
import type { SessionResponse } from "../../state-machine/sessions.ts";
import { type Clauses, each } from "../contract/terms.ts";
import { at, some } from "../statement/logic.ts";
import { contentOf, isNull, isSame } from "./identity.ts";
import type { PlainTable } from "./plain-table.ts";

export interface PlainSessions {
  readonly machine: unknown;
  readonly opened: number;
  readonly skipped?: number;
  readonly table: PlainTable;
}

export interface WatchedCommand {
  readonly client: number;
  readonly sequence: number;
  /** How often the machine inside has applied it. */
  readonly runs: number;
  /** What that machine responded the first time. */
  readonly response: unknown;
  /** Whether that response is plain JSON, so that a session can store it for a retry. */
  readonly isStorable: boolean;
}

/** The arguments of an `apply`. */
export interface Application {
  readonly state: unknown;
  readonly command: string;
  readonly index: number;
  readonly version: number | undefined;
}

/** One call of the `apply` of sessions, from the state `s` to `n`. */
export interface SessionStep {
  readonly maxSessions: number;
  readonly s: PlainSessions;
  readonly command: SessionCommand;
  readonly n: PlainSessions;
  readonly response: SessionResponse<unknown>;
  /** How often it called the machine inside, and that machine's last state. */
  readonly calls: number;
  readonly inner: unknown;
  /** Whether that machine has returned no state. `inner` is then the state that it was given. */
  readonly isStateless: boolean;
}

export function isWatched({ client, sequence }: WatchedCommand, command: SessionCommand): boolean {
  return command.kind === "command" && command.client === client && command.sequence === sequence;
}

/**
 * The watched command before any command is applied. Its numbers begin at 1, because
 * `parseSessionCommand` accepts no others.
 */
export function hasNotRun({ client, sequence, runs }: WatchedCommand): boolean {
  return client >= 1 && sequence >= 1 && runs === 0;
}

export function sessionInvariant(
  { opened, table }: PlainSessions,
  watched: WatchedCommand,
): Clauses {
  const { client, sequence, runs, response, isStorable } = watched;
  return {
    watchIsRight: client >= 1 && sequence >= 1 && (runs === 0 || runs === 1),
    sessionWasOpened: client <= opened || (runs === 0 && isClosed(table, client)),
    runIsRemembered: each(
      contentOf(table),
      (it) => it.client !== client || runs === 0 || it.sequence >= sequence,
    ),
    responseIsRemembered: each(
      contentOf(table),
      (it) =>
        it.client !== client ||
        it.sequence !== sequence ||
        (runs === 1 &&
          isKept(it.response) === isStorable &&
          (!isStorable || isSame(it.response, response))),
    ),
  };
}

function isClosed(table: PlainTable, client: number): boolean {
  const sessions = contentOf(table);
  return !some(0, sessions.length, (k) => at(sessions, k).client === client);
}

/**
 * Whether the machine inside gets the client's own command, and the state, index and version
 * unchanged. `asked` has what the sessions were given, and `made` what they pass to that machine.
 */
export function passesItOn(
  command: SessionCommand,
  asked: Omit<Application, "command">,
  made: Application,
): boolean {
  return (
    command.kind === "command" &&
    made.command === command.command &&
    isSame(made.state, asked.state) &&
    made.index === asked.index &&
    made.version === asked.version
  );
}

/** The rules for one call of the `apply` of sessions. `watched` already includes this call. */
export function atMostOnce(step: SessionStep, watched: WatchedCommand): Clauses {
  const { maxSessions, s, command, n, response, calls } = step;
  const isIt = isWatched(watched, command);
  const isEvicted =
    command.kind === "open" && s.table.size >= maxSessions && s.table.oldest === watched.client;
  const staysOpen = isClosed(s.table, watched.client) || !isClosed(n.table, watched.client);
  return {
    takesEffectAtMostOnce: watched.runs <= 1,
    getsItsFirstResponse:
      !isIt ||
      response.kind === "refused" ||
      (response.kind === "answered" &&
        watched.runs === 1 &&
        isSame(response.response, watched.response)),
    keepsItsEffect: isSame(n.machine, step.inner),
    refusalRunsNothing: response.kind === "answered" || calls === 0 || step.isStateless,
    refusalIsTrue: !isIt || response.kind !== "refused" || isReason(s, watched, response.reason),
    malformedIsRefused: command.kind !== "malformed" || response.kind === "refused",
    numberIsNew:
      command.kind !== "open" ||
      (response.kind === "opened" && response.client > s.opened && response.client === n.opened),
    opensItsSession: command.kind !== "open" || !isClosed(n.table, n.opened),
    onlyOpeningCounts: command.kind === "open" || n.opened === s.opened,
    closesOnlyForRoom: command.kind !== "open" || isEvicted || staysOpen,
    onlyOpeningCloses: command.kind === "open" || staysOpen,
  };
}

function isReason(
  { opened, table }: PlainSessions,
  watched: WatchedCommand,
  reason: string,
): boolean {
  const { client, sequence, runs } = watched;
  if (reason === "unknown-session") return client > opened && runs === 0;
  if (reason === "expired") return isClosed(table, client);
  const isLatest = each(contentOf(table), (it) => it.client !== client || it.sequence <= sequence);
  return reason === "stale" && (!isLatest || (runs === 1 && !watched.isStorable));
}

export interface Declared {
  readonly initial: unknown;
  readonly isImmutable?: boolean | undefined;
  readonly version?: number | undefined;
}

/**
 * Whether the wrapped machine `outer` declares sessions, and keeps the initial state, `isImmutable`
 * and `version` of the machine `inner`.
 */
export function declaresTheSame(
  inner: Declared,
  outer: Declared & { readonly hasSessions?: unknown },
): boolean {
  const { machine } = outer.initial as PlainSessions;
  return (
    isSame(machine, inner.initial) &&
    outer.isImmutable === inner.isImmutable &&
    outer.hasSessions === true &&
    outer.version === inner.version
  );
}

/** A backup lacks what came after it, so no session of the old cluster may go on. */
export function restoreRules(
  s: PlainSessions,
  floor: number,
  inner: unknown,
  n: PlainSessions,
): Clauses {
  return {
    closesAllSessions: contentOf(n.table).length === 0,
    skipsTheOldNumbers: n.opened > s.opened && n.opened >= floor,
    keepsTheMachine: isSame(n.machine, inner),
  };
}

/** The arguments of an `afterRestore`. */
interface Restoration {
  readonly state: unknown;
  readonly floor: number;
  readonly index: number | undefined;
}

/** The `afterRestore` of the machine inside is called at most once, with unchanged arguments. */
export function restoresItsMachine(
  asked: Restoration,
  made: Restoration,
  earlierCalls: number,
): boolean {
  const hasItsNumbers = made.floor === asked.floor && made.index === asked.index;
  return isSame(made.state, asked.state) && hasItsNumbers && earlierCalls === 0;
}

/** What `readSessions` demands of the state in a snapshot. A test compares the two. */
export function isRestorable(maxSessions: number, state: PlainSessions): boolean {
  return hasItsSize(maxSessions, state) && hasValidSessions(state) && knowsItsOldest(state.table);
}

function hasItsSize(maxSessions: number, { opened, skipped = 0, table }: PlainSessions): boolean {
  return (
    skipped >= 0 && opened >= skipped && table.size === Math.min(opened - skipped, maxSessions)
  );
}

function hasValidSessions({ opened, skipped = 0, table }: PlainSessions): boolean {
  return each(
    contentOf(table),
    ({ client, sequence, response }) =>
      skipped < client &&
      client <= opened &&
      (sequence > 0 || (sequence === 0 && isNull(response))),
  );
}

function knowsItsOldest(table: PlainTable): boolean {
  const sessions = contentOf(table);
  return table.size === 0 || (sessions.length > 0 && table.oldest === at(sessions, 0).client);
}

/**
 * A restorable state stays restorable. No other goal may assume `isRestorable`: `storedSessions`
 * passes only a part of a table, so that goal would not cover it.
 */
export function staysRestorable(maxSessions: number, s: PlainSessions, n: PlainSessions): Clauses {
  const was = isRestorable(maxSessions, s);
  return {
    keepsItsSize: !was || hasItsSize(maxSessions, n),
    keepsValidSessions: !was || hasValidSessions(n),
    keepsItsOldest: !was || knowsItsOldest(n.table),
  };
}

/** For each call of the `check` of the machine inside: it gets the client's own command. */
export function asksItsMachine(command: SessionCommand, asked: string): boolean {
  return command.kind === "command" && asked === command.command;
}

export function refusesAsItsMachine(
  command: SessionCommand,
  inner: string | null,
  outer: string | null,
): boolean {
  return outer === (command.kind === "command" ? inner : null);
}

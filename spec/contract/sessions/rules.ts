/** What each call of `state-machine/sessions.ts` must do, in any state. */
import type { SessionCommand } from "../../../state-machine/session-command.ts";
import type { SessionResponse } from "../../../state-machine/sessions.ts";
import { at, some } from "../../statement/logic.ts";
import { contentOf, isSame } from "../lemmas/identity.ts";
import { type Clauses, each } from "../terms.ts";
import type { PlainTable } from "./plain-table.ts";

export interface PlainSessions {
  readonly machine: unknown;
  readonly opened: number;
  readonly skipped?: number;
  readonly table: PlainTable;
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

/** The rules for one call of the `apply` of sessions. `client` is any client. */
export function commandRules(step: SessionStep, client: number): Clauses {
  const { maxSessions, s, command, n, response, calls } = step;
  const isEvicted = s.table.size >= maxSessions && s.table.oldest === client;
  const staysOpen = isClosed(s.table, client) || !isClosed(n.table, client);
  return {
    runsOnlyWhatIsNew: calls === 0 || (calls === 1 && isNew(s.table, command)),
    keepsItsEffect: isSame(n.machine, step.inner),
    refusalRunsNothing: response.kind === "answered" || calls === 0 || step.isStateless,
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

/** Whether the command has an open session, whose latest command has a lower number. */
function isNew(table: PlainTable, command: SessionCommand): boolean {
  if (command.kind !== "command") return false;
  return !each(
    contentOf(table),
    (it) => it.client !== command.client || it.sequence >= command.sequence,
  );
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

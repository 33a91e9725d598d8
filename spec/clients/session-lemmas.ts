/** `withSessions` keeps its contract. An observer stands in the place of the machine inside. */
import { type Json, keptResponse } from "../../state-machine/json.ts";
import { parseSessionCommand } from "../../state-machine/session-command.ts";
import {
  type SessionOptions,
  type SessionResponse,
  withSessions,
} from "../../state-machine/sessions.ts";
import type { Applied, StateMachine } from "../../state-machine/state-machine.ts";
import type { Clauses } from "../contract/terms.ts";
import {
  type Application,
  atMostOnce,
  type Declared,
  declaresTheSame,
  hasNotRun,
  isWatched,
  type PlainSessions,
  passesItOn,
  restoreRules,
  restoresItsMachine,
  type SessionStep,
  sessionInvariant,
  type WatchedCommand,
} from "./session-rules.ts";
import { given, reach, show } from "./words.ts";

type Inner = StateMachine<unknown, Json>;
type Outer = Required<StateMachine<PlainSessions, SessionResponse<unknown>>>;

/** Any machine, and the options of its sessions. */
export interface Setup {
  readonly declared: Declared;
  readonly hasCheck: boolean;
  readonly hasAfterRestore: boolean;
  readonly options: SessionOptions;
}

function mustNotRun(): never {
  throw new Error("sessions call this function of the machine inside");
}

function around(setup: Setup, apply: Inner["apply"], afterRestore: Inner["afterRestore"]): Outer {
  const machine = {
    ...setup.declared,
    apply,
    check: setup.hasCheck ? mustNotRun : undefined,
    afterRestore: setup.hasAfterRestore ? afterRestore : undefined,
  };
  // The prover and its replays put `plain-table.ts` in the place of the table.
  return withSessions(machine as unknown as Inner, setup.options) as unknown as Outer;
}

export function begins(setup: Setup, watched: WatchedCommand): PlainSessions {
  given(hasNotRun, watched);
  const sessions = around(setup, mustNotRun, mustNotRun);
  show(declaresTheSame, setup.declared, sessions);
  show(sessionInvariant, sessions.initial, watched);
  return sessions.initial;
}

/** `result` is what the machine inside returns, if it is called. */
export function applies(
  setup: Setup,
  s: PlainSessions,
  before: WatchedCommand,
  entry: Omit<Application, "state">,
  result: Applied<unknown, Json>,
): PlainSessions {
  given(sessionInvariant, s, before);
  const command = parseSessionCommand(entry.command);
  let calls = 0;
  const observed: Inner["apply"] = (state, text, index, version) => {
    show(
      passesItOn,
      command,
      { ...entry, state: s.machine },
      { state, command: text, index, version },
    );
    calls += 1;
    return result;
  };
  const sessions = around(setup, observed, mustNotRun);
  const { state: n, response } = sessions.apply(s, entry.command, entry.index, entry.version);

  const kept = keptResponse(result.response, setup.declared.isImmutable === true);
  const hasRun = isWatched(before, command) && calls > 0;
  const watched = hasRun ? { ...before, runs: before.runs + calls, response: kept } : before;
  const inner = calls > 0 ? result.state : s.machine;
  const step = { maxSessions: setup.options.maxSessions, s, command, n, response, calls, inner };
  show(atMostOnce, step, watched);
  show(sessionInvariant, n, watched);
  reach(situations, step, watched);
  return n;
}

function situations({ command, response, calls }: SessionStep, watched: WatchedCommand): Clauses {
  const isRetry = isWatched(watched, command) && watched.runs === 1 && calls === 0;
  return {
    opened: response.kind === "opened",
    first: isWatched(watched, command) && calls === 1,
    retry: isRetry && response.kind === "answered",
    refusal: isRetry && response.kind === "refused",
  };
}

/** `result` is what the `afterRestore` of the machine inside returns, if it has one. */
export function restores(
  setup: Setup,
  s: PlainSessions,
  watched: WatchedCommand,
  floor: number,
  index: number | undefined,
  result: unknown,
): PlainSessions {
  given(sessionInvariant, s, watched);
  const observed: Inner["afterRestore"] = (state, told) => {
    show(restoresItsMachine, s, floor, state, told);
    return result;
  };
  const n = around(setup, mustNotRun, observed).afterRestore(s, floor, index);
  show(restoreRules, s, floor, setup.hasAfterRestore ? result : s.machine, n);
  show(sessionInvariant, n, watched);
  return n;
}

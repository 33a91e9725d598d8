/** `withSessions` keeps its contract. An observer stands in the place of the machine inside. */
import { type Json, lacksState } from "../../../state-machine/json.ts";
import { parseSessionCommand } from "../../../state-machine/session-command.ts";
import {
  type SessionOptions,
  type SessionResponse,
  withSessions,
} from "../../../state-machine/sessions.ts";
import type { Applied, StateMachine } from "../../../state-machine/state-machine.ts";
import { reach, show, showAtThrow } from "../lemmas/words.ts";
import type { Clauses } from "../terms.ts";
import {
  type Application,
  asksItsMachine,
  commandRules,
  type Declared,
  declaresTheSame,
  type PlainSessions,
  passesItOn,
  refusesAsItsMachine,
  restoreRules,
  restoresItsMachine,
  type SessionStep,
} from "./rules.ts";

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

function around(setup: Setup, observers: Partial<Inner>): Outer {
  const { apply = mustNotRun, check = mustNotRun, afterRestore = mustNotRun } = observers;
  const machine = {
    ...setup.declared,
    apply,
    check: setup.hasCheck ? check : undefined,
    afterRestore: setup.hasAfterRestore ? afterRestore : undefined,
  };
  return sessionsOf(machine as unknown as Inner, setup.options);
}

/** The prover watches this call, and puts `plain-table.ts` in the place of the table. */
export function sessionsOf(machine: Inner, options: SessionOptions): Outer {
  return withSessions(machine, options) as unknown as Outer;
}

/** Whether `maxSessions` is invalid: the only reason for which `withSessions` may throw here. */
function hasNoRoom({ maxSessions }: SessionOptions): boolean {
  return !Number.isSafeInteger(maxSessions) || maxSessions < 1;
}

export function begins(setup: Setup): PlainSessions {
  showAtThrow(hasNoRoom, setup.options);
  const sessions = around(setup, {});
  show(declaresTheSame, setup.declared, sessions);
  return sessions.initial;
}

/** `result` is what the machine inside returns, if it is called. */
export function applies(
  setup: Setup,
  s: PlainSessions,
  client: number,
  entry: Omit<Application, "state">,
  result: Applied<unknown, Json>,
): PlainSessions {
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
  const sessions = around(setup, { apply: observed });
  const { state: n, response } = sessions.apply(s, entry.command, entry.index, entry.version);

  const isStateless = calls > 0 && lacksState(result, s.machine);
  const inner = calls > 0 && !isStateless ? result.state : s.machine;
  const { maxSessions } = setup.options;
  const step = { maxSessions, s, command, n, response, calls, inner, isStateless };
  show(commandRules, step, client);
  reach(situations, step);
  return n;
}

function situations({ command, response, calls }: SessionStep): Clauses {
  return {
    opened: response.kind === "opened",
    first: calls === 1,
    retry: calls === 0 && response.kind === "answered",
    refusal: command.kind === "command" && response.kind === "refused",
  };
}

/** `result` is what the `check` of the machine inside returns, if it has one. */
export function checks(setup: Setup, text: string, result: string | null): string | null {
  const command = parseSessionCommand(text);
  const observed = (asked: string): string | null => {
    show(asksItsMachine, command, asked);
    return result;
  };
  const { check }: Partial<Outer> = around(setup, { check: observed });
  const answer = check ? check(text) : null;
  show(refusesAsItsMachine, command, setup.hasCheck ? result : null, answer);
  return answer;
}

/** `result` is what the `afterRestore` of the machine inside returns, if it has one. */
export function restores(
  setup: Setup,
  s: PlainSessions,
  floor: number,
  index: number | undefined,
  result: unknown,
): PlainSessions {
  let calls = 0;
  const observed: Inner["afterRestore"] = (state, toldFloor, toldIndex) => {
    const made = { state, floor: toldFloor, index: toldIndex };
    show(restoresItsMachine, { state: s.machine, floor, index }, made, calls);
    calls += 1;
    return result;
  };
  const n = around(setup, { afterRestore: observed }).afterRestore(s, floor, index);
  show(restoreRules, s, floor, setup.hasAfterRestore ? result : s.machine, n);
  return n;
}

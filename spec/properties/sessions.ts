/**
 * Exactly-once, of a sequence of committed commands. Thesis §6.3: commands take effect "exactly
 * once according to their first appearance in the Raft log".
 */
import {
  type Json,
  openSession,
  parseSessionCommand,
  type SessionResponse,
  type Sessions,
  type StateMachine,
  withSessions,
} from "../../state-machine/index.ts";
import { invariant } from "./property.ts";

/** The session layer under test. */
export interface ExactlyOnceOptions {
  /** Most sessions open at a time; 2 unless given. */
  readonly maxSessions?: number;
  /** The session layer under test. Default: `withSessions`. */
  readonly wrap?: typeof withSessions;
}

/** Records each command that takes effect, and answers with their number. */
const recorder: StateMachine<readonly string[], number> = {
  initial: [],
  apply: (taken, command) => ({ state: [...taken, command], response: taken.length + 1 }),
  snapshot: JSON.stringify,
  restore: JSON.parse,
};

type Recording = StateMachine<Sessions<readonly string[]>, SessionResponse<number>>;

/** One command of the sequence, and its result. */
interface Outcome {
  readonly response: string;
  /** Commands that took effect by it. */
  readonly effects: readonly string[];
}

/**
 * The first violation of exactly-once in `commands`, the whole log from its first command on; or
 * null. Commands are counted from 0.
 *
 * - A command takes effect at most once: the first time that it is answered.
 * - Every retry gets that same answer, or is refused.
 * - A server that starts from any snapshot gives the same answers with the same effects.
 *
 * Pure. O(n^2) for n commands.
 */
export function exactlyOnceViolation(
  commands: readonly string[],
  { maxSessions = 2, wrap = withSessions }: ExactlyOnceOptions = {},
): string | null {
  const machine = wrap(recorder, { maxSessions });
  let state = machine.initial;
  const states = [state];
  const outcomes: Outcome[] = [];
  const answers = new Map<string, Json>();
  for (const [i, command] of commands.entries()) {
    const next = machine.apply(state, command, i + 1);
    const effects = effectsOf(state, next.state);
    const violation = effectViolation(command, next.response, effects, answers);
    if (violation !== null) return `command ${i} ${JSON.stringify(command)}: ${violation}`;
    outcomes.push({ response: JSON.stringify(next.response), effects });
    states.push(next.state);
    state = next.state;
  }
  return firstNonNull(states, (it, cut) => restoreViolation(machine, it, commands, outcomes, cut));
}

function firstNonNull<T>(
  items: readonly T[],
  of: (item: T, at: number) => string | null,
): string | null {
  for (const [at, item] of items.entries()) {
    const found = of(item, at);
    if (found !== null) return found;
  }
  return null;
}

type State = Sessions<readonly string[]>;

function effectsOf(before: State, after: State): readonly string[] {
  return after.machine.slice(before.machine.length);
}

/** The violation in one command's outcome, or null. Records its answer in `answers`. */
function effectViolation(
  text: string,
  response: SessionResponse<number>,
  effects: readonly string[],
  answers: Map<string, Json>,
): string | null {
  const parsed = parseSessionCommand(text);
  if (parsed.kind !== "command" || response.kind !== "answered") {
    return effects.length === 0 ? null : `it takes effect, and is ${response.kind}`;
  }
  const { client, sequence, command } = parsed;
  const key = `${client} ${sequence}`;
  const earlier = answers.get(key);
  if (earlier === undefined) {
    answers.set(key, response.response);
    const isOnce = effects.length === 1 && effects[0] === command;
    return isOnce ? null : `answered for the first time, it takes effect ${effects.length} times`;
  }
  if (effects.length > 0) return "it takes effect again";
  if (earlier === response.response) return null;
  return `answered with ${response.response}, and with ${earlier} before`;
}

/** The violation, if any, on a server that restores the snapshot taken after `cut` commands. */
function restoreViolation(
  machine: Recording,
  taken: State,
  commands: readonly string[],
  outcomes: readonly Outcome[],
  cut: number,
): string | null {
  let state: State;
  try {
    state = machine.restore(machine.snapshot(taken));
  } catch (error) {
    return `the snapshot after ${cut} is not restored: ${String(error)}`;
  }
  for (const [i, { response, effects }] of outcomes.entries()) {
    if (i < cut) continue;
    const next = machine.apply(state, commands[i] as string, i + 1);
    const here = JSON.stringify(next.response);
    const place = `command ${i} ${JSON.stringify(commands[i])}, from the snapshot after ${cut}`;
    if (here !== response) return `${place}: answered with ${here}, not ${response}`;
    const count = effectsOf(state, next.state).length;
    if (count !== effects.length) return `${place}: ${count} effects, not ${effects.length}`;
    state = next.state;
  }
  return null;
}

/** Clients open sessions, send commands and retry them, across changes of leaders. */
export const exactlyOnce = invariant(
  "history",
  "Exactly Once",
  "A client's command takes effect at most once, and every replica answers it alike, from a " +
    "snapshot or from the log (thesis §6.3).",
  (fail, { committed }, wrap = withSessions) => {
    const commands = committed.flatMap(({ entry: { payload } }) =>
      payload.kind === "command" ? [payload.command] : [],
    );
    const wrong = commands.includes(openSession) ? exactlyOnceViolation(commands, { wrap }) : null;
    return wrong === null || fail`Of the committed commands, ${wrong}`;
  },
);

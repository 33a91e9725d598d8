/**
 * A task board for a group of agents, any of which may crash at any time. A task is claimed by one
 * agent, taken over when that agent is silent, and finished once. Its result survives.
 */
import { continuedAbove, type TextMachineOptions } from "quorate/state-machine";

export interface Task {
  readonly name: string;
  readonly state: "open" | "claimed" | "finished";
  /** The agent that claimed it last. */
  readonly agent: string | null;
  /** A fencing token. Each agent shows its own, so the board refuses one that lost the task. */
  readonly claim: number;
  /** When that agent was last heard from, in the time of the board. */
  readonly heardAt: number;
  readonly result: string | null;
}

export interface Board {
  readonly tasks: readonly Task[];
  /** The time of the board in milliseconds. It starts at 0 and never goes back. */
  readonly time: number;
  /** What the clock showed at the last command. */
  readonly clock: number;
  /** After the restore of a backup, new claims are above this: agents may hold lower ones. */
  readonly claimFloor?: number;
}

/** The requests of agents. They are idempotent, so an agent retries if no answer comes. */
export type Request =
  | { readonly kind: "add"; readonly task: string }
  | { readonly kind: "claim"; readonly agent: string }
  | { readonly kind: "working"; readonly task: string; readonly claim: number }
  | {
      readonly kind: "finish";
      readonly task: string;
      readonly claim: number;
      readonly result: string;
    };

/**
 * A request, and what the clock of the leader shows. `apply` must not look at a clock, because each
 * server applies the command at another time.
 */
export type Command = Request & { readonly now: number };

/** The task as it is now, or why the request was refused. */
export type Answer = { readonly task: Task } | { readonly refused: "no task" | "not yours" };

/** An agent that is silent for so many milliseconds loses its task. */
const CLAIM_TIMEOUT = 2000;
/** More than this does not pass between two commands: the board was down, and no agent silent. */
const LONGEST_PAUSE = 500;

/** The task that the agent should work at. */
function taskFor({ tasks, time }: Board, agent: string): Task | undefined {
  const claimed = tasks.filter(({ state }) => state === "claimed");
  return (
    // After a restart, or if it got no answer, an agent goes on with its task.
    claimed.find((task) => task.agent === agent) ??
    claimed.find(({ heardAt }) => time - heardAt >= CLAIM_TIMEOUT) ??
    tasks.find(({ state }) => state === "open")
  );
}

function answer(board: Board, request: Request): Answer {
  const heardAt = board.time;
  if (request.kind === "claim") {
    const { agent } = request;
    const task = taskFor(board, agent);
    if (task === undefined) return { refused: "no task" };
    const isOwn = task.state === "claimed" && task.agent === agent;
    const claim = isOwn ? task.claim : Math.max(task.claim, board.claimFloor ?? 0) + 1;
    return { task: { ...task, state: "claimed", agent, claim, heardAt } };
  }
  const task = board.tasks.find(({ name }) => name === request.task);
  if (request.kind === "add") {
    const empty = { state: "open", agent: null, claim: 0, heardAt, result: null } as const;
    return { task: task ?? { name: request.task, ...empty } };
  }
  if (task === undefined) return { refused: "no task" };
  if (task.state === "open" || task.claim !== request.claim) return { refused: "not yours" };
  if (task.state === "finished") return { task };
  if (request.kind === "working") return { task: { ...task, heardAt } };
  return { task: { ...task, state: "finished", result: request.result } };
}

function apply(before: Board, command: Command): { state: Board; response: Answer } {
  const passed = Math.min(Math.max(command.now - before.clock, 0), LONGEST_PAUSE);
  const board = { ...before, time: before.time + passed, clock: command.now };
  const response = answer(board, command);
  if ("refused" in response) return { state: board, response };
  const { task } = response;
  const isNew = !board.tasks.some(({ name }) => name === task.name);
  const tasks = isNew
    ? [...board.tasks, task]
    : board.tasks.map((it) => (it.name === task.name ? task : it));
  return { state: { ...board, tasks }, response };
}

export const taskBoard: TextMachineOptions<Board, Answer> = {
  initial: { tasks: [], time: 0, clock: 0 },
  // Only `agent.ts` makes commands. A service for others would check them here.
  apply: (board, text) => apply(board, JSON.parse(text) as Command),
  afterRestore: (board, floor) => ({
    ...board,
    claimFloor: continuedAbove(board.claimFloor ?? 0, floor),
  }),
};

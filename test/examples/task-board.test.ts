/** The task board alone. */
import { describe, expect, it } from "vitest";
import {
  type Answer,
  type Board,
  type Request,
  taskBoard,
} from "../../examples/task-board/board.ts";

/** The board after requests at these times, and its last answer. */
function after(
  ...requests: readonly (readonly [now: number, Request])[]
): Board & { answer: Answer } {
  let board = taskBoard.initial;
  let answer: Answer = { refused: "no task" };
  for (const [at, [now, request]] of requests.entries()) {
    const text = JSON.stringify({ ...request, now });
    ({ state: board, response: answer } = taskBoard.apply(board, text, at + 1));
  }
  return { ...board, answer };
}

const add = { kind: "add", task: "a" } as const;
const claim = (agent: string) => ({ kind: "claim", agent }) as const;
const working = { kind: "working", task: "a", claim: 1 } as const;
const finish = (claim: number, result: string) =>
  ({ kind: "finish", task: "a", claim, result }) as const;

/** Others talk to the board meanwhile: its time goes on. */
const talk = [500, 1000, 1500, 2000].map((now) => [now, { kind: "add", task: "b" }] as const);

describe("a task of the board", () => {
  it("is claimed by one agent, which keeps it when it asks again", () => {
    expect(after([0, add], [0, claim("ann")], [0, claim("bob")]).answer).toEqual({
      refused: "no task",
    });
    const again = after([0, add], [0, claim("ann")], [0, claim("ann")]);
    expect(again.answer).toMatchObject({ task: { agent: "ann", claim: 1 } });
  });

  it("is taken over after two seconds of silence, and not before", () => {
    const silent = after([0, add], [0, claim("ann")], ...talk, [2000, claim("bob")]);
    expect(silent.answer).toMatchObject({ task: { name: "a", agent: "bob", claim: 2 } });
    const alive = after(
      [0, add],
      [0, claim("ann")],
      ...talk,
      [2000, working],
      [3999, claim("bob")],
    );
    expect(alive.answer).toMatchObject({ task: { name: "b" } });
  });

  it("stays with its agent if the board itself was down, or a clock jumps", () => {
    const down = after([0, add], [0, claim("ann")], [90_000, claim("bob")], [5, claim("bob")]);
    expect(down.answer).toEqual({ refused: "no task" });
  });

  it("is finished once, by the agent that has it", () => {
    const start = [[0, add], [0, claim("ann")], ...talk, [2000, claim("bob")]] as const;
    expect(after(...start, [2000, finish(1, "by ann")]).answer).toEqual({ refused: "not yours" });
    const done = after(...start, [2000, finish(2, "by bob")], [2000, finish(2, "again")]);
    expect(done.answer).toMatchObject({ task: { state: "finished", result: "by bob" } });
    expect(after([0, add], [0, finish(0, "by nobody")]).answer).toEqual({ refused: "not yours" });
  });
});

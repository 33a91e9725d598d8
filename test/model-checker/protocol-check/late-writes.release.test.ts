/** One write to frozen data that throws nothing, after the calls that are all repeated. */
import { expect, test } from "vitest";
import { checkProtocol, type Protocol } from "../../../model-checker/index.ts";

const LATE = 2100;

function caughtWrite(marks: number[]): void {
  try {
    marks.push(1);
  } catch {
    // A handler that survives every error.
  }
}

test.each<[string, (marks: number[]) => unknown]>([
  ["step", caughtWrite],
  ["holds", (marks) => Reflect.set(marks, 0, 1)],
])("a late write in %s takes effect", async (writer, write) => {
  const protocol: Protocol<{ n: number; marks: number[] }, never> = {
    processes: { a: { n: 0, marks: [] } },
    inputs: (_name, { n }) => (n < LATE ? ["go"] : []),
    step(_name, { n, marks }) {
      if (writer === "step" && n + 1 === LATE) write(marks);
      return { next: { n: n + 1, marks } };
    },
    always: {
      unmarked: {
        over: "process",
        holds({ n, marks }) {
          if (writer === "holds" && n === LATE) write(marks);
          return marks.length === 0;
        },
      },
    },
  };
  expect((await checkProtocol(protocol)).violation?.steps.length).toBe(LATE);
});

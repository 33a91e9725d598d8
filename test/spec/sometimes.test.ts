/** No `sometimes` property holds trivially; schedules show that each is reachable. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parseTrace, replay, type Trace } from "../../model-checker/index.ts";
import { reachedBy } from "../../model-checker/raft/model/evaluate.ts";
import { sometimes } from "../../spec/index.ts";
import { server } from "../kernel/build.ts";
import { bareStep, viewOf } from "./build.ts";

describe("sometimes", () => {
  it.each(sometimes.map((property) => [property.name, property] as const))(
    "%s is not reached while nothing happens",
    (_, property) => {
      const idle = server();
      const isReached =
        property.over === "step"
          ? property.reached(bareStep(idle, {}))
          : property.reached(viewOf(idle));
      expect(isReached).toBe(false);
    },
  );

  it("can be evaluated for a leader whose joint configuration is in its snapshot", () => {
    const file = new URL("compacted-joint-configuration.trace", import.meta.url);
    const { ok, steps } = replay(parseTrace(readFileSync(file, "utf8")) as Trace);
    expect(ok).toBe(true);
    const reached = steps.flatMap(({ before, action, outcome }) =>
      reachedBy(before, action, outcome),
    );
    expect(reached).toContain("joint configuration committed");
  });

  it("has names that differ", () => {
    expect(new Set(sometimes.map(({ name }) => name)).size).toBe(sometimes.length);
  });
});

/** `explore` on models small enough to count by hand. */
import { describe, expect, it } from "vitest";
import { explore, type Model } from "../../../model-checker/index.ts";

/** A knight's walk on a clock: from each hour one forward, or three back. */
const clock: Model<{ readonly hour: number }> = {
  initial: [{ hour: 0 }],
  *steps({ hour }) {
    yield ["forward", { hour: (hour + 1) % 12 }];
    yield ["back", { hour: (hour + 9) % 12 }];
  },
  violation: () => null,
};

describe("explore", () => {
  it("visits every state once, and each step", () => {
    const { verdict, distinct, generated, depth } = explore(clock);
    expect([verdict, distinct, generated, depth]).toEqual(["exhausted", 12, 25, 5]);
  });

  it("returns a shortest counterexample, with its states", () => {
    const violation = ({ hour }: { hour: number }) => (hour === 7 ? "seven" : null);
    expect(explore({ ...clock, violation }).violation).toEqual({
      property: "seven",
      steps: [
        { action: "forward", state: { hour: 1 } },
        { action: "back", state: { hour: 10 } },
        { action: "back", state: { hour: 7 } },
      ],
    });
  });

  it("finds a bad step into a state that was seen before", () => {
    const violation = (to: { hour: number }, from: { hour: number } | null) =>
      from?.hour === 11 && to.hour === 0 ? "midnight" : null;
    expect(explore({ ...clock, violation }).violation?.property).toBe("midnight");
  });

  it("names the `sometimes` properties that were not reached", () => {
    const sometimes = {
      "it is noon": ({ hour }: { hour: number }) => hour === 0,
      "it strikes thirteen": ({ hour }: { hour: number }) => hour === 13,
    };
    expect(explore({ ...clock, sometimes }).unreached).toEqual(["it strikes thirteen"]);
  });

  it("stops at a limit and says so", () => {
    expect(explore(clock, 5)).toMatchObject({ verdict: "limit", distinct: 5 });
  });

  it("refuses states that it could not tell apart, unless the model encodes them", () => {
    const sets: Model<ReadonlySet<number>> = {
      initial: [new Set([1]), new Set([2])],
      steps: (set) => [["stay", set]],
      violation: () => null,
    };
    expect(() => explore(sets)).toThrow("expected plain data, found a Set");
    expect(explore({ ...sets, encode: (set) => [...set].join() }).distinct).toBe(2);
  });
});

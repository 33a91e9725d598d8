/** The proof knows only integers, lists without holes, and records with all their fields. */
import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import * as kernel from "quorate/kernel";
import * as machines from "quorate/state-machine";
import { describe, expect, it } from "vitest";
import {
  acknowledgedBy,
  appliedBy,
  cluster,
  command,
  happens,
  ignoredFor,
  leaderOf,
  message,
} from "../build.ts";
import { ALL_EVENTS, CALLS, type Call, isRefusal, WITHOUT_PLACES } from "./calls.ts";
import { config, durable, EVENTS, STATES, snapshot } from "./samples.ts";
import { EDGES, numberChanges, type Variant, withGap, withNumber } from "./variants.ts";

type Args = readonly unknown[];

const THROWS = "throws";

function outcomeOf({ run }: Call, args: Args): unknown {
  try {
    return run(args);
  } catch {
    return THROWS;
  }
}

/** The variants that are not refused, and change the result. */
function harmful(variantsOf: (args: Args) => Variant<Args>[]): string[] {
  return CALLS.flatMap((call) => {
    const valid = call.run(call.args);
    const isHarmful = ({ value }: Variant<Args>): boolean => {
      const outcome = outcomeOf(call, value);
      if (outcome === THROWS) return !call.mayThrow(value);
      return !isDeepStrictEqual(outcome, valid) && !call.isHarmless(outcome, value);
    };
    return variantsOf(call.args)
      .filter(isHarmful)
      .map(({ place }) => `${call.title}: ${place}`);
  });
}

describe("every function of the kernel", () => {
  it("has a sample call", () => {
    const sampled = CALLS.map(({ exported }) => exported);
    const known = [
      ...sampled,
      ...WITHOUT_PLACES,
      kernel.InvariantError,
      ...Object.values(machines),
    ];
    const missing = Object.entries(kernel).filter(
      ([, it]) => typeof it === "function" && !known.includes(it),
    );
    expect(missing.map(([name]) => name)).toEqual([]);
  });

  it("accepts its samples, each event in some state", () => {
    const isVoid = (event: kernel.Event): boolean =>
      Object.values(STATES).every((state) => isRefusal(state, kernel.step(config, state, event)));
    expect(ALL_EVENTS.filter(isVoid)).toEqual([]);
    expect(CALLS.filter(({ run, args }) => run(args) === "refused")).toEqual([]);
  });

  it("refuses a hole or an absent field at any place, or changes nothing", () => {
    expect(harmful(withGap)).toEqual([]);
  });

  it("refuses a number that is no safe integer at any place, or changes nothing", async () => {
    const property = fc.property(numberChanges, (change) => {
      expect(harmful((args) => withNumber(args, change))).toEqual([]);
    });
    await fc.assert(property, { examples: EDGES.map((it) => [it]), numRuns: EDGES.length + 12 });
  });

  it("takes -0 for 0 at any place", () => {
    for (const call of CALLS) {
      const outcomes = (to: number): string[] =>
        withNumber(call.args, { to }).map(({ value }) => JSON.stringify(outcomeOf(call, value)));
      expect(outcomes(-0), call.title).toEqual(outcomes(0));
    }
  });
});

describe("a hole that hides a repeated voter", () => {
  const voters = ["n1"].concat(Array(1), "n1");

  it("is refused in a forced change, where n1 alone would be a quorum", () => {
    const leader = acknowledgedBy(leaderOf(3), ["n2", "n3"]);
    const { state, effects } = happens(leader, { ...EVENTS["propose-configuration"], voters });
    expect(effects).toMatchObject([{ kind: "reject", reason: "malformed" }]);
    expect(state).toEqual(leader);
  });

  it("is refused at the start", () => {
    const stored = kernel.initialDurable(cluster(3, { voters }));
    expect(() => kernel.recover(config, stored)).toThrow(
      "voters holds something that is not a name",
    );
  });
});

it.each([3.5, NaN])("a write up to %d is ignored, and each entry is applied once", (lastIndex) => {
  const first = happens(STATES["leader that writes"]!, { ...EVENTS.persisted, lastIndex });
  const second = happens(first.state, { ...EVENTS.persisted, lastIndex: 4 });
  expect([...appliedBy(first), ...appliedBy(second)]).toEqual([1, 2, 3, 4]);
  expect(ignoredFor(first)).toEqual(["malformed"]);
});

it("entries whose indexes count up to 2^53 are refused, in a message and on a disk", () => {
  const [lastIndex, entries] = [2 ** 53 - 1, [command(2 ** 53, 1)]];
  const request = message("append-entries-request", {
    prevLogIndex: lastIndex,
    prevLogTerm: 1,
    entries,
  });
  expect(kernel.validateMessage(request)).not.toBeNull();
  const stored = { ...durable, snapshot: { ...snapshot, lastIndex }, entries };
  expect(kernel.validateDurable(stored)).not.toBeNull();
});

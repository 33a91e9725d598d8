import { describe, expect, it } from "vitest";
import { detailLines, judgeCheck, reportLines } from "../../../cli/check/report.ts";
import { duration, grouped, rounded } from "../../../cli/common/progress.ts";
import { progressLine } from "../../../cli/common/progress-line.ts";
import type { CheckResult } from "../../../model-checker/raft/check/result.ts";
import { defaultBounds } from "../../../model-checker/raft/model/bounds.ts";

const exhausted: CheckResult = {
  verdict: "exhausted",
  stoppedBy: null,
  distinct: 51_234_567,
  generated: 212_345_678,
  depth: 34,
  seconds: 61.2,
  kernelCalls: 21_843,
  localStates: 639,
  localTransitions: 12_345,
  expectedCollisions: 0.0000712,
  peakMemoryBytes: 1.5 * 2 ** 30,
  exact: false,
  symmetry: true,
  isReduced: false,
  bounds: defaultBounds,
  properties: [
    { name: "Election Safety", kind: "always", result: "holds" },
    { name: "Log Matching", kind: "always", result: "holds" },
    { name: "leader elected", kind: "sometimes", result: "reached" },
    { name: "vote split", kind: "sometimes", result: "reached" },
  ],
  unreached: [],
  conformance: null,
  progress: null,
  prefix: 0,
  selection: "all",
  witnesses: [],
  cutOff: null,
  trace: null,
};
const unreached: CheckResult = {
  ...exhausted,
  properties: exhausted.properties.map((property) =>
    property.name === "vote split" ? { ...property, result: "unreached" } : property,
  ),
  unreached: ["vote split"],
};
const violated: CheckResult = {
  ...exhausted,
  verdict: "violated",
  properties: exhausted.properties.map((property) =>
    property.name === "Log Matching" ? { ...property, result: "violated" } : property,
  ),
  trace: {
    bounds: defaultBounds,
    property: "Log Matching",
    schedule: ["timeout n1"],
  },
};
const style = {
  paint: (text: string) => text,
  verbose: false,
  screen: { width: 80, unicode: true },
};

describe("the verdict", () => {
  const stopped = (stoppedBy: CheckResult["stoppedBy"]): CheckResult => {
    return { ...unreached, verdict: "limit", stoppedBy };
  };
  const all = "every property holds in all 51,234,567 reachable states";
  const some = "every property holds in the 51,234,567 states visited so far";

  it.each([
    [exhausted, 0, `Verified: ${all}`],
    [unreached, 1, `Incomplete: ${all}, but 1 witness is unreached`],
    [violated, 1, "Violated: Log Matching, by 1 action"],
    [stopped("states"), 3, `Stopped at the limit of states (--max-states): ${some}`],
    [stopped("seconds"), 3, `Stopped at the limit of time (--max-seconds): ${some}`],
    [
      stopped("memory"),
      3,
      `Stopped at the limit of memory (--max-memory, or Node's heap): ${some}`,
    ],
    [stopped("interrupted"), 3, `Interrupted: ${some}`],
  ])("of a result is a sentence and an exit code (%#)", (result, code, sentence) => {
    expect(judgeCheck(result)).toMatchObject({ verdict: sentence, exitCode: code });
  });

  it("is no pass if the kernel has a bug", () => {
    expect(judgeCheck(exhausted, true).verdict).toBe(`Not caught: ${all}, in spite of the bug`);
  });
});

describe("the report", () => {
  const verbose = { ...style, verbose: true };

  it("has the verdict and the bounds, then what was checked", () => {
    const lines = [...reportLines(exhausted, style), "", ...detailLines(exhausted, style)];
    expect(lines.join("\n")).toMatchInlineSnapshot(`
      "Verified: every property holds in all 51,234,567 reachable states, within these bounds:
        3 servers, 2 terms, logs of 3 entries, 1 proposal
        unordered network where a message may never arrive, 4 messages in flight, no duplications
        equal messages in flight count as one
        1 crash, synchronous storage
        PreVote on, CheckQuorum on, heartbeats on, maxInFlight 1, maxEntriesPerMessage 2
        off: snapshots, membership changes, learners, reads, leases, leadership
          transfers, campaigns on request, batches, sessions, slow writes, duplicates,
          broken connections, limits on size, settings that differ by server
        never tried: invalid inputs, long commands, real durations

      No scope's witnesses were required: that needs its name, and no --from.

      Checked 2 properties, in 1 min 01 s. For all figures: --verbose"
    `);
  });

  it("says what else was checked", () => {
    const conformance = { ...figures, actionsExercised: [], actionsNeverExercised: [] };
    const progress = { demanded: 40_168, atRest: 658, visited: 128_170 };
    expect(detailLines({ ...exhausted, conformance, progress }, style)).toEqual([
      "Checked 2 properties, every step against tla/Raft.tla and possible progress from every " +
        "state, in 1 min 01 s. For all figures: --verbose",
    ]);
  });

  it("has every figure and every property with its rule if asked", () => {
    const titled = { name: "A Full Log Is Told", kind: "always", result: "holds" } as const;
    const progress = { demanded: 40_168, atRest: 658, visited: 128_170 };
    const result = {
      ...unreached,
      properties: [...unreached.properties, titled],
      progress,
      prefix: 3,
    };
    const lines = [...reportLines(result, verbose), "", ...detailLines(result, verbose)];
    expect(lines.join("\n")).toMatchSnapshot();
  });

  it("names what is violated, and says how far the check went", () => {
    expect(detailLines(violated, verbose)).toContain("  always: 1 of 2 violated: Log Matching");
    const limited: CheckResult = { ...exhausted, verdict: "limit", stoppedBy: "seconds" };
    expect(detailLines(limited, verbose)).toContain(
      "  always: all 2 hold as far as the check went",
    );
  });

  it("says of exact mode and of symmetry what they mean", () => {
    const result = { ...exhausted, exact: true, symmetry: false, seconds: 0 };
    const text = detailLines(result, verbose).join("\n");
    expect(text).toContain("(symmetry off)");
    expect(text).toContain("none: whole states are stored (--exact)");
  });
});

const figures = { transitions: 10, conforming: 10, stutters: 2 };

describe("figures", () => {
  it.each([
    [0, "0"],
    [999.4, "999"],
    [1000, "1K"],
    [837_123, "837K"],
    [999_600, "1M"],
    [2_345_678, "2.35M"],
    [1_280_000_000, "1.28B"],
  ])("round %d to %s", (count, text) => {
    expect(rounded(count)).toBe(text);
  });

  it.each([
    [0, "0.0 s"],
    [12.34, "12.3 s"],
    [61.4, "1 min 01 s"],
    [3599.9, "1 h 00 min"],
    [7260, "2 h 01 min"],
  ])("say %d seconds as %s", (seconds, text) => {
    expect(duration(seconds)).toBe(text);
  });

  it("group counts", () => {
    expect(grouped(51234567)).toBe("51,234,567");
  });

  it("make the line of progress", () => {
    const progress = { distinct: 1_200_000, generated: 5e6, depth: 17, queue: 300_000 };
    const line = progressLine({ ...progress, seconds: 2, memoryBytes: 2 ** 30 });
    expect(line).toBe("1,200,000 states  depth 17  600K/s  queue 300K  1 GiB  2.0 s");
    expect(progressLine({ ...progress, seconds: 0, memoryBytes: 0 })).toContain("  0/s  ");
    const waiting = progressLine({ ...progress, prepared: 4000, seconds: 2, memoryBytes: 2 ** 30 });
    expect(waiting).toBe("preparing: 4,000 local steps  1 GiB  2.0 s");
  });
});

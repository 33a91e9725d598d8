import { readFileSync } from "node:fs";
import { afterEach, describe, expect, it, vi } from "vitest";
import { onInterruption } from "../../../cli/common/interrupt.ts";
import { defaultBounds } from "../../../model-checker/raft/model/bounds.ts";
import { titleOf } from "../../../model-checker/raft/trace/render/titles.ts";
import { parseTrace } from "../../../model-checker/raft/trace/trace.ts";
import { file, quorate, quorateJson, refusalOf, refusalTable, reportOf, TERMINAL } from "../run.ts";

/** Bounds that are exhausted at once, and too small for most that is demanded. */
const TINY = "check smoke --terms 1 --log 1 --messages 2 --no-loss --window 1 --batch 2".split(" ");
/** Bounds that no test waits for. */
const HUGE = ["check", "--terms", "9", "--log", "9", "--messages", "20"];

describe("a check that ends", () => {
  it("says first what holds, within which bounds, and what is unreached", async () => {
    expect(await reportOf(TINY)).toMatchSnapshot();
  });

  it("prints one JSON object with --json, and nothing else", async () => {
    const { code, stdout, stderr } = await quorate([...TINY, "--json", "--exact", "--no-symmetry"]);
    expect(stderr).toBe("");
    expect(code).toBe(1);
    expect(JSON.parse(stdout)).toEqual({
      bug: null,
      selection: "all",
      witnesses: ["leader elected", "entry committed", "recovered with a log"],
      cutOff: { crashes: 76, heartbeats: 0, log: 0, messages: 84, terms: 0 },
      verdict: "exhausted",
      stoppedBy: null,
      distinct: expect.any(Number),
      generated: expect.any(Number),
      depth: expect.any(Number),
      seconds: expect.any(Number),
      kernelCalls: expect.any(Number),
      localStates: expect.any(Number),
      localTransitions: expect.any(Number),
      expectedCollisions: 0,
      peakMemoryBytes: expect.any(Number),
      exact: true,
      symmetry: false,
      isReduced: false,
      featuresOff: expect.arrayContaining(["snapshots", "membership changes", "reads"]),
      bounds: {
        ...defaultBounds,
        terms: 1,
        log: 1,
        proposals: 0,
        messages: 2,
        uncommitted: "unlimited",
        chars: "unlimited",
        pending: "unlimited",
      },
      unreached: expect.arrayContaining(["leader elected"]),
      properties: expect.arrayContaining([
        { name: "Election Safety", kind: "always", result: "holds" },
        { name: "leader elected", kind: "sometimes", result: "unreached" },
      ]),
      conformance: {
        transitions: expect.any(Number),
        conforming: expect.any(Number),
        stutters: expect.any(Number),
        actionsExercised: expect.arrayContaining(["PreVoteTimeout", "Crash"]),
        actionsNeverExercised: expect.arrayContaining(["Timeout", "ClientRequest"]),
      },
      prefix: 0,
      progress: null,
      trace: null,
    });
  });

  it("prints the verdict only with --quiet", async () => {
    expect(await reportOf([...TINY, "--quiet"])).toMatchSnapshot();
  });

  it("exits 3 at a limit", async () => {
    const result = await quorateJson([...HUGE, "--max-states", "100"]);
    expect(result).toMatchObject({ code: 3, verdict: "limit", stoppedBy: "states" });
  });

  it("paints the verdict only where colours are asked for", async () => {
    const plain = await quorate(TINY);
    const painted = await quorate(TINY, { env: { FORCE_COLOR: "1" } });
    expect(plain.stdout).not.toContain("\u001b");
    expect(painted.stdout.startsWith("\u001b[1m\u001b[31mIncomplete\u001b[39m\u001b[22m: ")).toBe(
      true,
    );
    const both = await quorate(TINY, { env: { FORCE_COLOR: "1", NO_COLOR: "1" } });
    expect(both.stdout).not.toContain("\u001b");
  });
});

describe("a check that is interrupted", () => {
  it.each([
    ["SIGINT", 130],
    ["SIGTERM", 143],
  ] as const)("says at %s what was covered and exits %i", async (signal, expected) => {
    const { code, stdout, stderr } = await quorate([...HUGE, "--json"], {
      preload: TERMINAL,
      signal,
    });
    const [before, first, ...rest] = stderr.split("\r\u001b[2K");
    expect([before, first]).toEqual(["", "starting"]);
    expect(rest.at(-1)).toBe("");
    expect(JSON.parse(stdout)).toMatchObject({ verdict: "limit", stoppedBy: "interrupted" });
    expect(code).toBe(expected);
  });
});

describe("onInterruption", () => {
  afterEach(() => void vi.useRealTimers());

  it("hears one signal, not its echo, and leaves the next its usual effect", () => {
    vi.useFakeTimers();
    const listeners = process.listenerCount("SIGINT") + process.listenerCount("SIGTERM");
    const interruption = onInterruption();
    expect(interruption.signal.aborted).toBe(false);
    expect(interruption.exitCode()).toBe(null);
    process.emit("SIGTERM", "SIGTERM");
    expect(interruption.signal.aborted).toBe(true);
    process.emit("SIGINT", "SIGINT");
    expect(interruption.exitCode()).toBe(143);
    vi.runAllTimers();
    expect(process.listenerCount("SIGINT") + process.listenerCount("SIGTERM")).toBe(listeners);
  });
});

describe("a check of a kernel with a bug", () => {
  it("prints the counterexample and saves the trace, and replay shows the same violation", async () => {
    const trace = file("violation.trace");
    expect(await reportOf(["check", "--bug", "vote-twice", "--trace", trace])).toMatchSnapshot();
    const text = readFileSync(trace, "utf8");
    expect(parseTrace(text)).toMatchObject({ property: "One Vote Per Term", bug: "vote-twice" });

    const again = await quorateJson(["replay", trace]);
    expect(again).toMatchObject({ code: 1, replayed: true, violation: "One Vote Per Term" });

    const repaired = file("repaired.trace", text.replace("bug vote-twice\n", ""));
    expect(await quorateJson(["replay", repaired])).toMatchObject({ code: 2, replayed: false });
  });

  it("prints the title of a property, and stores its name", async () => {
    const [trace, name] = [file("titled.trace"), "A Majority Of Each Half Elects"];
    const words = ["check", "--bug", "count-votes-twice", "--trace", trace];
    expect(await quorateJson(words)).toMatchObject({ code: 1, trace: { property: name } });
    expect(parseTrace(readFileSync(trace, "utf8"))).toMatchObject({ property: name });
    const { stdout } = await quorate(["replay", trace]);
    expect([stdout.includes(name), stdout.includes(titleOf(name))]).toEqual([false, true]);
  });

  it("prints it as JSON, within bounds of one's own", async () => {
    const words = ["check", "smoke", "--bug", "vote-twice", "--no-conform", "--json"];
    const { code, stdout } = await quorate(words);
    expect(code).toBe(1);
    const { verdict, bug, trace } = JSON.parse(stdout);
    expect({ verdict, bug }).toEqual({ verdict: "violated", bug: "vote-twice" });
    expect(trace).toMatchObject({ property: expect.any(String), bounds: { servers: 3 } });
    expect(trace.schedule[0]).toMatch(/^timeout n\d$/);
  });

  it("lists the bugs if none is named, and those alike if there is none of that name", async () => {
    const { code, stdout } = await quorate(["check", "--bug"]);
    expect(code).toBe(0);
    expect(stdout).toMatch(
      /^Elections\n {2}vote-before-durable {2,}a server sends its vote before/,
    );
    const listed = JSON.parse((await quorate(["check", "--bug", "--json"])).stdout);
    expect(listed).toContainEqual(expect.objectContaining({ name: "figure-8" }));
    const unknown = await quorate(["check", "--bug", "figure8"]);
    expect(unknown).toMatchObject({ code: 2, stdout: "" });
    expect(unknown.stderr).toContain('there is no bug "figure8"; did you mean one of these?');
    expect(unknown.stderr).toContain("\n  figure-8: ");
  });
});

describe("a check for progress", () => {
  it("says in how many states it was checked", async () => {
    expect((await quorateJson([...TINY, "--progress"])).progress).toEqual({
      demanded: expect.any(Number),
      atRest: expect.any(Number),
      visited: expect.any(Number),
    });
  });

  it("says where a kernel is stuck, and replay sees it too", async () => {
    const trace = file("stuck.trace");
    // The bug breaks an invariant too, but not before anything happens.
    const bug = ["--bug", "pre-vote-granted-in-old-term", "--progress"];
    expect(await reportOf([...TINY, ...bug, "--trace", trace])).toMatchSnapshot();
    expect(await quorateJson(["replay", trace])).toMatchObject({ code: 1, violation: "Progress" });
  });
});

describe("a check after a prefix", () => {
  const CAMPAIGN = ["timeout n1", "deliver n1 n2 pre-vote#1"];

  it("starts with a schedule of actions, within the bounds that are asked for", async () => {
    const path = file("campaign.txt", ["# n1 asks n2", ...CAMPAIGN, ""].join("\n"));
    const { code, stdout } = await quorate([...TINY, "--from", path, "--json"]);
    expect(code).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject({
      verdict: "exhausted",
      prefix: 2,
      bounds: { terms: 1, log: 1, messages: 2 },
    });
  });

  it("starts with a trace, within its bounds", async () => {
    const head = ["quorate trace 1", "property none", "bound terms 1", "bound servers 2"];
    const path = file("start.trace", [...head, "bound proposals 0", ...CAMPAIGN, ""].join("\n"));
    const { stdout } = await quorate(["check", "--from", path, "--no-conform", "--json"]);
    expect(JSON.parse(stdout).bounds).toMatchObject({ terms: 1, servers: 2, proposals: 0 });
    expect(await refusalOf(["check", "smoke", "--from", path])).toMatchSnapshot();
  });

  it("refuses a wrong schedule, with its line", async () => {
    const rows = [
      [file("action.txt", "jump n1")],
      [file("server.txt", "timeout n1\n\ncrash n9")],
      [file("digest.txt", "timeout n1 = 12")],
      [file("head.txt", "quorate trace 1\nbound terms 1")],
    ];
    expect(await refusalTable(["check", "--from"], rows)).toMatchSnapshot();
  });
});

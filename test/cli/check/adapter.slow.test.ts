import { readFileSync } from "node:fs";
import { beforeAll, describe, expect, it } from "vitest";
import { adapterTraceModule } from "../../../cli/check/explore-adapter-trace.ts";
import { loadOwn } from "../../../explorer/protocols/catalog.ts";
import { parseProtocolAddress } from "../../../explorer/protocols/run.ts";
import { type CommandResult, file, moduleOf, quorate } from "../run.ts";
import { KERNEL, kernelWithBug } from "./adapter-commands.ts";

const PLAIN = `echo '{"protocol":1,"name":"plain","network":"unordered","supports":[]}'; cat`;

describe("a counterexample of quorate check --adapter", () => {
  const trace = file("adapter.trace");
  const buggy = kernelWithBug("missing-entry-matches");
  let ran: CommandResult;
  beforeAll(async () => {
    ran = await quorate(["check", "--adapter", buggy, "--trace", trace]);
  });

  it("is printed with its bounds, its steps and an explanation", () => {
    expect(ran.stdout).toMatch(/^Violated: Durability, by 5 steps\.\n/);
    expect(ran.stdout).toContain("3 servers, 2 terms");
    expect(ran.stdout).toMatch(/1\. n\d times out +-> candidate, term 1, vote n\d; sends request/);
    expect(ran.stdout).toContain("which is no majority.");
    expect(ran.code).toBe(1);
  });

  it("replays on the library, and from the record alone", async () => {
    const live = await quorate(["replay", trace, "--adapter", buggy, "--json"]);
    const violation = { property: "Durability" };
    expect(JSON.parse(live.stdout)).toMatchObject({ isLive: true, violation });
    const recorded = await quorate(["replay", trace]);
    expect(recorded.stdout).toMatch(/^Violated: Durability, by 5 steps, as recorded from/);
    expect([live.code, recorded.code]).toEqual([1, 1]);
  });

  it("does not replay once the bug is fixed", async () => {
    const { code, stderr } = await quorate(["replay", trace, "--adapter", KERNEL]);
    expect(stderr).toMatch(/adapter\.trace:\d: does not replay: ".*" gave\n.*\nand now gives/);
    expect(code).toBe(2);
  });

  it("does not replay without one of its steps", async () => {
    const text = readFileSync(trace, "utf8").split("\n").toSpliced(1, 1).join("\n");
    const { code, stderr } = await quorate(["replay", file("cut.trace", text)]);
    expect(stderr).toMatch(/cut\.trace:2: does not replay: ".*" cannot happen/);
    expect(code).toBe(2);
  });

  it("is refused without its last step", async () => {
    const text = readFileSync(trace, "utf8").trimEnd().split("\n").slice(0, -1).join("\n");
    const { code, stderr } = await quorate(["replay", file("short.trace", text)]);
    expect([code, stderr]).toEqual([2, expect.stringContaining("ends before its violation")]);
  });

  it("opens in the explorer, whose last step shows the violation", async () => {
    const { url, address, textAt } = await adapterTraceModule(readFileSync(trace, "utf8"), trace);
    await loadOwn(moduleOf((await textAt(url)) ?? ""));
    const frames = parseProtocolAddress(address)?.run.frames ?? [];
    expect(frames.map(({ visit }) => visit.violated)).toEqual([
      ...Array(5).fill(null),
      "Durability",
    ]);
    expect(JSON.stringify(frames.at(-1)?.visit.state.processes)).toContain('"commit":"1"');
  });
});

describe("quorate check --adapter", () => {
  it("says that its verdict rests on the digest", async () => {
    const bounds = ["--servers", "2", "--terms", "1", "--proposals", "0"];
    const { code, stdout } = await quorate(["check", "--adapter", KERNEL, ...bounds]);
    expect(stdout).toMatch(/^Verified: every property holds in all .* if the digest is complete/);
    expect(stdout).toMatch(/[1-9]\d*\s+validation\s+walks/);
    expect(stdout).toMatch(/left out +five servers, duplicates, snapshots, .*[\s\S]*Progress\n/);
    expect(stdout).toMatch(/To try what was left out: npx quorate check --adapter .* --random\n/);
    expect(code).toBe(0);
  });

  it("shows where the faults end, who is stuck, and what Progress assumes", async () => {
    const words = ["check", "--adapter", kernelWithBug("lost-probe-not-resent"), "--random"];
    const bounds = ["--servers", "3", "--joining", "0", "--steps", "20", "--runs", "30"];
    const { code, stdout } = await quorate([...words, ...bounds]);
    expect(stdout).toMatch(/^Violated: Progress, by \d+ steps and an ending without faults/);
    expect(stdout).toMatch(
      /The faults end\.[\s\S]*These\s+repeat[\s\S]*Progress assumes that messages/,
    );
    expect(code).toBe(1);
    const safety = await quorate([...words, ...bounds, "--no-ending"]);
    expect(safety.stdout).toMatch(/no violation in 30 random runs[\s\S]*left out +Progress\n/);
  });

  it("says that it assumes the symmetry of more than three servers", async () => {
    const bounds = ["--servers", "4", "--terms", "1", "--proposals", "0", "--messages", "1"];
    const { stdout } = await quorate(["check", "--adapter", KERNEL, ...bounds, "--quiet"]);
    expect(stdout).toContain("if the digest is complete and the servers are symmetric");
  });

  it.each([
    [["--adapter", "exit 1"], "adapter error, so there is no verdict on the library: it exited"],
    [["--adapter", PLAIN, "--reads", "1"], '--reads needs an adapter that supports "read"'],
    [["--adapter", PLAIN], 'needs an adapter that supports "digest"'],
  ])("refuses %j", async (words, message) => {
    const { code, stdout, stderr } = await quorate(["check", ...words]);
    expect(stderr).toContain(message);
    expect([code, stdout]).toEqual([2, ""]);
  });
});

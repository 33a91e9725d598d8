/** `quorate check --all` starts every scope, and reports the verdict of each. */
import { describe, expect, it } from "vitest";
import { scopes } from "../../../model-checker/raft/model/scopes.ts";
import { moduleOf, quorate } from "../run.ts";

/** Every scope is cut short: enough to see that each has its turn. */
const SHORT = ["check", "--all", "--max-states", "1000", "--no-conform"];
const everyday = scopes.filter(({ isLong }) => isLong !== true).map(({ name }) => name);

describe("check --all", () => {
  it("prints one table of all scopes, and exits with the worst of all", async () => {
    const { code, stdout, stderr } = await quorate(SHORT);
    expect(stderr).toBe("");
    const [head, ...rows] = stdout.split("\n");
    expect(head).toMatch(/^scope +verdict +distinct +generated +depth +time +sometimes +conf/);
    expect(rows.slice(0, everyday.length).map((row) => row.split(" ")[0])).toEqual(everyday);
    for (const row of rows.slice(0, everyday.length))
      expect(row).toMatch(/limit of (states|recovery)/);
    expect(stdout).toContain(`\n\n0 of ${everyday.length} scopes verified, in `);
    expect(code).toBe(3);
  });

  it("prints one JSON object with --json, and nothing on its way with --quiet", async () => {
    const preload = moduleOf("process.stderr.isTTY = true");
    const { code, stdout, stderr } = await quorate([...SHORT, "--json", "--quiet"], { preload });
    expect(stderr).toBe("");
    const { scopes: answers } = JSON.parse(stdout);
    expect(answers.map(({ scope }: { scope: string }) => scope)).toEqual(everyday);
    for (const answer of answers) {
      expect(answer).toMatchObject({ verdict: "limit", distinct: expect.any(Number) });
      expect(["states", "recovery"]).toContain(answer.stoppedBy);
    }
    expect(code).toBe(3);
  });

  it.each([
    ["SIGINT", 130],
    ["SIGTERM", 143],
  ] as const)("ends at %s with what is done, and exits %i", async (signal, expected) => {
    const preload = moduleOf("process.stderr.isTTY = true");
    const words = ["check", "--all", "--no-conform", "--threads", "1"];
    const { code, stdout, stderr } = await quorate(words, { preload, signal });
    expect(stderr).toContain("smoke: ");
    expect(stdout).toMatch(/\nsmoke +interrupted /);
    expect(stdout).toMatch(/; smoke: interrupted; not checked: default, thorough, clients, /);
    expect(code).toBe(expected);
  });
});

/** `quorate check --all` starts every scope, and reports the verdict of each. */
import { describe, expect, it } from "vitest";
import { scopes } from "../../../model-checker/raft/catalog/scopes.ts";
import { quorate, TERMINAL } from "../run.ts";

/** Every scope is cut short: enough to see that each has its turn. */
const SHORT = ["check", "--all", "--max-states", "1000", "--no-conform"];
const everyday = scopes.filter(({ isLong }) => isLong !== true).map(({ name }) => name);

describe("check --all", () => {
  it("prints one JSON object with --json, and nothing on its way with --quiet", async () => {
    const { code, stdout, stderr } = await quorate([...SHORT, "--json", "--quiet"], {
      preload: TERMINAL,
    });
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
    const words = ["check", "--all", "--no-conform", "--threads", "1", "--json"];
    const { code, stdout, stderr } = await quorate(words, { preload: TERMINAL, signal });
    expect(stderr).toContain("smoke: ");
    expect(JSON.parse(stdout).scopes).toMatchObject([{ scope: "smoke", stoppedBy: "interrupted" }]);
    expect(code).toBe(expected);
  });
});

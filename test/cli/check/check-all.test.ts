import { afterEach, describe, expect, it, vi } from "vitest";
import { runAllScopes, type Task } from "../../../cli/check/run-all-scopes.ts";
import { check } from "../../../model-checker/raft/check/check.ts";
import type { CheckResult } from "../../../model-checker/raft/check/result.ts";
import { defaultBounds } from "../../../model-checker/raft/model/bounds.ts";
import { scopes } from "../../../model-checker/raft/model/scopes.ts";
import { quorate } from "../run.ts";

const everyday = scopes.filter(({ isLong }) => isLong !== true).map(({ name }) => name);

describe("check --all", () => {
  it("leaves out what is long", () => {
    expect(everyday).toContain("progress");
    expect(everyday).not.toContain("deep");
  });

  it.each([
    [["smoke"], "smoke"],
    [["--servers", "5", "--trace", "x.trace"], "--servers, --trace"],
    [["--from", "x.trace"], "--from"],
    [["--verbose"], "--verbose"],
  ])("refuses %j, which means one scope", async (words, named) => {
    const { code, stderr } = await quorate(["check", "--all", ...words]);
    expect(stderr).toContain(`--all checks the scopes as they are, without ${named}\n`);
    expect(code).toBe(2);
  });
});

const bounds = { ...defaultBounds, terms: 1, log: 1, proposals: 0, messages: 1 };

/** A checker that answers what each task's `maxSeconds` says, and what it prints. */
async function runAll(
  answers: readonly Partial<CheckResult>[],
  how: { readonly json?: boolean; readonly quiet?: boolean } = {},
): Promise<string> {
  const model = await check({ bounds });
  const output: string[] = [];
  vi.spyOn(process.stdout, "write").mockImplementation((text) => {
    output.push(String(text));
    return true;
  });
  const tasks: readonly Task[] = answers.map((_, i) => {
    return { scope: `scope-${i + 1}`, options: { bounds, maxSeconds: i } };
  });
  const checker = async ({ maxSeconds = 0 }): Promise<CheckResult> => {
    return { ...model, unreached: [], ...answers[maxSeconds] };
  };
  const settings = { tasks, concurrency: 2, json: false, quiet: false, canColor: false, ...how };
  try {
    await runAllScopes(checker, settings);
  } finally {
    vi.restoreAllMocks();
  }
  return output.join("");
}

describe("the verdict on all", () => {
  afterEach(() => {
    process.exitCode = undefined;
  });

  const violated: Partial<CheckResult> = {
    verdict: "violated",
    trace: { bounds, property: "Election Safety", schedule: [] },
  };

  it.each<readonly [string, readonly Partial<CheckResult>[], number, string]>([
    ["all is well", [{}, {}], 0, "2 of 2 scopes verified"],
    ["one is cut short", [{}, { verdict: "limit", stoppedBy: "seconds" }], 3, "limit of seconds"],
    ["one misses something", [{ unreached: ["x"] }, {}], 1, "incomplete: 1 not reached"],
    [
      "one is violated",
      [violated, { verdict: "limit", stoppedBy: "memory" }],
      1,
      "violated: Election Safety",
    ],
  ])("where %s", async (_, answers, code, words) => {
    expect(await runAll(answers)).toContain(words);
    expect(process.exitCode).toBe(code);
  });

  it("reports how to see a violation, and is one line with --quiet", async () => {
    expect(await runAll([violated])).toMatch(
      /\nTo see the counterexample: npx quorate check scope-1\n$/,
    );
    const quiet = await runAll([violated, {}], { quiet: true });
    expect(quiet).toMatch(/^1 of 2 scopes [^\n]*; scope-1: violated: Election Safety\n$/);
  });
});

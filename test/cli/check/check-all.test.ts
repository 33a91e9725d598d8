import { describe, expect, it } from "vitest";
import { runAllScopes, type Task } from "../../../cli/check/run-all-scopes.ts";
import type { Session } from "../../../cli/common/conclusion.ts";
import { scopes } from "../../../model-checker/raft/catalog/scopes.ts";
import { check } from "../../../model-checker/raft/check/check.ts";
import type { CheckResult } from "../../../model-checker/raft/check/result.ts";
import { defaultBounds } from "../../../model-checker/raft/model/bounds.ts";
import { concluded, steady } from "../run.ts";

const everyday = scopes.filter(({ isLong }) => isLong !== true).map(({ name }) => name);

describe("check --all", () => {
  it("leaves out what is long", () => {
    expect(everyday).toContain("progress");
    expect(everyday).not.toContain("deep");
  });
});

const bounds = { ...defaultBounds, terms: 1, log: 1, proposals: 0, messages: 1 };

/** With a checker that answers what each task's `maxSeconds` says. */
async function runAll(answers: readonly Partial<CheckResult>[], output = {}) {
  const model = await check({ bounds });
  const tasks: readonly Task[] = answers.map((_, i) => {
    return { scope: `scope-${i + 1}`, options: { bounds, maxSeconds: i } };
  });
  const checker = async ({ maxSeconds = 0 }): Promise<CheckResult> => {
    return {
      ...model,
      seconds: 1,
      distinct: 10,
      generated: 20,
      depth: 3,
      properties: [],
      unreached: [],
      ...answers[maxSeconds],
    };
  };
  return concluded(
    (session) => runAllScopes(checker, { ...session, tasks, concurrency: 2 }),
    output,
  );
}

describe("the verdict on all", () => {
  const violated: Partial<CheckResult> = {
    verdict: "violated",
    trace: { bounds, property: "Election Safety", schedule: [] },
  };

  const stopped: Partial<CheckResult> = { verdict: "limit", stoppedBy: "seconds" };
  const incomplete = { unreached: ["x"] };

  it.each<[string, Partial<CheckResult>[], number]>([
    ["all is well", [{}, {}], 0],
    ["one is cut short", [{}, stopped], 3],
    ["one misses something", [incomplete, {}], 1],
    ["one is violated", [violated, stopped], 1],
  ])("is the worst where %s", async (_, answers, expected) => {
    const { code, stdout } = await runAll(answers, { json: true });
    expect(JSON.parse(stdout).scopes).toMatchObject(
      answers.map(({ verdict = "exhausted" }) => ({ verdict })),
    );
    expect(code).toBe(expected);
  });

  it("names the scopes that a signal left unchecked", async () => {
    const tasks = ["first", "second"].map((scope) => ({ scope, options: { bounds } }));
    const interrupted = async (): Promise<CheckResult> => {
      process.emit("SIGTERM", "SIGTERM");
      return { ...(await check({ bounds })), verdict: "limit", stoppedBy: "interrupted" };
    };
    const run = (session: Session) =>
      runAllScopes(interrupted, { ...session, tasks, concurrency: 1 });
    const { code, stdout } = await concluded(run, { quiet: true });
    expect(steady(stdout)).toMatchSnapshot();
    expect(code).toBe(143);
  });

  it("is a table, and one line with --quiet", async () => {
    const answers = [{}, violated, stopped, incomplete];
    expect(steady((await runAll(answers)).stdout)).toMatchSnapshot();
    expect(steady((await runAll(answers, { quiet: true })).stdout)).toMatchSnapshot();
  });
});

/** `quorate tla check` with random walks and with witnesses. */
import { describe, expect, it } from "vitest";
import { file, quorate, reportOf, TERMINAL } from "../run.ts";

const MODULE = file(
  "Dice.tla",
  `---- MODULE Dice ----
EXTENDS Naturals
VARIABLE x
Init == x = 0
Next == x' \\in 1..600
NoSix == x # 6
High == x > 300
Beyond == x > 600
Some == <>High
====
`,
);

function check(asked: string, ...flags: readonly string[]): readonly string[] {
  const config = file(`${asked.replaceAll(" ", "-")}.cfg`, `INIT Init NEXT Next ${asked}`);
  return ["tla", "check", MODULE, "--config", config, ...flags];
}

describe("quorate tla check --simulate", () => {
  it("names its seed and its witnesses, and never says Verified", async () => {
    expect(await reportOf(check("_POSSIBLE High", "--simulate", "--seed", "0"))).toMatchSnapshot();
  });

  it("prints a command that repeats only the failing walk", async () => {
    const flags = "--simulate --seed 1 --walks 9999 --depth 5 --without-liveness --json".split(" ");
    const first = await quorate(check("INVARIANT NoSix PROPERTY Some", ...flags));
    const { reproduce, trace, walks } = JSON.parse(first.stdout);
    expect(walks).toBeGreaterThan(1);
    expect(trace.at(-1).state).toEqual({ x: "6" });
    const again = await quorate([...reproduce.split(" ").slice(2), "--json"]);
    expect(JSON.parse(again.stdout)).toMatchObject({ verdict: "violated", walks: 1, trace });
    expect([first.code, again.code]).toEqual([1, 1]);
  });

  it("stops in the middle of a walk, at a time limit and at SIGINT", async () => {
    const endless = check("_POSSIBLE Beyond", "--simulate", "--depth", "1e9");
    const timed = await quorate([...endless, "--max-seconds", "0.1"]);
    expect(timed.stdout).toMatch(/^Stopped at the limit of time .*\(seed \d+\)/);
    const interrupted = await quorate(endless, { preload: TERMINAL, signal: "SIGINT" });
    expect(interrupted.stdout).toMatch(/^Interrupted: no violation in /);
    expect([timed.code, interrupted.code]).toEqual([3, 130]);
  });

  it.each([
    ["INVARIANT NoSix", "--seed 1", "--seed needs --simulate"],
    ["INVARIANT NoSix", "--simulate --seed x", "--seed must be a whole number"],
    ["INVARIANT NoSix", "--simulate --walks 1.5", "--walks must be a whole number"],
    ["INVARIANT NoSix", "--simulate --max-states 5", "use --walks"],
    ["POSTCONDITION High", "--simulate", "cannot check POSTCONDITION High"],
    ["PROPERTY Some", "--simulate", "cannot check the liveness of property Some"],
  ])("refuses %s with %s", async (asked, flags, message) => {
    const { code, stderr } = await quorate(check(asked, ...flags.split(" ")));
    expect(stderr).toContain(message);
    expect(code).toBe(2);
  });
});

it.each(["--verbose", "--simulate"])("an unreached witness fails a check with %s", async (flag) => {
  const { code, stdout } = await quorate(check("_POSSIBLE High Beyond", flag));
  expect(stdout).toMatch(/^Not reached: witness Beyond/);
  expect(stdout).toContain("  witnesses reached: High\n  witnesses not reached: Beyond\n");
  expect(code).toBe(1);
});

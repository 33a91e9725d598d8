/** `quorate tla check` with random walks and with witnesses. */
import { describe, expect, it } from "vitest";
import { file, quorate, quorateJson, refusalTable, reportOf, TERMINAL } from "../run.ts";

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
    const timed = await reportOf([...endless, "--max-seconds", "0.1", "--seed", "1", "--quiet"]);
    expect(timed.replace(/\d random walks?/, "N random walks")).toMatchSnapshot();
    const interrupted = await quorateJson(endless, { preload: TERMINAL, signal: "SIGINT" });
    expect(interrupted).toMatchObject({ code: 130, stoppedBy: "interrupted", violation: null });
  });

  it("refuses the flags of a search, and what a walk cannot decide", async () => {
    const rows = [
      check("INVARIANT NoSix", "--seed", "1"),
      check("INVARIANT NoSix", "--simulate", "--seed", "x"),
      check("INVARIANT NoSix", "--simulate", "--walks", "1.5"),
      check("INVARIANT NoSix", "--simulate", "--max-states", "5"),
      check("POSTCONDITION High", "--simulate"),
      check("PROPERTY Some", "--simulate"),
    ];
    expect(await refusalTable([], rows)).toMatchSnapshot();
  });
});

describe("an unreached witness", () => {
  it("fails a search, whose report says which witnesses were reached", async () => {
    expect(await reportOf(check("_POSSIBLE High Beyond", "--verbose"))).toMatchSnapshot();
  });

  it("fails a simulation", async () => {
    expect(await quorateJson(check("_POSSIBLE High Beyond", "--simulate"))).toMatchObject({
      code: 1,
      violation: { kind: "witness", name: "Beyond" },
      witnesses: [
        { name: "High", reached: true },
        { name: "Beyond", reached: false },
      ],
    });
  });
});

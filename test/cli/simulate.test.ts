/** `quorate simulate` refuses bad flags. */
import { expect, it } from "vitest";
import { quorate } from "./run.ts";

it("bad flags are refused with what is wrong", async () => {
  for (const [flags, message] of [
    [["--replay", "xyz"], "--replay: this is no token of this version"],
    [["--bug", "vote-twise"], "vote-twice"],
    [["--seed", "1.5"], "--seed: 1.5 is not a whole number"],
  ] as const) {
    const { code, stderr } = await quorate(["simulate", ...flags]);
    expect(code).toBe(2);
    expect(stderr).toContain(message);
  }
});

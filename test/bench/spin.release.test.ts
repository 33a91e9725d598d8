/** The tools that are installed visit the same states of two-phase commit. */
import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { toolFigures } from "../../bench/spin.ts";

const withSpin = it.skipIf(spawnSync("spin", ["-V"]).error);

withSpin("each tool finds the 288 states that Lamport's specification has", async () => {
  const figures = await toolFigures(3);
  expect(figures.map(({ distinct }) => distinct)).toEqual(figures.map(() => 288));
});

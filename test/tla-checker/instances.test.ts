/** What the shipped configurations have in common, and what they cover together. */
import { readdirSync } from "node:fs";
import { expect, it } from "vitest";
import { FOLDERS } from "../tools/tla-cases.ts";
import { read } from "./link.ts";

const CONFIGS = readdirSync(FOLDERS.raft).filter((name) => name.endsWith(".cfg"));

it("no configuration has a keyword that TLC 1.7.4 lacks", () => {
  const isTooNew = (config: string): boolean =>
    /\b(_POSSIBLE|ALIAS|POSTCONDITIONS?)\b/.test(read(config).replace(/\\\*.*/g, ""));
  expect(CONFIGS.length).toBeGreaterThan(0);
  expect(CONFIGS.filter(isTooNew)).toEqual([]);
});

import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { ROOT } from "../../../bench/shell-bugs/bugs.ts";

it.each([
  { set: "put-back", least: 14 },
  { set: "blind", least: 17 },
  { set: "quiet", least: 8 },
  { set: "sessions", least: 5 },
])(
  "quorate simulate finds $least of the $set edits of the shell",
  ({ set, least }) => {
    const words = ["bench/shell-bugs/run.ts", set];
    const report = execFileSync(process.execPath, words, { cwd: ROOT, encoding: "utf8" });
    expect(Number(/^found (\d+)/m.exec(report)?.[1]), report).toBeGreaterThanOrEqual(least);
  },
  2 * 3_600_000,
);

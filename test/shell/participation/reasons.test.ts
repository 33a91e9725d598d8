/**
 * The table of reasons agrees with the manual and with the sources. `QUORATE_REWRITE=1` renews the
 * manual. `ways-out.slow.test.ts` looks up the messages of running servers.
 */
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { REASONS } from "../../../shell/participation/reasons.ts";
import { ACTIVITIES, type Activity } from "../../../shell/participation/vocabulary.ts";
import { ROWS, rowOf } from "../../../simulator/servers/explain.ts";

const ROOT = join(import.meta.dirname, "../../..");

/** `page` with other rows in the table that has this head. */
function withTable(page: string, head: string[], rows: string[][]): string {
  const line = (cells: string[]): string => `| ${cells.join(" | ")} |`;
  const start = page.indexOf(line(head));
  expect(start, line(head)).toBeGreaterThan(0);
  const table = [head, head.map(() => "---"), ...rows].map(line).join("\n");
  return page.slice(0, start) + table + page.slice(page.indexOf("\n\n", start));
}

function statesThatForbid(activity: string): string {
  return Object.entries(REASONS)
    .filter(([, { forbids }]) => forbids.includes(activity as Activity))
    .filter(([, { forbids }]) => activity === "run" || !forbids.includes("run"))
    .map(([reason]) => reason)
    .join(", ");
}

it("the manual has the table", () => {
  const path = join(ROOT, "docs/operating.md");
  const messages = ROWS.map((it) => [it.fragments.join("; "), it.reason, it.cause, it.advice]);
  const limits = Object.entries(ACTIVITIES).map(([name, text]) => [text, statesThatForbid(name)]);
  let page = readFileSync(path, "utf8");
  page = withTable(page, ["Message", "State", "Cause", "Way out"], messages);
  page = withTable(page, ["A server does not", "While it is"], limits);
  if (process.env["QUORATE_REWRITE"]) writeFileSync(path, page);
  expect(readFileSync(path, "utf8")).toBe(page);
});

it("each fragment is in the code that words the messages", () => {
  const code = globSync("{shell,service}/**/*.ts", { cwd: ROOT })
    .filter((path) => !path.endsWith("reasons.ts"))
    .flatMap((path) => readFileSync(join(ROOT, path), "utf8").split("\n"))
    .filter((line) => !/^\s*(\/\/|\/?\*)/.test(line))
    .join("\n");
  const pieces = ROWS.flatMap(({ fragments }) => fragments.flatMap((it) => it.split(" … ")));
  expect(pieces.filter((it) => !code.includes(it))).toEqual([]);
});

it("no row hides another, and other texts have none", () => {
  for (const row of ROWS) {
    for (const fragment of row.fragments) expect(rowOf(`n1 ${fragment}.`)).toBe(row);
  }
  expect(rowOf("it belongs to no cluster yet")).toBeNull();
  expect(rowOf("has not founded, but belongs to a cluster that")).toBeNull();
});

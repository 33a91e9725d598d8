/**
 * The table of reasons agrees with the manual and with the sources. `QUORATE_REWRITE=1` renews the
 * README. `ways-out.slow.test.ts` looks up the messages of running servers.
 */
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { CODES, ROWS, rowOf, withCode } from "../../../shell/participation/codes.ts";
import { REASONS } from "../../../shell/participation/reasons.ts";
import { ACTIVITIES, type Activity } from "../../../shell/participation/vocabulary.ts";

const ROOT = join(import.meta.dirname, "../../..");

const sources = globSync("{shell,service}/**/*.ts", { cwd: ROOT })
  .filter((path) => !path.endsWith("reasons.ts"))
  .flatMap((path) => readFileSync(join(ROOT, path), "utf8").split("\n"))
  .filter((line) => !/^\s*(\/\/|\/?\*)/.test(line))
  .join("\n");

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

it("the README has the table of what each reason forbids", () => {
  const path = join(ROOT, "shell/README.md");
  const limits = Object.entries(ACTIVITIES).map(([name, text]) => [text, statesThatForbid(name)]);
  const page = withTable(readFileSync(path, "utf8"), ["A server does not", "While it is"], limits);
  if (process.env["QUORATE_REWRITE"]) writeFileSync(path, page);
  expect(readFileSync(path, "utf8")).toBe(page);
});

it("the manual has a paragraph for each code, and for no other", () => {
  const [, messages = ""] = readFileSync(join(ROOT, "docs/errors.md"), "utf8").split(
    "\n## Server messages\n",
  );
  const sections = messages.split("\n### ").slice(1);
  expect(sections.map((it) => /^`(.+)`\n\n\w/.exec(it)?.[1] ?? it)).toEqual(CODES.toSorted());
});

it("a message ends with one code, also if it quotes another message", () => {
  const quoted = withCode("n2 is an old copy, which lacks writes [1, 2]");
  expect(quoted).toBe("n2 is an old copy, which lacks writes [1, 2] [old-copy]");
  expect(withCode(quoted, "server-failed")).toBe(quoted);
  expect(withCode(`refuses a server that runs as n2: ${quoted}`)).toBe(
    "refuses a server that runs as n2: n2 is an old copy, which lacks writes [1, 2] [refused-peer]",
  );
  expect(withCode("a surprise")).toBe("a surprise");
  expect(withCode("a surprise", "server-failed")).toBe("a surprise [server-failed]");
});

it("each fragment is in the code that words the messages", () => {
  const pieces = ROWS.flatMap(({ fragments }) => fragments.flatMap((it) => it.split(" … ")));
  expect(pieces.filter((it) => !sources.includes(it))).toEqual([]);
});

it("no row hides another, and other texts have none", () => {
  for (const row of ROWS) {
    for (const fragment of row.fragments) expect(rowOf(`n1 ${fragment}.`)).toBe(row);
  }
  expect(rowOf("it belongs to no cluster yet")).toBeNull();
  expect(rowOf("has not founded, but belongs to a cluster that")).toBeNull();
});

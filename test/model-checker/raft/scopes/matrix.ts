/** The matrix of `docs/evidence.md`: each row is made from real runs of a scope and its canaries. */
import { readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import {
  type Bounds,
  check,
  type Scope,
  scopeOptions,
  scopes,
  serverNames,
} from "../../../../model-checker/index.ts";
import { checkCanary } from "../../../../model-checker/raft/bugs/canary.ts";
import { shipped } from "../../../../model-checker/raft/model/scopes/scope.ts";

const PAGE = new URL("../../../../docs/evidence.md", import.meta.url);
const MATRIX = /(?<=<!-- matrix -->\n)[\s\S]*(?=<!-- end of matrix -->)/;
const COLUMNS = {
  Ack: "command acknowledged",
  Compete: "commands compete for an index",
  Inherit: "inherited command committed",
  Truncate: "command overwritten",
  Restart: "restart with a command",
};
const HEAD = [
  "Scope",
  "Bounds",
  "Settings",
  ...Object.keys(COLUMNS),
  "Other witnesses",
  "Canaries caught",
];

const line = (cells: readonly string[]) => `| ${cells.join(" | ")} |`;

/** The rows of the page, by the names of their scopes. */
export function publishedRows() {
  const [matrix = ""] = MATRIX.exec(readFileSync(PAGE, "utf8")) ?? [];
  return new Map([...matrix.matchAll(/^\| `([\w-]+)`.*$/gm)].map(([row, name]) => [name, row]));
}

function publish(name: string, row: string) {
  const rows = publishedRows().set(name, row);
  const table = [
    line(HEAD),
    line(HEAD.map(() => "---")),
    ...scopes.flatMap((it) => rows.get(it.name) ?? []),
  ];
  writeFileSync(PAGE, readFileSync(PAGE, "utf8").replace(MATRIX, `\n${table.join("\n")}\n\n`));
}

/** How the kernel's settings in `bounds` differ from its defaults. */
export function settingsOf({ preVote, checkQuorum, window, batch }: Bounds) {
  const off = preVote ? "no CheckQuorum" : checkQuorum ? "no PreVote" : "basic";
  const differences = [
    !(preVote && checkQuorum) && off,
    window !== shipped.window && `window ${window}`,
    batch !== shipped.batch && `batch ${batch}`,
  ];
  return differences.filter(Boolean).join(", ") || "shipped";
}

async function rowFromRuns(scope: Scope) {
  const { name, bounds, prefix, witnesses = [], canaries = [], isLong } = scope;
  const options = { ...scopeOptions(scope), threads: 1, reduce: false };
  const columns = Object.values(COLUMNS);
  const optional = columns.filter((it) => !witnesses.includes(it));
  const { verdict, trace, unreached } = await check({
    ...options,
    witnesses: [...witnesses, ...optional],
  });
  expect({ verdict, trace }).toEqual({ verdict: "exhausted", trace: null });
  expect(unreached.filter((it) => !optional.includes(it))).toEqual([]);
  const caught = [];
  for (const bug of canaries) {
    const result = await checkCanary(options, bug);
    const steps = result.trace?.schedule.length ?? 0;
    expect(steps, `the search, not the prefix, must catch ${bug}`).toBeGreaterThan(result.prefix);
    caught.push(`\`${bug}\` ${result.trace?.property.replace(/[^A-Z]/g, "")}`);
  }
  const sizes = [serverNames(bounds).length, bounds.terms, bounds.log, bounds.messages];
  return line([
    `\`${name}\`${isLong ? " (large)" : ""}`,
    sizes.join("/") + (prefix ? ", prefix" : ""),
    settingsOf(bounds),
    ...columns.map((it) => (unreached.includes(it) ? "" : "✓")),
    witnesses.filter((it) => !columns.includes(it)).join("; "),
    caught.join(", "),
  ]);
}

/** A test for each of the scopes that `isChosen` picks. */
export function testScopes(isChosen: (scope: Scope, position: number) => boolean) {
  test.each(scopes.filter(isChosen))(
    "$name reaches and catches what is published",
    async (scope) => {
      const row = await rowFromRuns(scope);
      if (process.env["QUORATE_REWRITE"]) publish(scope.name, row);
      expect(publishedRows().get(scope.name), "to renew the row: QUORATE_REWRITE=1").toBe(row);
    },
  );
}

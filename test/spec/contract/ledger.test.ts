import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { nodesOf, parseModule } from "../../../prover/interpreter/syntax.ts";
import { effects, events, messages } from "../../../prover/raft/shapes.ts";
import { CONTRACT } from "../../../prover/raft/subject.ts";
import type { Rec } from "../../../prover/symbolic/values.ts";
import { NEEDED, OTHERWISE_NEEDED } from "../../prover/needed-clauses.ts";
import { rowsUnder } from "../../tools/pages.ts";

const read = (path: string) => readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8");

/** The keys of the records that functions return. The contract returns no others than clauses. */
function clausesIn(path: string): string[] {
  return nodesOf(parseModule(path, read(path))).flatMap((it) => {
    if (it.type !== "ReturnStatement" || it.argument?.type !== "ObjectExpression") return [];
    return it.argument.properties.flatMap((it) =>
      "key" in it && "name" in it.key ? it.key.name : [],
    );
  });
}

it("the ledger has a row for each clause of the contract, and for no other", () => {
  const table = read("spec/contract/README.md");
  const rows = [...table.matchAll(/^\| `(\w+)` \| [\d., ]+ \|/gm)].map(([, name]) => name);
  expect(rows.length).toBeGreaterThan(40);
  expect(rows.sort()).toEqual([...new Set(CONTRACT.flatMap(clausesIn))].sort());
});

it("a nightly test drops each clause, unless a comment says what else needs it", () => {
  const listed = [...Object.values(NEEDED).flat(), ...OTHERWISE_NEEDED];
  expect(listed.sort()).toEqual([...new Set(CONTRACT.flatMap(clausesIn))].sort());
  const text = CONTRACT.map(read).join("");
  for (const clause of OTHERWISE_NEEDED)
    expect(text).toMatch(new RegExp(`The theorem does not need it: .*\\n.*${clause}:`));
});

it("each field of an event, effect or message has a clause, or a reason to be free", () => {
  const quoted = (cell = "") => [...cell.matchAll(/`(.+?)`/g)].map(([, it = ""]) => it);
  const named = (kind: string, fields: readonly string[]) =>
    fields.length === 0 ? [kind] : fields.map((it) => `${kind}.${it}`);
  const declared = Object.entries({ ...events, ...effects, ...messages }).flatMap(
    ([kind, shape]) => {
      const common = kind in messages ? ["kind", "from", "to", "term"] : ["kind"];
      const own = (shape.any("it", []) as Rec).keys.filter((it) => !common.includes(it));
      return named(kind, own);
    },
  );
  const page = read("spec/contract/fields.md");
  const rows = [...rowsUnder(page, "Covered"), ...rowsUnder(page, "Free")];
  const listed = rows.flatMap(([kinds, fields]) =>
    quoted(kinds).flatMap((kind) => named(kind, quoted(fields))),
  );
  expect(listed.sort()).toEqual(declared.sort());
  const clauses = CONTRACT.flatMap(clausesIn);
  for (const [, , meaning] of rows) {
    expect(meaning).toBeTruthy();
    expect(clauses).toEqual(expect.arrayContaining(quoted(meaning)));
  }
});

/** The pages of the proof say what the command does. */
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { ASSUMED, THEOREM } from "../../cli/prove/theorem.ts";
import { CHAIN } from "../../prover/cluster/chain.ts";
import { rowsUnder } from "../tools/pages.ts";

const root = fileURLToPath(new URL("../../", import.meta.url));
const read = (path: string) => readFileSync(root + path, "utf8");
const PAGE = "docs/proof.md";

it("the page has the theorem that the command prints", () => {
  const text = [
    ...["<!-- theorem -->", "", THEOREM.about, "", "| Property | Says |", "| --- | --- |"],
    ...Object.entries(THEOREM.properties).map(([name, says]) => `| ${name} | ${says} |`),
    ...["", `${THEOREM.notProved} The theorem assumes this of hosts:`, ""],
    ...ASSUMED.map((it) => `- ${it}`),
    ...["", "<!-- end of theorem -->"],
  ].join("\n");
  const renewed = read(PAGE).replace(/<!-- theorem -->.*<!-- end of theorem -->/s, text);
  if (process.env["QUORATE_REWRITE"]) writeFileSync(root + PAGE, renewed);
  expect(read(PAGE)).toContain(text);
  expect(read(PAGE)).toContain(`${CHAIN.length} *cases*`);
});

it("the sizes of what is trusted are right within a tenth", () => {
  const rows = rowsUnder(read(PAGE), "Trusted").filter(([, lines]) => lines !== "");
  expect(rows.length).toBeGreaterThan(5);
  for (const [what = "", lines = ""] of rows) {
    const patterns = [...what.matchAll(/`(.+?)`/g)].map(([, it = ""]) =>
      it.replace(/\/$/, "/*.ts"),
    );
    const count = globSync(patterns, { cwd: root }).map(read).join("").split("\n").length;
    const ratio = Number(lines.replace(",", "")) / count;
    expect(Math.abs(ratio - 1), `${what} has ${count} lines`).toBeLessThan(0.1);
  }
});

it("the induction uses every case of the link, and names no other", () => {
  const named = [...read("spec/cluster/README.md").matchAll(/"([^"]+)"/g)].map(([, it = ""]) =>
    it.replaceAll("\n", " "),
  );
  expect(named.filter((it) => !CHAIN.some(({ title }) => title.includes(it)))).toEqual([]);
  const unused = CHAIN.filter(
    ({ link, title }) => link !== "kernel" && !named.some((it) => title.includes(it)),
  );
  expect(unused.map(({ title }) => title)).toEqual([]);
});

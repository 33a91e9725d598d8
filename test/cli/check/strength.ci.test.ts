/** `quorate check FILE.ts` says "Tested" where it cannot try every order. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, it } from "vitest";
import { ROOT } from "../../tools/root.ts";
import { file, quorate } from "../run.ts";

const urlOf = (path: string) => pathToFileURL(join(ROOT, path)).href;
const collecting = (names: string, unlucky: string) =>
  file(
    `${names}-${unlucky}.mjs`,
    `import { withUnluckyOrder } from "${urlOf("test/model-checker/merging/collecting.ts")}";
    export const protocol = withUnluckyOrder("${names}", "${unlucky}");`,
  );

async function headline(...words: string[]) {
  const { code, stdout, stderr } = await quorate(["check", ...words]);
  return `${code} ${stdout.split(":")[0] || stderr}`;
}

it("a bug in one order of ten keys is not called verified", async () => {
  const { code, stdout } = await quorate(["check", collecting("abcdefghij", "fdjbhaicge")]);
  expect(stdout).toMatch(/^Tested: .*To get "Verified", .*--max-merged-calls/s);
  expect(code).toBe(0);
});

it("each mode has both words, and can insist on the stronger one", async () => {
  const [healthy, saved] = [collecting("abcd", "none"), file("certificate.json", "")];
  for (const [word, ...mode] of [
    ["Verified", healthy],
    ["Verified", healthy, "--unbounded", "--certificate", saved],
    ["Accepted", healthy, "--verify-certificate", saved],
  ]) {
    const limited = [...mode, "--max-merged-calls", "100"];
    expect(await headline(...mode, "--require-verified")).toBe(`0 ${word}`);
    expect(await headline(...limited)).toBe("0 Tested");
    expect(await headline(...limited, "--require-verified")).toBe("1 Incomplete");
    const { stdout } = await quorate(["check", ...limited, "--json"]);
    expect(JSON.parse(stdout).strength).toBe("tested");
  }
});

it("the tutorial's two-phase commit is verified with seven participants and a crash", async () => {
  const seven = readFileSync(join(ROOT, "examples/protocols/two-phase-commit.ts"), "utf8")
    .replace("quorate/model-checker", urlOf("model-checker/protocol/protocol.ts"))
    .replace('["a", "b", "c"]', '[..."abcdefg"]')
    .replace(/ c: .*/, (line) => [..."cdefg"].map((it) => line.replace("c", it)).join(""));
  expect(seven).toMatch(/abcdefg.* g: /s);
  expect(await headline(file("seven.mts", seven), "--crashes", "1")).toBe("0 Verified");
});

it.each(globSync("examples/protocols/*.ts", { cwd: ROOT }))(
  "%s gets its full verdict",
  async (path) => {
    const expected = path.includes("with-three") ? "1 Violated" : "0 Verified";
    expect(await headline(join(ROOT, path))).toBe(expected);
  },
);

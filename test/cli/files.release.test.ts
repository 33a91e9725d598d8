/** The commands on awkward files: other encodings and line endings, deep nesting, large or old. */
import { writeFileSync } from "node:fs";
import { expect, it } from "vitest";
import { ENCODINGS } from "../lib/text/encodings.ts";
import { file, quorate, quorateJson, reportOf, steady } from "./run.ts";

const moduleWith = (init: string) =>
  `---- MODULE M ----\nEXTENDS Naturals\nVARIABLE n \\* note\nInit == ${init}\nNext == n' = 2\nLow == n < 2\n====\n`;
const CONFIG = "INIT Init\nNEXT Next \\* note\nINVARIANT Low\n";

function check(module: string | Buffer, config: string | Buffer) {
  writeFileSync(file("M.tla"), module);
  writeFileSync(file("M.cfg"), config);
  return quorate(["tla", "check", file("M.tla"), "--quiet"]);
}

it.each(ENCODINGS)("a module and its configuration in %s show their violation", async (_, save) => {
  const ran = await check(save(moduleWith("n = 1")), save(CONFIG));
  expect(ran).toMatchObject({ code: 1, stdout: expect.stringContaining("Low") });
});

it.each([
  ["bullets", `${"/\\ ".repeat(500)}n = 1`, ""],
  ["bullets in parentheses", `${"\\/ (".repeat(500)}n = 1${")".repeat(500)}`, ""],
  ["proofs", `n = 1\nTHEOREM TRUE\n${"<+> TRUE\n".repeat(500)}`, ""],
  ["sets", `n = ${"{".repeat(20_000)}${"}".repeat(20_000)}`, ""],
  ["sets of a configuration", "n = 1", `CONSTANT C = ${"{".repeat(20_000)}`],
])("deeply nested %s are refused briefly, and the parser still works", async (_, init, more) => {
  const { code, stderr } = await check(moduleWith(init), CONFIG + more);
  expect(stderr).toMatch(/M\.\w+:\d+:\d+: nested/);
  expect(stderr.length).toBeLessThan(5000);
  expect(code).toBe(2);
  const flat = `n = 1${" /\\ TRUE /\\ (\\/ TRUE)".repeat(110)}`;
  expect((await check(moduleWith(flat), CONFIG)).code).toBe(1);
});

it("a history in Latin-1 is refused with its name and the remedy", async () => {
  writeFileSync(file("latin"), '\n{:value "ö"}', "latin1");
  const ran = await quorate(["linearizability", file("latin"), "--model=register"]);
  const message = `${file("latin")}: it is not valid text: save it as UTF-8`;
  expect(ran).toMatchObject({ code: 2, stderr: expect.stringContaining(message) });
});

it("a module in Latin-1 is refused with its name and the remedy", async () => {
  const { code, stderr } = await check(Buffer.from(moduleWith('n = "ö"'), "latin1"), CONFIG);
  expect(stderr).toContain("M.tla: it is not valid text: save it as UTF-8");
  expect(code).toBe(2);
});

it("a queue of 50,000 items is decided in a heap of 300 MB", async () => {
  const calls = (f: string) =>
    Array.from({ length: 50_000 }, (_, n) => `0 :invoke :${f} ${n}\n0 :ok :${f} ${n}\n`).join("");
  const args = [
    "linearizability",
    file("queue", calls("enqueue") + calls("dequeue")),
    "--model=queue",
  ];
  const result = await quorateJson(args, { env: { NODE_OPTIONS: "--max-old-space-size=300" } });
  expect(result).toMatchObject({ code: 0, verdict: "linearizable", operations: 100_000 });
});

it("a report on independent keys in one line names that line", async () => {
  const text =
    "[{:process 0 :type :invoke :f :read :value [4 nil]} {:process 0 :type :ok :value [4 1]}]";
  const report = await reportOf([
    "linearizability",
    file("pairs", text),
    "--model=register",
    "--independent",
    "--quiet",
  ]);
  expect(report).toMatchSnapshot();
});

it("a file's control characters are escaped in errors and reports, and errors are short", async () => {
  const { stderr } = await quorate(["replay", file("long", `\u001b[2J${"y".repeat(1e6)}`)]);
  expect(stderr).toContain("\\u001b[2J");
  expect(stderr.length).toBeLessThan(5000);
  const claim = file("claim", "quorate trace 1\nproperty none\nclaim A: \u001b[2J\n");
  expect((await quorate(["replay", claim, "--quiet"])).stdout).toContain("A: \\u001b[2J");
});

it("a token file of two lines is refused before any request", async () => {
  const ran = await quorate(["list", "--endpoints=no-url", "--token-file", file("token", "a\nb")]);
  expect(ran).toMatchObject({ code: 2, stderr: expect.stringContaining("expected one line") });
});

it.each([
  ["1\nproperty none", 0],
  ["2\nproperty none\nkernel 1", 0],
  ["2\nproperty Election Safety\nkernel 1", 2],
  ["2\nproperty none\nkernel x", 2],
])("trace %j with other digests ends with %i, and says why", async (head, expected) => {
  const path = file("old.trace", `quorate trace ${head}\ntimeout n1 = 0123456789ab\n`);
  const { code, stderr } = await quorate(["replay", path]);
  expect(code).toBe(expected);
  expect(steady(stderr)).toMatchSnapshot();
});

it.each([1500, 2500])(
  "a sum of %i terms is checked or refused, whatever the stack",
  async (terms) => {
    const { stdout, stderr } = await check(moduleWith(`n = 1${" + 0".repeat(terms)}`), CONFIG);
    expect(stdout + stderr).toMatch(/^Violated|too deep/);
  },
);

it("a very long line of TLA+ is refused", async () => {
  const ran = await check(moduleWith(`n = {${"1, ".repeat(20_000)}1}`), CONFIG);
  expect(ran).toMatchObject({ code: 2, stderr: expect.stringContaining("50000 columns") });
});

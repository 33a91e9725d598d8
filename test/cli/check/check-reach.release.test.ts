/** Witnesses, canaries and the end-to-end properties on the command line. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { file, quorate, quorateJson, refusalTable, reportOf } from "../run.ts";

const run = (words: string) => quorate(words.split(" "));

test("the README's bug loses a command, within bounds in which the kernel is sound", async () => {
  const readme = readFileSync(new URL("../../../README.md", import.meta.url), "utf8");
  const [buggy = ""] = readme.match(/(?<=^npx quorate )check figure-8.* --bug .*/m) ?? [];
  const sound = buggy.replace(/ --bug \S+/, "");
  const path = file("lost.trace");
  const first = await run(`${sound} --json`);
  const second = await quorate([...buggy.split(" "), "--json", "--trace", path]);
  expect([first.code, second.code]).toEqual([0, 1]);
  const { bounds, trace } = JSON.parse(second.stdout);
  expect(bounds).toEqual(JSON.parse(first.stdout).bounds);
  expect(trace.explanation.sentence).toMatch(
    /leads term 4 without "a" of term 1, which was committed/,
  );
  expect((await quorateJson(["replay", path])).violation).toBe("Leader Completeness");
});

test("a scope fails where a flag puts a witness out of reach", async () => {
  expect(await reportOf("check default --terms 1 --no-conform".split(" "))).toMatchSnapshot();
});

test.each(["", " --messages 4"])(
  "five servers%s elect nobody, and the report prints a command with which they do",
  async (flags) => {
    const { stdout } = await run(`check --servers 5${flags}`);
    const [advice] = stdout.match(/(?<=^ {2}quorate )check .*/m) ?? [""];
    expect([stdout.includes("Unreached: leader elected"), advice]).toEqual([
      true,
      "check --servers 5 --messages 4 --loss",
    ]);
    const { properties } = await quorateJson(`${advice} --max-states 1000`.split(" "));
    expect(properties).toContainEqual(
      expect.objectContaining({ name: "leader elected", result: "reached" }),
    );
  },
);

test("bounds without a scope have no witnesses", async () => {
  const result = await quorateJson("check --terms 1 --no-conform".split(" "));
  expect(result).toMatchObject({ code: 0, witnesses: [] });
});

test.each(["", " --batch 2", " --max-states 1"])("check figure-8 --canaries%s", async (flags) => {
  expect(await reportOf(`check figure-8 --canaries${flags}`.split(" "))).toMatchSnapshot();
});

test("check refuses flags that contradict the properties or the scope", async () => {
  const rows = [
    ["--properties", "end-to-end", "--conform"],
    ["--properties", "some"],
    ["reads-learners", "--terms", "1"],
  ];
  expect(await refusalTable(["check"], rows)).toMatchSnapshot();
});

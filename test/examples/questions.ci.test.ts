/** `docs/questions.md` shows what its commands print, and those commands work in turn. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { quorate } from "../cli/run.ts";
import { IN_PACKAGE, newFolder } from "../tools/folders.ts";
import { ROOT } from "../tools/root.ts";

const FILE = /as `(\w+\.\w+)`[^\n]*\n\n```[^\n]*\n(.*?)```/gs;
const COMMAND = /```sh\nnpx quorate ([^\n]*)\n```\n\n```text\n(.*?)```/gs;

/** The page leaves out bounds, figures, logs and the lines whose length depends on the folder. */
function excerptOf(text: string): string {
  return text
    .replace(/^From .*?\n\n/s, "")
    .replace(/(within these bounds:\n)(?: {2}.*\n)+/, "$1  ...\n")
    .replace(/^( {2}┃ leads.*\n.*\n\n|States in .*\n(?: {2}.*\n)*)/gm, "")
    .replace(/^(Checked|Made|No scope's|To save this|watch it: [^.\n]*~).*\n/gm, "")
    .replace(/^ +Logs at the end .*\n(?:.+\n)*/gm, "")
    .replace(/^(reproduce|watch it): .*\n/gm, "")
    .replace(/\n{3,}/g, "\n\n")
    .replace(/\n+$/, "\n");
}

it("the tutorial on questions shows what the command says, and its traces replay", async () => {
  const file = join(ROOT, "docs/questions.md");
  const page = readFileSync(file, "utf8");
  const folder = newFolder(IN_PACKAGE);
  const run = async (command: string) => {
    const words = command.split(" ").map((it) => (/\.\w+$/.test(it) ? join(folder, it) : it));
    const { code, stdout, stderr } = await quorate(words);
    expect(stderr).toBe("");
    return { code, text: stdout.replaceAll(`${folder}/`, "") };
  };
  for (const [, name = "", text = ""] of page.matchAll(FILE)) {
    writeFileSync(join(folder, name), text);
  }
  let renewed = page;
  const codes = [];
  for (const [step, command = "", shown = ""] of page.matchAll(COMMAND)) {
    // The default count, without the default time limit, gives the same output on a slow machine.
    const { code, text } = await run(command.replace("--random", "--random --runs 3000"));
    codes.push(code);
    const before = step.slice(0, step.length - shown.length - 3);
    renewed = renewed.replace(step, () => `${before}${excerptOf(text)}\`\`\``);
    for (const [, again = ""] of text.matchAll(/npx quorate (replay .*)/g)) {
      expect(await run(again)).toMatchObject({
        code: 0,
        text: expect.stringMatching(/^Reached: /),
      });
    }
  }
  expect(codes).toEqual([0, 1, 0, 1]);
  if (process.env["QUORATE_REWRITE"]) writeFileSync(file, renewed);
  else expect(page, "renew it with QUORATE_REWRITE=1").toBe(renewed);
});

/** `docs/questions.md` shows what its commands print, and those commands work in turn. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { quorate } from "../cli/run.ts";
import { IN_PACKAGE, newFolder } from "../tools/folders.ts";
import { ROOT } from "../tools/root.ts";

const STEP =
  /as `(\w+\.ts)`[^\n]*\n\n```ts[^\n]*\n(.*?)```.*?```sh\nnpx quorate (.*?)\n```\n\n```text\n(.*?)```/gs;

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
  let renewed = page;
  const codes = [];
  for (const [step, name = "", program = "", command = "", shown = ""] of page.matchAll(STEP)) {
    writeFileSync(join(folder, name), program);
    const { code, text } = await run(command);
    codes.push(code);
    // The page leaves out the bounds and figures, and the lines whose length depends on the folder.
    const excerpt = text
      .replace(/^From .*?\n\n/s, "")
      .replace(/(within these bounds:\n)(?: {2}.*\n)+/, "$1  ...\n")
      .replace(
        /^( {2}┃ leads.*\n.*\n\n|Checked .*\n|States in .*\n(?: {2}.*\n)*|No scope's .*\n)/gm,
        "",
      )
      .replace(/^watch it: {2}npx quorate explore [^.\n]*~.*\n/m, "")
      .replace(/\n+$/, "\n");
    const before = step.slice(0, step.length - shown.length - 3);
    renewed = renewed.replace(step, () => `${before}${excerpt}\`\`\``);
    for (const [, again = "", trace = ""] of text.matchAll(/npx quorate (replay (\S+).*)/g)) {
      expect(existsSync(join(folder, trace))).toBe(true);
      expect(await run(again)).toMatchObject({ code: 0, text: /^Reached: / });
    }
  }
  expect(codes).toEqual([0, 1]);
  if (process.env["QUORATE_REWRITE"]) writeFileSync(file, renewed);
  else expect(page, "renew it with QUORATE_REWRITE=1").toBe(renewed);
});

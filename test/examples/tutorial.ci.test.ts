/** `docs/protocols.md` shows its example, and what the command says of it. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { quorate } from "../cli/run.ts";
import { IN_PACKAGE, newFolder } from "../tools/folders.ts";
import { blocksOf } from "../tools/pages.ts";

describe("the tutorial", () => {
  const root = fileURLToPath(new URL("../..", import.meta.url));
  const file = join(root, "docs/protocols.md");
  const example = readFileSync(join(root, "examples/protocols/two-phase-commit.ts"), "utf8");
  const withoutTime = (text: string): string => text.replace(/in [\d.]+ s\b/, "in 0.1 s");

  it("shows the example, and what the command says of it", async () => {
    const page = readFileSync(file, "utf8");
    const blocks = blocksOf(page);
    let program = blocks.find(({ info }) => info === "ts")?.text ?? "";
    let renewed = page;
    const folder = newFolder(IN_PACKAGE);
    for (const [i, { info, text }] of blocks.entries()) {
      if (info === "diff")
        program = program.replace("  always:", `${text.replace(/^\+/gm, "")}  always:`);
      const [, flags] = /^npx quorate check two-phase-commit.ts(.*)\n$/.exec(text) ?? [];
      if (flags === undefined) continue;
      const path = join(folder, `${i}.ts`);
      writeFileSync(path, program);
      const words = flags.split(" ").filter(Boolean);
      const { stdout, stderr } = await quorate(["check", path, ...words]);
      expect(stderr).toBe("");
      const shown = `${text}\`\`\`\n\n\`\`\`text\n`;
      const at = renewed.indexOf(shown, renewed.indexOf(blocks[i - 1]?.text ?? "")) + shown.length;
      const end = renewed.indexOf("```", at);
      renewed = renewed.slice(0, at) + withoutTime(stdout) + renewed.slice(end);
    }
    if (process.env["QUORATE_REWRITE"]) writeFileSync(file, renewed);
    else expect(page, "renew it with QUORATE_REWRITE=1").toBe(renewed);
    expect(program).toBe(example);
  });
});

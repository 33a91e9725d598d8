/** The pages keep what they promise: programs run, links lead somewhere, commands exist. */
import { execFile } from "node:child_process";
import {
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { allHelp, referenceOf } from "./tools/help.ts";
import { commandsOf, deadLinks, programOf } from "./tools/pages.ts";

const ROOT = join(import.meta.dirname, "..");
const run = promisify(execFile);

/** A file's text, a folder's name, or null. */
function read(path: string): string | null {
  const file = join(ROOT, path);
  if (!existsSync(file)) return null;
  return statSync(file).isDirectory() ? path : readFileSync(file, "utf8");
}

const pages = ["*.md", "docs/*.md", "*/README.md", "model-checker/*/*/README.md"]
  .flatMap((pattern) => globSync(pattern, { cwd: ROOT, exclude: ["node_modules"] }))
  .map((path) => path.replaceAll("\\", "/"));
const texts = [...new Set(pages)].map((path) => ({ path, text: read(path) ?? "" }));
const programs = texts.flatMap(({ path, text }) => {
  const program = programOf(text);
  return program === null ? [] : [{ path, ...program }];
});

// Inside the package, so that `quorate/kernel` is what it is for users, from these sources.
mkdirSync(join(ROOT, ".tmp"), { recursive: true });
const folder = mkdtempSync(join(ROOT, ".tmp/pages-"));
afterAll(() => rmSync(folder, { recursive: true }));
const fileOf = (path: string): string => join(folder, `${path.replaceAll("/", "-")}.ts`);
for (const { path, source } of programs) writeFileSync(fileOf(path), source);

describe.concurrent("the programs of the pages", () => {
  it("have no type errors", async () => {
    const config = {
      extends: "../../tsconfig.json",
      compilerOptions: { noUnusedLocals: false, noUnusedParameters: false },
      include: ["*.ts"],
      exclude: [],
    };
    writeFileSync(join(folder, "tsconfig.json"), JSON.stringify(config));
    const compiler = join(ROOT, "node_modules/typescript/bin/tsc");
    const { stdout } = await run(process.execPath, [compiler, "-p", folder]).catch((it) => it);
    expect(stdout).toBe("");
  });

  it.for(programs.filter(({ output }) => output !== null))(
    "$path prints what it shows",
    async ({ path, output }) => {
      const words = ["--conditions=quorate-source", fileOf(path)];
      const { stdout, stderr } = await run(process.execPath, words, { cwd: folder }).catch(
        (it) => it,
      );
      expect(stdout + stderr).toBe(output);
    },
  );
});

describe("what a page says that its program prints", () => {
  const code = "```ts\nconsole.log(1); // 1\n```\n";

  it("is in its comments, and in the text after it", () => {
    const page = `${code}Then:\n\n\`\`\`ts\nconsole.log(2);\n\`\`\`\n\n\`\`\`text\n2\n\`\`\`\n`;
    expect(programOf(page)?.output).toBe("1\n2\n");
  });

  it("is nothing where it is not to be run", () => {
    expect(programOf(code.replace("ts", "ts no-run"))?.output).toBe(null);
  });
});

describe("links", () => {
  it.for(texts)("of $path lead somewhere", ({ path }) => {
    expect(deadLinks(path, read)).toEqual([]);
  });

  it.for(["README.md", "docs/README.md"])("lead from %s to every page", (path) => {
    const index = (read(path) ?? "").replaceAll("](docs/", "](");
    const names = globSync("*.md", { cwd: join(ROOT, "docs") }).filter((it) => it !== "README.md");
    expect(names.filter((name) => !index.includes(`](${name})`))).toEqual([]);
  });

  it("are found to be dead", () => {
    const page = "# A page\n[a](b.md) [b](#a-page) [c](#b-page) [d](https://x.org)";
    const files: Readonly<Record<string, string>> = { "docs/a.md": page };
    expect(deadLinks("docs/a.md", (path) => files[path] ?? null)).toEqual(["b.md", "#b-page"]);
  });
});

describe("commands", () => {
  const { scripts } = JSON.parse(read("package.json") ?? "");
  const known = [...Object.keys(scripts), "ci", "install", "pack", "pkg"];
  const reference = "docs/command-line.md";
  let help: ReadonlyMap<string, string>;
  beforeAll(async () => {
    help = await allHelp();
  });

  /** The commands in the `sh` blocks of a page that do not exist. */
  function unknownIn(page: string): readonly string[] {
    return commandsOf(page).flatMap(({ script, subcommand, flags }) => {
      if (script !== null && !known.includes(script)) return [`npm run ${script}`];
      const about = help.get(subcommand ?? "");
      if (about === undefined) return [`quorate ${subcommand}`];
      const missing = subcommand ? flags.filter((flag) => !about.includes(`  ${flag} `)) : [];
      return missing.map((flag) => `quorate ${subcommand} ${flag}`);
    });
  }

  it.for(texts)("of $path exist, with their flags", ({ text }) => {
    expect(unknownIn(text)).toEqual([]);
  });

  it("are found to be unknown", () => {
    const calls = ["npm run chek", "quorate chek", "npx quorate check --messages 2 --mesages 3"];
    const page = `\`\`\`sh\n${calls.join("\n")}\n\`\`\`\n`;
    expect(unknownIn(page)).toEqual(["npm run chek", "quorate chek", "quorate check --mesages"]);
  });

  it("are listed with their help", () => {
    const page = read(reference) ?? "";
    const end = "test/docs.test.ts`. -->\n";
    const renewed = `${page.slice(0, page.indexOf(end) + end.length)}\n${referenceOf(help)}`;
    if (process.env["QUORATE_REWRITE"]) writeFileSync(join(ROOT, reference), renewed);
    const hint = "renew it: QUORATE_REWRITE=1 npx vitest run test/docs.test.ts";
    expect(read(reference) === renewed, `${reference} is out of date; ${hint}`).toBe(true);
  });
});

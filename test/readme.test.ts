/** The lists on the pages are complete, and the names in them exist. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { bugGroups, bugs } from "../model-checker/raft/catalog/bugs/index.ts";
import { scopes } from "../model-checker/raft/catalog/scopes.ts";
import { SPEC_ACTIONS } from "../model-checker/raft/conformance/actions.ts";
import { titleOf } from "../model-checker/raft/trace/render/titles.ts";
import * as spec from "../spec/index.ts";
import * as stateMachine from "../state-machine/index.ts";
import { rowsUnder } from "./tools/pages.ts";
import { FOLDERS } from "./tools/tidy.ts";

const { always, FAIR_PROGRESS, goals, PROGRESS, sometimes } = spec;
const root = join(import.meta.dirname, "..");

function read(path: string): string {
  return readFileSync(join(root, path), "utf8");
}

const ledger = read("spec/README.md");
const kernelFiles = readdirSync(join(root, "kernel")).filter((name) => name.endsWith(".ts"));

describe("README.md", () => {
  test("has the tagline of the packages, the command, the site and the explorer", () => {
    const tagline = JSON.parse(read("package.json")).description.replace(/^A /, "");
    const files = [
      "README.md",
      "build.ts",
      "cli/run.ts",
      "docs/site/.vitepress/config.ts",
      "explorer/page.html",
    ];
    expect(files.filter((it) => !read(it).includes(tagline))).toEqual([]);
  });

  test("has headlines, whose figures are those of their pages", () => {
    const rows = rowsUnder(read("README.md"), "Result");
    const numbersIn = (text: string): readonly string[] => text.match(/\b\d(?:[\d,.]*\d)?/g) ?? [];
    expect(rows.length).toBeGreaterThan(0);
    for (const [result = "", , link = ""] of rows) {
      const page = read(/\(([^#)]+)/.exec(link)?.[1] ?? "");
      expect(numbersIn(page)).toEqual(expect.arrayContaining([...numbersIn(result)]));
    }
  });
});

test("spec/README.md names each folder of which an auditor of safety must read a file", () => {
  const [ofSafety = ""] = read("spec/statement/trusted.md").split("| Not counted");
  const folders = new Set([...ofSafety.matchAll(/`spec\/(\w+\/)[\w/]*`:/g)].map(([, it]) => it!));
  const row = rowsUnder(ledger, "Folder")
    .find(([it]) => it!.includes("`statement/`"))!
    .join();
  expect(folders.size).toBeGreaterThan(1);
  expect([...folders].filter((it) => !row.includes(`\`${it}\``))).toEqual([]);
});

describe("the map of the source", () => {
  test("says what each folder is for", () => {
    const named = rowsUnder(read("docs/architecture.md"), "Folder").flatMap(([names = ""]) =>
      [...names.matchAll(/`([\w-]+)\/`/g)].map(([, name]) => name as string),
    );
    expect(named.sort()).toEqual([...FOLDERS, "tla", "deploy"].sort());
  });

  test("names sources that exist", () => {
    const rows = rowsUnder(read("CONTRIBUTING.md"), "Technique");
    const paths = rows.flatMap(([, sources = ""]) => sources.replaceAll("`", "").split(", "));
    expect(paths.length).toBeGreaterThan(5);
    expect(paths.filter((path) => !existsSync(join(root, path)))).toEqual([]);
  });

  test("says why each dependency is there", () => {
    const { dependencies, devDependencies } = JSON.parse(read("package.json"));
    const listed = rowsUnder(read("CONTRIBUTING.md"), "Package").flatMap(([names = ""]) =>
      [...names.matchAll(/`([^`]+)`/g)].map(([, name]) => name as string),
    );
    expect(listed.sort()).toEqual(Object.keys({ ...dependencies, ...devDependencies }).sort());
  });
});

describe("docs/kernel.md", () => {
  test("lists every event and every effect", () => {
    const page = read("docs/kernel.md");
    const rows = [...rowsUnder(page, "Event"), ...rowsUnder(page, "Effect")];
    const named = rows.flatMap(([names = ""]) => names.match(/[\w-]+/g) ?? []);
    const kinds = [...read("kernel/events.ts").matchAll(/kind: "([\w-]+)"/g)].map(([, it]) => it);
    expect([...new Set(named)].sort()).toEqual([...new Set(kinds)].sort());
  });

  test("lists every input and every answer of quorate/host", () => {
    const rows = ["Input", "Answer"].flatMap((it) => rowsUnder(read("docs/kernel.md"), it));
    const named = rows.map(([name = ""]) => name.replaceAll("`", ""));
    const source = read("host/inputs.ts").replace(/^export type Action .*/m, "");
    const kinds = [...source.matchAll(/readonly kind: "([\w-]+)"/g)].map(([, it]) => it);
    expect(named.sort()).toEqual(kinds.sort());
  });
});

describe("kernel/README.md", () => {
  test("has every file of the kernel once in its reading order", () => {
    const named = rowsUnder(read("kernel/README.md"), "Sitting").flatMap(([, files = ""]) =>
      [...files.matchAll(/\]\(([\w-]+\.ts)\)/g)].map(([, name]) => name),
    );
    expect(named.sort()).toEqual(kernelFiles.sort());
  });
});

describe("docs/api.md", () => {
  test("lists each entry of the package", () => {
    const entries = Object.keys(JSON.parse(read("package.json")).exports);
    const names = entries.flatMap((it) => /^\.\/([\w-]+)$/.exec(it)?.[1] ?? []);
    const listed = rowsUnder(read("docs/api.md"), "Entry").join();
    expect(listed.match(/(?<=`quorate\/)[\w-]+/g)?.sort()).toEqual(names.sort());
  });
});

describe("the first comment of a kernel file", () => {
  test("names what tla/Raft.tla defines", () => {
    const defined = [
      ...read("tla/Raft.tla").matchAll(/^(?: {4})?(\w+)(?:\([^)]*\) ==| ==|,|$| +\\\*)/gm),
    ].map(([, name]) => name);
    const named = kernelFiles.flatMap((file) => {
      const [comment = ""] = read(`kernel/${file}`).split("*/");
      const [, list = ""] = comment.replace(/\n \*/g, "").split("TLA+: ");
      return list.match(/^[\w, ]+/)?.[0].split(/, */) ?? [];
    });
    expect(named.length).toBeGreaterThan(50);
    expect(named.filter((name) => !defined.includes(name.trim()))).toEqual([]);
  });
});

describe("docs/lists/seeded-bugs.md", () => {
  test("has the table of all bugs", () => {
    const page = read("docs/lists/seeded-bugs.md");
    const start = page.indexOf("## Out of reach");
    const end = page.indexOf("## Bugs that this kernel cannot have");
    const renewed = `${page.slice(0, start)}${outOfReachTable()}${bugTables()}${page.slice(end)}`;
    if (process.env["QUORATE_REWRITE"])
      writeFileSync(join(root, "docs/lists/seeded-bugs.md"), renewed);
    const hint = "renew the page: QUORATE_REWRITE=1 npx vitest run test/readme.test.ts";
    expect(page === renewed, hint).toBe(true);
  });
});

function outOfReachTable(): string {
  const count = (kind: string) => bugs.filter(({ harms }) => harms === kind).length;
  const missed = bugs.filter(({ outOfReach }) => outOfReach !== undefined);
  return [
    "## Out of reach\n",
    `Of ${bugs.length} bugs, ${count("safety")} harm safety, ${count("liveness")} harm liveness ` +
      `and ${count("design")} only break a rule of our design.`,
    `${bugs.filter(({ source }) => source !== undefined).length} name a source.`,
    `${count("safety") - missed.length} that harm safety are canaries. Step rules catch the other ${missed.length}:\n`,
    "| Bug | Why no scope shows its harm |",
    "| --- | --- |",
    ...missed.map(({ name, outOfReach }) => `| \`${name}\` | ${outOfReach} |`),
    "\n",
  ].join("\n");
}

/** A table for each group of bugs. */
function bugTables(): string {
  return bugGroups
    .map(({ title, bugs }) => {
      const rows = bugs.map(({ name, about, harms, breaks, source }) => {
        const homes = scopes.filter(({ canaries }) => canaries?.includes(name));
        const where = homes.map((scope) => `\`${scope.name}\``).join(", ");
        const cells = [about, harms, where, titleOf(breaks ?? "**not caught yet**"), source ?? ""];
        return `| \`${name}\` | ${cells.join(" | ")} |`;
      });
      const head = [
        "| Bug | What is wrong | Harms | Canary of | Breaks first | Source |",
        "| --- | --- | --- | --- | --- | --- |",
      ];
      return `## ${title}\n\n${[...head, ...rows].join("\n")}\n\n`;
    })
    .join("");
}

describe("the rule index", () => {
  const rows = rowsUnder(ledger, "Rule");

  test("has rows of six cells, none empty", () => {
    expect(rows.length).toBeGreaterThan(30);
    expect(rows.filter((row) => row.length !== 6 || row.includes(""))).toEqual([]);
  });

  test("names functions that their files export, a rule at least one", () => {
    for (const [rule = "", , , kernel = ""] of rows) {
      const named = [...kernel.matchAll(/`(\w+)` \(([\w-]+\.ts)\)/g)];
      expect(named.length, rule).toBeGreaterThan(0);
      for (const [, name, file] of named) {
        const folder = existsSync(join(root, "kernel", file as string))
          ? "kernel"
          : "state-machine";
        const source = read(`${folder}/${file}`);
        expect(source, `${name} in ${file}`).toMatch(
          new RegExp(`^export function\\*? ${name}\\b`, "m"),
        );
      }
    }
  });

  test("names operators of the specification, and every action of its Next", () => {
    const specification = read("tla/Raft.tla");
    const defined = [...specification.matchAll(/^(\w+)(?:\([^)]*\))? ==/gm)].map(([, it]) => it);
    const named = rows.flatMap((row) => (row[2] as string).split(", "));
    expect(named.filter((name) => name !== "---" && !defined.includes(name))).toEqual([]);
    const missing = SPEC_ACTIONS.filter((name) => !named.includes(name));
    expect(missing).toEqual([]);
    const next = /^Next ==\n([\s\S]*?)\n\n/m.exec(specification)?.[1] ?? "";
    const taken = [...next.matchAll(/(?:: |\\\/ )([A-Z]\w+)/g)].map(([, it]) => it);
    expect([...new Set(taken)].sort()).toEqual([...SPEC_ACTIONS].sort());
  });

  test("names properties that exist, and every one that must always hold", () => {
    const named = rows.flatMap((row) => (row[4] as string).split("; "));
    const known = [
      ...always.map(({ name }) => titleOf(name)),
      ...sometimes.map(({ name }) => `"${titleOf(name)}"`),
      PROGRESS,
      FAIR_PROGRESS,
    ];
    const functions = Object.keys({ ...spec, ...stateMachine }).map((name) => `\`${name}\``);
    expect(named.filter((name) => ![...known, ...functions].includes(name))).toEqual([]);
    const missing = known.filter((name) => !named.includes(name));
    expect(missing).toEqual([]);
  });

  test("explains every goal of Progress, on a page of its own", () => {
    const named = rowsUnder(read("model-checker/raft/liveness/README.md"), "Goal").map(
      ([name]) => name,
    );
    expect(named).toEqual(goals.map(({ name }) => name));
  });

  test("names tests and bugs that exist", () => {
    const names = bugs.map(({ name }) => name);
    for (const [rule = "", , , , , cell = ""] of rows) {
      const [files = "", caught = ""] = cell.split("; ");
      for (const file of files.split(", ")) {
        expect(existsSync(join(root, "test", file)), `${rule}: ${file}`).toBe(true);
      }
      const named = caught === "" ? [] : caught.split(", ");
      expect(named.filter((name) => !names.includes(name))).toEqual([]);
    }
  });
});

/** Texts of the repository become pages of the site. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import {
  groupsOf,
  modulesOf,
  pageOfText,
  referenceIndex,
  undocumented,
} from "../../docs/site/pages.ts";
import { read } from "../tools/all-pages.ts";
import { linkErrors } from "./links.ts";

const ROOT = join(import.meta.dirname, "../..");
const modules = modulesOf(readFileSync(join(ROOT, "package.json"), "utf8"));

describe("links on the site", () => {
  it("lead to the pages of texts and sources, and stay in code, pictures and addresses", () => {
    const text = [
      "[a](kernel.md#order) [b](../README.md) [c](../kernel/README.md) [d](../kernel/step.ts)",
      "[e](#here) [f](https://raft.github.io) ![g](images/a.svg)",
      "```md\n[h](client.md)\n```",
    ].join("\n");
    expect(pageOfText("docs/a.md", text)).toEqual({
      text: [
        "[a](/docs/kernel.html#order) [b](/overview.html) [c](/kernel/index.html) [d](/source/kernel/step.ts.html)",
        "[e](#here) [f](https://raft.github.io) ![g](images/a.svg)",
        "```md\n[h](client.md)\n```",
      ].join("\n"),
      linked: ["docs/kernel.md", "README.md", "kernel/README.md", "kernel/step.ts"],
    });
  });

  it("lead from the manual to the API reference itself", () => {
    const { text } = pageOfText("docs/README.md", read("docs/README.md") ?? "");
    expect(text).toContain("[API reference](/api/index.html)");
  });

  it("are found to be dead, to work in one folder only, and to load files from elsewhere", () => {
    const page = `<a href="b.html#x"></a> <a class="c" href="b.html#y"></a> <a href="c.html"></a>
      <a href="https://raft.github.io"></a> <a href="/b.html"></a> <a href="./"></a>
      <script src="https://cdn.org/a.js"></script>`;
    const files: Readonly<Record<string, string>> = {
      "a/a.html": page,
      "a/b.html": '<p id="x">',
      "a/index.html": "",
    };
    expect(linkErrors("a/a.html", (path) => files[path] ?? null)).toEqual([
      "a/a.html: b.html#y",
      "a/a.html: c.html",
      "a/a.html: /b.html works in one folder only",
      "a/a.html loads https://cdn.org/a.js",
    ]);
  });
});

describe("the navigation of the site", () => {
  it("has the groups and pages of the index", () => {
    const groups = groupsOf(readFileSync(join(ROOT, "docs/README.md"), "utf8"));
    expect(groups.map(({ text }) => text)).toEqual([
      "Start here",
      "Build an application",
      "Operate a cluster",
      "Check Raft and other protocols",
      "Work on the kernel",
      "Reference",
    ]);
    expect(groups[5]?.items[1]).toEqual({ text: "Glossary", link: "glossary.md" });
  });

  it("has every module of the package once in the API reference", () => {
    const listed = groupsOf(referenceIndex()).flatMap(({ items }) => items.map(({ text }) => text));
    expect(listed.sort()).toEqual(modules.map(({ name }) => name).sort());
  });
});

describe("the reference", () => {
  it.for(modules)("finds the name of $name in its first comment", ({ name, source }) => {
    const [comment = ""] = readFileSync(join(ROOT, source), "utf8").split("*/");
    expect(comment).toContain(`\n * @module ${name}\n`);
  });

  it("is not accepted if it is empty", () => {
    const texts: Readonly<Record<string, string>> = { "quorate/kernel": "# kernel\n\n### step()" };
    const missing = undocumented(modules, (name) => texts[name] ?? "# A module\n");
    expect(missing).toEqual(
      modules.map(({ name }) => name).filter((name) => name !== "quorate/kernel"),
    );
  });
});

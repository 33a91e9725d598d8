/** Builds the explorer: one page with everything in it, which also works from a file. */

import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { build, type Plugin } from "esbuild";
import * as content from "./content.ts";

function pathOf(name: string): string {
  return fileURLToPath(new URL(name, import.meta.url));
}

/** The page carries the values that `content.ts` has here, not its code. */
const carryContent: Plugin = {
  name: "content",
  setup(it) {
    it.onLoad({ filter: /\/explorer\/content\.ts$/ }, () => ({
      contents: Object.entries(content)
        .map(([name, value]) => `export const ${name} = ${JSON.stringify(value)};`)
        .join("\n"),
    }));
  },
};

/** The page carries `tla/Raft.tla`, where the command reads files. */
const carrySpecification: Plugin = {
  name: "specification",
  setup(it) {
    it.onResolve({ filter: /\/conformance\/conformance\.ts$/ }, () => {
      return { path: pathOf("model/specification.ts") };
    });
  },
};

/** The examples need no more of the package than what runs in a browser. */
const carryExamples: Plugin = {
  name: "examples",
  setup(it) {
    it.onResolve({ filter: /^quorate\/model-checker$/ }, () => {
      return { path: pathOf("../model-checker/protocol-check/index.ts") };
    });
  },
};

const LIBRARIES = ["preact", "@preact/signals", "@preact/signals-core"];

const HOME = "https://github.com/quorate-raft/quorate#readme";

/** The page as HTML. It says where `home` is to those who come by a link. */
export async function buildPage(home = HOME): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [pathOf("main.tsx"), pathOf("style.css")],
    outdir: "out",
    bundle: true,
    minify: true,
    write: false,
    format: "iife",
    target: "es2023",
    jsx: "automatic",
    jsxImportSource: "preact",
    plugins: [carryContent, carrySpecification, carryExamples],
    logLevel: "warning",
    // The page searches with one thread, so it never asks where the file for others is.
    logOverride: { "empty-import-meta": "silent" },
  });
  const textOf = (end: string): string =>
    outputFiles.find(({ path }) => path.endsWith(end))?.text ?? "";
  const licences = LIBRARIES.map((name) => {
    return `${name}\n\n${readFileSync(pathOf(`../node_modules/${name}/LICENSE`), "utf8")}`;
  });
  return readFileSync(pathOf("page.html"), "utf8")
    .replace("<!--home-->", home)
    .replace("/*style*/", () => textOf(".css"))
    .replace("/*script*/", () => textOf(".js").replaceAll("</script", "<\\/script"))
    .replace("<!--licences-->", () => `<!--\n${licences.join("\n")}-->`);
}

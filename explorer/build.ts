/** Builds the explorer as one self-contained HTML file. */

import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { build, type Plugin } from "esbuild";
import * as content from "./content.ts";

function pathOf(name: string): string {
  return fileURLToPath(new URL(name, import.meta.url));
}

/** Embeds the values that `content.ts` computes at build time, in place of its code. */
const embedContent: Plugin = {
  name: "content",
  setup(it) {
    it.onLoad({ filter: /\/explorer\/content\.ts$/ }, () => ({
      contents: Object.entries(content)
        .map(([name, value]) => `export const ${name} = ${JSON.stringify(value)};`)
        .join("\n"),
    }));
  },
};

/** Swaps the module that reads `tla/Raft.tla` from disk for one with an embedded copy. */
const embedSpecification: Plugin = {
  name: "specification",
  setup(it) {
    it.onResolve({ filter: /\/conformance\/conformance\.ts$/ }, () => {
      return { path: pathOf("model/specification.ts") };
    });
  },
};

/** The page reads no other TLA+ than that copy, whose names and levels every check has tested. */
const omitStaticChecks: Plugin = {
  name: "static checks",
  setup(it) {
    it.onLoad({ filter: /\/tla-checker\/semantics\/modules\.ts$/ }, () => ({
      contents: "export function checkModule() {}\nexport function checkConfiguration() {}",
    }));
  },
};

/** The examples import only the part of the package that runs in a browser. */
const browserEntry: Plugin = {
  name: "examples",
  setup(it) {
    it.onResolve({ filter: /^quorate\/model-checker$/ }, () => {
      return { path: pathOf("../model-checker/protocol-check/index.ts") };
    });
  },
};

const LIBRARIES = [
  "preact",
  "@preact/signals",
  "@preact/signals-core",
  "@noble/hashes",
  "@exodus/bytes",
];

/** Below the headline on the site. Whoever runs `quorate explore` has installed it already. */
const siteIntro = (home: string): string => `<p class="install">
  <span>In a clone of the repository:</span> <code>npm ci &amp;&amp; npx quorate check</code>
  <a href="${home}">Documentation</a>
</p>
<p>Below, the explorer runs that code in your browser. Seed a bug, and see it caught.</p>`;

/** The page as HTML. With `home`, the URL of the documentation, it is the site's first page. */
export async function buildPage(home?: string): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [pathOf("main.tsx"), pathOf("style.css")],
    outdir: "out",
    bundle: true,
    minify: true,
    charset: "utf8",
    write: false,
    format: "iife",
    target: "es2023",
    jsx: "automatic",
    jsxImportSource: "preact",
    plugins: [embedContent, embedSpecification, omitStaticChecks, browserEntry],
    logLevel: "warning",
    // The page searches on one thread, so it never needs the URL of the worker module.
    logOverride: { "empty-import-meta": "silent" },
  });
  const textOf = (end: string): string =>
    outputFiles.find(({ path }) => path.endsWith(end))?.text ?? "";
  const licences = LIBRARIES.map((name) => {
    return `${name}\n\n${readFileSync(pathOf(`../node_modules/${name}/LICENSE`), "utf8")}`;
  });
  return readFileSync(pathOf("page.html"), "utf8")
    .replace("<!--site-->", () => (home === undefined ? "" : siteIntro(home)))
    .replace("/*style*/", () => textOf(".css"))
    .replace("/*script*/", () => textOf(".js").replaceAll("</script", "<\\/script"))
    .replace("<!--licences-->", () => `<!--\n${licences.join("\n")}-->`);
}

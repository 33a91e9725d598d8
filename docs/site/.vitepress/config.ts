/** The settings of VitePress. `../build.ts` wrote the pages before they are read. */
import { readFileSync } from "node:fs";
import { groupsOf } from "../pages.ts";

const pages = new URL("../pages/", import.meta.url);
const sidebarOf = (index: string) => groupsOf(readFileSync(new URL(index, pages), "utf8"));

/** Gives each line of a source an anchor. VitePress writes anchors in lower case. */
const lineAddresses = {
  name: "line-addresses",
  line(
    this: { readonly options: { readonly meta?: { readonly __raw?: string } } },
    node: { readonly properties: Record<string, unknown> },
    line: number,
  ): void {
    if (this.options.meta?.__raw?.startsWith("source")) node.properties["id"] = `l${line}`;
  },
};

/** Enough of TLA+ to read it. Shiki has no grammar for it. */
const tla = {
  name: "tla",
  scopeName: "source.tla",
  repository: {
    comment: {
      name: "comment.block",
      begin: "\\(\\*",
      end: "\\*\\)",
      patterns: [{ include: "#comment" }],
    },
  },
  patterns: [
    { include: "#comment" },
    { name: "comment.line", match: "\\\\\\*.*$|-{4,}|={4,}" },
    { name: "string.quoted", match: '"(?:\\\\.|[^"])*"' },
    {
      name: "keyword.control",
      match:
        "\\b(?:MODULE|EXTENDS|CONSTANTS?|VARIABLES?|ASSUME|THEOREM|INSTANCE|WITH|LOCAL|RECURSIVE|LET|IN|IF|THEN|ELSE|CASE|OTHER|CHOOSE|EXCEPT|UNCHANGED|ENABLED|SUBSET|UNION|DOMAIN|LAMBDA)\\b|\\b[WS]F_",
    },
    { name: "constant.language", match: "\\b(?:TRUE|FALSE|BOOLEAN|\\d+)\\b" },
    { name: "entity.name.function", match: "\\b\\w+(?=(?:\\([^()]*\\))?\\s*==[^=])" },
    { name: "keyword.operator", match: "/\\\\|\\\\/|\\\\[A-Za-z]+|==|<=>|=>|~>|\\|->|\\[\\]|<>" },
  ],
};

/** Ranks written pages of the manual above all others. The browser gets this function as text. */
function boostDocument(address: string): number {
  return /docs\/(?!#|lists|command-line|server-options|.*#next$)/.test(address) ? 4 : 1;
}

export default {
  title: "quorate",
  description: "A Raft library for TypeScript whose consensus code is proved safe",
  lang: "en",
  srcDir: "pages",
  outDir: "dist",
  // The site works below any path, without being built again.
  base: "./",
  head: [["link", { rel: "icon", href: "data:," }]],
  markdown: { codeTransformers: [lineAddresses], languages: [tla] },
  vite: { build: { chunkSizeWarningLimit: 10_000 } },
  themeConfig: {
    search: { provider: "local", options: { miniSearch: { searchOptions: { boostDocument } } } },
    nav: [
      { text: "Explorer", link: "/" },
      { text: "Manual", link: "/docs/", activeMatch: "^/(docs|kernel|spec|tla|explorer)/" },
      { text: "API", link: "/api/", activeMatch: "^/api/" },
    ],
    sidebar: { "/api/": sidebarOf("api/index.md"), "/": sidebarOf("docs/index.md") },
    outline: [2, 3],
  },
};

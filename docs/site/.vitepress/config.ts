/** The generator's settings. `../build.ts` wrote the pages before they are read. */
import { globSync, readFileSync } from "node:fs";
import { groupsOf } from "../pages.ts";

const pages = new URL("../pages/", import.meta.url);
const index = readFileSync(new URL("docs/index.md", pages), "utf8");
const modules = globSync("api/quorate/**/*.md", { cwd: pages }).sort();

/** Gives each line of a source an address. The generator writes them in small letters. */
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

export default {
  title: "quorate",
  description: "Raft that you can check",
  lang: "en",
  srcDir: "pages",
  outDir: "dist",
  // The site works below any path, without being built again.
  base: "./",
  head: [["link", { rel: "icon", href: "data:," }]],
  markdown: { codeTransformers: [lineAddresses] },
  vite: { build: { chunkSizeWarningLimit: 10_000 } },
  themeConfig: {
    search: { provider: "local" },
    nav: [
      { text: "Explorer", link: "/" },
      { text: "Guides", link: "/docs/", activeMatch: "^/(docs|kernel|spec|tla|explorer)/" },
      { text: "Reference", link: "/api/", activeMatch: "^/api/" },
    ],
    sidebar: {
      "/api/": [
        {
          text: "Reference",
          items: modules.map((file) => ({
            text: file.slice("api/".length, -".md".length),
            link: `/${file.slice(0, -".md".length)}`,
          })),
        },
      ],
      "/": groupsOf(index),
    },
    outline: [2, 3],
  },
};

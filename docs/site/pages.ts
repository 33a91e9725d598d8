/** The pages of the site as texts: where each is, and where its links lead. Pure functions. */
import { posix } from "node:path";

/** The page that shows the file `path` of the repository: a text as it is, others as code. */
export function pageOf(path: string): string {
  if (!path.endsWith(".md")) return `source/${path}.md`;
  return path === "README.md" ? "overview.md" : path.replace(/\bREADME\.md$/, "index.md");
}

export interface Page {
  readonly text: string;
  /** The files that it links to, as paths from the root of the repository. */
  readonly linked: readonly string[];
}

const BLOCK_OF_CODE = /^(```[\s\S]*?^```$)/m;
const LINK = /(?<!!)\[([^\]]*)\]\(([^)\s]+)\)/g;

/** The text `path` for the site: its links lead to pages. Pictures stay where they are. */
export function pageOfText(path: string, text: string): Page {
  const linked: string[] = [];
  const parts = text.split(BLOCK_OF_CODE).map((part, at) => {
    if (at % 2 === 1) return part;
    return part.replace(LINK, (whole, label: string, link: string) => {
      if (/^([a-z]+:|#)/.test(link)) return whole;
      const [file = "", anchor] = new URL(link, `file:///${path}`).href.slice(8).split("#");
      // The reference also names what comes from packages.
      if (file.includes("node_modules/")) return label;
      linked.push(file);
      const page = pageOf(file).replace(/\.md$/, ".html");
      return `[${label}](/${page}${anchor === undefined ? "" : `#${anchor}`})`;
    });
  });
  return { text: parts.join(""), linked };
}

/** The page of a file of code. Each line has an address, such as `#l12`. */
export function pageOfSource(path: string, text: string): string {
  const language = posix.extname(path).slice(1) || "text";
  const fence = "`".repeat(8);
  const settings = "---\nsearch: false\naside: false\n---\n";
  return `${settings}\n# ${path}\n\n${fence}${language} source:line-numbers\n${text}${fence}\n`;
}

/** A module of the package: what programs import, and the file that it is made from. */
export interface Module {
  readonly name: string;
  readonly source: string;
}

/** The reference leaves out deprecated names: `compat/kernel.ts` adds them to `kernel/index.ts`. */
function withoutCompat(source: string): string {
  if (source === "compat/fast-check.ts") return "simulator/fast-check.ts";
  return source.replace(/^compat\/(.+)\.ts$/, "$1/index.ts");
}

/** The modules of a `package.json`. The package's own name is another name of the kernel. */
export function modulesOf(packageJson: string): readonly Module[] {
  const { name, exports } = JSON.parse(packageJson);
  return Object.entries<{ readonly "quorate-source"?: string }>(exports).flatMap(
    ([path, { "quorate-source": source }]) =>
      path === "." || source === undefined
        ? []
        : [{ name: posix.join(name, path), source: withoutCompat(posix.normalize(source)) }],
  );
}

/**
 * The modules that the reference says nothing about. A tool that reports success although it
 * documented nothing must not go unnoticed. `read` gives the reference of a module, or null.
 */
export function undocumented(
  modules: readonly Module[],
  read: (name: string) => string | null,
): readonly string[] {
  return modules.map(({ name }) => name).filter((name) => !/^### /m.test(read(name) ?? ""));
}

interface Group {
  readonly text: string;
  readonly items: readonly { readonly text: string; readonly link: string }[];
}

/** The navigation, from the index of the documentation: a group a table, a page a row. */
export function groupsOf(index: string): readonly Group[] {
  return index
    .split(/^(?=\| [^|\]]+ \| \|$)/m)
    .slice(1)
    .map((table) => {
      const rows = table.matchAll(/^\| \[([^\]]+)\]\(([^)]+)\)/gm);
      return {
        text: table.slice(2, table.indexOf(" |")),
        items: [...rows].map(([, text = "", link = ""]) => ({
          text: text.replaceAll("`", ""),
          link,
        })),
      };
    });
}

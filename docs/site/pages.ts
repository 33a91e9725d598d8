/** Maps the repository's files to pages of the site, and rewrites their links. Pure functions. */
import { posix } from "node:path";

/** The texts of the repository that the site has, and whose links and programs the tests check. */
export const TEXTS = [
  "*.md",
  "docs/*.md",
  "docs/lists/*.md",
  "*/README.md",
  "{model-checker,shell,state-machine}/**/README.md",
  "{spec,prover}/*/**/*.md",
];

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

/** This text says how to build the API reference. The site has the reference, so links lead there. */
const ABOUT_REFERENCE = "docs/api.md";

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
      if (file === ABOUT_REFERENCE) return `[${label}](/api/index.html)`;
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

/** Long lists, whose many words would bury the guides among the results of a search. */
const UNSEARCHED = /^(?:api\/|spec\/|CHANGELOG|docs\/lists\/(?!flags))/;

/** `text` with the settings of its page. */
export function withSettings(path: string, text: string): string {
  return UNSEARCHED.test(path) ? `---\nsearch: false\n---\n\n${text}` : text;
}

/** A module of the package: what programs import, and the file that it is made from. */
export interface Module {
  readonly name: string;
  readonly source: string;
}

/** The modules of a `package.json`. The package's own name is another name of the kernel. */
export function modulesOf(packageJson: string): readonly Module[] {
  const { name, exports } = JSON.parse(packageJson);
  return Object.entries<{ readonly "quorate-source"?: string }>(exports).flatMap(
    ([path, { "quorate-source": source }]) =>
      path === "." || source === undefined
        ? []
        : [{ name: posix.join(name, path), source: posix.normalize(source) }],
  );
}

/**
 * The modules whose reference is empty. TypeDoc can report success although it
 * documented nothing. `read` gives the reference of a module, or null.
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

/** The sidebar from an index page: each table is a group, and each row a page. */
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

/** The modules of the API reference by task, each with its purpose. */
const MODULES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "Build a service": {
    "quorate/state-machine": "the state machine interface, and client sessions",
    "quorate/shell": "an embeddable server, with storage and transport",
    "quorate/service": "the key-value service",
    "quorate/client": "its client",
  },
  "Test your own code": {
    "quorate/simulator": "deterministic simulation of your state machine",
    "quorate/simulator/fast-check": "the same as a property of fast-check",
    "quorate/testing": "property-based tests of a changed kernel",
    "quorate/linearizability": "a linearizability checker for histories",
  },
  "Model-check": {
    "quorate/model-checker": "explicit-state search of the kernel, or of your protocol",
    "quorate/spec": "the properties of Raft",
    "quorate/tla-checker": "model checking and proofs of TLA+ modules",
  },
  "Write a host": {
    "quorate/kernel": "Raft as a pure function",
    "quorate/host": "the order of effects, timers and answers",
    "quorate/portable": "a small server for any JavaScript runtime",
    "quorate/portable/node": "that server on Node, with a store on files and an encrypted link",
  },
};

/** The index of the API reference, in the form that `groupsOf` reads. */
export function referenceIndex(): string {
  const tables = Object.entries(MODULES).map(([task, modules]) => {
    const rows = Object.entries(modules).map(([name, use]) => `| [${name}](${name}.md) | ${use} |`);
    return [`| ${task} | |`, "| --- | --- |", ...rows].join("\n");
  });
  return `# API reference\n\n${tables.join("\n\n")}\n`;
}

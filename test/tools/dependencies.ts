/** The files of this repository that a test uses, as far as their texts show it. */
import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { ROOT } from "./outcome.ts";

const read = (path: string): string => readFileSync(join(ROOT, path), "utf8");
const { exports: ENTRIES } = JSON.parse(read("package.json"));

/** It loads only the subcommand that is called. */
const COMMAND_LINE = "cli/run.ts";

const matches = (text: string, pattern: RegExp): readonly string[] =>
  [...text.matchAll(pattern)].map(([, it]) => it as string);

function resolved(from: string, name: string): string {
  const entry = /^quorate(?:\/|$)/.test(name) && ENTRIES[name.replace("quorate", ".")];
  return posix.join(entry?.["quorate-source"] ?? `${posix.dirname(from)}/${name}`);
}

/**
 * Returns a function from a test file to what it uses, each with a file that uses it. That is what
 * it imports at any depth, workers, the files that tests name, and the subcommands that they call.
 */
export function dependenciesAmong(
  files: ReadonlySet<string>,
  textOf: (path: string) => string = read,
): (test: string) => ReadonlyMap<string, string> {
  const subcommands = matches(textOf(COMMAND_LINE), /import\("\.\/(.*?)"\)/g);

  function usedBy(path: string): readonly string[] {
    if (!/\.[cm]?[jt]sx?$/.test(path)) return [];
    const text = textOf(path).replaceAll(
      /^(?:import|export) type \{[^;]*;|^ *(?:\/?\*|\/\/).*/gm,
      "",
    );
    const names = [
      ...matches(text, /(?:^(?:import|export|\}).* from|^import) "(.*?)"/gm),
      ...(path === COMMAND_LINE ? [] : matches(text, /(?:import|new URL)\(\s*["`](.*?)["`]/g)),
    ];
    const imported = names.map((name) => resolved(path, name));
    if (!/^(?:test|bench)\//.test(path)) return imported;
    const named = matches(text, /["`]([\w./-]+\.\w+)["`]/g);
    const called = matches(text, /(?:\(\s*\[\s*|main\.ts"\)?, )"(\w+)"/g);
    return [
      ...imported,
      ...named.map((name) => resolved(path, name)),
      // A name without a folder, such as README.md, may be of any folder.
      ...named.filter((name) => name.includes("/")),
      ...subcommands
        .filter(
          (it) => /\bquorate\w*\(|main\.ts/.test(text) && called.includes(posix.parse(it).name),
        )
        .map((it) => `cli/${it}`),
    ];
  }

  const known = new Map<string, readonly string[]>();
  return (test) => {
    const users = new Map([[test, test]]);
    for (const path of users.keys()) {
      const used = known.get(path) ?? usedBy(path).filter((it) => files.has(it));
      known.set(path, used);
      for (const it of used) if (!users.has(it)) users.set(it, path);
    }
    users.delete(test);
    return users;
  };
}

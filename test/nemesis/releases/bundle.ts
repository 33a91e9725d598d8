/** Builds the command `quorate` with the machine of `machine.ts`, and perhaps with a seeded bug. */
import { mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build, type Plugin } from "esbuild";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));
const MACHINE = fileURLToPath(new URL("machine.ts", import.meta.url));

type Edit = readonly [file: string, from: string, to: string];

/** Seeded bugs of the ledger. */
export const LEDGER_BUGS: Readonly<Record<string, Edit>> = {
  "failures-appended": ["shell/replica/replica.ts", "if (!step.outcome?.failure) {", "if (true) {"],
  "failures-unrecorded": ["shell/runtime/reporting.ts", "&& watch.isPure", "&& false"],
  "version-ignored": [
    "shell/replica/apply-entry.ts",
    "index, before.ledger.version)",
    "index, versionOf(machine))",
  ],
};

function substitutions(edit: Edit | undefined): Plugin {
  return {
    name: "releases",
    setup: ({ onLoad }) =>
      onLoad({ filter: /\.ts$/ }, ({ path }) => {
        if (path === join(ROOT, "service/machine.ts")) {
          return { contents: `export { serviceMachine } from ${JSON.stringify(MACHINE)};` };
        }
        if (edit === undefined || path !== join(ROOT, edit[0])) return undefined;
        const [[file, from, to], text] = [edit, readFileSync(path, "utf8")];
        if (!text.includes(from)) throw new Error(`${file} no longer has ${from}`);
        return { contents: text.replace(from, to), loader: "ts" };
      }),
  };
}

/** Returns the main file, which is below `directory`. */
export async function bundleReleases(directory: string, bug = ""): Promise<string> {
  const outdir = join(directory, "program");
  // The command looks for its own package.
  mkdirSync(join(outdir, "node_modules"), { recursive: true });
  symlinkSync(ROOT, join(outdir, "node_modules", "quorate"));
  await build({
    entryPoints: [join(ROOT, "cli/main.ts")],
    outdir,
    outExtension: { ".js": ".mjs" },
    bundle: true,
    splitting: true,
    format: "esm",
    platform: "node",
    external: ["#tree-sitter", "*/explorer/build.ts", "esbuild", "z3-solver", "fast-check"],
    plugins: [substitutions(LEDGER_BUGS[bug])],
    logLevel: "error",
  });
  return join(outdir, "main.mjs");
}

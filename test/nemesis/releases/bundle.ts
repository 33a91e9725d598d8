/** Builds the command `quorate` with the machine of `machine.ts`, and perhaps with a seeded bug. */
import { mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build, type Plugin } from "esbuild";
import { exportPinned } from "./pinned.ts";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));
const MACHINE = "test/nemesis/releases/machine.ts";
const STORED = fileURLToPath(new URL("stored-machine.ts", import.meta.url));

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

/** Puts the service on the machine of `stored-machine.ts`, which takes no digests. */
const ON_DISK: Edit = [
  "service/service.ts",
  "    stateMachine,\n    digest: (state) => snapshotParts(stateMachine, state),",
  `    stateMachine: require(${JSON.stringify(STORED)}).storedMachine(options.dataDir),`,
];

function substitutions(edit: Edit | undefined, root: string): Plugin {
  return {
    name: "releases",
    setup: ({ onLoad }) =>
      onLoad({ filter: /\.ts$/ }, ({ path }) => {
        if (edit !== ON_DISK && path === join(root, "service/machine.ts")) {
          return {
            contents: `export { serviceMachine } from ${JSON.stringify(join(root, MACHINE))};`,
          };
        }
        if (edit === undefined || path !== join(root, edit[0])) return undefined;
        const [[file, from, to], text] = [edit, readFileSync(path, "utf8")];
        if (!text.includes(from)) throw new Error(`${file} no longer has ${from}`);
        return { contents: text.replace(from, to), loader: "ts" };
      }),
  };
}

/** Each returns the main file, which is below `directory`. */
export const bundleReleases = (directory: string, bug = "") => bundle(directory, LEDGER_BUGS[bug]);
export const bundleStored = (directory: string) => bundle(directory, ON_DISK);
export const bundlePinned = (directory: string) =>
  bundle(directory, undefined, exportPinned(directory));

async function bundle(directory: string, edit: Edit | undefined, root = ROOT): Promise<string> {
  const outdir = join(directory, "program");
  // The command looks for its own package.
  mkdirSync(join(outdir, "node_modules"), { recursive: true });
  symlinkSync(root, join(outdir, "node_modules", "quorate"));
  await build({
    entryPoints: [join(root, "cli/main.ts")],
    outdir,
    outExtension: { ".js": ".mjs" },
    bundle: true,
    splitting: true,
    format: "esm",
    platform: "node",
    external: ["#tree-sitter", "*/explorer/build.ts", "esbuild", "z3-solver", "fast-check"],
    plugins: [substitutions(edit, root)],
    logLevel: "error",
  });
  return join(outdir, "main.mjs");
}

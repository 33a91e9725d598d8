/** Builds the command `quorate` with the machine of `machine.ts`, and perhaps with a seeded bug. */
import { cpSync, mkdirSync, readFileSync, realpathSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { build, type Plugin } from "esbuild";
import { exportSources, REPOSITORY } from "../../compatibility/clone.ts";
import type { Style } from "./machine.ts";

const MACHINES = "test/nemesis/releases";

export interface Variant {
  readonly isStored: boolean;
  readonly style: Style;
}

type Edit = readonly [file: string, from: string, to: string];

/** Seeded bugs of the ledger. */
export const LEDGER_BUGS: Readonly<Record<string, Edit>> = {
  "failures-settled": ["shell/machine/replica.ts", "...record, failure: {", "...record, unread: {"],
  "failures-unrecorded": ["shell/machine/recorder.ts", "judge: { source,", "unread: { source,"],
  "version-ignored": [
    "shell/machine/apply-entry.ts",
    "index, ledger.version)",
    "index, versionOf(machine))",
  ],
};

/** Overrides options of the service's server, at a place that earlier commits have too. */
function withOptions(options: string): Edit {
  return ["service/service.ts", "kernel: { leaseReads", `...{ ${options} }, kernel: { leaseReads`];
}

const STORED = `require("../${MACHINES}/stored-machine.ts").storedMachine(options.dataDir)`;

/** Puts the service on the machine of `stored-machine.ts`, which has its own digests. */
const ON_DISK = withOptions(`stateMachine: ${STORED}, digest: undefined`);
const FREQUENT_SNAPSHOTS = withOptions("snapshots: { every: 100, trailing: 20, expansion: 0 }");
const NO_DIGESTS = withOptions("digest: false");

/**
 * These bugs test the nemesis's own check of payments. An alarm of the servers' digests would end
 * the run before it.
 */
const WITHOUT_DIGESTS: readonly string[] = ["early-apply", "failures-unrecorded"];

export const EDITS: readonly Edit[] = [
  ON_DISK,
  FREQUENT_SNAPSHOTS,
  NO_DIGESTS,
  ...Object.values(LEDGER_BUGS),
];

function substitutions(root: string, style: Style, edits: readonly Edit[]): Plugin {
  const machine = `import { machineOf } from "../${MACHINES}/machine.ts";
    export const serviceMachine = () => machineOf("${style}");`;
  return {
    name: "releases",
    setup: ({ onLoad }) =>
      onLoad({ filter: /\.ts$/ }, ({ path }) => {
        if (path === join(root, "service/machine.ts")) return { contents: machine };
        let contents = readFileSync(path, "utf8");
        for (const [file, from, to] of edits) {
          if (path !== join(root, file)) continue;
          if (!contents.includes(from)) throw new Error(`${file} no longer has ${from}`);
          contents = contents.replace(from, to);
        }
        return { contents, loader: "ts" };
      }),
  };
}

/** As `bundle`, with today's machines on the quorate of `commit`. */
export function bundleEarlier(
  directory: string,
  commit: string,
  variant: Variant,
  bug = "",
): Promise<string> {
  const root = join(directory, commit);
  exportSources(commit, root);
  cpSync(join(REPOSITORY, MACHINES), join(root, MACHINES), { recursive: true });
  return bundle(join(directory, `program-${commit}`), variant, bug, realpathSync(root));
}

/** Returns the main file, which is in `outdir`. */
export async function bundle(
  outdir: string,
  { isStored, style }: Variant,
  bug = "",
  root = REPOSITORY,
): Promise<string> {
  const edits: Edit[] = [];
  if (isStored) edits.push(ON_DISK);
  if (style !== "immutable") edits.push(FREQUENT_SNAPSHOTS);
  if (LEDGER_BUGS[bug]) edits.push(LEDGER_BUGS[bug]);
  if (WITHOUT_DIGESTS.includes(bug)) edits.push(NO_DIGESTS);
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
    plugins: [substitutions(root, style, edits)],
    logLevel: "error",
  });
  return join(outdir, "main.mjs");
}

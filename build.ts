/**
 * What `dist/` holds beside the compiled sources, so that the package needs few other packages:
 * the command `quorate` and the simulator with all that they use, the explorer's page, and what
 * reads TLA+.
 */
import { copyFileSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { gzipSync } from "node:zlib";
import { build, type Metafile, transformSync } from "esbuild";

const { resolve } = createRequire(import.meta.url);

/** Our own code keeps its names, for stack traces. Parts that hold only libraries need none. */
function minifyLibraries({ outputs }: Metafile): void {
  for (const [file, { inputs }] of Object.entries(outputs)) {
    if (!Object.keys(inputs).every((input) => input.includes("node_modules/"))) continue;
    const options = { minify: true, format: "esm", target: "node22" } as const;
    writeFileSync(file, transformSync(readFileSync(file, "utf8"), options).code);
  }
}

function bundleCommand(): Promise<readonly string[]> {
  // The names of its parts change with their content.
  rmSync("dist/cli", { recursive: true, force: true });
  return build({
    // Threads begin with a file of their own, beside the one that starts them.
    entryPoints: {
      main: "cli/main.ts",
      "audit-thread": "cli/audit/audit-thread.ts",
      "check-thread": "cli/check/check-thread.ts",
      "protocol-thread": "cli/check/protocol-thread.ts",
      "search-thread": "model-checker/engine/threads/search-thread.ts",
    },
    outdir: "dist/cli",
    bundle: true,
    splitting: true,
    format: "esm",
    platform: "node",
    target: "node22",
    minifyWhitespace: true,
    minifySyntax: true,
    // The package has the page, and needs nothing that builds it. A proof needs 35 MB more:
    // whoever wants one installs z3-solver.
    external: ["#tree-sitter", "*/explorer/build.ts", "esbuild", "z3-solver"],
    metafile: true,
    logLevel: "warning",
  }).then(({ metafile }) => {
    minifyLibraries(metafile);
    const used = Object.values(metafile.outputs).flatMap(({ inputs }) => Object.entries(inputs));
    const files = used.filter(([, { bytesInOutput }]) => bytesInOutput > 0).map(([file]) => file);
    const names = files.flatMap(
      (file) => /^node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file)?.[1] ?? [],
    );
    return [...new Set(names)];
  });
}

/**
 * Tests of a state machine need no `effect`. The code stays readable, because Node prints the line
 * that throws.
 */
async function bundleSimulator(): Promise<void> {
  for (const file of globSync("dist/simulator/*.js")) rmSync(file);
  await build({
    entryPoints: ["compat/simulator.ts", "compat/fast-check.ts"],
    outdir: "dist/compat",
    chunkNames: "simulator-shared",
    bundle: true,
    splitting: true,
    format: "esm",
    platform: "node",
    target: "node22",
    external: ["fast-check"],
    logLevel: "warning",
  });
}

/** The grammar of TLA+ is 5 MB of zeros, mostly. */
function copyTreeSitter(): readonly string[] {
  const grammar = readFileSync(resolve("@tlaplus/tree-sitter-tlaplus/tree-sitter-tlaplus.wasm"));
  mkdirSync("dist/tree-sitter", { recursive: true });
  writeFileSync("dist/tree-sitter/tlaplus.wasm.gz", gzipSync(grammar, { level: 9 }));
  for (const file of ["web-tree-sitter.js", "web-tree-sitter.wasm"]) {
    copyFileSync(`node_modules/web-tree-sitter/${file}`, `dist/tree-sitter/${file}`);
  }
  return ["web-tree-sitter", "@tlaplus/tree-sitter-tlaplus"];
}

/** What `quorate explore` shows. To build it takes what reads TLA+. */
async function writeExplorer(): Promise<void> {
  const { buildPage } = await import("./explorer/build.ts");
  mkdirSync("dist/explorer", { recursive: true });
  writeFileSync("dist/explorer/index.html.gz", gzipSync(await buildPage(), { level: 9 }));
}

const readers = copyTreeSitter();
await writeExplorer();
await bundleSimulator();
const names = [...(await bundleCommand()), ...readers];
const licences = names.map((name) => {
  const [file] = globSync(`node_modules/${name}/LICENSE*`);
  return `${name}\n\n${readFileSync(file ?? `node_modules/${name}/LICENSE`, "utf8")}`;
});
writeFileSync("dist/LICENSES.txt", licences.join(`\n${"-".repeat(80)}\n\n`));

/** The bundled kernel computes the same on other runtimes, installed from their npm packages. */
import { execFileSync } from "node:child_process";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildSync } from "esbuild";
import { expect, it } from "vitest";
import { bundle, expectedLine } from "./bundle.ts";

it.each([
  { name: "node", range: "20", version: /^v20\./ },
  { name: "bun", range: "1", version: /^1\./ },
  { name: "deno", range: "2", version: /^deno 2\./ },
])(
  "the kernel gives its digest, and a portable server runs, on $name $range",
  ({ name, range, version }) => {
    using folder = mkdtempDisposableSync(join(tmpdir(), `quorate-${name}-`));
    const env = { ...process.env, NODE_V8_COVERAGE: undefined, DENO_NO_UPDATE_CHECK: "1" };
    const run = (program: string, ...words: string[]) =>
      execFileSync(program, words, { cwd: folder.path, env, encoding: "utf8" }).trim();
    const manifest = { dependencies: { [name]: range }, allowScripts: { [name]: true } };
    writeFileSync(join(folder.path, "package.json"), JSON.stringify(manifest));
    writeFileSync(join(folder.path, "workload.js"), bundle());
    run("npm", "install", "--no-audit", "--no-fund");
    const runtime = join(folder.path, "node_modules/.bin", name);
    const installed = run(runtime, "--version");
    console.log(installed);
    expect(installed).toMatch(version);
    expect(run(runtime, "workload.js")).toBe(expectedLine());
    const entryPoints = [join(import.meta.dirname, "portable-server.ts")];
    buildSync({
      entryPoints,
      bundle: true,
      format: "esm",
      outfile: join(folder.path, "server.mjs"),
    });
    expect(run(runtime, "server.mjs")).toBe("2000-01-01T00:00:00.000Z");
  },
);

/** The text of `guest.ts` with all that it imports, but for the kernel and Node's modules. */
import { readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { gunzipSync } from "node:zlib";
import type { BuildOptions } from "esbuild";

/** A script whose value is a function of `require` and `module`. */
export interface GuestScript {
  readonly code: string;
  readonly filename: string;
}

const NAME = "simulated-server.js";
const load = createRequire(import.meta.url);

/** Needs the sources. */
export function bundleGuest(options: BuildOptions): string {
  const { buildSync } = load("esbuild") as typeof import("esbuild");
  const { outputFiles } = buildSync({
    entryPoints: [fileURLToPath(new URL("./guest.ts", import.meta.url))],
    bundle: true,
    format: "cjs",
    platform: "node",
    target: "node22",
    external: ["*/kernel/index.ts"],
    define: { "import.meta.url": '""' },
    banner: { js: '(function (require, module) { "use strict";' },
    footer: { js: "})" },
    ...options,
    write: false,
  });
  return outputFiles.map(({ text }) => text).join("");
}

export function guestScript(): GuestScript {
  if (!import.meta.url.endsWith(".ts")) {
    const packed = readFileSync(load.resolve("#simulated-server.js.gz"));
    return { code: gunzipSync(packed).toString(), filename: NAME };
  }
  const coverage = process.env["NODE_V8_COVERAGE"];
  if (!coverage) return { code: bundleGuest({}), filename: NAME };
  // c8 reads the map from the file. It would take code that the bundle omits for executed.
  const outfile = resolve(coverage, NAME);
  const code = bundleGuest({ outfile, sourcemap: "inline", treeShaking: false });
  writeFileSync(outfile, code);
  return { code, filename: pathToFileURL(outfile).href };
}

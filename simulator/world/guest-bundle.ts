/** The text of `guest.ts` with all that it imports, but for the kernel and Node's modules. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { type Context, Script } from "node:vm";
import { gunzipSync } from "node:zlib";
import type { BuildOptions } from "esbuild";

/** Whether this runs from a clone, and not from the built package. */
export const HAS_SOURCES: boolean = import.meta.url.endsWith(".ts");

const load = createRequire(import.meta.url);

/** A script whose value is a function of `require` and `module`. Needs the sources. */
export function bundleGuest(options: BuildOptions): string {
  const { buildSync } = load("esbuild") as typeof import("esbuild");
  const { outputFiles } = buildSync({
    entryPoints: [fileURLToPath(new URL("./guest.ts", import.meta.url))],
    bundle: true,
    format: "cjs",
    platform: "node",
    target: "node26",
    external: ["*/kernel/index.ts"],
    define: { "import.meta.url": '""' },
    banner: { js: '(function (require, module) { "use strict";' },
    footer: { js: "})" },
    ...options,
    write: false,
  });
  return outputFiles.map(({ text }) => text).join("");
}

export function guestBundle(): string {
  if (HAS_SOURCES) return bundleGuest({});
  return gunzipSync(readFileSync(load.resolve("#simulated-server.js.gz"))).toString();
}

/** Returns its exports. `outside` gives the modules that it lacks. */
export function runBundle(
  code: string,
  context: Context,
  outside: (name: string) => unknown,
): unknown {
  const loaded = { exports: {} };
  new Script(code, { filename: "simulated-server.js" }).runInContext(context)(outside, loaded);
  return loaded.exports;
}

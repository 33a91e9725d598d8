/**
 * Loads a user's file as their project would: with enums, imports without an extension, and the
 * `paths` of the nearest tsconfig.json. Node alone only strips types.
 */
import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { refuseEarlySuccess } from "../common/process-exit.ts";

/** What `tsx/esm/api` and `tsx/cjs/api` have in common. */
interface Tsx {
  register(): unknown;
}

const require = createRequire(import.meta.url);

/** The tsconfig.json in the folder of `file`, or in the nearest one above. */
function tsconfigOf(file: string): string | null {
  for (let folder = dirname(resolve(file)); ; folder = dirname(folder)) {
    const candidate = join(folder, "tsconfig.json");
    if (existsSync(candidate)) return candidate;
    if (folder === dirname(folder)) return null;
  }
}

/** The container image has no other package. There Node loads what it can. */
function hasTsx(): boolean {
  try {
    return require.resolve("tsx") !== "";
  } catch {
    return false;
  }
}

/** What `file` exports. It changes how this thread loads modules from now on. */
export async function importUserModule(file: string): Promise<Readonly<Record<string, unknown>>> {
  refuseEarlySuccess();
  if (hasTsx()) {
    // tsx would look in the working directory. Its hook for CommonJS takes no option for this.
    const tsconfig = tsconfigOf(file);
    if (tsconfig !== null) process.env["TSX_TSCONFIG_PATH"] ??= tsconfig;
    process.setSourceMapsEnabled(true);
    for (const kind of ["cjs", "esm"]) (require(`tsx/${kind}/api`) as Tsx).register();
  }
  const module = await import(pathToFileURL(resolve(file)).href);
  // In a project without "type": "module" the file is CommonJS, whose exports are `default`.
  return module.default?.__esModule === true ? { ...module.default } : module;
}

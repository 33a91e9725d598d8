/** The real kernel, or one with a seeded bug, which is loaded on first use. */
import { type Kernel, realKernel } from "../../model-checker/raft/model/kernel.ts";
import { entries, modules, patches } from "../content.ts";
import { sharedModules } from "./shared-modules.ts";
import { spliced } from "./splice.ts";

const loaded = new Map<string, Kernel>();

/** @throws RangeError for an unknown bug. */
export function kernelWith(bug: string | null): Kernel {
  if (bug === null) return realKernel;
  const known = loaded.get(bug);
  if (known !== undefined) return known;
  const changes = patches[bug];
  if (changes === undefined) throw new RangeError(`there is no bug "${bug}" for this kernel`);
  const changed = changes.map((it) => [it.path, spliced(modules[it.path] as string, it)]);
  const kernel = kernelOf({ ...modules, ...Object.fromEntries(changed) });
  loaded.set(bug, kernel);
  return kernel;
}

/** Runs modules that import each other by relative paths, as Node runs CommonJS. */
function kernelOf(texts: Readonly<Record<string, string>>): Kernel {
  const started = new Map<string, { readonly exports: object }>();
  const load = (path: string): object => {
    const known = sharedModules[path] ?? started.get(path)?.exports;
    if (known !== undefined) return known;
    const module = { exports: {} };
    started.set(path, module);
    const require = (name: string) => load(new URL(name, `file:///${path}`).pathname.slice(1));
    new Function("module", "require", texts[path] as string)(module, require);
    return module.exports;
  };
  return Object.assign({}, ...entries.map(load));
}

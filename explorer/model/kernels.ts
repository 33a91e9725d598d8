/** The real kernel, or one with a seeded bug, which is loaded on first use. */
import * as assertions from "../../kernel/assert.ts";
import { type Kernel, realKernel } from "../../model-checker/raft/model/kernel.ts";
import { entries, modules, patches } from "../content.ts";
import { sharedModules } from "./shared-modules.ts";
import { spliced } from "./splice.ts";

const loaded = new Map<string, Kernel>();

const WITHOUT_ASSERTIONS = { "kernel/assert.ts": { ...assertions, assert: (): void => {} } };

/**
 * Without assertions a bug can go on to harm clients, as under `--properties end-to-end`.
 * @throws RangeError for an unknown bug.
 */
export function kernelWith(bug: string | null, hasAssertions = true): Kernel {
  if (bug === null) return realKernel;
  const key = `${bug} ${hasAssertions}`;
  const known = loaded.get(key);
  if (known !== undefined) return known;
  const changes = Object.hasOwn(patches, bug) ? patches[bug] : undefined;
  if (changes === undefined) throw new RangeError(`there is no bug "${bug}" for this kernel`);
  const changed = changes.map((it) => [it.path, spliced(modules[it.path] as string, it)]);
  const given = { ...sharedModules, ...(!hasAssertions && WITHOUT_ASSERTIONS) };
  const kernel = kernelOf({ ...modules, ...Object.fromEntries(changed) }, given);
  loaded.set(key, kernel);
  return kernel;
}

/** Runs modules that import each other by relative paths, as Node runs CommonJS. */
function kernelOf(texts: Readonly<Record<string, string>>, given: typeof sharedModules): Kernel {
  const started = new Map<string, { readonly exports: object }>();
  const load = (path: string): object => {
    const known = given[path] ?? started.get(path)?.exports;
    if (known !== undefined) return known;
    const module = { exports: {} };
    started.set(path, module);
    const require = (name: string) => load(new URL(name, `file:///${path}`).pathname.slice(1));
    new Function("module", "require", texts[path] as string)(module, require);
    return module.exports;
  };
  return Object.assign({}, ...entries.map(load));
}

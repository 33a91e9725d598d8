/** Loads the kernel with a bug in it, beside the right one, from the sources in this package. */
import { readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { importSources } from "../../../../lib/import-sources.ts";
import type { Kernel } from "../../model/kernel.ts";
import type { Patch } from "./bug.ts";
import { type Sources, UnfitBugError, withBug } from "./patch.ts";

const FOLDERS = ["kernel", "state-machine"];
const INDEX = "kernel/index.ts";

/** Gives `assert` a switch. The real kernel has none: it keeps no state. */
const SWITCHABLE_ASSERTIONS: Patch = {
  name: "switchable-assertions",
  find: "if (!condition) throw new InvariantError(",
  replace: "if (!condition && assertions.areOn) throw new InvariantError(",
  also: [
    {
      find: "export class InvariantError",
      replace: "export const assertions = { areOn: true }; export class InvariantError",
    },
  ],
};

/** The sources that bugs are put into, as they are. */
export function kernelSources(): Sources {
  const root = fileURLToPath(new URL(".", import.meta.resolve("quorate/package.json")));
  const paths = FOLDERS.flatMap((folder) =>
    readdirSync(`${root}${folder}`, { recursive: true, encoding: "utf8" })
      .filter((name) => name.endsWith(".ts"))
      .map((name) => `${folder}/${name.replaceAll("\\", "/")}`),
  );
  return new Map(paths.map((path) => [path, readFileSync(root + path, "utf8")]));
}

/**
 * The kernel with `bug` in it.
 * @throws UnfitBugError where the bug does not fit the sources.
 */
export async function kernelWith(bug: Patch): Promise<Kernel> {
  const sources = withBug(kernelSources(), bug);
  return switchableKernel(sources, bug.name).catch((error: Error) => {
    throw new UnfitBugError(bug.name, error.message);
  });
}

/** The kernel that `sources` are, which can also run `withoutAssertions`. */
export async function switchableKernel(sources: Sources, name: string): Promise<Kernel> {
  const switchable = new Map(withBug(sources, SWITCHABLE_ASSERTIONS));
  const index = `${switchable.get(INDEX)}export { assertions } from "./assert.ts";\n`;
  const { assertions, ...kernel } = await load(switchable.set(INDEX, index), name);
  const unchecked =
    <A extends unknown[], R>(call: (...given: A) => R) =>
    (...given: A): R => {
      assertions.areOn = false;
      try {
        return call(...given);
      } finally {
        assertions.areOn = true;
      }
    };
  const value = { ...kernel, step: unchecked(kernel.step), recover: unchecked(kernel.recover) };
  return Object.defineProperty(kernel, "withoutAssertions", { value, enumerable: false });
}

/**
 * The kernel that `sources` are. Its modules have addresses of their own, so the right kernel stays
 * as it is. A name is loaded once: whoever asks again gets the same kernel.
 */
export async function kernelFrom(sources: Sources, name: string): Promise<Kernel> {
  const { assertions: _, ...kernel } = await load(sources, name);
  return kernel;
}

type Loaded = Kernel & { readonly assertions: { areOn: boolean } };

async function load(sources: Sources, name: string): Promise<Loaded> {
  const modules = await importSources(sources, name, [INDEX, "state-machine/index.ts"]);
  const [kernel, { withSessions }] = modules as [Loaded, Required<Kernel>];
  const { step, recover, initialDurable, durableAfter, assertions } = kernel;
  return { step, recover, initialDurable, durableAfter, withSessions, assertions };
}

/** Z3 from the package z3-solver, an optional peer dependency. Both provers load it here. */
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";

/** The version of z3-solver with which CI runs the whole proof. */
export const TESTED_Z3 = "5.5.0";

/** The version of the package, which differs from the one that Z3 reports. Null if unknown. */
export function installedZ3(): string | null {
  try {
    return createRequire(import.meta.url)("z3-solver/package.json").version;
  } catch {
    return null;
  }
}

/** The solver cannot be started: the message says what to do. */
export class SolverMissing extends Error {
  override readonly name = "SolverMissing";
}

type Loaded = Awaited<ReturnType<typeof import("z3-solver")["init"]>>;

export interface Z3Package extends Pick<Loaded, "Z3" | "em"> {
  /** The name of the solver, with its version. */
  readonly name: string;
  /** Ends Z3's threads, which would otherwise keep Node running. */
  readonly close: () => Promise<void>;
}

interface FunctionTable {
  get: (index: number) => unknown;
  set: (index: number, value: unknown) => void;
}

/** Declared here because Node's type definitions lack `WebAssembly`. */
declare const WebAssembly: {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (
    module: object,
    imports: object,
  ) => {
    readonly exports: { readonly __indirect_function_table?: FunctionTable };
  };
};

/**
 * Caches lookups in the WebAssembly function table. The package makes one for each call that may
 * throw, which otherwise takes a quarter of a proof's time.
 */
function cacheLookups(table: FunctionTable): void {
  const { get, set } = table;
  const known = new Map<number, unknown>();
  table.get = (index) => known.get(index) ?? known.set(index, get.call(table, index)).get(index);
  table.set = (index, value) => {
    known.delete(index);
    set.call(table, index, value);
  };
}

/** The solvers of a process share their code, so that V8 optimizes it once. They share no state. */
let compiled: object | undefined;

/**
 * Emscripten's hook for loading the WebAssembly module. If a release of the package lacks the
 * expected file, there is no hook, and the package uses its own loader.
 */
function instantiation(): object {
  const file = join(createRequire(import.meta.url).resolve("z3-solver"), "../z3-built.wasm");
  if (!existsSync(file)) return {};
  return {
    instantiateWasm(imports: object, receive: (instance: object, module: object) => void): object {
      compiled ??= new WebAssembly.Module(readFileSync(file));
      const module = compiled;
      const instance = new WebAssembly.Instance(module, imports);
      const table = instance.exports.__indirect_function_table;
      if (table !== undefined) cacheLookups(table);
      // Defer the callback, because the package has not finished its own setup yet.
      queueMicrotask(() => receive(instance, module));
      return {};
    },
  };
}

/** @throws SolverMissing, with `alternative` after the advice to install the package. */
export async function loadZ3(alternative = ""): Promise<Z3Package> {
  const { init, killThreads } = await import("z3-solver").catch((error: Error) => {
    const reason = /Cannot find/.test(error.message) ? "" : ` (${error.message})`;
    const advice = `install it with \`npm install z3-solver\`${alternative}`;
    throw new SolverMissing(`the package z3-solver is not installed${reason}: ${advice}`);
  });
  // Discard Z3's error output, because its threads print errors when they are ended.
  const { Z3, em } = await init({ ...instantiation(), printErr: () => {} });
  // On a busy machine `killThreads` may time out while it waits for the threads. Ignore that.
  const close = async (): Promise<void> => void (await killThreads(em).catch(() => {}));
  return { Z3, em, name: `Z3 ${Z3.get_full_version().replace(/^Z3 /, "")}`, close };
}

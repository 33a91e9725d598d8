/** `--kernel FILE`: a changed kernel, loaded from a user's module. */
import { join, resolve, sep } from "node:path";
import { type Kernel, realKernel } from "../../model-checker/raft/model/kernel.ts";
import { misspelledExport } from "../../model-checker/raft/model/misspelled-export.ts";
import { changedSince, readBuildRecord } from "../common/build-record.ts";
import { UsageError } from "../common/exit-codes.ts";
import { textFlag } from "../common/flags.ts";
import { KERNEL, ROOT } from "../common/package-files.ts";
import { readUserFile } from "../common/user-files.ts";
import { importsOf } from "./imports-of.ts";
import { importUserModule } from "./user-modules.ts";

export const kernelFlag = textFlag(
  "kernel",
  "FILE",
  "Run a changed kernel: a module that exports step, recover or another of its functions",
);

const PARTS = Object.keys(realKernel) as readonly (keyof Kernel)[];

export interface KernelFile {
  readonly file: string;
  /** The functions that the file exports. The others are quorate's. */
  readonly exports: readonly string[];
  readonly kernel: Kernel;
}

/** @throws UsageError if the file does not load or holds no kernel, or if there is a seeded bug. */
export async function loadKernelFile(file: string, bug: string | undefined): Promise<KernelFile> {
  if (bug !== undefined) throw new UsageError(`--kernel does not go with the seeded bug ${bug}`);
  readUserFile(file, "--kernel");
  await assertNoStaleImport(file);
  const module = await importUserModule(file).catch((error) => {
    throw new UsageError(`${file} does not load: ${error?.message ?? error}`);
  });
  const places = [module, module["kernel"], module["default"]]
    .map((it): Readonly<Record<string, unknown>> => Object(it))
    .filter((it) => PARTS.some((name) => name in it));
  const [given] = places;
  if (given === undefined) {
    throw new UsageError(`${file} exports no kernel: expected one of ${PARTS.join(", ")}`);
  }
  if (places.some((other) => PARTS.some((name) => other[name] !== given[name]))) {
    throw new UsageError(`${file} exports two kernels: export the functions or an object of them`);
  }
  if (Array.isArray(given["own"])) {
    throw new UsageError(
      `${file} uses withProperties: export the properties, and pass --with FILE`,
    );
  }
  const exports = PARTS.filter((name) => name in given);
  const wrong = exports.find((name) => typeof given[name] !== "function");
  if (wrong !== undefined) throw new UsageError(`${file}: ${wrong} is no function`);
  const typo = misspelledExport([...Object.keys(module), ...Object.keys(given)], exports);
  if (typo !== null) throw new UsageError(`${file}: ${typo}`);
  const own = Object.fromEntries(exports.map((name) => [name, given[name]]));
  return { file, exports, kernel: { ...realKernel, ...own } };
}

/** The command may run from the sources while `file` imports the kernel of an earlier build. */
async function assertNoStaleImport(file: string): Promise<void> {
  const record = readBuildRecord(ROOT);
  const [stale] = record === null ? [] : changedSince(record, KERNEL, ROOT);
  if (stale === undefined) return;
  // If it does not load either, that says more.
  const imports = await importsOf(file).catch(() => []);
  if (!imports.some((path) => resolve(path).startsWith(join(ROOT, "dist", sep)))) return;
  throw new UsageError(`${file} imports dist/, and ${stale} changed since: run "npm run build"`);
}

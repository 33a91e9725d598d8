/** What a report says of the kernel of `--kernel FILE`. */
import * as Schema from "effect/Schema";
import { loadKernelFile } from "../check/kernel-file.ts";
import { UsageError } from "../common/exit-codes.ts";
import { hashOfFiles } from "../common/package-files.ts";

export const OwnKernel = Schema.Struct({
  file: Schema.String,
  /** The functions that the file exports. The others are the package's. */
  exports: Schema.Array(Schema.String),
  /** The file and all that it imports, from the working directory. */
  files: Schema.Array(Schema.String),
  hash: Schema.String,
});
export type OwnKernel = typeof OwnKernel.Type;

/** @throws UsageError if `file` holds no kernel, or its imports cannot be followed. */
export async function ownKernelOf(file: string): Promise<OwnKernel> {
  const { exports } = await loadKernelFile(file, undefined);
  const files = await importsOf(file).catch((error: Error) => {
    throw new UsageError(`cannot tell which files ${file} imports: ${error.message}`);
  });
  return { file, exports, files, hash: hashOfFiles(files, ".") };
}

async function importsOf(file: string): Promise<readonly string[]> {
  const { build } = await import("esbuild");
  const flags = `${process.execArgv.join(" ")} ${process.env["NODE_OPTIONS"]}`;
  const { metafile } = await build({
    entryPoints: [file],
    absWorkingDir: process.cwd(),
    conditions: [...flags.matchAll(/(?:--conditions[= ]|-C )(\S+)/g)].map(([, it = ""]) => it),
    bundle: true,
    format: "esm",
    platform: "node",
    metafile: true,
    write: false,
    logLevel: "silent",
  });
  return Object.keys(metafile.inputs).sort();
}

export function ownKernelSentence({ file, exports }: OwnKernel): string {
  return `The kernel has ${exports.join(", ")} from ${file}. Canaries use the package's kernel.`;
}

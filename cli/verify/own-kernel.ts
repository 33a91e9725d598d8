/** What a report says of the kernel of `--kernel FILE`. */
import * as Schema from "effect/Schema";
import { importsOf } from "../check/imports-of.ts";
import { loadKernelFile } from "../check/kernel-file.ts";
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
  const files = await importsOf(file);
  return { file, exports, files, hash: hashOfFiles(files, ".") };
}

export function ownKernelSentence({ file, exports }: OwnKernel): string {
  return `The kernel has ${exports.join(", ")} from ${file}. Canaries use the package's kernel.`;
}

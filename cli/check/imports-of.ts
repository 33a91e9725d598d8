/** The files that a user's module loads. */
import { UsageError } from "../common/exit-codes.ts";

/**
 * `file` and all that it imports statically, from the working directory.
 * @throws UsageError if an import cannot be followed.
 */
export async function importsOf(file: string): Promise<readonly string[]> {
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
  }).catch((error: Error) => {
    throw new UsageError(`cannot tell which files ${file} imports: ${error.message}`);
  });
  return Object.keys(metafile.inputs).sort();
}

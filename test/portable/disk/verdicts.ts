/** Runs the judge of disks on the source of a store. It needs Linux and a C compiler. */
import { execFile, execFileSync, spawnSync } from "node:child_process";
import { readFileSync, realpathSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { ROOT, texts } from "../../tools/all-pages.ts";
import { IN_PACKAGE, newFolder } from "../../tools/folders.ts";
import { blocksOf } from "../../tools/pages.ts";

export const canJudge = process.platform === "linux" && spawnSync("cc", ["--version"]).status === 0;
if (!canJudge) console.warn("No store is judged: that needs Linux, and `cc` in PATH.");

const NODE = join(ROOT, "portable/node");

/** The source of `fileStore`, with imports that hold in any folder. */
export const FILE_STORE = readFileSync(join(NODE, "file-store.ts"), "utf8").replace(
  /(?<= from )"(\..*)"/g,
  (_, path) => JSON.stringify(join(NODE, path)),
);

/** The blocks of the manual that use files, and define the methods of a store. */
export const PRINTED_STORES = texts.flatMap(({ path, text }) =>
  blocksOf(text)
    .filter((it) => /"node:(fs|sqlite)/.test(it.text))
    .filter((it) => /\breplace(?::|\(texts)/.test(it.text))
    .map((it) => ({ path, source: it.text })),
);

/** Each kind of fault with each verdict that it had. `source` exports `fileStore` or `storeIn`. */
export async function verdictsOn(source: string): Promise<string[]> {
  const folder = realpathSync(newFolder());
  const [library, store] = [join(folder, "calls.so"), join(newFolder(IN_PACKAGE), "store.ts")];
  const calls = join(import.meta.dirname, "calls.c");
  execFileSync("cc", ["-shared", "-fPIC", "-pthread", "-o", library, calls]);
  writeFileSync(store, source);
  const words = [
    "--conditions=quorate-source",
    join(import.meta.dirname, "judge.ts"),
    store,
    folder,
  ];
  const env = { ...process.env, LD_PRELOAD: library };
  const { stdout } = await promisify(execFile)(process.execPath, words, { env });
  return Object.keys(JSON.parse(stdout));
}

/** A model from a text, for tests. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type LoadOptions, loadFile, type TlaModel } from "../../tla-checker/index.ts";

/** Loads a module M that extends Naturals and TLC. */
export async function inlineModel(
  lines: readonly string[],
  config: string,
  options: LoadOptions = {},
): Promise<TlaModel> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-model-"));
  try {
    const [module, configuration] = [join(folder, "M.tla"), join(folder, "M.cfg")];
    const text = ["---- MODULE M ----", "EXTENDS Naturals, TLC", ...lines, "===="].join("\n");
    writeFileSync(module, text);
    writeFileSync(configuration, config);
    return await loadFile(module, configuration, options);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

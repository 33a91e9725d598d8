/** A model from a text, for tests. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type LoadOptions, loadFile, type TlaModel } from "../../tla-checker/index.ts";
import { inFolder } from "../tools/folders.ts";

/** Loads a module M that extends Naturals and TLC. */
export function inlineModel(
  lines: readonly string[],
  config: string,
  options: LoadOptions = {},
): Promise<TlaModel> {
  return inFolder((folder) => {
    const [module, configuration] = [join(folder, "M.tla"), join(folder, "M.cfg")];
    const text = ["---- MODULE M ----", "EXTENDS Naturals, TLC", ...lines, "===="].join("\n");
    writeFileSync(module, text);
    writeFileSync(configuration, config);
    return loadFile(module, configuration, options);
  });
}

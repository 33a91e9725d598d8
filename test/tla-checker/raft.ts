/** The specification with something changed, in a temporary folder. */
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  type ExploreOptions,
  explore,
  type TlaResult,
} from "../../tla-checker/exploration/explore.ts";
import type { TlaModel } from "../../tla-checker/exploration/model.ts";
import { loadFile } from "../../tla-checker/load.ts";
import { FOLDERS, type RaftCase } from "../tools/tla-cases.ts";

export { substitute } from "../tools/tla-cases.ts";

/** Explores an instance after `edit` has changed the files of the folder that it is given. */
export async function exploreEdited(
  instance: Pick<RaftCase, "module" | "config">,
  edit: (folder: string) => void,
  options: ExploreOptions = {},
): Promise<TlaResult> {
  return explore(await loadEdited(instance, edit), options);
}

/** The model that `exploreEdited` explores. */
export async function loadEdited(
  { module, config }: Pick<RaftCase, "module" | "config">,
  edit: (folder: string) => void,
): Promise<TlaModel> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-raft-"));
  try {
    cpSync(FOLDERS.raft, folder, { recursive: true });
    edit(folder);
    return await loadFile(join(folder, module), join(folder, config));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** An edit of one place in the sources, which a check must notice. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

export interface Edit {
  readonly file: string;
  readonly from: string;
  readonly to: string;
}

/** The file of the tree at `root` with the edit. Throws unless `from` occurs exactly once. */
export function edited(root: string, { file, from, to }: Edit): string {
  const parts = readFileSync(join(root, file), "utf8").split(from);
  if (parts.length !== 2) throw new Error(`${file} has ${parts.length - 1} times: ${from}`);
  return parts.join(to);
}

export function plant(root: string, edit: Edit): void {
  writeFileSync(join(root, edit.file), edited(root, edit));
}

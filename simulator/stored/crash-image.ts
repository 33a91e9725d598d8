/** The files that a killed process leaves, at one write that is drawn from all of some work. */
import { cpSync, renameSync, rmSync, statSync, truncateSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { type WriteListener, watchingWrites } from "./write-watch.ts";

export interface CrashImage {
  /** At which write, for people. */
  readonly when: string;
  /** Puts the files in the place of the folder. Its machine must be closed. */
  readonly putBack: () => void;
}

/** Runs all of `work`, and keeps a copy of `folder` from before it or from one of its writes. */
export async function crashDuring(
  folder: string,
  random: () => number,
  work: () => Promise<void>,
): Promise<CrashImage> {
  const image = `${folder}.crashed`;
  const copy = (): void => {
    rmSync(image, { recursive: true, force: true });
    cpSync(folder, image, { recursive: true });
  };
  let [moments, writes, when] = [1, 0, "before its first write"];
  // Each moment is the one that is kept with the same chance.
  const isDrawn = (): boolean => random() * ++moments < 1;
  const listener: WriteListener = (call, torn) => {
    writes++;
    const inside = torn && relative(folder, resolve(torn.path));
    if (torn && inside && !inside.startsWith("..") && isDrawn()) {
      copy();
      const size = statSync(join(image, inside), { throwIfNoEntry: false })?.size;
      if (size !== undefined) truncateSync(join(image, inside), Math.floor((torn.from + size) / 2));
      when = `in the middle of write ${writes}, \`${call}\` of ${inside}`;
    }
    if (!isDrawn()) return;
    copy();
    when = `after write ${writes}, \`${call}\``;
  };
  copy();
  await watchingWrites(listener, work);
  const putBack = (): void => {
    rmSync(folder, { recursive: true });
    renameSync(image, folder);
  };
  return { when, putBack };
}

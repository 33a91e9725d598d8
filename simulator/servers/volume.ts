/** A disk with what the simulator knows of its contents. */
import type { Durable } from "../../kernel/index.ts";
import { Disk } from "../world/disk.ts";

export const DATA = "/data";
export const LOG_FILE = "/data/log.sqlite";
export const SNAPSHOTS = "/data/snapshots";
export const MACHINE = "/machine";
export const JOURNAL = "/journal";

export interface Volume {
  disk: Disk;
  /** What a start may find: the state that was last reported durable, and all later ones. */
  candidates: Durable[];
  /** Why no server may take part with it, such as "an old copy"; null if its own may. */
  flaw: string | null;
}

export function emptyVolume(flaw: string | null = null): Volume {
  return { disk: new Disk(), candidates: [], flaw };
}

/** An operator has made these directories, and `mkdir` does not fsync. */
export function volumeWith(directories: readonly string[]): Volume {
  const volume = emptyVolume();
  for (const path of directories) volume.disk.link(path, "directory");
  return volume;
}

export function copyOfVolume({ disk, candidates }: Volume, flaw: string | null): Volume {
  return { disk: disk.copy(), candidates: [...candidates], flaw };
}

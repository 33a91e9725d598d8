/** A disk with what the simulator knows of its contents. */
import type { Durable } from "../../kernel/index.ts";
import { Disk } from "../world/disk.ts";

export const DATA = "/data";
const DATABASE = "/data/log.sqlite";
const SEGMENTS = "/data/segments";
export const SNAPSHOTS = "/data/snapshots";
export const MACHINE = "/machine";
export const JOURNAL = "/journal";

export interface Volume {
  disk: Disk;
  /** Only its copies have the same. */
  readonly origin: symbol;
  /** What a start may find: the state that was last reported durable, and all later ones. */
  candidates: Durable[];
  /** Why no server may take part with it, such as "an old copy"; null if its own may. */
  flaw: string | null;
}

export function emptyVolume(flaw: string | null = null): Volume {
  return { disk: new Disk(), origin: Symbol(), candidates: [], flaw };
}

/** An operator has made these directories, and `mkdir` does not fsync. */
export function volumeWith(directories: readonly string[]): Volume {
  const volume = emptyVolume();
  for (const path of directories) volume.disk.link(path, "directory");
  return volume;
}

export function copyOfVolume({ disk, origin, candidates }: Volume, flaw: string | null): Volume {
  return { disk: disk.copy(), origin, candidates: [...candidates], flaw };
}

/** The segments of the log that have a record, oldest first. */
export function segmentsOn(disk: Disk): readonly string[] {
  const paths = disk.list(SEGMENTS).map((name) => `${SEGMENTS}/${name}`);
  return paths.filter((path) => disk.fileAt(path)?.bytes.subarray(0, 8).some(Boolean));
}

/** Where the records of a segment begin. Each begins with the same eight bytes. */
export function recordStarts(segment: Buffer): readonly number[] {
  const salt = segment.subarray(0, 8);
  const starts: number[] = [];
  for (let at = 0; at >= 0; at = segment.indexOf(salt, at + 1)) starts.push(at);
  return starts;
}

/** Whether a power cut would leave the log as it can be read now. */
export function isLogDurable(disk: Disk): boolean {
  const isWhole = (path: string): boolean => {
    const file = disk.fileAt(path);
    return file === undefined || file.torn(0).equals(file.bytes);
  };
  const segments = segmentsOn(disk);
  const hasNames = [DATABASE, ...segments].every((path) => disk.isNameDurable(path));
  return hasNames && segments.every(isWhole);
}

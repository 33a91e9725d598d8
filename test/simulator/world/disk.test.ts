/** A simulated disk promises no more than POSIX does. */
import { expect, it } from "vitest";
import { Disk, File } from "../../../simulator/world/disk.ts";

const left = (disk: Disk, path: string, share = 0) =>
  disk
    .afterPowerCut(() => share)
    .fileAt(path)
    ?.bytes.toString();

function written(disk: Disk, path: string, text: string) {
  const file = new File();
  disk.link(path, file);
  file.write(Buffer.from(text), 0);
  return file;
}

it("bytes and names are synced apart", () => {
  const disk = new Disk();
  written(disk, "/named", "abcd");
  disk.syncDirectory("/");
  written(disk, "/synced", "abcd").beginSync()();
  expect([0, 0.5, 1].map((share) => left(disk, "/named", share))).toEqual(["", "ab", "abcd"]);
  expect([0, 1].map((share) => left(disk, "/synced", share))).toEqual([undefined, "abcd"]);
});

it("an fsync does not cover what is written while it runs", () => {
  const disk = new Disk();
  const file = written(disk, "/a", "ab");
  disk.syncDirectory("/");
  const complete = file.beginSync();
  file.write(Buffer.from("cd"), 2);
  complete();
  expect(left(disk, "/a")).toBe("ab");
});

it("a killed process leaves a rename that a later power cut can still undo", () => {
  const disk = new Disk();
  written(disk, "/a", "old");
  const next = written(disk, "/next", "new");
  disk.writeBack();
  disk.link("/a", next, "/next");
  const copy = disk.copy();
  disk.writeBack();
  expect([copy.list("/"), copy.fileAt("/a")?.bytes.toString()]).toEqual([["a"], "new"]);
  expect([left(copy, "/a"), left(disk, "/a")]).toEqual(["old", "new"]);
});

it("a directory that is not durable takes its files along", () => {
  const disk = new Disk();
  disk.link("/d", "directory");
  written(disk, "/d/a", "x").beginSync()();
  disk.syncDirectory("/d");
  expect(left(disk, "/d/a")).toBeUndefined();
});

it("the blocks of a failed fsync lose later writes, also after a kill, until they are cut off", () => {
  const first = new Disk();
  written(first, "/a", "ab").failSync();
  const disk = first.copy();
  const file = disk.fileAt("/a") as File;
  file.write(Buffer.from("abcd"), 0);
  disk.writeBack();
  expect([file.bytes.toString(), left(disk, "/a")]).toEqual(["abcd", "\0\0\0\0"]);
  file.bytes = Buffer.alloc(0);
  file.write(Buffer.from("ef"), 0);
  disk.writeBack();
  expect(left(disk, "/a")).toBe("ef");
});

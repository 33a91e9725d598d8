/** The file of `quorate check --checkpoint`. */
import { existsSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { CheckpointFile, searchParameters } from "../../../cli/check/checkpoint-file.ts";
import { defaultBounds } from "../../../model-checker/raft/model/bounds.ts";
import { file } from "../run.ts";

const about = searchParameters({ bounds: defaultBounds }, null);
const blocks = [Int32Array.of(1, -2, 3), new Int32Array(0), new Int32Array(100_000).fill(7)];

/** A file that keeps a search. */
function kept(name: string, parameters = about): string {
  const path = file(name);
  const target = new CheckpointFile(path, parameters);
  expect(target.isUsed).toBe(false);
  for (const block of blocks) target.write(block);
  expect(existsSync(path)).toBe(false);
  const hint = target.finish({ verdict: "limit", stoppedBy: "interrupted" });
  expect(hint).toBe(`To go on, run the same command again: ${path} keeps the search.`);
  return path;
}

test("the same search gets its blocks back, and the file goes when all is done", () => {
  const path = kept("again.search");
  const source = new CheckpointFile(path, about);
  expect(source.isUsed).toBe(true);
  for (const block of blocks) expect(source.read()).toEqual(block);
  expect(source.finish({ verdict: "exhausted", stoppedBy: null })).toBeNull();
  expect(existsSync(path)).toBe(false);
});

test("a search that stops before it continues keeps its file", () => {
  const path = kept("early.search");
  const hint = new CheckpointFile(path, about).finish({ verdict: "limit", stoppedBy: "memory" });
  expect(hint).toContain("run this command with a higher limit");
  expect(new CheckpointFile(path, about).read()).toEqual(blocks[0]);
});

test("a file that cannot be written costs nothing but the file", () => {
  const target = new CheckpointFile(file("missing/a.search"), about);
  for (const block of blocks) target.write(block);
  const hint = target.finish({ verdict: "limit", stoppedBy: "memory" });
  expect(hint).toMatch(/^The search could not be kept: E/);
});

test("another search is refused, and so is another version", () => {
  const path = kept("other.search");
  const other = searchParameters({ bounds: { ...defaultBounds, terms: 4 } }, null);
  const refusal = `${path} keeps another search: --terms is 2 there, and 4 here`;
  expect(() => new CheckpointFile(path, other)).toThrow(refusal);
  expect(
    () => new CheckpointFile(path, searchParameters({ bounds: defaultBounds }, "figure-8")),
  ).toThrow("--bug is none there, and figure-8 here");
  expect(() => new CheckpointFile(path, { ...about, version: "1" })).toThrow("another version");
});

test("the search of an earlier release begins anew, and that of a later one is refused", () => {
  const earlier = kept("earlier.search", { ...about, release: "0.1.0", version: "1" });
  const source = new CheckpointFile(earlier, about);
  expect(source.isUsed).toBe(false);
  expect(source.finish({ verdict: "exhausted", stoppedBy: null })).toContain("began anew");
  const later = kept("later.search", { ...about, release: "0.100.0", version: "1" });
  expect(() => new CheckpointFile(later, about)).toThrow("another version");
});

test("a file that is damaged, cut off or no search is refused", () => {
  const path = kept("damaged.search");
  const bytes = readFileSync(path);
  bytes[bytes.length - 5]! ^= 1;
  writeFileSync(path, bytes);
  const damaged = new CheckpointFile(path, about);
  damaged.read();
  damaged.read();
  expect(() => damaged.read()).toThrow(`${path} is damaged before byte ${bytes.length}`);
  truncateSync(path, bytes.length - 9);
  const short = new CheckpointFile(path, about);
  short.read();
  short.read();
  expect(() => short.read()).toThrow("it ends too early");
  bytes.writeUInt32LE(0xffffffff, bytes.indexOf("{") - 8);
  writeFileSync(path, bytes);
  expect(() => new CheckpointFile(path, about)).toThrow("it ends too early");
  writeFileSync(path, "a story about a quorum");
  expect(() => new CheckpointFile(path, about)).toThrow(`${path} keeps no search`);
});

import { Writable } from "node:stream";
import { expect, it } from "vitest";
import { writeLog } from "../../../cli/common/process-exit.ts";

it("a log keeps at most a mebibyte for a reader that has stalled, and goes on after it", () => {
  const waiting: (() => void)[] = [];
  const stream = new Writable({ write: (_, __, done) => void waiting.push(done) });
  for (let count = 0; count < 2000; count++) writeLog(stream, "x".repeat(1024));
  expect(stream.writableLength).toBe(1 << 20);
  for (const done of waiting) done();
  writeLog(stream, "again");
  expect(stream.writableLength).toBe("again".length);
});

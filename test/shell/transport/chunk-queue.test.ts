/** The queue between the socket and the disk of an incoming snapshot. */
import { expect, it, vi } from "vitest";
import { ChunkQueue } from "../../../shell/transport/snapshot-receiver.ts";

it("a full queue asks its writer to pause, and calls it once when there is room", async () => {
  const queue = new ChunkQueue(3);
  const onRoom = vi.fn();
  const chunks = [Uint8Array.of(1), Uint8Array.of(2, 3), Uint8Array.of(4)];
  expect(chunks.map((it) => queue.write(it, onRoom))).toEqual([true, false, false]);
  queue.end();
  const calls: number[] = [];
  const read: Uint8Array[] = [];
  for await (const chunk of queue.read()) {
    read.push(chunk);
    calls.push(onRoom.mock.calls.length);
  }
  expect(read).toEqual(chunks);
  expect(calls).toEqual([0, 1, 1]);
});

it("a waiting reader wakes at a chunk, and at the end", async () => {
  const queue = new ChunkQueue(3);
  const reader = queue.read();
  const first = reader.next();
  queue.write(Uint8Array.of(1), () => {});
  expect((await first).value).toEqual(Uint8Array.of(1));
  const second = reader.next();
  queue.end();
  expect((await second).done).toBe(true);
});

it("a failure reaches a waiting reader, and never looks like the end", async () => {
  const queue = new ChunkQueue(3);
  const waiting = queue.read().next();
  queue.fail(new Error("cut off"));
  await expect(waiting).rejects.toThrow("cut off");
});

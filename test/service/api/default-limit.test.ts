/** Without `maxDataBytes`, the limit on the data follows from the heap and the largest snapshot. */
import { expect, it, vi } from "vitest";
import { DataLimit } from "../../../service/api/data-limit.ts";
import { serviceMachine } from "../../../service/machine.ts";
import { roomForLog } from "../../../shell/memory/heap-rule.ts";
import { snapshotDefaults } from "../../../shell/server/server-options.ts";

const MIB = 2 ** 20;
const { initial } = serviceMachine();
const limitIn = (heap: number) => new DataLimit(undefined, () => {}, heap);
const SIZES = [0, 1e6, 10e6, 100e6, 400e6];

it.each(SIZES)("the memory that the manual asks for takes %i bytes of data", (data) => {
  const heap = (256 * MIB + 10 * data) / 2;
  expect(limitIn(heap).usageIn(initial).maxBytes).toBeGreaterThan(data);
});

it.each([32, 96, 160, 4096])("a heap of %i MiB takes a fifteenth of it, or more", (heap) => {
  const { maxBytes } = limitIn(heap * MIB).usageIn(initial);
  expect(maxBytes).toBeGreaterThan((heap * MIB) / 15 - 1);
  expect(maxBytes).toBeLessThan((heap * MIB) / 5);
});

it.each(SIZES)("with 30 times %i bytes of memory, no log is shortened for the heap", (data) => {
  const longest = 3 * snapshotDefaults.maxLogChars + 5 * data;
  expect(roomForLog((512 * MIB + 30 * data) / 2, data)).toBeGreaterThan(2 * longest);
});

/** Why a put is refused by a leader with these sizes; undefined if it is proposed. */
function refusalOf(heap: number, bytes: number, snapshotBytes: number): string | undefined {
  const items = Object.assign(initial.sessions.machine.items.clone(), { bytes, snapshotBytes });
  const state = { ...initial, sessions: { ...initial.sessions, machine: { revision: 1, items } } };
  const server = { stale: () => state, route: () => ({ role: "leader" }), propose: () => () => {} };
  const answer = vi.fn();
  const command = { op: "put", key: "a", value: "b" } as const;
  limitIn(heap).submit(server as never, { command, text: "" }, answer);
  return answer.mock.calls[0]?.[0].error.detail;
}

it("a refusal says whether the heap or the snapshot is the limit", () => {
  expect(refusalOf(4096 * MIB, 500e6, 500e6)).toBeUndefined();
  expect(refusalOf(1024 * MIB, 202e6, 202e6)).toMatch(/201326592, which follows from the .* heap/);
  expect(refusalOf(4096 * MIB, 270e6, 530e6)).toMatch(/a snapshot has at most 536870888 bytes/);
});

/** The service reads a snapshot in parts, wherever they are cut. */
import * as fc from "fast-check";
import { expect, it, vi } from "vitest";
import { noConfiguration } from "../../../kernel/index.ts";
import { serviceMachine } from "../../../service/machine.ts";
import { addressCommand, clusterMachine } from "../../../service/machines/cluster.ts";
import { partsReaderOf } from "../../../shell/snapshots/restore-in-parts.ts";
import { restored } from "../../../shell/snapshots/snapshot-contents.ts";
import { openSession, SnapshotError, sessionCommand } from "../../../state-machine/index.ts";
import { SEED } from "../../tools/seed.ts";

const machine = serviceMachine();
const read = partsReaderOf(machine)!;
const unit = fc.constantFrom(...'u"\\[]},\n\x01é€🦀', '"machine":"', '"sessions":');
const text = fc.string({ unit, minLength: 1, maxLength: 8 });

/** The session keeps the last value as a response, so that is in the head of the snapshot too. */
function snapshotOf(pairs: readonly (readonly [string, string])[]): string {
  const commands = pairs.flatMap(([key, value]) => [
    { op: "put", key, value },
    { op: "get", key },
  ]);
  const log = [
    addressCommand("n1", { peer: "a:1", client: "http://a:2" }),
    openSession,
    ...commands.map((it, at) => sessionCommand(1, at + 1, JSON.stringify(it))),
  ];
  return machine.snapshot(
    log.reduce((state, it, at) => machine.apply(state, it, at + 1).state, machine.initial),
  );
}

const snapshots = fc.array(fc.tuple(text, text), { maxLength: 5 }).map(snapshotOf);
const lengths = fc.array(fc.integer({ min: 1, max: 12 }), { minLength: 1 });

function* cut(whole: string, sizes: readonly number[]): Generator<string> {
  for (let at = 0, count = 0; at < whole.length; count++) {
    const size = sizes[count % sizes.length]!;
    yield whole.slice(at, at + size);
    at += size;
  }
}

it("a snapshot gives the same state wherever it is cut", async () => {
  const property = fc.property(snapshots, lengths, (whole, sizes) => {
    expect(machine.snapshot(read(cut(whole, sizes)))).toBe(whole);
  });
  await fc.assert(property, { seed: SEED, numRuns: 200 });
});

it("a machine that needs its whole text gets it back, with any escapes", async () => {
  const same = (it: string) => it;
  const apply = (state: string) => ({ state, response: null });
  const outer = clusterMachine(
    { initial: "", apply, snapshot: same, restore: same },
    { maxSessions: 1 },
  );
  const property = fc.property(text, lengths, (own, sizes) => {
    const sessions = { ...outer.initial.sessions, machine: `${own}\ud800${own}` };
    const parts = cut(outer.snapshot({ ...outer.initial, sessions }), sizes);
    expect(partsReaderOf(outer)!(parts).sessions.machine).toBe(sessions.machine);
  });
  await fc.assert(property, { seed: SEED, numRuns: 100 });
});

it("a snapshot that ends early, or that text follows, is refused", async () => {
  const property = fc.property(snapshots, lengths, fc.nat(), text, (whole, sizes, end, more) => {
    expect(() => read(cut(whole.slice(0, end % whole.length), sizes))).toThrow(SnapshotError);
    expect(() => read(cut(whole + more, sizes))).toThrow(SnapshotError);
  });
  await fc.assert(property, { seed: SEED, numRuns: 200 });
});

it("a changed snapshot is refused, unless it is the very snapshot of another state", async () => {
  const change = fc.constantFrom("", " ", "0", '"', "\\", "]", ",");
  const property = fc.property(snapshots, lengths, fc.nat(), change, (whole, sizes, at, put) => {
    const characters = [...whole];
    const changed = characters.toSpliced(at % characters.length, at % 2, put).join("");
    let again: string;
    try {
      again = machine.snapshot(read(cut(changed, sizes)));
    } catch (error) {
      return void expect(error).toBeInstanceOf(SnapshotError);
    }
    expect(again).toBe(changed);
  });
  await fc.assert(property, { seed: SEED, numRuns: 300 });
});

it("a server parses a large snapshot in small pieces, and refuses one that is no UTF-8", () => {
  const pairs = Array.from({ length: 100 }, (_, at) => [`${at}`, "€🦀".repeat(1000)] as const);
  const whole = snapshotOf(pairs);
  const data = Buffer.from(whole);
  const snapshot = { lastIndex: 1, lastTerm: 1, configuration: noConfiguration };
  using parse = vi.spyOn(JSON, "parse");
  const { state } = restored(machine, snapshot, data);
  expect(Math.max(...parse.mock.calls.map(([it]) => it.length))).toBeLessThan(whole.length / 10);
  expect(machine.snapshot(state)).toBe(whole);
  data[data.lastIndexOf("€")] = 0xff;
  expect(() => restored(machine, snapshot, data)).toThrow("it is not UTF-8");
});

/** The checksums of commands change responses only, and last as long as their sessions. */
import { expect, it } from "vitest";
import { noConfiguration } from "../../../kernel/index.ts";
import { withChecksums } from "../../../service/machines/checksums.ts";
import { clusterMachine } from "../../../service/machines/cluster.ts";
import { keyValueMachine } from "../../../service/machines/key-value.ts";
import { emptyLedger } from "../../../shell/machine/ledger.ts";
import { preambleOf, restored } from "../../../shell/snapshots/snapshot-contents.ts";
import { notesOf } from "../../../shell/snapshots/snapshot-notes.ts";
import { openSession, sessionCommand } from "../../../state-machine/index.ts";

const plain = clusterMachine(keyValueMachine(), { maxSessions: 2 });
const machine = withChecksums(plain);
type State = typeof machine.initial;

const put = (client: number, sequence: number, value: string): string =>
  sessionCommand(client, sequence, JSON.stringify({ op: "put", key: "a", value }));
const after = (log: readonly string[], by = machine): State =>
  log.reduce((state, text, at) => by.apply(state, text, at + 1).state, by.initial);
const kindOf = (state: State, text: string): string => machine.apply(state, text, 99).response.kind;
const notesIn = (state: State): unknown => notesOf(machine)?.write(state);

function fromSnapshot(state: State, notes: unknown): State {
  const preamble = preambleOf({ ...emptyLedger, isInSnapshots: true }, undefined, { notes });
  const data = Buffer.concat([preamble, Buffer.from(machine.snapshot(state))]);
  const snapshot = { lastIndex: 1, lastTerm: 1, configuration: noConfiguration };
  return restored(machine, snapshot, data).state;
}

it("a reused number leaves the state that it leaves without checksums", () => {
  // The refused write counts as a use of session 1, so session 2 is the one that expires.
  const log = [openSession, openSession, put(1, 1, "x"), put(2, 1, "y"), put(1, 1, "z")];
  expect(kindOf(after(log), put(1, 1, "z"))).toBe("reused");
  const [state, bare] = [after([...log, openSession]), after([...log, openSession], plain)];
  expect(machine.snapshot(state)).toBe(plain.snapshot(bare));
  expect(Object(state).checksums).toEqual({ key: 1, value: [1, 1, expect.any(Number)] });
  expect(notesIn(machine.afterRestore!(state, 100))).toBeUndefined();
});

it("a snapshot keeps the checksums, in a form that must not change", () => {
  const state = after([openSession, put(1, 1, "x")]);
  expect(notesIn(state)).toMatchInlineSnapshot(`
    {
      "checksums": [
        [
          1,
          1,
          826400800,
        ],
      ],
      "format": 1,
    }
  `);
  const again = fromSnapshot(state, notesIn(state));
  expect(["x", "y"].map((it) => kindOf(again, put(1, 1, it)))).toEqual(["answered", "reused"]);
  expect(() => fromSnapshot(state, { format: 1, checksums: [[1]] })).toThrow("three whole numbers");
});

it("a retry is answered if a snapshot has no checksums, or those of earlier commands", () => {
  const log = [openSession, put(1, 1, "x")];
  const state = after([...log, put(1, 2, "y")]);
  for (const notes of [undefined, notesIn(after(log)), { format: 2 }]) {
    expect(kindOf(fromSnapshot(state, notes), put(1, 2, "y"))).toBe("answered");
  }
});

import { expect, it } from "vitest";
import { emptyLedger } from "../../../shell/machine/ledger.ts";
import {
  afterCommand,
  callOf,
  EXPIRED,
  MAX_SESSIONS,
  REPEATED,
} from "../../../shell/machine/sessions.ts";
import { preambleOf, splitPreamble } from "../../../shell/snapshots/snapshot-contents.ts";
import { noSessions, type ServerSessions } from "../../../state-machine/server-sessions.ts";

const header = (client: number, sequence = 1, since = 0) => ({ client, sequence, since });

/** Client n has had its first command in entry n, and the first two sessions have expired. */
let full = noSessions;
for (let n = 1; n <= MAX_SESSIONS + 2; n++) {
  full = afterCommand(full, header(n, 1, n - 1), n) as ServerSessions;
}

it("a command runs once, and not after a later one of its session", () => {
  const next = afterCommand(full, header(3, 5), 9000) as ServerSessions;
  expect(next.table.size).toBe(MAX_SESSIONS);
  for (const sequence of [4, 5])
    expect(afterCommand(next, header(3, sequence), 9001)).toBe(REPEATED);
});

it("an expired session takes only a command that began after its last one", () => {
  expect(afterCommand(full, header(2, 1, 1), 9000)).toBe(EXPIRED);
  expect(afterCommand(full, header(2, 2, 2), 9000)).toMatchObject({ expiredUpTo: 3 });
});

it("a snapshot has the whole table, in contents of version 4", () => {
  const ledger = { ...emptyLedger, sessions: full };
  const bytes = preambleOf(ledger);
  expect(Buffer.from(bytes.subarray(1, 17)).toString()).toBe("quorate-state/4 ");
  expect(JSON.stringify(splitPreamble(bytes).ledger)).toBe(JSON.stringify(ledger));
  expect(preambleOf(emptyLedger)).toHaveLength(0);
});

it("an open call takes the outcome of no other command", () => {
  const call = { sequence: 2 };
  const asked = [header(1, 2), header(2, 1), header(2, 2), null];
  const found = asked.map((it) => callOf(new Map([[2, call]]), it));
  expect(found).toEqual([undefined, undefined, call, undefined]);
});

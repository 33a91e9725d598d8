/** What the proof of sessions trusts, against its plain model: tables, commands and snapshots. */
import { expect, it } from "vitest";
import { randomNumbers } from "../../../lib/tables/random-numbers.ts";
import { falseIn } from "../../../spec/contract/evaluate.ts";
import * as plain from "../../../spec/contract/sessions/plain-table.ts";
import {
  atMostOnce,
  isRestorable,
  sessionInvariant,
} from "../../../spec/contract/sessions/rules.ts";
import {
  type Json,
  openSession,
  parseSessionCommand,
  sessionCommand,
  withSessions,
} from "../../../state-machine/index.ts";
import { keptResponse } from "../../../state-machine/json.ts";
import * as real from "../../../state-machine/session-table.ts";
import { SEED } from "../../tools/seed.ts";

const random = randomNumbers(SEED);
const pick = <T>(list: readonly T[]): T => list[Math.floor(random() * list.length)]!;

const NUMBERS = [0, 31, 1023, 2 ** 31 - 2, 2 ** 32 - 2, 2 ** 40, 2 ** 53 - 4].flatMap((it) => [
  it + 1,
  it + 2,
  it + 3,
]);

function asPlain(table: real.SessionTable): plain.PlainTable {
  const { size, oldest, newest } = table;
  return { size, oldest, newest, content: [...real.sessionsByUse(table)] };
}

it("the table of sessions is a list in the order of use", () => {
  let table = real.emptySessionTable;
  let model = plain.emptySessionTable;
  for (let round = 0; round < 2000; round++) {
    const session = { client: pick(NUMBERS), sequence: pick(NUMBERS), response: round };
    const uses = random() < (round % 200 < 100 ? 0.8 : 0.1);
    table = uses ? real.useSession(table, session) : real.withoutSession(table, session.client);
    model = uses ? plain.useSession(model, session) : plain.withoutSession(model, session.client);
    expect(asPlain(table)).toEqual(model);
    expect(model.size).toBe(model.content.length);
    const client = pick(NUMBERS);
    expect(real.sessionOf(table, client)?.response).toBe(plain.sessionOf(model, client)?.response);
  }
});

it("a kept response stays as it was when the machine changes it in place", () => {
  const response = { list: [[1]] };
  const kept = keptResponse(response, false);
  response.list[0]!.push(2);
  expect(kept).toEqual({ list: [[1]] });
});

it("sessions on the real table keep the contract, also through snapshots", () => {
  const maxSessions = 2;
  const machine = withSessions<number, Json>(
    {
      initial: 0,
      apply: (count) => ({ state: count + 1, response: count }),
      snapshot: String,
      restore: Number,
    },
    { maxSessions },
  );
  const seen = new Set<string>();
  for (let run = 0; run < 100; run++) {
    let state = machine.initial;
    let watched = { client: 2, sequence: 2, runs: 0, response: null as unknown, isStorable: true };
    for (let index = 1; index < 30; index++) {
      const text =
        random() < 0.2 ? openSession : sessionCommand(pick([1, 2, 2, 3]), pick([1, 2, 2, 3]), "");
      const s = { ...state, table: asPlain(state.table) };
      const { state: next, response } = machine.apply(state, text, index);
      state = machine.restore(machine.snapshot(next));
      const n = { ...state, table: asPlain(state.table) };
      const calls = n.machine - s.machine;
      const isIt = text === sessionCommand(2, 2, "");
      if (isIt && calls > 0)
        watched = { ...watched, runs: watched.runs + calls, response: s.machine };
      if (isIt) seen.add(response.kind === "refused" ? response.reason : `${calls} calls`);
      const step = {
        maxSessions,
        s,
        command: parseSessionCommand(text),
        n,
        response,
        calls,
        inner: next.machine,
        isStateless: false,
      };
      expect(falseIn(atMostOnce(step, watched), sessionInvariant(n, watched))).toEqual([]);
    }
  }
  expect([...seen].sort()).toEqual(["0 calls", "1 calls", "expired", "stale", "unknown-session"]);
});

const counter = {
  initial: 0,
  apply: (state: number) => ({ state, response: null }),
  snapshot: String,
  restore: Number,
};

it("restore accepts exactly the states that the proof calls restorable", () => {
  const machine = withSessions(counter, { maxSessions: 2 });
  const sizes = new Set<number>();
  for (let round = 0; round < 1500; round++) {
    const table = Array.from({ length: pick([0, 1, 2, 2, 3]) }, () => ({
      client: pick([1, 2, 3]),
      sequence: pick([-1, 0, 1, 2]),
      response: pick([null, 1]),
    })).reduce(real.useSession, real.emptySessionTable);
    const skipped = pick([{}, {}, { skipped: -1 }, { skipped: 1 }]);
    const state = { machine: 0, opened: pick([-1, 0, 1, 2, 3]), ...skipped, table };
    const restore = () => machine.restore(machine.snapshot(state));
    if (isRestorable(2, { ...state, table: asPlain(table) })) sizes.add(restore().table.size);
    else expect(restore).toThrow("snapshot of sessions");
  }
  expect([...sizes].sort()).toEqual([0, 1, 2]);
});

it("the machine inside gets the floor and the index of a restore", () => {
  const afterRestore = (_: number, floor: number, index = 0) => floor + index;
  const machine = withSessions({ ...counter, afterRestore }, { maxSessions: 2 });
  expect(machine.afterRestore?.(machine.initial, 1000, 42).machine).toBe(1042);
});

/** `simulate` with the forms of a machine that `startServer` takes. */
import * as Schema from "effect/Schema";
import { expect, it } from "vitest";
import { simulate } from "../../simulator/index.ts";
import type { BytesMachine } from "../../state-machine/index.ts";

const few = { seed: 1, runs: 2, length: 15 };
const till = {
  command: Schema.toStandardSchemaV1(Schema.Struct({ cents: Schema.Int })),
  initial: 0,
  apply: (total: number, { cents }: { cents: number }) => ({
    state: total + cents,
    response: cents,
  }),
};
const meter: BytesMachine<number, Uint8Array> = {
  command: "bytes",
  initial: 0,
  apply: (total, bytes) => ({ state: total + (bytes[0] ?? 0), response: bytes.toReversed() }),
  snapshot: String,
  restore: Number,
};

it("a typed machine gets values, and so does its model", () => {
  const options = { ...few, commands: [{ cents: 5 }] };
  const upgradeFrom = { ...till, apply: till.apply.bind(till) };
  expect(simulate(till, { ...options, upgradeFrom }).runs).toBe(2);
  expect(() => simulate(till, { ...options, invariant: (it) => it < 10 })).toThrow(/"cents":5/);
  const modelWith = (extra: number) => ({
    name: "echo",
    initial: 0,
    step: (_: number, { cents }: { cents: number }, output: unknown) =>
      output === cents + extra ? [0] : [],
  });
  expect(simulate(till, { ...options, model: modelWith(0) }).checked).toMatch(/your model/);
  expect(() => simulate(till, { ...options, model: modelWith(1) })).toThrow(/Your Model/);
});

it("a machine of bytes gets bytes", () => {
  const options = {
    ...few,
    commands: (random: () => number) => Uint8Array.of(200, random() * 256),
  };
  expect(simulate(meter, { ...options, invariant: (it) => it % 200 === 0 }).runs).toBe(2);
  expect(() => simulate(meter, { ...options, invariant: (it) => it < 400 })).toThrow(
    /Your Invariant/,
  );
});

it("a command that a server would refuse is an error", () => {
  expect(() => simulate(till, { commands: [{ cents: 0.5 }] })).toThrow(/refuse one: .*cents/);
  expect(() => simulate(meter, { commands: ["a" as never] })).toThrow(/expected a Uint8Array/);
});

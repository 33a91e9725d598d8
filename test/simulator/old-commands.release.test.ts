/** A log keeps commands as the old schema wrote them, and `upgradeFrom` tests that. */
import * as fc from "fast-check";
import * as v from "valibot";
import { expect, it } from "vitest";
import { z } from "zod";
import { clusterProperty } from "../../simulator/fast-check.ts";
import { type SimulationError, simulate } from "../../simulator/index.ts";
import { typedMachine } from "../../state-machine/index.ts";
import { runDetailsOf } from "../tools/run-details.ts";

type Payment = { cents: number; kind: "in" | "out" };

const first = {
  command: z.object({ cents: z.int() }),
  initial: 0,
  apply: (sum: number, { cents }: { cents: number }) => ({ state: sum + cents, response: null }),
};
const careless = {
  command: v.object({ cents: v.number(), kind: v.optional(v.picklist(["in", "out"]), "in") }),
  initial: 0,
  apply: (sum: number, { cents, kind }: Payment) =>
    first.apply(sum, { cents: kind === "in" ? cents : -cents }),
};
const few = { upgradeFrom: first, commands: [{ cents: 100 }], seed: 1, runs: 2, length: 10 };
const FOUND = /Your Upgrade.*\{"cents":100\}.*as the old schema wrote them/s;

it("a new default that changes old commands is found, and its token repeats that", () => {
  expect.assertions(2);
  try {
    simulate(careless, few);
  } catch (error) {
    const { message, replay } = error as SimulationError;
    expect(message).toMatch(FOUND);
    expect(() => simulate(careless, { ...few, replay })).toThrow(FOUND);
  }
});

it("it is found if each command has new fields, which the old schema refuses", () => {
  const upgradeFrom = { ...first, command: first.command.strict() };
  const commands = () => ({ cents: 100, kind: "in" as const, tags: [{ name: "new" }] });
  expect(() => simulate(careless, { ...few, upgradeFrom, commands })).toThrow(FOUND);
});

it("it is found if both machines take texts", () => {
  const [upgradeFrom, machine] = [typedMachine(first), typedMachine(careless)];
  const commands = few.commands.map(machine.encode);
  expect(() => simulate(machine, { ...few, upgradeFrom, commands })).toThrow(FOUND);
});

it("it is found by fast-check", async () => {
  const options = { upgradeFrom: first, commands: fc.constant({ cents: 100 }), wholeServers: 0 };
  const result = await runDetailsOf(clusterProperty(careless, options), {
    seed: 1,
    endOnFailure: true,
  });
  expect(String(result.errorInstance)).toMatch(FOUND);
});

it("an upgrade passes if apply supplies the default", () => {
  const apply = (sum: number, { cents, kind = "in" }: Payment) =>
    careless.apply(sum, { cents, kind });
  expect(simulate({ ...careless, apply }, few).runs).toBe(2);
});

it("an upgrade passes if it reads the field only under a new version", () => {
  const apply = (sum: number, payment: Payment, _: number, version = 0) =>
    (version >= 1 ? careless : first).apply(sum, payment);
  const invariant = (sum: number, before: number) => sum >= before;
  expect(simulate({ ...careless, version: 1, apply }, { ...few, invariant }).runs).toBe(2);
});

it("a command that only the old schema accepts is tested too", () => {
  const command = z.object({ amount: z.int() });
  const renamed = (...names: string[]) => ({
    command,
    initial: 0,
    apply: (sum: number, it: Record<string, number>) =>
      first.apply(sum, { cents: names.map((name) => it[name]).find(Boolean) ?? 0 }),
  });
  const options = { ...few, commands: few.commands as never[], wholeServers: 0 };
  expect(() => simulate(renamed("amount"), options)).toThrow(/Your Upgrade.*"cents":100/);
  expect(simulate(renamed("amount", "cents"), options).runs).toBe(2);
  const commands = [{ other: 1 }] as never[];
  expect(() => simulate(renamed(), { ...options, commands })).toThrow("a server would refuse");
});

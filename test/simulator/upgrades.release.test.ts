/** The simulator passes correct upgrades of a machine, and names the mistakes of others. */
import * as fc from "fast-check";
import { afterEach, describe, expect, it, vi } from "vitest";
import { Replica } from "../../shell/machine/replica.ts";
import { clusterProperty } from "../../simulator/fast-check.ts";
import { type SimulateOptions, SimulationError, simulate } from "../../simulator/index.ts";
import { planOf } from "../../simulator/plan.ts";
import type { StateMachine } from "../../state-machine/index.ts";
import { SEED } from "../tools/seed.ts";

afterEach(() => void vi.restoreAllMocks());

/** Its state is the balance. It knows no refund, and throws at an overdraft. */
const first: StateMachine<number, number> = {
  initial: 0,
  apply: (balance, command) => {
    const change = { deposit: 3, withdraw: -2 }[command];
    if (change === undefined || balance + change < 0) throw new Error(`cannot ${command}`);
    return { state: balance + change, response: balance + change };
  },
  snapshot: String,
  restore: (text) => {
    if (!/^\d+$/.test(text)) throw new Error("no balance");
    return Number(text);
  },
};

interface Account {
  readonly balance: number;
  /** Null until version 1 is in force. */
  readonly fees: number | null;
}

/** Under version 1 a withdrawal costs a fee, nothing throws, and snapshots are JSON. */
const second: StateMachine<Account, number> = {
  version: 1,
  initial: { balance: 0, fees: null },
  apply: ({ balance, fees }, command, index, version = 0) => {
    if (version < 1) {
      const { state, response } = first.apply(balance, command, index);
      return { state: { balance: state, fees }, response };
    }
    const fee = command === "withdraw" && balance >= 3 ? 1 : 0;
    const next = command === "withdraw" ? balance - 3 * fee : balance + 3;
    return { state: { balance: next, fees: (fees ?? 0) + fee }, response: next };
  },
  snapshot: (state) => (state.fees === null ? String(state.balance) : JSON.stringify(state)),
  restore: (text) =>
    text.startsWith("{") ? JSON.parse(text) : { balance: Number(text), fees: null },
};

const commands = ["deposit", "withdraw", "withdraw", "refund"];
const upgrade = { seed: 1, runs: 20, commands, upgradeFrom: first };

function failureOf<S, R>(machine: StateMachine<S, R>, options: SimulateOptions<S, R>) {
  try {
    simulate(machine, options);
  } catch (error) {
    if (error instanceof SimulationError) return error;
    throw error;
  }
  throw new Error("the simulation has found nothing");
}

describe("a correct upgrade", () => {
  const invariant = ({ balance }: Account): boolean => balance >= 0;

  it("passes, with failures, early rollbacks, late ones, and the new version", () => {
    const { counts } = simulate(second, { ...upgrade, invariant });
    expect(counts["versions raised"]).toBe(20);
    for (const name of [
      "rollbacks",
      "rollbacks refused",
      "commands failed",
      "snapshots installed",
    ]) {
      expect(counts[name], name).toBeGreaterThan(0);
    }
    expect(counts["rollbacks"]).toBeGreaterThan(counts["rollbacks refused"] as number);
  });

  it("passes as a property of fast-check", async () => {
    const options = { commands: fc.constantFrom(...commands), upgradeFrom: first, invariant };
    await fc.assert(clusterProperty(second, options), { seed: SEED, numRuns: 8 });
  });

  it("needs no version if nothing changes, and gives the same hash again", () => {
    const options = { ...upgrade, seed: SEED, runs: 2, mayThrow: true };
    const next = { ...first, apply: first.apply.bind(first) };
    expect(simulate(next, options).hash).toBe(simulate(next, options).hash);
  });
});

describe("a wrong upgrade", () => {
  const always: (typeof second)["apply"] = (state, command, index) => {
    const { state: next, response } = second.apply(state, command, index, 1);
    return { state: { ...next, fees: null }, response };
  };
  const mended: (typeof second)["apply"] = (state, command, index) =>
    command === "refund" ? { state, response: 0 } : second.apply(state, command, index, 0);

  it.each<[string, Partial<typeof second>, RegExp]>([
    ["changes a result", { version: 0, apply: always }, /without a new version.*`version: 1`/],
    ["mends a throw", { version: 0, apply: mended }, /otherwise to "refund".*\n.*old: throws/],
    ["ignores its version", { apply: always }, /declares version 1, but under version 0/],
    ["writes new snapshots early", { snapshot: JSON.stringify }, /the old code cannot restore a/],
    [
      "cannot read old snapshots",
      { snapshot: JSON.stringify, restore: (text) => JSON.parse(`{${text.slice(1)}`) },
      /the new code cannot restore a snapshot of the old code/,
    ],
  ])("is named if it %s", (_, mistake, message) => {
    const { rule, report, replay } = failureOf({ ...second, ...mistake }, upgrade);
    expect([rule, report]).toEqual(["Your Upgrade", expect.stringMatching(message)]);
    expect(planOf(replay).orders.length).toBeLessThanOrEqual(2);
  });

  it("is named if the old code takes a new snapshot for another state", () => {
    const upgradeFrom = { ...first, restore: Number };
    const { report } = failureOf(
      { ...second, snapshot: JSON.stringify },
      { ...upgrade, upgradeFrom },
    );
    expect(report).toContain("the old code misreads a snapshot that the new code writes");
  });

  it("shrinks and replays if it needs commands under both versions", () => {
    // Each version alone keeps the invariant, but the new one may meet a balance of 1.
    const apply: (typeof second)["apply"] = (state, command, index, version = 0) =>
      version > 0 && command === "withdraw" && state.balance > 0
        ? { state: { ...state, balance: state.balance - 3 }, response: 0 }
        : second.apply(state, command, index, version);
    const options = {
      ...upgrade,
      length: 12,
      faults: [],
      invariant: (it: Account) => it.balance >= 0,
    };
    const machine = { ...second, apply, restore: second.restore };
    const error = failureOf(machine, options);
    expect(error.report).toMatch(/^Your Invariant.*is upgraded.*version 1 of the machine comes/s);
    expect(planOf(error.replay).orders.length).toBeLessThanOrEqual(5);
    const again = failureOf(machine, { ...options, replay: error.replay });
    expect(error.report).toContain(again.report);
  });

  it("is refused if it is no machine, or lowers the version", () => {
    const run = (upgradeFrom: unknown) => () => simulate(first, { commands, upgradeFrom } as never);
    expect(run({})).toThrow("upgradeFrom: the state machine has no function `apply`");
    expect(run(second)).toThrow("upgradeFrom: its version 1 is above the new 0");
  });
});

it("brings the version of a machine into force, without an earlier release", () => {
  const invariant = ({ fees }: Account): boolean => fees === null;
  const options = { seed: SEED, commands: ["deposit"], length: 6, faults: [], invariant };
  expect(failureOf(second, options).report).toContain("version 1 of the machine comes into force");
});

describe("replicas of a machine that throws", () => {
  const options = { commands, mayThrow: true };

  it("have the same outcome at each index under all faults, and none stops", () => {
    const { counts } = simulate(first, { ...options, seed: SEED, runs: 40 });
    for (const name of ["commands", "commands failed", "seals", "crashes", "partitions"]) {
      expect(counts[name], name).toBeGreaterThan(0);
    }
  });

  it("stop if a leader's outcome record leaves out the failure", () => {
    const { dueRecords } = Replica.prototype;
    vi.spyOn(Replica.prototype, "dueRecords").mockImplementation(function (
      this: Replica<unknown, unknown>,
      ...given
    ) {
      return dueRecords.apply(this, given).map((it) => ({ ...it, failure: undefined }));
    });
    const { report } = failureOf(first, { ...options, seed: 1, length: 4, faults: [] });
    expect(report).toMatch(/^Servers Run.*the log has that command as a success/);
  });

  it("are a violation without `mayThrow`", () => {
    expect(failureOf(first, { commands, seed: 1 }).rule).toBe("Your State Machine");
  });
});

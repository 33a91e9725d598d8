/** Protocols with published bugs, with the default options. */
import { expect, test } from "vitest";
import { abd } from "../../../bench/protocols/abd.ts";
import { CHAIN_BOUNDS, chain } from "../../../bench/protocols/chain.ts";
import { lease } from "../../../bench/protocols/lease.ts";
import { OR_SET_BOUNDS, orSet } from "../../../bench/protocols/or-set.ts";
import { VIEWSTAMPED_BOUNDS, viewstamped } from "../../../bench/protocols/viewstamped.ts";
import * as zab from "../../../bench/protocols/zab.ts";
import type { AnyProtocol } from "../../../model-checker/engine/auxiliary-state.ts";
import { assertProtocol, checkProtocol } from "../../../model-checker/index.ts";
import { checkRandomly } from "../../../model-checker/protocol-check/random-check.ts";

test("the bug of Viewstamped Replication is found, and its counters are not followed far", async () => {
  let highest = 0;
  const step: typeof viewstamped.step = (name, replica, event) => {
    highest = Math.max(highest, replica.view, replica.nonce, replica.log.length);
    return viewstamped.step(name, replica, event);
  };
  const options = { threads: 1, maxStates: 6_000_000 };
  const { violation } = await checkProtocol({ ...viewstamped, step }, VIEWSTAMPED_BOUNDS, options);
  expect(violation?.steps).toHaveLength(20);
  expect(highest).toBeLessThan(100);
});

test("a class with two Sets converges only with tombstones", async () => {
  await expect(assertProtocol(orSet(false), OR_SET_BOUNDS)).rejects.toThrow("Violated: replicas");
  await assertProtocol(orSet(true), OR_SET_BOUNDS);
});

test("a lease loses no update only with fencing tokens", async () => {
  const bounds = { inputs: { acquire: 3 } };
  await expect(assertProtocol(lease(2, false), bounds)).rejects.toThrow("Violated: no update");
  await assertProtocol(lease(2, true), bounds);
});

test("random runs find the bug of ABD on five servers, and shrink it", async () => {
  const { violation } = await checkRandomly(abd(5), {}, { seed: 1, runs: 100_000, steps: 200 });
  expect(violation?.property).toBe("linearizable");
  expect(violation?.steps.length).toBeLessThan(40);
});

test("random runs find Zab's bug of 23 steps within 500,000 steps, for two of three seeds", async () => {
  const found: number[] = [];
  for (let seed = 1; seed <= 3 && found.length < 2; seed++) {
    const limits = { seed, runs: 4000, steps: 200 };
    const { violation, steps } = await checkRandomly(
      zab.protocol as AnyProtocol,
      zab.bounds,
      limits,
    );
    if (violation !== null && steps <= 500_000) found.push(violation.steps.length);
  }
  expect(found.map((length) => length >= 23 && length < 35)).toEqual([true, true]);
});

test("random runs find the fork among ten replicas in 1,000 runs, for two of three seeds", async () => {
  let finds = 0;
  for (let seed = 1; seed <= 3 && finds < 2; seed++) {
    const limits = { seed, runs: 1000, steps: 200 };
    const { violation } = await checkRandomly(chain as AnyProtocol, CHAIN_BOUNDS, limits);
    if (violation?.property === "committed blocks lie on one chain") finds++;
  }
  expect(finds).toBe(2);
});

test("the first tenth of the random runs is short, and the others have the full length", async () => {
  const endless = {
    processes: { a: 0 },
    inputs: () => ["go"],
    step: (_name: string, n: unknown) => ({ next: Number(n) + 1 }),
    always: {},
  };
  const { steps } = await checkRandomly(endless, {}, { seed: 1, runs: 20, steps: 100 });
  expect(steps).toBe(2 * 25 + 18 * 100);
});

/**
 * The replay tokens that `applicationProperty` of 0.10.0 has printed. Servers now exchange other
 * messages, so the same requests and faults give another run, and a replay must say so.
 */
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { applicationProperty, clusterProperty } from "../../simulator/fast-check.ts";
import { simulate } from "../../simulator/index.ts";
import { tokenOf } from "../../simulator/plan.ts";
import { jobQueue, lockService, outbox } from "../simulator/application/applications.ts";
import { counter } from "../simulator/machines.ts";
import { runDetailsOf } from "../tools/run-details.ts";
import tokens from "./releases/5a7e926/application-tokens.json" with { type: "json" };

const applications = { jobQueue, lockService, outbox };
const OTHER_RUN = /this token is from quorate 0\.10\.0 or earlier.* other timing/;
const NO_PASS = /its pass does not show that the failure is gone/;

async function replayed({ application, bug }: (typeof tokens)[number], replay: string) {
  const { machine, test } = applications[application as keyof typeof applications];
  const property = applicationProperty(machine as never, test(bug) as never, { replay });
  return await fc.assert(property, { numRuns: 1 }).catch((thrown) => thrown.cause);
}

it.each(tokens)("a token of $bug never passes, and says that its run is another", async (it) => {
  const error = await replayed(it, it.replay);
  expect(error?.message).toMatch(OTHER_RUN);
  if (error instanceof RangeError) expect(error.message).toMatch(NO_PASS);
  else expect(error.replay).toMatch(/^3/);
});

it("the same holds for the tokens of a state machine's simulation", async () => {
  const orders = [{ at: 0, client: 0, command: "up" }];
  const replay = tokenOf({ seed: 1, servers: 3, leases: false, orders, faults: [] });
  const earlier = `1${replay.slice(1)}`;
  const commands = ["up"];
  expect(simulate(counter, { commands, replay }).runs).toBe(1);
  expect(() => simulate(counter, { commands, replay: earlier })).toThrow(NO_PASS);
  const failing = { commands, replay: earlier, invariant: (count: number) => count === 0 };
  expect(() => simulate(counter, failing)).toThrow(OTHER_RUN);
  const property = clusterProperty(counter, { commands: fc.constant("up"), replay: earlier });
  expect((await runDetailsOf(property, { numRuns: 1 })).errorInstance).toMatchObject({
    message: expect.stringMatching(NO_PASS),
  });
});

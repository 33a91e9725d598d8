/** A seal for which no command waits shares the event loop evenly with all other work. */
import { expect, it } from "vitest";
import { initialDurable, kernelConfig, noConfiguration } from "../../../kernel/index.ts";
import { defaultTiming } from "../../../shell/base/timers.ts";
import { Driver } from "../../../shell/driver/driver.ts";
import type { Input } from "../../../shell/driver/driver-io.ts";
import type { Sealer } from "../../../state-machine/seals/sealer.ts";
import { type Register, registerMachine } from "./cluster.ts";
import { standIns } from "./stand-ins.ts";

/** How long a lone leader works on an endless seal in one turn, after `othersMs` of other work. */
function sealingMs(isImmutable: boolean, othersMs: number): number {
  let stopwatch = 0;
  const sealer: Sealer<Register> = {
    kind: "digest",
    isImmutable,
    *print() {
      for (;;) yield void stopwatch++;
    },
  };
  const rest = standIns<Register, number>("n1", registerMachine.initial);
  const written: Input<Register, number>[] = [];
  const io = {
    ...rest.io,
    ...{ send() {}, sendSnapshot() {}, saveSnapshot() {} },
    write: () => void written.push({ kind: "written" }),
    pacing: { stopwatch: () => stopwatch, nextSlice() {} },
  };
  const options = {
    ...rest.options,
    sealer,
    config: kernelConfig("n1", { preVote: false }),
    machine: { ...registerMachine, isImmutable },
    timing: defaultTiming,
    snapshots: { every: 1000, trailing: 0, expansion: 4, maxLogChars: 1e6 },
    maxRequests: 10,
  };
  const durable = initialDurable({ ...noConfiguration, voters: ["n1"] });
  const boot = { durable, restored: null, run: "n1", now: 0, random: () => 0 };
  const driver = new Driver(options, io, null, boot);
  driver.handle([{ kind: "event", event: { kind: "election-timeout" } }], 0);
  while (written.length > 0) driver.handle(written.splice(0), 0);
  driver.handle([{ kind: "slice" }], 0);
  stopwatch += othersMs;
  const before = stopwatch;
  driver.handle([{ kind: "slice" }], 0);
  return stopwatch - before;
}

it("a seal of an immutable state takes as long as all else has, but at most one slice", () => {
  expect([0, 3, 7, 500].map((ms) => sealingMs(true, ms))).toEqual([1, 3, 7, 20]);
});

it("a seal that commands wait for takes whole slices", () => {
  expect(sealingMs(false, 3)).toBe(20);
});

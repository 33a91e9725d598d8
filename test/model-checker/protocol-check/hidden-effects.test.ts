/** A step that reads a clock, or leaves work for later, is refused. One that only logs is not. */
import { randomBytes } from "node:crypto";
import { appendFile, stat } from "node:fs";
import { devNull } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { protocolProperty } from "quorate/testing";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { checkProtocol, type Protocol } from "../../../model-checker/index.ts";
import { checkRandomly } from "../../../model-checker/protocol-check/random-check.ts";
import { runDetailsOf } from "../../tools/run-details.ts";

interface Billing {
  orders: number;
  charges: number;
}
type Work = (billing: Billing) => unknown;

/** Only the last of `orders` runs `work`, which must not charge. */
const shop = (work: Work, orders = 1): Protocol<Billing, never> => ({
  processes: { billing: { orders: 0, charges: 0 } },
  inputs: (_name, it) => (it.orders < orders ? ["order"] : []),
  step(_name, it) {
    if (++it.orders === orders) work(it);
    return { next: it };
  },
  always: { free: { over: "process", holds: ({ charges }) => charges === 0 } },
});

function expiring(now: () => number): Work {
  const end = now() + 3_600_000;
  return (it) => now() > end && it.charges++;
}

const WRONG: Record<string, Work> = {
  "await or then()": async (it) => {
    await null;
    it.charges++;
  },
  "setTimeout()": (it) => setTimeout(() => it.charges++),
  "setInterval()": (it) => setInterval(() => it.charges++),
  "queueMicrotask()": (it) => queueMicrotask(() => it.charges++),
  "process.nextTick()": (it) => process.nextTick(() => it.charges++),
  "a timer": (it) => sleep(1).then(() => it.charges++),
  "node:fs": (it) => stat(".", () => it.charges++),
  "node:crypto": (it) => randomBytes(8, () => it.charges++),
  "Date.now()": expiring(() => Date.now()),
  "new Date()": expiring(() => Date.parse(new Date().toISOString())),
  "performance.now()": expiring(() => performance.now()),
  "process.hrtime.bigint()": expiring(() => Number(process.hrtime.bigint()) / 1e6),
  "process.uptime()": expiring(() => process.uptime() * 1000),
  "Math.random()": (it) => Math.random() < 1e-12 && it.charges++,
};

let linesLeft = 0;

const HARMLESS: Record<string, Work> = {
  "logs with the time": () => {
    const time = new Date().toISOString();
    if (linesLeft-- > 0) console.debug(time);
  },
  "writes to a stream": () => process.stderr.write(""),
  "appends a random id to a file": () =>
    linesLeft-- > 0 && appendFile(devNull, randomBytes(8), () => {}),
  "is async without await": async (it) => it.orders,
  "makes a Date of a number": (it) => new Date(it.orders),
};

describe.each<[string, (it: Protocol<Billing, never>) => Promise<unknown>]>([
  ["the search", async (it) => (await checkProtocol(it)).violation],
  [
    "a random run",
    async (it) => (await checkRandomly(it, {}, { seed: 1, runs: 2, steps: 9 })).violation,
  ],
  [
    "the property",
    async (it) => (await runDetailsOf(protocolProperty(it, {}), { numRuns: 9 })).errorInstance,
  ],
])("%s", (_, failureOf) => {
  it.each(Object.entries(HARMLESS))("takes a step that %s", async (_name, work) => {
    linesLeft = 3;
    expect(await failureOf(shop(work))).toBeNull();
  });

  it.each(Object.entries(WRONG))("refuses %s, with its place", async (name, work) => {
    const failure = String(await failureOf(shop(work)).catch(String));
    expect(failure).toContain(`${name} at hidden-effects.test.ts:`);
    expect(failure).toMatch(/step of billing.* an input/);
  });
});

describe("what a step does only an hour from now", () => {
  const inAnHour = (work: Work) => {
    const due = Date.now() + 3_600_000;
    return checkProtocol(shop((it) => Date.now() > due && work(it)));
  };

  it("may be to log", async () => {
    expect((await inAnHour(HARMLESS["writes to a stream"]!)).violation).toBeNull();
  });

  it.each(["await or then()", "process.nextTick()", "setTimeout()"])("may not use %s", (name) =>
    expect(inAnHour(WRONG[name]!)).rejects.toThrow(`it uses ${name} at hidden-effects.test.ts:`),
  );
});

it("one such call among thousands is enough", async () => {
  await expect(checkProtocol(shop(WRONG["Date.now()"]!, 2500))).rejects.toThrow("Date.now()");
});

it("a fake clock is a clock too, and the check leaves all clocks as they were", async () => {
  vi.useFakeTimers({ toFake: ["Date"] });
  onTestFinished(() => void vi.useRealTimers());
  const clocks = () => [Date, Date.now, performance.now, setTimeout];
  const before = clocks();
  await expect(checkProtocol(shop(WRONG["Date.now()"]!))).rejects.toThrow("Date.now()");
  expect(clocks()).toEqual(before);
});

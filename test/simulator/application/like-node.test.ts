/** The same small programs give the same results in Node and in virtual time. */
import crypto from "node:crypto";
import timers, { scheduler, setTimeout as sleep, setInterval as ticks } from "node:timers/promises";
import { expect, test } from "vitest";
import { CALM, idle, passes, testOf } from "./small-runs.ts";

/** As a module that is imported before a run. */
const saved = { setTimeout, setInterval, setImmediate, clearTimeout, clearImmediate };

const call = (act: unknown, ...given: unknown[]) => Object(act)(...given);
const outcomeOf = async (program: () => unknown) => {
  try {
    return { value: await program() };
  } catch (error) {
    return { error: `${Object(error).name} ${Object(error).code}` };
  }
};
/** Whether a timer fires, after `between`. Timers of one length fire in order. */
const fires = async <T>(start: (act: () => void) => T, between: (timer: T) => unknown = idle) => {
  let hasFired = false;
  between(start(() => (hasFired = true)));
  await sleep(2);
  await timers.setImmediate();
  return hasFired;
};
/** Whether `stamp` lies between two readings of `clock`. */
const follows = async (clock: () => number, stamp: () => number) => {
  await sleep(2);
  const [before, value, after] = [clock(), stamp(), clock()];
  return before <= value && value <= after;
};
const now = () => performance.now();
const each = (name: string, values: unknown[], program: (value: unknown) => unknown) =>
  values.map((value) => [`${name} ${String(value)}`, () => program(value)] as const);
const NUMBERS = [-1, 0, 1.5, 2, 2 ** 32, 2 ** 53, Number.NaN, "2", null, undefined, 2n];
const DELAYS = [0, 1.5, "2", null, undefined, 2n];
const OPTIONS = [null, "x", { signal: "x" }, { signal: null }, { ref: 1 }, { signal: undefined }];

const PROGRAMS = Object.fromEntries([
  ...each(
    "AbortSignal.timeout",
    NUMBERS.slice(0, -1),
    (it) => call(AbortSignal.timeout, it).aborted,
  ),
  ...each("randomInt", NUMBERS, (it) => Number.isInteger(call(crypto.randomInt, it))),
  ...each("randomInt from 1 to", NUMBERS, (it) => Number.isInteger(call(crypto.randomInt, 1, it))),
  ...each("randomBytes", NUMBERS, (it) => call(crypto.randomBytes, it).length),
  ...each("randomUUID", ["x", {}], (it) => call(crypto.randomUUID, it).length),
  ...each("hrtime", ["x", [1], [0, 0]], (it) => call(process.hrtime, it).length),
  ...each("sleep", DELAYS, (it) => call(sleep, it, "value")),
  ...each("setTimeout", DELAYS, (it) => fires((act) => call(setTimeout, act, it))),
  ...each("ticks", DELAYS, async (it) => {
    for await (const value of call(ticks, it, "tick")) return value;
  }),
  ...OPTIONS.map((it, at) => [`sleep, options ${at}`, () => call(sleep, 1, "value", it)]),
  ...OPTIONS.map((it, at) => [`immediate, options ${at}`, () => call(timers.setImmediate, 1, it)]),
  ...Object.entries({
    "a timeout without a callback": () => call(setTimeout, "x"),
    "an immediate without a callback": () => call(setImmediate, "x"),
    "the this of callbacks": () =>
      Promise.all(
        [setTimeout, setInterval, setImmediate].map(
          (start) =>
            new Promise((resolve) => {
              const timer = call(start, function (this: NodeJS.Timeout) {
                clearInterval(this);
                resolve(this === timer);
              });
            }),
        ),
      ),
    "a saved clearTimeout": () => fires((act) => setTimeout(act, 1), saved.clearTimeout),
    "a saved clearImmediate": () => fires(setImmediate, saved.clearImmediate),
    "a saved setTimeout": () => fires((act) => saved.setTimeout(act, 1)),
    "a saved setTimeout, cleared": () => fires((act) => saved.setTimeout(act, 1), clearTimeout),
    "a saved setImmediate": () => fires(saved.setImmediate),
    "a saved setImmediate, cleared": () => fires(saved.setImmediate, clearImmediate),
    "a saved setInterval": () =>
      new Promise((resolve) => {
        let count = 0;
        const timer = saved.setInterval(() => ++count === 3 && resolve(clearInterval(timer)), 1);
      }),
    "clearTimeout of an immediate": () => fires(setImmediate, (it) => call(clearTimeout, it)),
    "a yield comes before a later timer": () =>
      Promise.race([scheduler.yield().then(() => "yield"), scheduler.wait(500)]),
    "a slow consumer gets the ticks that it has missed": async () => {
      const interval = ticks(2);
      await interval.next();
      await sleep(7);
      const next = await Promise.race([interval.next(), timers.setImmediate("late")]);
      await interval.return?.();
      return next;
    },
    "randomInt with a callback": () =>
      new Promise((resolve) => crypto.randomInt(1, (...given) => resolve(given[1]))),
    "a mark": () => follows(now, () => performance.mark("here").startTime),
    "a measure": () => follows(now, () => performance.measure("so far").duration),
    "an event": () => follows(now, () => new Event("it").timeStamp),
    "the origin of time": () => Math.abs(performance.timeOrigin + now() - Date.now()) < 60_000,
    "a UUID with the time": () =>
      follows(Date.now, () =>
        Number.parseInt(Object(crypto).randomUUIDv7().replace("-", "").slice(0, 12), 16),
      ),
  }),
]) as Record<string, () => unknown>;

async function outcomes() {
  const all: Record<string, unknown> = {};
  for (const [name, program] of Object.entries(PROGRAMS)) all[name] = await outcomeOf(program);
  return all;
}

test("small programs end as they do in Node", async () => {
  const inNode = await outcomes();
  let virtual = {};
  const operation = async () => {
    virtual = await outcomes();
  };
  await passes(testOf(idle, operation), { ...CALM, length: 1 });
  expect(virtual).toEqual(inNode);
});

test("an interval yields one tick for a whole pause", async () => {
  const gaps: number[] = [];
  const work = async () => {
    let last = Date.now();
    for await (const _ of ticks(100)) {
      gaps.push(Date.now() - last);
      last = Date.now();
    }
  };
  await passes(
    testOf(() => void work()),
    { servers: 1, faults: ["pause"], longestFault: 3000 },
  );
  expect(Math.max(...gaps)).toBeGreaterThan(300);
  expect(Math.min(...gaps)).toBe(100);
});

test("performance.now and process.uptime begin anew with each process", async () => {
  const ages: number[] = [];
  const program = () => void ages.push(performance.now(), process.uptime());
  await passes(testOf(program), { servers: 1, faults: ["crash"] });
  expect(ages.length).toBeGreaterThan(2);
  expect(Math.max(...ages)).toBe(0);
});

test("the seed decides a UUID with the time", async () => {
  const ids: string[] = [];
  const run = testOf(idle, () => ids.push(Object(crypto).randomUUIDv7?.()));
  for (const _ of [1, 2]) await passes(run, { ...CALM, length: 1 });
  expect(ids).toEqual([ids[1], ids[0]]);
});

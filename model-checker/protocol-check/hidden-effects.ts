/**
 * Watches a call of a protocol's function for what no state shows: a reading of a clock or of
 * chance, and work that it leaves for later. Logging does both, and is allowed.
 */
import { type Interceptor, interceptGlobals } from "../../state-machine/purity.ts";
import { sourceLocationOf } from "../../state-machine/source-location.ts";

const GLOBALS = {
  // Node reports these by itself, but a browser and fake timers do not.
  globalThis: ["setTimeout", "setInterval", "setImmediate", "queueMicrotask", "fetch"],
  Math: ["random"],
  performance: ["now"],
  process: ["hrtime", "uptime"],
  "process.hrtime": ["bigint"],
  "Temporal.Now": ["instant", "plainDateTimeISO", "zonedDateTimeISO"],
};

/** Node also reports the synchronous jobs of that module, which get no callback `ondone`. */
const CRYPTO = "a callback of node:crypto";

/** Node's names for the work that runs a callback later. */
const DEFERRED: Readonly<Record<string, string>> = {
  PROMISE: "await or then()",
  Timeout: "a timer",
  Immediate: "setImmediate()",
  Microtask: "queueMicrotask()",
  TickObject: "process.nextTick()",
  FSREQCALLBACK: "a callback of node:fs",
  GETADDRINFOREQWRAP: "the network",
};

/** The frames of a stack that write a log. */
const LOGGING =
  /node:internal.(console|streams.writable|process.warning)|appendFile |modules.(pino|winston)\b/;
const MAX_FRAMES = 40;
const SKEWED_READINGS = 16;

/** Other surroundings for a call: how far the clocks are ahead, and its first random numbers. */
export interface Skew {
  readonly ms: number;
  readonly random: number;
}

/** About a second, a minute, an hour, a day and a century ahead, and a century back. */
export const SKEWS: readonly Skew[] = [
  { ms: 1_511, random: 0 },
  { ms: 67_003, random: 0.25 },
  { ms: 4_000_037, random: 0.5 },
  { ms: 130_000_019, random: 0.75 },
  { ms: 3_200_000_000_123, random: 1 - Number.EPSILON },
  { ms: -3_200_000_000_123, random: 0.1 },
];

/** What a call has used, with the place, such as `Date.now() at lease.ts:9:5`. */
export interface HiddenEffects {
  read?: string;
  deferred?: string;
}

interface Call {
  readonly effects: HiddenEffects;
  readonly ms: number;
  readonly random: number | undefined;
  readings: number;
  /** Node's objects for the promises and callbacks that it has made. */
  readonly started: (readonly [resource: object, use: string])[];
}

let call: Call | null = null;
let isInstalled = false;

/** Runs `work`, and notes in `effects` what it uses. */
export function watching<T>(effects: HiddenEffects, work: () => T, skew?: Skew): T {
  if (!isInstalled) installForThisTurn();
  const outer = call;
  const own: Call = { effects, ms: skew?.ms ?? 0, random: skew?.random, readings: 0, started: [] };
  call = own;
  try {
    return work();
  } finally {
    call = outer;
    for (const [resource, use] of own.started) if ("ondone" in resource) effects.deferred ??= use;
    if (effects.deferred) for (const [resource] of own.started) silence(resource);
  }
}

/** Deferred work may throw at a frozen state, which would end the process before its message. */
function silence(resource: object): void {
  const nothing = (): void => {};
  if (resource instanceof Promise) resource.catch(nothing);
  for (const name of ["callback", "oncomplete", "ondone", "_onTimeout", "_onImmediate"]) {
    if (Object.hasOwn(resource, name)) Reflect.set(resource, name, nothing);
  }
  (resource as { unref?(): void }).unref?.();
}

/** A module that keeps `Date.now` in a variable while `load` runs gets the watched one. */
export async function withWatchedGlobals<T>(load: () => Promise<T>): Promise<T> {
  const undo = interceptGlobals(GLOBALS, intercept);
  try {
    return await load();
  } finally {
    undo();
  }
}

/** To install the traps costs more than most calls, and between calls they do nothing. */
function installForThisTurn(): void {
  const undo = interceptGlobals(GLOBALS, intercept);
  const hooks = globalThis.process?.getBuiltinModule?.("node:async_hooks");
  const init = (_id: number, type: string, trigger: number, resource: object): void => {
    const name = type.endsWith("REQUEST") ? CRYPTO : DEFERRED[type];
    if (call === null || name === undefined) return;
    const use = useOf(name, init);
    if (use === undefined) return;
    call.started.push([resource, use]);
    if (name === CRYPTO) return;
    // A promise that waits for no other, as of an async function without await, runs nothing.
    if (type !== "PROMISE" || trigger !== hooks?.executionAsyncId()) call.effects.deferred ??= use;
  };
  const hook = hooks?.createHook({ init }).enable();
  isInstalled = true;
  void Promise.resolve().then(() => {
    isInstalled = false;
    hook?.disable();
    undo();
  });
}

/** `name` with the place of the caller of `trap`. Undefined if that writes a log. */
function useOf(name: string, trap: object): string | undefined {
  const here: { stack?: string } = {};
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = MAX_FRAMES;
  Error.captureStackTrace?.(here, trap as () => void);
  Error.stackTraceLimit = stackTraceLimit;
  return LOGGING.test(here.stack ?? "") ? undefined : name + sourceLocationOf(here);
}

const intercept: Interceptor = (name, run, trap) => {
  const use = call === null ? undefined : useOf(name, trap);
  if (call === null || use === undefined) return run();
  if (GLOBALS.globalThis.includes(name.slice(0, -2))) {
    call.effects.deferred ??= use;
    // A timer would keep the process alive, and run its callback after the check.
    throw new Error(`${name} cannot be checked`);
  }
  call.effects.read ??= use;
  const { ms, random } = call;
  const count = Math.min(++call.readings, SKEWED_READINGS);
  // Time also passes during a call.
  if (name !== "Math.random()") return later(name, run(), ms > 0 ? ms * count : ms);
  // A loop may draw until it gets another number.
  return count < SKEWED_READINGS ? (random ?? run()) : run();
};

/** What the clock `name` shows `ms` after it has shown `time`. */
function later(name: string, time: unknown, ms: number): unknown {
  if (ms === 0) return time;
  if (typeof time === "number") return time + (name === "process.uptime()" ? ms / 1000 : ms);
  if (typeof time === "bigint") return time + BigInt(ms) * 1_000_000n;
  if (typeof time === "string") return new Date(Date.parse(time) + ms).toString();
  if (Array.isArray(time)) return [time[0] + Math.round(ms / 1000), time[1]];
  if (!(time instanceof Date))
    return (time as { add(it: object): unknown }).add({ milliseconds: ms });
  time.setTime(time.getTime() + ms);
  return time;
}

/**
 * Detects impure functions: those that use a clock, randomness, timers or the network. A state
 * machine must depend only on its state and the command (thesis §2.1).
 */
import { sourceLocationOf } from "./source-location.ts";

/** Enough to find the user's line below those of libraries. */
const MAX_FRAMES = 20;

type Owner = Record<string, unknown>;

/** Functions of global objects. `Date` has a treatment of its own. */
const GLOBAL: Readonly<Record<string, readonly string[]>> = {
  globalThis: ["fetch", "setInterval", "setTimeout"],
  Math: ["random"],
  crypto: ["getRandomValues", "randomUUID"],
  performance: ["now"],
  process: ["cpuUsage", "hrtime", "memoryUsage", "uptime"],
  "process.hrtime": ["bigint"],
  "Temporal.Now": ["instant", "plainDateISO", "plainDateTimeISO", "plainTimeISO"],
};
/** Functions of modules of Node. Programs import them by name. */
const BUILT_IN: Readonly<Record<string, readonly string[]>> = {
  "node:crypto": ["randomBytes", "randomInt", "randomUUID"],
  "node:os": ["freemem", "hostname", "loadavg", "networkInterfaces", "uptime", "userInfo"],
};

/** The first impure function that the current call has used. Null between calls. */
let call: { used: string | null } | null = null;
let isWatching = false;

function record(name: string, trap: object): void {
  if (call === null || call.used !== null) return;
  const here: { stack?: string } = {};
  Error.captureStackTrace?.(here, trap as () => void);
  call.used = `${name}${sourceLocationOf(here)}`;
}

/** A proxy of `target` that records each call. */
function recording(name: string, target: () => unknown): unknown {
  const apply: ProxyHandler<() => unknown>["apply"] = (it, self, given) => {
    record(`${name}()`, apply as object);
    return Reflect.apply(it, self, given);
  };
  return new Proxy(target, { apply });
}

function recordingDate(): DateConstructor {
  const now = recording("Date.now", Date.now);
  const construct = (it: DateConstructor, given: [], newTarget: () => void): Date => {
    if (given.length === 0) record("new Date()", construct);
    return Reflect.construct(it, given, newTarget);
  };
  const apply = (it: DateConstructor): string => {
    record("Date()", apply);
    return it();
  };
  const get = (it: DateConstructor, name: string): unknown =>
    name === "now" ? now : Reflect.get(it, name);
  return new Proxy(Date, { apply, construct, get } as ProxyHandler<DateConstructor>);
}

/** The object that `name` is in every program, such as `process.hrtime`. */
function globalNamed(name: string): Owner | undefined {
  let found: Owner | undefined = globalThis as unknown as Owner;
  for (const part of name.split(".")) found = found?.[part] as Owner | undefined;
  return found;
}

type Swap = readonly [owner: object, name: string, value: unknown];

function swaps(): readonly Swap[] {
  const swapsOf = (name: string, owner: Owner | undefined, names: readonly string[]): Swap[] =>
    names.flatMap((it) => {
      const target = owner?.[it];
      const label = name === "globalThis" ? it : `${name.replace("node:", "")}.${it}`;
      if (owner === undefined || typeof target !== "function") return [];
      return [[owner, it, recording(label, target as () => unknown)]];
    });
  const date = recordingDate();
  return [
    [globalThis, "Date", date],
    // Programs that copy data compare constructors.
    [Date.prototype, "constructor", date],
    ...Object.entries(GLOBAL).flatMap(([name, names]) => swapsOf(name, globalNamed(name), names)),
    ...Object.entries(BUILT_IN).flatMap(([name, names]) =>
      swapsOf(name, globalThis.process?.getBuiltinModule?.(name) as Owner | undefined, names),
    ),
  ];
}

/** Instruments the impure functions while `work` runs, so that `callPure` detects their use. */
export function withPurityChecks<T>(work: () => T): T {
  if (isWatching) return work();
  const made = swaps();
  const before = made.map(([owner, name]) => Object.getOwnPropertyDescriptor(owner, name));
  // Programs have imported functions of Node by name: this updates those bindings.
  const syncExports = globalThis.process?.getBuiltinModule?.("node:module")?.syncBuiltinESMExports;
  isWatching = true;
  try {
    for (const [owner, name, value] of made) {
      Object.defineProperty(owner, name, { value, configurable: true, writable: true });
    }
    syncExports?.();
    return work();
  } finally {
    isWatching = false;
    for (const [at, [owner, name]] of made.entries()) {
      const own = before[at];
      if (own === undefined) Reflect.deleteProperty(owner, name);
      else Object.defineProperty(owner, name, own);
    }
    syncExports?.();
  }
}

/** Calls `work`. If it used an impure function, throws `refuse` of that function's name. */
export function callPure<T>(work: () => T, refuse: (used: string) => Error): T {
  const outer = call;
  const own: { used: string | null } = { used: null };
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = MAX_FRAMES;
  call = own;
  try {
    const result = work();
    if (own.used === null) return result;
  } catch (error) {
    if (own.used === null) throw error;
  } finally {
    call = outer;
    Error.stackTraceLimit = stackTraceLimit;
  }
  throw refuse(own.used);
}

/** Calls `work`, which is quorate's own, so that `callPure` does not blame the machine for it. */
export function callUnchecked<T>(work: () => T): T {
  const outer = call;
  call = null;
  try {
    return work();
  } finally {
    call = outer;
  }
}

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
  "node:crypto": ["randomBytes", "randomInt", "randomUUID", "randomUUIDv7"],
  "node:os": ["freemem", "hostname", "loadavg", "networkInterfaces", "uptime", "userInfo"],
};

/** The first impure function that the current call has used. Null between calls. */
let call: { used: string | null } | null = null;
let isWatching = false;

/** Runs in the place of the function `name`, which `run` calls. `trap` is the topmost frame. */
export type Interceptor = (
  name: string,
  run: () => unknown,
  trap: object,
  given: readonly unknown[],
) => unknown;

const record: Interceptor = (name, run, trap) => {
  if (call === null || call.used !== null) return run();
  const here: { stack?: string } = {};
  Error.captureStackTrace?.(here, trap as () => void);
  call.used = `${name}${sourceLocationOf(here)}`;
  return run();
};

function intercepted(name: string, target: () => unknown, intercept: Interceptor): unknown {
  const label = `${name}()`;
  const apply: ProxyHandler<() => unknown>["apply"] = (it, self, given) =>
    intercept(label, () => Reflect.apply(it, self, given), apply as object, given);
  return new Proxy(target, { apply });
}

function interceptedDate(intercept: Interceptor): DateConstructor {
  const construct = (it: DateConstructor, given: [], newTarget: () => void): unknown => {
    const run = (): Date => Reflect.construct(it, given, newTarget);
    return given.length === 0 ? intercept("new Date()", run, construct, given) : run();
  };
  const apply = (it: DateConstructor): unknown => intercept("Date()", it, apply, []);
  return new Proxy(Date, { apply, construct } as ProxyHandler<DateConstructor>);
}

/** The object that `name` is in every program, such as `process.hrtime`. */
function globalNamed(name: string): Owner | undefined {
  let found: Owner | undefined = globalThis as unknown as Owner;
  for (const part of name.split(".")) found = found?.[part] as Owner | undefined;
  return found;
}

type Swap = readonly [owner: object, name: string, value: unknown];

/**
 * Intercepts `Date`, and these functions of global objects and of Node's modules. The result undoes
 * that, except where somebody else has replaced one since.
 */
export function interceptGlobals(
  functions: Readonly<Record<string, readonly string[]>>,
  intercept: Interceptor,
): () => void {
  const swapsOf = ([name, names]: [string, readonly string[]]): Swap[] => {
    const owner = name.startsWith("node:")
      ? (globalThis.process?.getBuiltinModule?.(name) as Owner | undefined)
      : globalNamed(name);
    return names.flatMap((it) => {
      const target = owner?.[it];
      const label = name === "globalThis" ? it : `${name.replace("node:", "")}.${it}`;
      if (owner === undefined || typeof target !== "function") return [];
      return [[owner, it, intercepted(label, target as () => unknown, intercept)]];
    });
  };
  const date = interceptedDate(intercept);
  const swaps: readonly Swap[] = [
    [globalThis, "Date", date],
    // Keeps `date.constructor === Date` true, which code that copies data relies on.
    [Date.prototype, "constructor", date],
    ...Object.entries({ Date: ["now"], ...functions }).flatMap(swapsOf),
  ];
  const before = swaps.map(([owner, name]) => Object.getOwnPropertyDescriptor(owner, name));
  for (const [owner, name, value] of swaps) {
    Object.defineProperty(owner, name, { value, configurable: true, writable: true });
  }
  return () => {
    for (const [at, [owner, name, value]] of swaps.entries()) {
      const own = before[at];
      if (Reflect.get(owner, name) !== value) continue;
      if (own === undefined) Reflect.deleteProperty(owner, name);
      else Object.defineProperty(owner, name, own);
    }
  };
}

/** Instruments the impure functions while `work` runs, so that `callPure` detects their use. */
export function withPurityChecks<T>(work: () => T): T {
  if (isWatching) return work();
  const undo = interceptGlobals({ ...GLOBAL, ...BUILT_IN }, record);
  // Programs have imported functions of Node by name: this updates those bindings.
  const syncExports = globalThis.process?.getBuiltinModule?.("node:module")?.syncBuiltinESMExports;
  isWatching = true;
  try {
    syncExports?.();
    return work();
  } finally {
    isWatching = false;
    undo();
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

/** Whether `work` reads a clock or chance, does I/O, or throws. */
export function isImpure(work: () => unknown): boolean {
  try {
    withPurityChecks(() => callPure(work, (used) => new Error(used)));
    return false;
  } catch {
    return true;
  }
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

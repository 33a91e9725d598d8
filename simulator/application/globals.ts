/**
 * Replaces timers, clocks and chance, but only for the code of a simulated process. All other code,
 * such as a test runner or a test that runs at the same time, still gets the real ones.
 */
import { syncBuiltinESMExports } from "node:module";
import { type Interceptor, interceptGlobals } from "../../state-machine/purity.ts";
import { type Context, contexts } from "./scheduler.ts";
import { type Abortable, delayOf, sleep, Timer, ticks } from "./timers.ts";

/** The time at which each run begins: 1 January 2030. */
const EPOCH = 1_893_456_000_000;

type Callback = (...given: unknown[]) => void;
/** `real` calls the function that is replaced, with the same arguments. */
type Replacement = (context: Context, given: never, real: () => unknown) => unknown;

function elapsed({ process: { scheduler } }: Context): number {
  scheduler.poll("the clock");
  return scheduler.now;
}

function startTimer({ process }: Context, delay: number, act: () => void, repeats = false): Timer {
  const mayBegin = process.scheduler.mayBegin();
  const timer = new Timer(process, delay, act, repeats);
  return mayBegin ? timer : timer.close();
}

function timer(repeats: boolean): Replacement {
  return (context, [act, delay, ...rest]: [Callback, unknown], real) =>
    typeof act === "function"
      ? startTimer(context, delayOf(delay), () => act(...rest), repeats)
      : real();
}

const clear: Replacement = ({ process }, [timer]: [unknown], real) =>
  void (Timer.clear(timer, process.scheduler) || real());

const TIMERS: Readonly<Record<string, Replacement>> = {
  setTimeout: timer(false),
  setInterval: timer(true),
  setImmediate: (context, [act, ...rest]: [Callback]) => startTimer(context, 0, () => act(...rest)),
  clearTimeout: clear,
  clearInterval: clear,
  clearImmediate: clear,
};

/** Lets the real function check the arguments, and overwrites its result. */
const fill: Replacement = ({ chance }, [, offset = 0, size]: number[], real) => {
  const filled = real() as ArrayBufferView | ArrayBuffer;
  const { buffer, byteOffset } = ArrayBuffer.isView(filled) ? filled : new Uint8Array(filled);
  const width = (filled as Partial<Uint8Array>).BYTES_PER_ELEMENT ?? 1;
  const length = size === undefined ? filled.byteLength - offset * width : size * width;
  new Uint8Array(buffer, byteOffset + offset * width).set(chance.bytes(length));
  return filled;
};

/** Returns `value`, or passes it to the callback that is the last of the arguments. */
function answer({ process }: Context, given: readonly unknown[], value: unknown): unknown {
  const callback = given.at(-1);
  if (typeof callback !== "function") return value;
  return void new Timer(process, 0, () => callback(null, value));
}

const randomUUID: Replacement = ({ chance }) => chance.uuid();

/** By the owner of each function, as `interceptGlobals` names it. */
const REPLACEMENTS: Readonly<Record<string, Readonly<Record<string, Replacement>>>> = {
  globalThis: TIMERS,
  "node:timers": TIMERS,
  "node:timers/promises": {
    setTimeout: ({ process }, [delay, value, options]: [unknown, unknown, Abortable]) =>
      sleep(process, delayOf(delay), value, options),
    setImmediate: ({ process }, [value, options]: [unknown, Abortable]) =>
      sleep(process, 0, value, options),
    setInterval: ({ process }, [delay, value, options]: [unknown, unknown, Abortable]) =>
      ticks(process, delayOf(delay), value, options),
  },
  AbortSignal: {
    timeout: (context, [delay]: [unknown]) => {
      const controller = new AbortController();
      const reason = "The operation was aborted due to timeout";
      const abort = (): void => controller.abort(new DOMException(reason, "TimeoutError"));
      startTimer(context, delayOf(delay), abort).unref();
      return controller.signal;
    },
  },
  Date: { now: (context) => EPOCH + elapsed(context) },
  performance: { now: elapsed },
  process: {
    uptime: (context) => elapsed(context) / 1000,
    // A server paces its work by this, which would make a replay differ.
    cpuUsage: ({ process }, _, real) => (process.isServer ? { user: 0, system: 0 } : real()),
    hrtime: (context, [[seconds, nanoseconds] = [0, 0]]: [[number, number]?]) => {
      const since = elapsed(context) * 1e6 - seconds * 1e9 - nanoseconds;
      return [Math.floor(since / 1e9), since % 1e9];
    },
  },
  "process.hrtime": { bigint: (context) => BigInt(elapsed(context)) * 1_000_000n },
  Math: { random: ({ chance }) => chance.random() },
  crypto: { randomUUID, getRandomValues: fill },
  "node:crypto": {
    randomUUID,
    randomFillSync: fill,
    randomBytes: (context, given: [number]) =>
      answer(context, given, context.chance.bytes(given[0])),
    randomInt: (context, given: [number, unknown], real) => {
      const [min, max] = typeof given[1] === "number" ? [given[0], given[1]] : [0, given[0]];
      return min < max ? answer(context, given, min + context.chance.below(max - min)) : real();
    },
  },
};

const dateOf = (context: Context, date: Date): Date => {
  date.setTime(EPOCH + elapsed(context));
  return date;
};

/** By the names that an `Interceptor` gets. */
const BY_NAME = new Map<string, Replacement>([
  ["new Date()", (context, _, real) => dateOf(context, real() as Date)],
  ["Date()", (context) => dateOf(context, new Date(0)).toString()],
  ...Object.entries(REPLACEMENTS).flatMap(([owner, functions]) => {
    const prefix = owner === "globalThis" ? "" : `${owner.replace("node:", "")}.`;
    return Object.entries(functions).map(([name, it]) => [`${prefix}${name}()`, it] as const);
  }),
]);

const intercept: Interceptor = (name, real, _trap, given) => {
  const context = contexts.getStore();
  const replacement = context && BY_NAME.get(name);
  return replacement ? replacement(context, given as never, real) : real();
};

/** Without a date, `Intl.DateTimeFormat` reads the clock past `Date.now`. Returns the undoing. */
function replaceDateFormats(): () => void {
  const { prototype } = Intl.DateTimeFormat;
  const { format, formatToParts } = Object.getOwnPropertyDescriptors(prototype);
  // The fake timers of a test runner have put a class of their own there.
  if (format === undefined) return () => {};
  const orNow = (date: unknown): unknown =>
    date === undefined && contexts.getStore() ? Date.now() : date;
  Object.defineProperties(prototype, {
    format: {
      get(): unknown {
        const bound = format.get?.call(this) as (date: unknown) => string;
        return (date: unknown) => bound(orNow(date));
      },
    },
    formatToParts: {
      value(date: unknown): unknown {
        return formatToParts.value?.call(this, orNow(date) as Date);
      },
    },
  });
  return () => void Object.defineProperties(prototype, { format, formatToParts });
}

/** Runs may overlap. */
let users = 0;
let undos: readonly (() => void)[] = [];

/** Replaces the globals until the returned function is called. */
export function replaceGlobals(): () => void {
  if (users++ === 0) {
    const names = Object.entries(REPLACEMENTS).map(([owner, it]) => [owner, Object.keys(it)]);
    undos = [interceptGlobals(Object.fromEntries(names), intercept), replaceDateFormats()];
    // Programs have imported functions of Node by name: this updates those bindings.
    syncBuiltinESMExports();
  }
  return () => {
    if (--users > 0) return;
    for (const undo of undos) undo();
    syncBuiltinESMExports();
  };
}

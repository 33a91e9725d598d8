/**
 * Replaces timers, clocks and chance, but only for the code of a simulated process. All other code,
 * such as a test runner or a test that runs at the same time, still gets the real ones.
 */

import { syncBuiltinESMExports } from "node:module";
import { type Interceptor, interceptGlobals } from "../../state-machine/purity.ts";
import type { Chance } from "./chance.ts";
import { type Context, contexts, type Replacement } from "./scheduler.ts";
import { CLOCKS, dateOf, replaceClockReaders } from "./time.ts";
import { type Abortable, delayOf, Immediate, sleep, Timer } from "./timers.ts";

type Callback = (...given: unknown[]) => void;

/** A timer of a loop that lets no time pass never fires. */
function started<T extends Timer>({ process }: Context, timer: T): T {
  return process.scheduler.mayBegin() ? timer : timer.close();
}

/** Node calls the callback with its timer as `this`. */
function withArguments(act: Callback, given: readonly unknown[]): () => void {
  return function (this: Timer): void {
    act.apply(this, given as unknown[]);
  };
}

function timer(repeats: boolean): Replacement {
  return (context, [act, delay, ...rest]: [Callback, unknown], real) =>
    typeof act === "function"
      ? started(
          context,
          new Timer(context.process, delayOf(delay), withArguments(act, rest), repeats),
        )
      : real();
}

const clear: Replacement = ({ process }, [timer]: [unknown], real) =>
  void (Timer.clear(timer, process.scheduler) || real());

const TIMERS: Readonly<Record<string, Replacement>> = {
  setTimeout: timer(false),
  setInterval: timer(true),
  setImmediate: (context, [act, ...rest]: [Callback], real) =>
    typeof act === "function"
      ? started(context, new Immediate(context.process, 0, withArguments(act, rest)))
      : real(),
  clearTimeout: clear,
  clearInterval: clear,
  clearImmediate: (_, [timer]: [unknown], real) => {
    if (timer instanceof Immediate) timer.close();
    else if (!(timer instanceof Timer)) real();
  },
};

/** The real function judges any other arguments. If it starts a timer, `real-io.ts` takes that. */
function isUsual(delay: unknown = 1, options: unknown = {}): boolean {
  if (typeof delay !== "number" || options?.constructor?.name !== "Object") return false;
  const { signal, ref = true } = options as Abortable;
  return typeof ref === "boolean" && (signal === undefined || signal instanceof AbortSignal);
}

/** Lets the real function check the arguments, and overwrites its result. */
const fill: Replacement = ({ chance }, [, offset = 0, size]: number[], real) => {
  const filled = real() as ArrayBufferView | ArrayBuffer;
  const { buffer, byteOffset } = ArrayBuffer.isView(filled) ? filled : new Uint8Array(filled);
  const width = (filled as Partial<Uint8Array>).BYTES_PER_ELEMENT ?? 1;
  const length = size === undefined ? filled.byteLength - offset * width : size * width;
  new Uint8Array(buffer, byteOffset + offset * width).set(chance.bytes(length));
  return filled;
};

/** Lets the real function check the arguments. Returns `draw()`, or passes it to the callback. */
function drawn(draw: (chance: Chance, first: number, second: unknown) => unknown): Replacement {
  return ({ process, chance }, given: [number, unknown], real) => {
    const callback = given.at(-1);
    const hasCallback = typeof callback === "function";
    // `real` gets this list.
    if (hasCallback) given[given.length - 1] = (): void => {};
    real();
    const value = draw(chance, ...given);
    return hasCallback ? void new Immediate(process, 0, () => callback(null, value)) : value;
  };
}

const randomUUID: Replacement = ({ chance }, _, real) => real() && chance.uuid();

/** By the owner of each function, as `interceptGlobals` names it. */
const REPLACEMENTS: Readonly<Record<string, Readonly<Record<string, Replacement>>>> = {
  globalThis: TIMERS,
  "node:timers": TIMERS,
  "node:timers/promises": {
    setTimeout: ({ process }, [delay, value, options]: [unknown, unknown, Abortable], real) =>
      isUsual(delay, options) ? sleep(process, delayOf(delay), value, options) : real(),
    setImmediate: ({ process }, [value, options]: [unknown, Abortable], real) =>
      isUsual(0, options) ? sleep(process, 0, value, options) : real(),
  },
  AbortSignal: {
    timeout: (context, [delay]: [unknown], real) => {
      contexts.exit(real);
      const controller = new AbortController();
      const reason = "The operation was aborted due to timeout";
      const abort = (): void => controller.abort(new DOMException(reason, "TimeoutError"));
      started(context, new Timer(context.process, delayOf(delay), abort)).unref();
      return controller.signal;
    },
  },
  ...CLOCKS,
  Math: { random: ({ chance }) => chance.random() },
  crypto: { randomUUID, getRandomValues: fill },
  "node:crypto": {
    randomUUID,
    randomFillSync: fill,
    randomUUIDv7: (context, _, real) => {
      const time = dateOf(context, new Date(0)).getTime().toString(16).padStart(12, "0");
      return real() && `${time.slice(0, 8)}-${time.slice(8)}-7${context.chance.uuid().slice(15)}`;
    },
    randomBytes: drawn((chance, size) => chance.bytes(Math.trunc(size))),
    randomInt: drawn((chance, first, second) =>
      typeof second === "number" ? first + chance.below(second - first) : chance.below(first),
    ),
  },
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

/** Runs may overlap. */
let users = 0;
let undos: readonly (() => void)[] = [];

/** Replaces the globals until the returned function is called. */
export function replaceGlobals(): () => void {
  if (users++ === 0) {
    const names = Object.entries(REPLACEMENTS).map(([owner, it]) => [owner, Object.keys(it)]);
    undos = [interceptGlobals(Object.fromEntries(names), intercept), replaceClockReaders()];
    // Programs have imported functions of Node by name: this updates those bindings.
    syncBuiltinESMExports();
  }
  return () => {
    if (--users > 0) return;
    for (const undo of undos) undo();
    syncBuiltinESMExports();
  };
}

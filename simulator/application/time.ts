/** What the clocks of Node show to a simulated process. */
import { type Context, contexts, type Replacement } from "./scheduler.ts";

/** The true time at which each run begins: 1 January 2030. */
const EPOCH = 1_893_456_000_000;

function elapsed({ process: { scheduler } }: Context): number {
  scheduler.poll("the clock");
  return scheduler.now;
}

function wallTime(context: Context): number {
  return EPOCH + elapsed(context) + context.process.clock.ahead;
}

/** The starts of a server share the clock of `LocalCluster`, which must not go back. */
function age(context: Context): number {
  const { isServer, startedAt } = context.process;
  return elapsed(context) - (isServer ? 0 : startedAt);
}

function uptime(context: Context): number {
  return elapsed(context) + context.process.clock.uptime;
}

export function dateOf(context: Context, date: Date): Date {
  date.setTime(wallTime(context));
  return date;
}

const mark: Replacement = (context, given: [unknown, object?], real) => {
  const [, options = {}] = given;
  if (typeof options === "object" && given.length > 0)
    given[1] = { ...options, startTime: Object(options).startTime ?? age(context) };
  return real();
};

/** A measure without an end lasts until now. */
const measure: Replacement = (context, given: [unknown, unknown?, unknown?], real) => {
  const [, from, to] = given;
  const options = typeof from === "string" ? { start: from } : Object(from);
  const hasEnd = (to ?? options.end ?? options.duration) !== undefined;
  if (!hasEnd && given.length > 0) given[1] = { ...options, end: age(context) };
  return real();
};

/** By the owner of each function. */
export const CLOCKS: Readonly<Record<string, Readonly<Record<string, Replacement>>>> = {
  Date: { now: wallTime },
  performance: { now: age, mark, measure },
  process: {
    uptime: (context) => age(context) / 1000,
    // A server paces its work by this, which would make a replay differ.
    cpuUsage: ({ process }, _, real) => (process.isServer ? { user: 0, system: 0 } : real()),
    hrtime: (context, [earlier]: [[number, number]?], real) => {
      real();
      const [seconds, nanoseconds] = earlier ?? [0, 0];
      const since = (uptime(context) - seconds * 1000) * 1e6 - nanoseconds;
      return [Math.floor(since / 1e9), ((since % 1e9) + 1e9) % 1e9];
    },
  },
  "process.hrtime": { bigint: (context) => BigInt(uptime(context)) * 1_000_000n },
};

type Reader = (context: Context, self: never, real: () => unknown) => unknown;

/** Replaces a getter or a method of a class for simulated code. Returns the undoing. */
function replaceMember(type: unknown, name: string, read: Reader): () => void {
  const owner: object = Object(type).prototype ?? {};
  const own = Object.getOwnPropertyDescriptor(owner, name);
  // The fake timers of a test runner have put a class of their own there.
  if (own === undefined) return () => {};
  const real = (self: unknown): unknown => (own.get ? own.get.call(self) : own.value);
  Object.defineProperty(owner, name, {
    get(): unknown {
      const context = contexts.getStore();
      return context ? read(context, this as never, () => real(this)) : real(this);
    },
  });
  return () => void Object.defineProperty(owner, name, own);
}

/** An event has the time at which it is first asked for that. */
const stamps = new WeakMap<Event, number>();

const timeStamp: Reader = (context, event: Event) => {
  if (!stamps.has(event)) stamps.set(event, age(context));
  return stamps.get(event);
};

const timeOrigin: Reader = (context) => wallTime(context) - age(context);

const format: Reader = (_, self, real) => (date: unknown) =>
  Reflect.apply(real() as () => unknown, self, [date === undefined ? Date.now() : date]);

/** These read the real clock past the functions of `CLOCKS`. Returns the undoing. */
export function replaceClockReaders(): () => void {
  const undos = [
    replaceMember(Intl.DateTimeFormat, "format", format),
    replaceMember(Intl.DateTimeFormat, "formatToParts", format),
    replaceMember(Event, "timeStamp", timeStamp),
    replaceMember(performance.constructor, "timeOrigin", timeOrigin),
  ];
  return () => {
    for (const undo of undos) undo();
  };
}

/** Validates a protocol and its bounds at run time: not every user runs `tsc`. */

import type { AnyProtocol } from "../engine/auxiliary-state.ts";
import { deepFreeze, describeValue, ProtocolError } from "../protocol/plain-data.ts";
import type { ProtocolBounds } from "../protocol/protocol.ts";

/** @throws ProtocolError unless the value at `where` is valid. */
type Shape = (value: unknown, where: string) => void;

/** The engine keeps the members of a quorum as the bits of one number. */
const MOST_IN_QUORUM = 31;

const anything: Shape = () => {};
const someFunction = typed("a function", (value) => typeof value === "function");
const someList = typed("a list", Array.isArray);
const someRecord = typed("an object", isRecord);
const someText = typed("a text", (value) => typeof value === "string");
const yesOrNo = typed("true or false", (value) => typeof value === "boolean");
const count = typed(
  "a whole number from 0",
  (value) => Number.isInteger(value) && Number(value) >= 0,
);

const PROPERTY = record(
  {
    over: oneOf(
      "process",
      "pair",
      "history",
      "process-history",
      "quorum",
      "processes",
      "all",
      "step",
    ),
    holds: someFunction,
  },
  { enough: someFunction },
);

const PROTOCOL = record(
  { processes: recordOf(anything), step: someFunction, always: recordOf(PROPERTY) },
  {
    packets: listOf(record({ from: someText, to: someText, message: anything })),
    inputs: someFunction,
    restart: someFunction,
    byzantineMessages: someFunction,
    history: record({ initial: anything, after: someFunction }),
    sometimes: recordOf(PROPERTY),
    eventually: recordOf(PROPERTY),
    view: someFunction,
    symmetry: listOf(listOf(someText)),
    rename: someFunction,
  },
);

const BOUNDS = record(
  {},
  {
    network: oneOf("unordered-duplicating", "unordered-non-duplicating", "fifo"),
    mergeEqual: yesOrNo,
    loss: yesOrNo,
    messages: count,
    duplications: count,
    crashes: count,
    inputs: recordOf(count),
    byzantine: listOf(someText),
  },
);

/** A result of `step` other than null. */
export const REACTION = record(
  { next: anything },
  {
    sent: listOf(record({ to: someText, message: anything })),
    seen: listOf(anything),
    detail: anything,
  },
);

/** A result of `byzantineMessages`. */
export const BYZANTINE_MESSAGES = listOf(
  record(
    { to: someText, message: anything },
    { quotes: listOf(record({ from: someText, message: anything })) },
  ),
);

/** @throws ProtocolError that names the first thing that is wrong. */
export function validateProtocol(protocol: AnyProtocol, bounds: ProtocolBounds): void {
  PROTOCOL(protocol, "protocol");
  BOUNDS(bounds, "bounds");
  const { processes, packets = [], symmetry = [], history } = protocol;
  const { always, sometimes = {}, eventually = {} } = protocol;
  const { byzantine = [] } = bounds;
  const names = Object.keys(processes);
  if (names.length === 0) throw new ProtocolError("protocol.processes: there is no process");
  for (const [part, properties] of Object.entries({ always, sometimes, eventually })) {
    for (const [name, { over, ...rest }] of Object.entries(properties)) {
      const where = `protocol.${part}[${JSON.stringify(name)}]`;
      if ((over === "quorum") !== "enough" in rest) {
        throw new ProtocolError(
          `${where}: \`enough\` belongs to properties over "quorum", and only there`,
        );
      }
      if (over === "quorum" && names.length > MOST_IN_QUORUM) {
        const advice = `at most ${MOST_IN_QUORUM} processes: write it over "all"`;
        throw new ProtocolError(`${where} is over "quorum", which counts ${advice}`);
      }
      if (over === "step" && part === "eventually") {
        throw new ProtocolError(`${where} is over "step", but a run comes to states, not to steps`);
      }
      if (over === "history" && history === undefined) {
        throw new ProtocolError(`${where} is over "history", but there is no protocol.history`);
      }
    }
  }
  for (const { from, to } of packets)
    requireNames([...new Set([from, to])], names, "protocol.packets");
  requireNames(symmetry.flat(), names, "protocol.symmetry");
  requireNames(byzantine, names, "bounds.byzantine");
  if (byzantine.length > 0 && protocol.byzantineMessages === undefined) {
    throw new ProtocolError("bounds.byzantine needs protocol.byzantineMessages");
  }
  if (bounds.mergeEqual === true && bounds.network === "fifo") {
    throw new ProtocolError('bounds.mergeEqual: "fifo" links keep every message in its place');
  }
  if (byzantine.length === names.length)
    throw new ProtocolError("bounds.byzantine: no process is honest");
}

/** @throws NotPlainError unless the initial values of a valid protocol are plain data. */
export function freezeInitialValues({ processes, history, packets = [] }: AnyProtocol): void {
  for (const [name, process] of Object.entries(processes)) {
    deepFreeze(process, `protocol.processes.${name}`);
  }
  if (history !== undefined) deepFreeze(history.initial, "protocol.history.initial");
  deepFreeze(packets, "protocol.packets");
}

/** @throws ProtocolError where `given` has a name twice, or one that is not among `names`. */
function requireNames(given: readonly string[], names: readonly string[], where: string): void {
  for (const [i, name] of given.entries()) {
    if (!names.includes(name)) {
      throw new ProtocolError(`${where}: there is no process ${name}, but ${names.join(", ")}`);
    }
    if (given.indexOf(name) !== i) throw new ProtocolError(`${where}: ${name} is there twice`);
  }
}

function typed(expected: string, isRight: (value: unknown) => boolean): Shape {
  return (value, where) => {
    if (isRight(value)) return;
    throw new ProtocolError(`${where}: expected ${expected}, found ${describeValue(value)}`);
  };
}

function oneOf(...texts: readonly string[]): Shape {
  const expected = texts.map((text) => JSON.stringify(text)).join(", ");
  return typed(`one of ${expected}`, (value) => texts.includes(value as string));
}

function listOf(shape: Shape): Shape {
  return (value, where) => {
    someList(value, where);
    for (const [i, item] of (value as readonly unknown[]).entries()) shape(item, `${where}[${i}]`);
  };
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** An object with any fields. */
function recordOf(shape: Shape): Shape {
  return (value, where) => {
    someRecord(value, where);
    const prototype = Object.getPrototypeOf(value);
    if (prototype !== Object.prototype && prototype !== null) {
      throw new ProtocolError(
        `${where}: expected a plain object, found a ${prototype.constructor?.name}`,
      );
    }
    for (const [name, field] of Object.entries(value as object)) {
      shape(field, /^\w+$/.test(name) ? `${where}.${name}` : `${where}[${JSON.stringify(name)}]`);
    }
  };
}

/** An object with all of `needed`, and no others but `optional`. */
function record(
  needed: Readonly<Record<string, Shape>>,
  optional: Readonly<Record<string, Shape>> = {},
): Shape {
  const all = { ...needed, ...optional };
  const fields = Object.entries(all);
  return (value, where) => {
    someRecord(value, where);
    const found = value as Readonly<Record<string, unknown>>;
    for (const name of Object.keys(found)) {
      if (Object.hasOwn(all, name)) continue;
      const known = Object.keys(all).join(", ");
      throw new ProtocolError(`${where}: there is no ${name}; there are ${known}`);
    }
    for (const [name, shape] of fields) {
      if (found[name] !== undefined || Object.hasOwn(needed, name)) {
        if (found[name] === undefined) throw new ProtocolError(`${where}.${name} is missing`);
        shape(found[name], `${where}.${name}`);
      }
    }
  };
}

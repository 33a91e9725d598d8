/**
 * Notices when a call of the user's code can see the order of a Set or a Map, as it does with
 * `[...votes]`. For that, the methods of `Set.prototype` and `Map.prototype` are replaced by traps
 * until the current synchronous work ends. A trap notes its collection, and calls the real method.
 */
import { mapEntries, memberOf, setValues } from "./members.ts";
import { type Fields, isObject } from "./packed.ts";

/** These reveal no order. Every other method gets a trap, also one that a later Node adds. */
const BLIND: readonly PropertyKey[] = [
  "constructor",
  "has",
  "get",
  "set",
  "add",
  "delete",
  "clear",
];

/** Undefined in a browser. */
const v8 = globalThis.process?.getBuiltinModule?.("node:v8");
const types = globalThis.process?.getBuiltinModule?.("node:util").types;

interface Call {
  /** The collections that the call was given or has cloned, each with its packed members. */
  readonly copies: Map<unknown, Fields>;
  /** The packed members of the collections whose order the call could see. */
  readonly read: Set<Fields>;
}

let call: Call | null = null;
/** `refused` if a trap could not be set, as when the prototypes are frozen. */
let traps: "absent" | "installed" | "refused" = "absent";

/** Says that `copy` was unpacked from `members`, and is about to be given to the user's code. */
export function watchOrder(copy: object, members: Fields): void {
  call?.copies.set(copy, members);
  if (traps === "refused") call?.read.add(members);
}

/** Runs `work`, and adds to `read` the packed members of each copy whose order it could see. */
export function watchingOrder<T>(read: Set<Fields>, work: () => T): T {
  if (traps === "absent") installForThisTurn();
  const outer = call;
  call = { copies: new Map(), read };
  try {
    return work();
  } finally {
    call = outer;
  }
}

/**
 * A collection that is not watched may be a clone of a watched one, made by a `structuredClone`
 * that the user's module has saved. It can show an order only if the two share two members.
 */
function noteRead(collection: unknown): void {
  if (call === null) return;
  const own = call.copies.get(collection);
  if (own !== undefined) return void call.read.add(own);
  // Other runtimes have no `types`. The user's own `has`, as of a subclass, must not run.
  const isSet = types?.isSet(collection) ?? collection instanceof Set;
  if (!isSet && !(types?.isMap(collection) ?? collection instanceof Map)) return;
  const { has } = isSet ? Set.prototype : Map.prototype;
  for (const [, members] of mapEntries.call(call.copies) as Iterable<[unknown, Fields]>) {
    const shared = Object.keys(members).filter((key) => has.call(collection, memberOf(key)));
    if (shared.length > 1) call.read.add(members);
  }
}

function noteAllRead(): void {
  for (const [, members] of call === null ? [] : mapEntries.call(call.copies))
    call?.read.add(members as Fields);
}

/** Setting the traps costs more than most calls, and between calls they note nothing. */
function installForThisTurn(): void {
  const undo: (() => void)[] = [];
  traps = "installed";
  const trap = (owner: object, name: PropertyKey, note: Note): void => {
    const original = Object.getOwnPropertyDescriptor(owner, name) as PropertyDescriptor;
    const value = noting(Reflect.get(owner, name), note);
    if (!Reflect.defineProperty(owner, name, { value })) traps = "refused";
    else undo.push(() => Reflect.defineProperty(owner, name, original));
  };

  for (const prototype of [Set.prototype, Map.prototype]) {
    for (const name of Reflect.ownKeys(prototype)) {
      const { value } = Object.getOwnPropertyDescriptor(prototype, name) as PropertyDescriptor;
      if (typeof value === "function" && !BLIND.includes(name)) trap(prototype, name, noteMethod);
    }
  }
  if (v8 !== undefined) trap(v8.Serializer.prototype, "writeValue", noteAllRead);
  if ("structuredClone" in globalThis) trap(globalThis, "structuredClone", noteClone);
  void Promise.resolve().then(() => {
    traps = "absent";
    for (const restore of undo) restore();
  });
}

/** Called after the real function has returned or thrown. */
type Note = (self: unknown, argument: unknown, result: unknown) => void;

function noting(original: (...args: unknown[]) => unknown, note: Note): unknown {
  return function (this: unknown, ...args: unknown[]): unknown {
    let result: unknown;
    try {
      result = Reflect.apply(original, this, args);
      return result;
    } finally {
      if (call !== null) note(this, args[0], result);
    }
  };
}

/** `a.union(b)` shows the orders of both. */
const noteMethod: Note = (self, argument) => {
  noteRead(self);
  noteRead(argument);
};

/** A clone has the order of its original, so a call reads an order only if it reads the clone's. */
const noteClone: Note = (_self, original, clone) => {
  if (!followClone(original, clone, new Set())) noteAllRead();
};

/** Watches each clone of a watched collection. Returns false if it may have missed one. */
function followClone(original: unknown, clone: unknown, seen: Set<object>): boolean {
  if (!isObject(original) || seen.has(original)) return true;
  if (!isObject(clone) || clone instanceof Error) return false;
  seen.add(original);
  const members = call?.copies.get(original);
  if (members !== undefined) call?.copies.set(clone, members);
  if (clone instanceof Set || clone instanceof Map) {
    const partsOf = (it: object): unknown[] =>
      clone instanceof Set ? [...setValues.call(it)] : [...mapEntries.call(it)].flat();
    const clones = partsOf(clone);
    return partsOf(original).every((part, at) => followClone(part, clones[at], seen));
  }
  return Object.keys(clone).every((key) => {
    const field = Object.getOwnPropertyDescriptor(original, key);
    return field !== undefined && "value" in field && followClone(field.value, clone[key], seen);
  });
}

/** One call of a function on stand-ins for its arguments, which tell what it reads. */
import { ITEM, isCollection, isSetOrMap, isWatchable, type Place } from "./places.ts";

/** A value with the way to it. */
export interface Located {
  readonly value: unknown;
  readonly place: Place;
  readonly path: string;
}

/** A read of `key` has found nothing in `holder`. The function gets what this returns. */
export type OnMiss = (holder: Located, key: string, trap: CallableFunction) => unknown;

/** The key of the miss when a function lists the fields of a Set or a Map, which has none. */
export const ALL_FIELDS = "*";

/** By the value that they stand for, so that an object in two places stays one object. */
type StandIns = Map<object, object>;

export class WatchedCall {
  /** Whether the function has looked into any object. */
  hasRead = false;
  readonly onMiss: OnMiss;
  readonly #boxes: boolean;

  /**
   * A read of a text or a number can be seen only if an object stands in for it. With `boxes` one
   * does, for the arguments and their entries.
   */
  constructor(onMiss: OnMiss, boxes = false) {
    this.onMiss = onMiss;
    this.#boxes = boxes;
  }

  /** A stand-in that the function may change without harm to the value. */
  standInFor(located: Located, known: StandIns = new Map()): unknown {
    const { value, path } = located;
    if (!isWatchable(value)) {
      const isPrimitive = typeof value === "string" || typeof value === "number";
      if (!this.#boxes || !isPrimitive || path.includes(".")) return value;
      return new Proxy(Object(value), new Traps(this, located, known));
    }
    const standIn =
      known.get(value) ??
      new Proxy(this.#copy(value, located, known), new Traps(this, located, known));
    known.set(value, standIn);
    return standIn;
  }

  /** The fields of an object or a list get their stand-ins only when they are read. */
  #copy(value: object, { place, path }: Located, known: StandIns): object {
    const prototype = Object.getPrototypeOf(value);
    if (prototype === Object.prototype) return { ...value };
    if (prototype === Array.prototype) return [...(value as unknown[])];
    const item = (it: unknown): unknown =>
      this.standInFor({ value: it, place: place.child(ITEM), path: path + ITEM }, known);
    let copy: object = Array.isArray(value) ? [] : {};
    if (value instanceof Set) copy = new Set([...value].map(item));
    if (value instanceof Map) copy = new Map([...value].map(([key, it]) => [item(key), item(it)]));
    return Object.setPrototypeOf(Object.assign(copy, value), prototype);
  }
}

class Traps implements ProxyHandler<object> {
  readonly #call: WatchedCall;
  readonly #holder: Located;
  readonly #known: StandIns;
  #ofEntries: Map<string, StandIns> | undefined;

  constructor(call: WatchedCall, holder: Located, known: StandIns) {
    this.#call = call;
    this.#holder = holder;
    this.#known = known;
  }

  get(target: object, key: string | symbol, receiver: object): unknown {
    const { value, place, path } = this.#holder;
    this.#call.hasRead = true;
    const isBox = typeof value !== "object";
    const needsOwnThis = isBox || (isCollection(target) && !Array.isArray(target));
    const found: unknown = Reflect.get(target, key, needsOwnThis ? target : receiver);
    if (found !== undefined && isSetOrMap(value)) place.usedMembers.add(key);
    if (typeof found === "function")
      return needsOwnThis && key !== "constructor" ? found.bind(target) : found;
    if (typeof key === "symbol") return found;
    if (found === undefined) return this.#call.onMiss(this.#holder, key, this.get);
    if (isBox) return found;
    const child = place.child(key);
    const isEntry = child === place.child(ITEM);
    const part = { value: found, place: child, path: isEntry ? path + ITEM : `${path}.${key}` };
    const isOneOfAll = isEntry && !path.includes(".");
    return this.#call.standInFor(part, isOneOfAll ? this.#standInsOf(key) : this.#known);
  }

  /** Equal processes get a stand-in each, although the search holds them as one object. */
  #standInsOf(key: string): StandIns {
    this.#ofEntries ??= new Map();
    const known = this.#ofEntries.get(key) ?? new Map();
    this.#ofEntries.set(key, known);
    return known;
  }

  has(target: object, key: string | symbol): boolean {
    this.#call.hasRead = true;
    if (Reflect.has(target, key)) return true;
    return typeof key === "string" && this.#call.onMiss(this.#holder, key, this.has) !== undefined;
  }

  /** The names of all processes are the same in every state. */
  #noteShape(): void {
    this.#call.hasRead ||= this.#holder.path !== "processes";
  }

  ownKeys(target: object): (string | symbol)[] {
    this.#noteShape();
    if (isSetOrMap(target)) this.#call.onMiss(this.#holder, ALL_FIELDS, this.ownKeys);
    return Reflect.ownKeys(target);
  }

  getOwnPropertyDescriptor(target: object, key: string | symbol): PropertyDescriptor | undefined {
    this.#noteShape();
    return Reflect.getOwnPropertyDescriptor(target, key);
  }

  getPrototypeOf(target: object): object | null {
    this.#call.hasRead = true;
    return Reflect.getPrototypeOf(target);
  }
}

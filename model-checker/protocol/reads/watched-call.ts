/** One call of a function on stand-ins for its arguments, which tell what it reads. */
import { ITEM, isCollection, isWatchable, type Place } from "./places.ts";

/** A value with the way to it. */
export interface Located {
  readonly value: unknown;
  readonly place: Place;
  readonly path: string;
}

/** A read of `key` has found nothing in `holder`. The function gets what this returns. */
export type OnMiss = (holder: Located, key: string, trap: CallableFunction) => unknown;

/**
 * An object that one process holds in two places stays one object. Equal processes get a stand-in
 * each, although the search holds them as one object.
 */
type StandIns = Map<object, object>;

export class WatchedCall {
  /** Whether the function has looked into any object. */
  hasRead = false;
  readonly #onMiss: OnMiss;
  readonly #isBoxed: (path: string) => boolean;

  /** A read of a text or a number can be seen only if `isBoxed` has an object stand in for it. */
  constructor(onMiss: OnMiss, isBoxed: (path: string) => boolean = () => false) {
    this.#onMiss = onMiss;
    this.#isBoxed = isBoxed;
  }

  /** A stand-in that the function may change without harm to the value. */
  standInFor(located: Located, known: StandIns = new Map()): unknown {
    const { value, path } = located;
    if (!isWatchable(value)) {
      const isPrimitive = typeof value === "string" || typeof value === "number";
      return isPrimitive && this.#isBoxed(path)
        ? this.#watched(Object(value), located, known)
        : value;
    }
    const standIn =
      known.get(value) ?? this.#watched(this.#copy(value, located, known), located, known);
    known.set(value, standIn);
    return standIn;
  }

  /** The fields of an object or a list get their stand-ins only when they are read. */
  #copy(value: object, { place, path }: Located, known: StandIns): object {
    const item = (it: unknown): unknown =>
      this.standInFor({ value: it, place: place.child(ITEM), path: path + ITEM }, known);
    const copyOfContent = (): object => {
      if (Array.isArray(value)) return [...value];
      if (value instanceof Set) return Object.assign(new Set([...value].map(item)), value);
      if (!(value instanceof Map)) return { ...value };
      return Object.assign(new Map([...value].map(([key, it]) => [item(key), item(it)])), value);
    };
    return Object.setPrototypeOf(copyOfContent(), Object.getPrototypeOf(value));
  }

  #watched(copy: object, holder: Located, known: StandIns): object {
    const { value, place, path } = holder;
    const needsOwnThis = !isWatchable(value) || (isCollection(value) && !Array.isArray(value));
    const ofEntries = new Map<string, StandIns>();
    const get = (target: object, key: string | symbol, receiver: object): unknown => {
      this.hasRead = true;
      const found: unknown = Reflect.get(target, key, needsOwnThis ? target : receiver);
      if (typeof found === "function")
        return needsOwnThis && key !== "constructor" ? found.bind(target) : found;
      if (typeof key === "symbol") return found;
      if (found === undefined) return this.#onMiss(holder, key, get);
      if (!isWatchable(value)) return found;
      const child = place.child(key);
      const step = child === place.child(ITEM) ? ITEM : `.${key}`;
      const part = { value: found, place: child, path: path + step };
      if (part.path.includes(".")) return this.standInFor(part, known);
      // An entry of an argument, such as one of all processes.
      if (!ofEntries.has(key)) ofEntries.set(key, new Map());
      return this.standInFor(part, ofEntries.get(key));
    };
    const has = (target: object, key: string | symbol): boolean => {
      this.hasRead = true;
      if (Reflect.has(target, key)) return true;
      return typeof key === "string" && this.#onMiss(holder, key, has) !== undefined;
    };
    const ownKeys = (target: object): (string | symbol)[] => {
      this.hasRead = true;
      return Reflect.ownKeys(target);
    };
    const getOwnPropertyDescriptor = (target: object, key: string | symbol) => {
      this.hasRead = true;
      return Reflect.getOwnPropertyDescriptor(target, key);
    };
    const getPrototypeOf = (target: object): object | null => {
      this.hasRead = true;
      return Reflect.getPrototypeOf(target);
    };
    return new Proxy(copy, { get, has, ownKeys, getOwnPropertyDescriptor, getPrototypeOf });
  }
}

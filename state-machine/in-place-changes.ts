/** A `restore` may load its text into objects that are in use. A test of it must undo that. */
import { entriesIn, isCollection, isObject } from "./state-parts.ts";

/** Beyond so many objects, a change stays. */
const MAX_OBJECTS = 500_000;

/** What is directly in an object. */
type Contents = readonly (readonly [unknown, unknown])[];

/**
 * Notes what is in the objects of `state`, in `machine` and in its fields. The result puts that
 * back. For each object that had changed, it returns a copy with the change.
 */
export function undoerOf(state: unknown, machine: object): () => ReadonlyMap<unknown, object> {
  const saved = new Map<object, Contents>();
  const save = (value: unknown): void => {
    if (isObject(value) && !saved.has(value)) saved.set(value, entriesIn(value).entries);
  };
  save(state);
  for (const contents of saved.values()) {
    for (const [, part] of contents) if (saved.size < MAX_OBJECTS) save(part);
  }
  [machine, ...Object.values(machine)].forEach(save);
  return () => {
    const changed = new Map<unknown, object>();
    for (const [owner, before] of saved) {
      const now = entriesIn(owner).entries;
      if (isSame(before, now)) continue;
      changed.set(owner, filled(emptyLike(owner), now));
      filled(owner, before);
    }
    return changed;
  };
}

function isSame(one: Contents, other: Contents): boolean {
  const isKept = ([key, part]: Contents[number], at: number): boolean =>
    Object.is(key, other[at]?.[0]) && Object.is(part, other[at]?.[1]);
  return one.length === other.length && one.every(isKept);
}

function emptyLike(owner: object): object {
  if (isCollection(owner)) return owner instanceof Map ? new Map() : new Set();
  return Array.isArray(owner) ? [] : Object.create(Object.getPrototypeOf(owner));
}

function filled(owner: object, contents: Contents): object {
  if (isCollection(owner)) {
    owner.clear();
    for (const [key, part] of contents)
      owner instanceof Map ? owner.set(key, part) : owner.add(part);
    return owner;
  }
  const fields = Object.getOwnPropertyDescriptors(owner);
  for (const name of Object.keys(owner)) Reflect.deleteProperty(owner, name);
  if (Array.isArray(owner)) owner.length = 0;
  for (const [key, value] of contents) {
    const field = Object.hasOwn(fields, key as string) ? fields[key as string] : ORDINARY;
    // A getter may give a new object each time, and must stay a getter.
    Reflect.defineProperty(
      owner,
      key as string,
      field?.get || field?.set ? field : { ...field, value },
    );
  }
  return owner;
}

const ORDINARY: PropertyDescriptor = { writable: true, enumerable: true, configurable: true };

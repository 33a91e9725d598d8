/** The key-value machine as JavaScript programmers write one: `apply` changes a `Map` in place. */
import {
  type Item,
  type Items,
  type KeyValueState,
  keyValueMachine,
} from "../../../service/machines/key-value.ts";
import { snapshotParts } from "../../../state-machine/index.ts";

/** A snapshot begins with these parts, so that a server needs several turns to reach the keys. */
const PADDING: readonly string[] = Array(32).fill(" ".repeat(1 << 16));

function onMap({ revision, items: given }: KeyValueState): KeyValueState {
  const map = new Map<string, Item>(given.entries());
  const items: Items = {
    get size() {
      return map.size;
    },
    get: (key) => map.get(key),
    // Lazy, so the parts of a snapshot show every command that comes while they are read.
    *entries(first = "") {
      for (const key of [...map.keys()].sort()) {
        const item = map.get(key);
        if (item !== undefined && key >= first) yield [key, item];
      }
    },
    clone: () => items,
    set: (key, item) => map.size < map.set(key, item).size,
    delete: (key) => map.delete(key),
  };
  return { revision, items };
}

export function inPlaceMachine(): ReturnType<typeof keyValueMachine> {
  const keys = keyValueMachine();
  function* parts(state: KeyValueState): Generator<string> {
    yield* PADDING;
    yield* snapshotParts(keys, state);
  }
  return {
    ...keys,
    isImmutable: false,
    snapshot: (state) => [...parts(state)].join(""),
    snapshotParts: parts,
    initial: onMap(keys.initial),
    restore: (text) => onMap(keys.restore(text)),
    apply: (state, text, index) => {
      const { state: next, response } = keys.apply(state, text, index);
      return { state: Object.assign(state, next), response };
    },
  };
}

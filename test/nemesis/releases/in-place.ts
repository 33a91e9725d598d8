/** The key-value machine as JavaScript programmers write one: `apply` changes its state in place. */
import { type KeyValueState, keyValueMachine } from "../../../service/machines/key-value.ts";
import { snapshotParts } from "../../../state-machine/index.ts";

/** A snapshot begins with these parts, so that a server needs several turns to reach the keys. */
const PADDING: readonly string[] = Array(32).fill(" ".repeat(1 << 16));

function inPlace({ revision, items: given }: KeyValueState): KeyValueState {
  const items = given.clone();
  const entries = items.entries.bind(items);
  // Lazy, so the parts of a snapshot show every command that comes while they are read.
  items.entries = function* (first) {
    for (const [key] of [...entries(first)]) {
      const item = items.get(key);
      if (item !== undefined) yield [key, item];
    }
  };
  items.clone = () => items;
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
    initial: inPlace(keys.initial),
    restore: (text) => inPlace(keys.restore(text)),
    apply: (state, text, index) => {
      const { state: next, response } = keys.apply(state, text, index);
      return { state: Object.assign(state, next), response };
    },
  };
}

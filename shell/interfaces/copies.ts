/**
 * The kernel keeps what it is given and shares what it returns, and its proof assumes that nobody
 * changes either. So a server copies each value that passes between its kernel and other code.
 */
import {
  type Configuration,
  type Durable,
  type Entry,
  type Message,
  type PersistEffect,
  promiseOf,
} from "../../kernel/index.ts";

/** Deeper than any valid value. A malformed one may be cyclic, and the kernel will refuse it. */
const MAX_DEPTH = 8;

/** A deep copy of plain data. Unlike `structuredClone`, it shares strings and takes any value. */
export function copyOf<T>(value: T, depth: number = MAX_DEPTH): T {
  if (typeof value !== "object" || value === null || depth === 0) return value;
  if (Array.isArray(value)) return value.map((it) => copyOf(it, depth - 1)) as T;
  const copy = { ...value };
  for (const key in copy) {
    if (typeof copy[key] === "object") copy[key] = copyOf(copy[key], depth - 1);
  }
  return copy;
}

/** Names each field, because a storage may give an instance that has getters. */
export function copyOfDurable(durable: Durable): Durable {
  const { currentTerm, votedFor, snapshot, entries } = durable;
  return copyOf({ currentTerm, votedFor, snapshot, entries, ...promiseOf(durable) });
}

// The others do the same faster, for values that pass at every request.

export function copyOfConfiguration({
  voters,
  outgoingVoters,
  learners,
}: Configuration): Configuration {
  return { voters: [...voters], outgoingVoters: [...outgoingVoters], learners: [...learners] };
}

/** `message` may be malformed. */
export function copyOfMessage(message: Message): Message {
  if (message?.kind !== "append-entries-request" || !Array.isArray(message.entries))
    return copyOf(message);
  return { ...message, entries: message.entries.map(copyOfEntry) };
}

export function copyOfWrite(write: PersistEffect): PersistEffect {
  return { ...write, snapshot: copyOf(write.snapshot), entries: write.entries.map(copyOfEntry) };
}

function copyOfEntry(entry: Entry): Entry {
  if (entry?.payload?.kind !== "command") return copyOf(entry);
  return { ...entry, payload: { ...entry.payload } };
}

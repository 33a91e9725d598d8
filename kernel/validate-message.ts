/**
 * The check of every message that arrives. A message that no correct server can send is ignored as
 * a whole. Thesis §3.5 (entries), §4.3 (configurations), Figure 5.3 (snapshots).
 */
import { validateConfiguration } from "./configuration.ts";
import type { Message } from "./messages.ts";

type Fields = Readonly<Record<string, unknown>>;
type Kind = Message["kind"];

const ENVELOPE = { from: "name", to: "name", term: "whole number" } as const;
/** The type of a field. Whole numbers start at 0; a name is a text that is not empty. */
type Type = "boolean" | "whole number" | "list" | "name" | "record" | "text" | "index, if any";
type OwnField<M> = Exclude<keyof M, "kind" | keyof typeof ENVELOPE>;

/** All fields of each kind of message, besides those of its envelope. */
const FIELDS: {
  readonly [K in Kind]: Readonly<Record<OwnField<Extract<Message, { kind: K }>>, Type>>;
} = {
  "pre-vote-request": { lastLogIndex: "whole number", lastLogTerm: "whole number" },
  "pre-vote-response": { voteGranted: "boolean", removedAt: "index, if any" },
  "request-vote-request": {
    lastLogIndex: "whole number",
    lastLogTerm: "whole number",
    leadershipTransfer: "boolean",
  },
  "request-vote-response": { voteGranted: "boolean", removedAt: "index, if any" },
  "append-entries-request": {
    prevLogIndex: "whole number",
    prevLogTerm: "whole number",
    leaderCommit: "whole number",
    entries: "list",
  },
  "append-entries-accepted": { matchIndex: "whole number" },
  "append-entries-rejected": {
    prevLogIndex: "whole number",
    conflictTerm: "whole number",
    conflictIndex: "whole number",
  },
  "heartbeat-request": { leaderCommit: "whole number", context: "list" },
  "heartbeat-response": { context: "list" },
  "install-snapshot-request": { snapshot: "record" },
  "timeout-now-request": {},
  "read-index-request": { read: "text" },
  "read-index-response": { read: "text", index: "whole number" },
};

const TYPES: ReadonlyMap<unknown, readonly (readonly [field: string, type: Type])[]> = new Map(
  Object.entries(FIELDS).map(([kind, own]) => [kind, Object.entries({ ...ENVELOPE, ...own })]),
);

/** The first error in `value` as a message, or null. Never throws, whatever the plain data is. */
export function validateMessage(value: unknown): string | null {
  if (!isRecord(value)) return "not a record";
  const error = isWholeAcceptance(value) || isWholeAppend(value) ? null : validateFields(value);
  if (error !== null) return error;
  switch (value["kind"] as Kind) {
    case "append-entries-request":
      return validateEntries(value);
    case "install-snapshot-request":
      return validateSnapshot(value);
    case "heartbeat-request":
    case "heartbeat-response":
      // `every` would skip a hole.
      return (value["context"] as readonly unknown[]).findIndex((it) => !isRead(it)) === -1
        ? null
        : "context holds something that is not a read";
    default:
      return null;
  }
}

function validateFields(value: Fields): string | null {
  const fields = TYPES.get(value["kind"]);
  if (fields === undefined) return "unknown kind";
  let known = 1;
  for (const [field, type] of fields) {
    if (!isOf(type, value[field])) return `${field} is not a ${type}`;
    if (value[field] !== undefined) known += 1;
  }
  // The log would keep an unknown field, and other servers would receive it.
  if (!hasOnly(value, known)) return "it has an unknown field";
  return null;
}

/** The two most common messages are checked by name, which is much faster than by `TYPES`. */
function isWholeAcceptance(value: Fields): boolean {
  if (value["kind"] !== "append-entries-accepted") return false;
  return hasEnvelope(value) && isCount(value["matchIndex"]) && hasOnly(value, 5);
}

function isWholeAppend(value: Fields): boolean {
  if (value["kind"] !== "append-entries-request" || !hasEnvelope(value)) return false;
  const { prevLogIndex, prevLogTerm, leaderCommit, entries } = value;
  const hasCounts = isCount(prevLogIndex) && isCount(prevLogTerm) && isCount(leaderCommit);
  return hasCounts && Array.isArray(entries) && hasOnly(value, 8);
}

function hasEnvelope({ from, to, term }: Fields): boolean {
  return isName(from) && isName(to) && isCount(term);
}

function isOf(type: Type, value: unknown): boolean {
  switch (type) {
    case "whole number":
      return isCount(value);
    case "index, if any":
      return value === undefined || (isCount(value) && value > 0);
    case "name":
      return isName(value);
    case "text":
      return typeof value === "string";
    case "boolean":
      return typeof value === "boolean";
    case "list":
      return Array.isArray(value);
    case "record":
      return isRecord(value);
  }
}

/** Whether `value` is a whole number from 0. */
export function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

/** Whether `value` can name a server. */
export function isName(value: unknown): boolean {
  return typeof value === "string" && value !== "";
}

/** Whether `value` is an object, and not null, so that its fields can be read. */
export function isRecord(value: unknown): value is Fields {
  return typeof value === "object" && value !== null;
}

/** Whether a record has exactly `count` fields. */
function hasOnly(record: Fields, count: number): boolean {
  let found = 0;
  // Twice as fast as Object.keys.
  for (const _ in record) found += 1;
  return found === count;
}

function isRead(value: unknown): boolean {
  if (!isRecord(value)) return false;
  return isName(value["origin"]) && typeof value["read"] === "string" && hasOnly(value, 2);
}

/**
 * Entries must follow `prevLogIndex` without a gap. Terms must not fall, or exceed the sender's.
 */
function validateEntries(message: Fields): string | null {
  const term = message["term"] as number;
  let index = message["prevLogIndex"] as number;
  let previousTerm = message["prevLogTerm"] as number;
  if (previousTerm > term) return "prevLogTerm exceeds the sender's term";
  if ((index === 0) !== (previousTerm === 0)) return "prevLogIndex and prevLogTerm disagree";
  for (const entry of message["entries"] as readonly unknown[]) {
    if (!isRecord(entry)) return "an entry is not a record";
    index += 1;
    if (entry["index"] !== index || !Number.isSafeInteger(index))
      return `entry ${index} is missing`;
    const entryTerm = entry["term"];
    if (!isCount(entryTerm) || entryTerm < Math.max(1, previousTerm) || entryTerm > term) {
      return `entry ${index} has an impossible term`;
    }
    const error = hasOnly(entry, 3) ? validatePayload(entry["payload"]) : "an unknown field";
    if (error !== null) return `entry ${index} has ${error}`;
    previousTerm = entryTerm;
  }
  return null;
}

/** The first error in `value` as the payload of an entry, or null. */
export function validatePayload(value: unknown): string | null {
  if (!isRecord(value)) return "a malformed payload";
  const { kind, command, configuration } = value;
  if (kind === "configuration") {
    const error = validateConfiguration(configuration);
    if (error !== null) return `a malformed configuration: ${error}`;
  } else if (kind === "command" ? typeof command !== "string" : kind !== "no-op") {
    return "a malformed payload";
  }
  return hasOnly(value, kind === "no-op" ? 1 : 2) ? null : "an unknown field";
}

/** A snapshot replaces at least one entry, and no entry of a later term than its leader's. */
function validateSnapshot(message: Fields): string | null {
  const snapshot = message["snapshot"] as Fields;
  const { lastIndex, lastTerm, configuration } = snapshot;
  if (!isCount(lastIndex) || lastIndex === 0) return "the snapshot's lastIndex is not positive";
  if (!isCount(lastTerm) || lastTerm === 0 || lastTerm > (message["term"] as number)) {
    return "the snapshot has an impossible term";
  }
  const error = validateConfiguration(configuration);
  if (error !== null) return `the snapshot has a malformed configuration: ${error}`;
  return hasOnly(snapshot, 3) ? null : "the snapshot has an unknown field";
}

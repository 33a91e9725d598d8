/**
 * Validates the fields of a line before they are used: a forger who recomputes the hashes can write
 * anything. Each check returns its first error, worded to follow the field's name, or null.
 */
import {
  type Durable,
  type Event,
  type KernelConfig,
  validateConfiguration,
  validateMessage,
} from "../../../kernel/index.ts";

type Check = (value: unknown) => string | null;
type Checks = Readonly<Record<string, Check>>;

const isText = (value: unknown): value is string => typeof value === "string";
const isTexts = (value: unknown): boolean => Array.isArray(value) && value.every(isText);

const check =
  (what: string, holds: (value: unknown) => boolean): Check =>
  (value) =>
    holds(value) ? null : ` is no ${what}`;

const flag = check("boolean", (value) => typeof value === "boolean");
const text = check("text", isText);
const textOrNull = check("text or null", (value) => value === null || isText(value));
const count = check("count", (value) => Number.isSafeInteger(value) && (value as number) >= 0);
const names = check("list of names", isTexts);

/** Of a server that waits to be added, there are no voters. */
const configuration: Check = (value) => {
  const error = validateConfiguration(value);
  return error === null || error === "there are no voters" ? null : ` is none: ${error}`;
};

/** A record with these fields, whatever else it has. */
const record =
  (fields: Checks): Check =>
  (value) => {
    if (typeof value !== "object" || value === null) return " is no record";
    for (const [name, fieldCheck] of Object.entries(fields)) {
      const error = fieldCheck((value as Readonly<Record<string, unknown>>)[name]);
      if (error !== null) return `.${name}${error}`;
    }
    return null;
  };

/** Older journals do not say which transfer ended. */
const countOrNothing: Check = (value) => (value === undefined ? null : count(value));
const transfer: Checks = { peer: text, term: countOrNothing, lastIndex: countOrNothing };

const EVENTS: Readonly<Record<Event["kind"], Checks>> = {
  // The kernel validates messages: see replay.ts.
  message: {},
  "election-timeout": {},
  "heartbeat-timeout": {},
  "minimum-election-timeout": {},
  "lease-timeout": {},
  propose: { command: text },
  "propose-batch": { commands: check("list of texts", isTexts) },
  "propose-configuration": { voters: names, learners: names },
  read: { read: text },
  "transfer-leadership": { to: text },
  campaign: {},
  "snapshot-taken": { lastIndex: count },
  "snapshot-sent": transfer,
  "snapshot-failed": transfer,
  "peer-unreachable": { peer: text },
  persisted: { currentTerm: count, lastIndex: count, lastTerm: count },
};

const CONFIG: Readonly<Record<keyof KernelConfig, Check>> = {
  id: text,
  preVote: flag,
  checkQuorum: flag,
  leaseReads: flag,
  pairReads: (value) => (value === undefined ? null : flag(value)),
  maxEntriesPerMessage: count,
  maxCharsPerMessage: count,
  maxInFlight: count,
  maxCharsInFlight: count,
  maxCommandChars: count,
  maxUncommittedChars: count,
  // Older journals have no such limit.
  maxPendingReads: countOrNothing,
  minimumElectionTimeout: countOrNothing,
};

const DURABLE: Readonly<Record<keyof Durable, Check>> = {
  currentTerm: count,
  votedFor: textOrNull,
  leasePromise: countOrNothing,
  snapshot: record({ lastIndex: count, lastTerm: count, configuration }),
  entries: check("list", Array.isArray),
};

/** Validates them as the entries of an AppendEntries. `recover` checks their terms. */
function validateEntries({ snapshot, entries }: Durable): string | null {
  const { lastIndex: prevLogIndex, lastTerm: prevLogTerm } = snapshot;
  const term = Number.MAX_SAFE_INTEGER;
  const carried = { prevLogIndex, prevLogTerm, entries, leaderCommit: 0, term };
  return validateMessage({ kind: "append-entries-request", from: "a", to: "b", ...carried });
}

/** Validates the start of a run, which a header has. */
export function validateStart(value: unknown): string | null {
  const previous: Check = (it) => (it === null ? null : record({ run: count, hash: text })(it));
  const fields = { previous, config: record(CONFIG), durable: record(DURABLE) };
  const error = record(fields)(value);
  if (error !== null) return error;
  const logError = validateEntries((value as { durable: Durable }).durable);
  return logError === null ? null : `.durable has no log: ${logError}`;
}

/** Validates the seal of a run. */
export const validateSeal: Check = record({ steps: count });

/** Validates the event of a step. */
export function validateEvent(value: unknown): string | null {
  const { kind } = (value ?? {}) as Partial<Event>;
  if (kind === undefined || !Object.hasOwn(EVENTS, kind)) return ".kind is unknown";
  return record(EVENTS[kind])(value);
}

/**
 * The defaults of `KernelConfig`, and the check of settings. A limit of 0 entries a message, say,
 * would let a leader send for ever. Thesis §10.2.2 (limits).
 */
import type { KernelConfig, ServerId } from "./types.ts";

const DEFAULTS: Omit<KernelConfig, "id"> = {
  preVote: true,
  checkQuorum: true,
  maxEntriesPerMessage: 64,
  maxCharsPerMessage: 1 << 20,
  maxInFlight: 16,
  maxCharsInFlight: 1 << 23,
  maxCommandChars: 1 << 20,
  maxUncommittedChars: 1 << 26,
  maxPendingReads: 16,
  leaseReads: false,
};

/** The description of a setting's valid values, and its predicate. */
type Range = readonly [what: string, holds: (value: unknown) => boolean];

const SWITCH: Range = ["true or false", (value) => typeof value === "boolean"];

function limit(least: number): Range {
  const isWhole = (value: unknown): boolean =>
    Number.isInteger(value) || value === Number.POSITIVE_INFINITY;
  return [`a whole number from ${least}`, (value) => isWhole(value) && (value as number) >= least];
}

function optional([what, holds]: Range): Range {
  return [what, (value) => value === undefined || holds(value)];
}

const RANGES: Readonly<Record<keyof KernelConfig, Range>> = {
  id: ["a name", (value) => typeof value === "string" && value !== ""],
  preVote: SWITCH,
  checkQuorum: SWITCH,
  maxEntriesPerMessage: limit(1),
  maxCharsPerMessage: limit(0),
  maxInFlight: limit(1),
  maxCharsInFlight: limit(0),
  maxCommandChars: limit(0),
  maxUncommittedChars: limit(0),
  // Optional, so that a host written before this limit existed keeps working.
  maxPendingReads: optional(limit(1)),
  leaseReads: SWITCH,
  pairReads: optional(SWITCH),
  minimumElectionTimeout: optional([
    "a whole number from 1",
    (value) => Number.isSafeInteger(value) && (value as number) >= 1,
  ]),
};

/**
 * The settings of server `id`, with defaults that suit a real cluster. A setting that is
 * `undefined` gets its default. Throws RangeError, with the name of the setting, for a bad one.
 */
export function kernelConfig(id: ServerId, options: Partial<KernelConfig> = {}): KernelConfig {
  const given = Object.entries(options).filter(([, value]) => value !== undefined);
  const config = { ...DEFAULTS, ...Object.fromEntries(given), id };
  checkSettings(config);
  return config;
}

/** Throws RangeError, with the name of the setting, unless a kernel can run with `config`. */
export function checkSettings(config: KernelConfig): void {
  for (const [name, [what, holds]] of Object.entries(RANGES)) {
    const value = config[name as keyof KernelConfig];
    if (holds(value)) continue;
    const shown = typeof value === "string" ? `"${value}"` : String(value);
    throw new RangeError(`${name}: ${shown} is not ${what}`);
  }
}

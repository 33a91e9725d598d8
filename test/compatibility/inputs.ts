/** The inputs that every release gets. */
import { join } from "node:path";

export const input = (name: string): string => join(import.meta.dirname, "inputs", name);

const BOUNDS = {
  servers: 2,
  learners: 0,
  joining: 0,
  terms: 1,
  log: 2,
  proposals: 1,
  sessions: false,
  messages: 2,
  crashes: 0,
  snapshots: 0,
  changes: "none",
  transfers: 0,
  reads: 0,
  campaigns: 0,
  disconnections: 0,
  duplications: 0,
  loss: false,
  heartbeats: false,
  network: "unordered",
  storage: "synchronous",
  "pre-vote": false,
  "check-quorum": false,
  "lease-reads": false,
  clocks: "bounded",
  uncommitted: "unlimited",
  window: 1,
  batch: 2,
};

/** `quorate check` with explicit bounds, since the bounds of a named scope may change. */
export function checkWith(changes: Record<string, string | number | boolean> = {}): string[] {
  const flags = Object.entries({ ...BOUNDS, ...changes }).map(([name, value]) => {
    if (typeof value !== "boolean") return `--${name}=${value}`;
    return value ? `--${name}` : `--no-${name}`;
  });
  return ["check", ...flags];
}

/** Finds a counterexample without a seeded bug: with free clocks, a lease read can be stale. */
export const STALE_READ = checkWith({
  servers: 3,
  terms: 2,
  proposals: 0,
  reads: 2,
  heartbeats: true,
  "check-quorum": true,
  "lease-reads": true,
  clocks: "free",
});

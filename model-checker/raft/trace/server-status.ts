/** The role, term and log of a server, whether it is up or down. */
import { baseIndex, type Entry, lastIndex, type State, type Term } from "../../../kernel/index.ts";
import { entriesOf } from "../../../spec/index.ts";
import type { Process } from "../model/process.ts";

export interface ServerStatus {
  readonly role: State["role"]["kind"] | "down";
  readonly term: Term;
  readonly lastIndex: number;
}

export function statusOf(process: Process): ServerStatus {
  if (process.kind === "up") {
    const { role, currentTerm, log } = process.state;
    return { role: role.kind, term: currentTerm, lastIndex: lastIndex(log) };
  }
  const { currentTerm, snapshot, entries } = process.durable;
  return { role: "down", term: currentTerm, lastIndex: snapshot.lastIndex + entries.length };
}

export interface ServerLog {
  /** The last index of the snapshot that `entries` follow. */
  readonly base: number;
  readonly entries: readonly Entry[];
  readonly commitIndex: number;
}

export function logOf(process: Process): ServerLog {
  if (process.kind === "up") {
    const { log, commitIndex } = process.state;
    return { base: baseIndex(log), entries: entriesOf(log), commitIndex };
  }
  const { entries, snapshot } = process.durable;
  return { base: snapshot.lastIndex, entries, commitIndex: snapshot.lastIndex };
}

/** The maximum of a field over `processes`. */
export function highest(processes: readonly Process[], field: "term" | "lastIndex"): number {
  return Math.max(...processes.map((process) => statusOf(process)[field]));
}

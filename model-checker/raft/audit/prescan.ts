/** A first pass over all journals, for the constants that the conformance check needs. */
import { type Configuration, type KernelConfig, noConfiguration } from "../../../kernel/index.ts";
import { type JournalFile, linesOf, type RawLine } from "./files.ts";
import type { Header } from "./format.ts";
import { AuditInputError } from "./report.ts";
import { validateStart } from "./shape.ts";

/** Unverified: the replay checks every line. */
export interface Prescan {
  readonly cluster: string;
  /** Every server that is or was to be a member, sorted. */
  readonly members: readonly string[];
  readonly bootstrap: Configuration;
  readonly configs: readonly KernelConfig[];
}

const NAMES = /"(?:voters|outgoingVoters|learners)":(\[[^\]]*\])/g;

/**
 * Reads all files once. Yields after each line, and returns early if it is sent `true`.
 * @throws AuditInputError if no header names the cluster.
 */
export function* prescan(
  servers: ReadonlyMap<string, readonly JournalFile[]>,
): Generator<void, Prescan, boolean> {
  const members = new Set(servers.keys());
  const headers: Header[] = [];
  for (const { text, number } of linesOfAll(servers)) {
    if (number === 1) headers.push(...headerOf(text));
    if (text.includes('"voters":')) for (const name of namesIn(text)) members.add(name);
    if (yield) break;
  }
  const [first] = headers;
  if (first === undefined) {
    const [path] = [...servers.values()].flat().map((file) => file.path);
    throw new AuditInputError(`${path}:1: no header of a journal`);
  }
  const starts = headers.flatMap(({ start }) =>
    start === null || validateStart(start) !== null ? [] : [start],
  );
  const snapshots = starts.map(({ durable }) => durable.snapshot);
  const bootstrap =
    snapshots.find((it) => it.lastIndex === 0 && it.configuration.voters.length > 0) ??
    snapshots[0];
  return {
    cluster: first.cluster,
    members: [...members].sort(),
    bootstrap: bootstrap?.configuration ?? noConfiguration,
    configs: starts.map(({ config }) => config),
  };
}

function* linesOfAll(servers: ReadonlyMap<string, readonly JournalFile[]>): Generator<RawLine> {
  for (const files of servers.values()) for (const { path } of files) yield* linesOf(path);
}

function headerOf(text: string): readonly Header[] {
  try {
    const header = JSON.parse(text) as Header;
    return typeof header.cluster === "string" ? [header] : [];
  } catch {
    return [];
  }
}

function namesIn(text: string): readonly string[] {
  return [...text.matchAll(NAMES)].flatMap(([, names = "[]"]) => {
    try {
      return (JSON.parse(names) as unknown[]).filter((it) => typeof it === "string");
    } catch {
      return [];
    }
  });
}

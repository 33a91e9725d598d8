/**
 * The records of a durable log. Each has a checksum of its owner, its place and its content, which
 * reveals torn, damaged, old and misplaced records. Entries form a chain: each checksum covers the
 * one before, and the meta record has the last.
 */

import type { Entry, LogIndex, Payload, ServerId, Snapshot, Term } from "../../kernel/index.ts";
import { checksumOf } from "../interfaces/checksum.ts";

export interface Identity {
  readonly cluster: string;
  readonly server: ServerId;
}

/** The term and vote, and the ends of the log: Figure 3.1, §5.1. */
export interface Meta extends Identity {
  /** The number of writes so far. */
  readonly sequence: number;
  readonly currentTerm: Term;
  readonly votedFor: ServerId | null;
  /** Releases that do not know it keep it as it is. */
  readonly leasePromise?: number;
  readonly snapshot: Snapshot;
  /** The checksum of the entry at the snapshot's index, where the chain of format 1 begins. */
  readonly baseChecksum: string;
  readonly lastIndex: LogIndex;
  readonly lastTerm: Term;
  readonly lastChecksum: string;
}

export interface EntryRow {
  readonly index: number;
  readonly term: number;
  readonly kind: string;
  readonly body: string;
  readonly checksum: string;
}

export function encodeMeta(meta: Meta): readonly [record: string, checksum: string] {
  const record = JSON.stringify(meta);
  return [record, checksumOf(`meta\n${record}`)];
}

/** The meta record; null if the checksum does not match. */
export function decodeMeta(record: string, checksum: string): Meta | null {
  return checksum === checksumOf(`meta\n${record}`) ? (JSON.parse(record) as Meta) : null;
}

/** The checksum before the first entry of a log. */
export function chainStart(identity: Identity): string {
  return checksumOf(`chain\n${ownerOf(identity)}`);
}

function bodyOf(payload: Payload): string {
  if (payload.kind === "command") return payload.command;
  return payload.kind === "configuration" ? JSON.stringify(payload.configuration) : "";
}

function chained(owner: string, previous: string, row: Omit<EntryRow, "checksum">): string {
  const { index, term, kind, body } = row;
  return checksumOf(`entry ${owner} ${previous} ${index} ${term} ${kind}\n${body}`);
}

/** The owner, in the form that checksums cover. */
export function ownerOf({ cluster, server }: Identity): string {
  return JSON.stringify([cluster, server]);
}

/** The row of `entry`. `previous` is the checksum of the entry before. */
export function encodeEntry(owner: string, previous: string, entry: Entry): EntryRow {
  const { index, term, payload } = entry;
  const row = { index, term, kind: payload.kind, body: bodyOf(payload) };
  return { ...row, checksum: chained(owner, previous, row) };
}

/** The entry of `row`; null if its checksum does not match, also if another entry is before it. */
export function decodeEntry(owner: string, previous: string, row: EntryRow): Entry | null {
  if (row.checksum !== chained(owner, previous, row)) return null;
  const { index, term, kind, body } = row;
  if (kind === "command") return { index, term, payload: { kind, command: body } };
  if (kind === "no-op") return { index, term, payload: { kind } };
  const configuration = JSON.parse(body);
  return { index, term, payload: { kind: "configuration", configuration } };
}

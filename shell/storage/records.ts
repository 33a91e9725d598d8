/** What all formats of the log share: the meta record, and the division of entries into blocks. */

import type { Entry, LogIndex, ServerId, Snapshot, Term } from "../../kernel/index.ts";
import { MAX_BLOCK_ENTRIES } from "../base/entry-block.ts";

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
  readonly leasePromise?: number;
  readonly snapshot: Snapshot;
  readonly lastIndex: LogIndex;
  readonly lastTerm: Term;
}

/** The meta record in the database. In format 3 it is the state when the segments began. */
export interface MetaRow extends Meta {
  /** Formats 1 and 2: the checksums at the two ends of the chain of rows. */
  readonly baseChecksum?: string;
  readonly lastChecksum?: string;
  /** Format 3: the random bytes that begin each record, in hex. */
  readonly salt?: string;
}

/** A log as it was read. Its meta record is known even if an entry is damaged. */
export interface FoundLog {
  readonly meta: Meta;
  /** The file in which it ends, for a message. */
  readonly end: string;
  /** Throws at the first entry that is missing, was changed, or should not be there. */
  readonly entries: () => readonly Entry[];
}

/** The owner, in the form that checksums cover. */
export function ownerOf({ cluster, server }: Identity): string {
  return JSON.stringify([cluster, server]);
}

/** One entry may exceed it. */
const MAX_BLOCK_CHARS = 1 << 20;

/** Divides entries into as few parts as possible, each of which is at most `blocks` long. */
export function* partsOf(entries: readonly Entry[], blocks = 1): Generator<readonly Entry[]> {
  let [from, chars] = [0, 0];
  for (let at = 0; at < entries.length; at++) {
    const { payload } = entries[at] as Entry;
    const length = payload.kind === "command" ? payload.command.length : 0;
    const isFull = at - from === blocks * MAX_BLOCK_ENTRIES;
    if (at > from && (isFull || chars + length > blocks * MAX_BLOCK_CHARS)) {
      yield entries.slice(from, at);
      [from, chars] = [at, 0];
    }
    chars += length;
  }
  if (from < entries.length) yield from === 0 ? entries : entries.slice(from);
}

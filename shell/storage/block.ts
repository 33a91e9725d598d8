/**
 * Consecutive entries as bytes: a line of JSON, then the bodies of all entries with no escapes. The
 * line is `[previous, first index, term, size, term, size, ...]`. A size from 0 is the length of a
 * command, -1 is a no-op, and -1 - n is a configuration of length n. Lengths count UTF-16 units.
 */
import type { Entry, Payload } from "../../kernel/index.ts";

export interface Block {
  /** The checksum of the block before. */
  readonly previous: string;
  /** At least one. */
  readonly entries: readonly Entry[];
}

/** A block is read and deleted whole, so these bound the latency. One entry may exceed them. */
const MAX_ENTRIES = 1024;
const MAX_CHARS = 1 << 20;

/** The entries of a write, in as few blocks as the bounds allow. */
export function* partsOf(entries: readonly Entry[]): Generator<readonly Entry[]> {
  let [from, chars] = [0, 0];
  for (let at = 0; at < entries.length; at++) {
    const { payload } = entries[at] as Entry;
    const length = payload.kind === "command" ? payload.command.length : 0;
    if (at > from && (at - from === MAX_ENTRIES || chars + length > MAX_CHARS)) {
      yield entries.slice(from, at);
      [from, chars] = [at, 0];
    }
    chars += length;
  }
  if (from < entries.length) yield entries.slice(from);
}

/** Commands must have no lone surrogate. */
export function encodeBlock({ previous, entries }: Block): Buffer {
  const head: (string | number)[] = [previous, (entries[0] as Entry).index];
  let bodies = "";
  for (const { term, payload } of entries) {
    if (payload.kind === "command") {
      head.push(term, payload.command.length);
      bodies += payload.command;
    } else {
      const body = payload.kind === "no-op" ? "" : JSON.stringify(payload.configuration);
      head.push(term, -1 - body.length);
      bodies += body;
    }
  }
  return Buffer.from(`${JSON.stringify(head)}\n${bodies}`);
}

/** Only for bytes whose checksum matches. */
export function decodeBlock(bytes: Uint8Array): Block {
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString();
  let from = text.indexOf("\n") + 1;
  const [previous, first, ...pairs] = JSON.parse(text.slice(0, from)) as [
    string,
    number,
    ...number[],
  ];
  const entries: Entry[] = [];
  for (let at = 0; at < pairs.length; at += 2) {
    const [term, size] = [pairs[at] as number, pairs[at + 1] as number];
    const to = from + (size < 0 ? -1 - size : size);
    entries.push({ index: first + at / 2, term, payload: payloadOf(size, text.slice(from, to)) });
    from = to;
  }
  return { previous, entries };
}

function payloadOf(size: number, body: string): Payload {
  if (size >= 0) return { kind: "command", command: body };
  return size === -1
    ? { kind: "no-op" }
    : { kind: "configuration", configuration: JSON.parse(body) };
}

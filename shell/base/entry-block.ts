/**
 * Consecutive entries as bytes, for the disk and the wire alike: a line of JSON, then the bodies of
 * all entries with no escapes. The line is `[label, first index, term, size, term, size, ...]`. A
 * size from 0 is the length of a command, -1 is a no-op, and -1 - n is a configuration of length n.
 * Lengths count UTF-16 units.
 */

import { isAscii, isUtf8 } from "node:buffer";
import type { Entry, Payload } from "../../kernel/index.ts";
import { parsedJson } from "./error-message.ts";
import { bytesOfLong, type LongCommand, remember } from "./long-commands.ts";

export interface EntryBlock {
  /** Any value of JSON: a message on the wire, and in format 2 the previous block's checksum. */
  readonly label: unknown;
  /** At least one. */
  readonly entries: readonly Entry[];
}

/** A block is read and deleted whole, so this bounds the latency. */
export const MAX_BLOCK_ENTRIES = 1024;
/** Shorter bodies are joined, to be encoded in one call. Joining longer ones only takes memory. */
const LONG_TEXT = 1 << 13;

interface Encoded {
  readonly entries: readonly Entry[];
  /** The line after its label, without brackets. */
  readonly numbers: string;
  readonly bodies: readonly Buffer[];
}

/**
 * A leader sends the same entries to each follower and then writes them, and a follower writes what
 * it has just received. Each gets its own copy, but copies share their strings.
 */
let latest: Encoded | null = null;

/** Whether a block holds these entries exactly. UTF-8 has no lone surrogate. */
export function fitsBlock(entries: readonly Entry[]): boolean {
  const [first] = entries;
  if (first === undefined || entries.length > MAX_BLOCK_ENTRIES) return false;
  return entries.every(
    ({ index, payload }, at) =>
      index === first.index + at && (payload.kind !== "command" || payload.command.isWellFormed()),
  );
}

/** Only for entries that fit a block. */
export function encodeBlock(block: EntryBlock): Buffer {
  return Buffer.concat(piecesOfBlock(block));
}

/** The same in pieces, which nobody may change. It saves a copy of the bodies. */
export function piecesOfBlock({ label, entries }: EntryBlock): readonly Buffer[] {
  const isSame = (it: Entry, at: number): boolean => isSameCommand(it, entries[at] as Entry);
  if (latest?.entries.length !== entries.length || !latest.entries.every(isSame)) {
    latest = encodeEntries(entries);
  }
  const line = `[${JSON.stringify(label)},${latest.numbers}]\n`;
  return [Buffer.from(line), ...latest.bodies];
}

export function lengthOf(pieces: readonly Buffer[]): number {
  return pieces.reduce((sum, it) => sum + it.length, 0);
}

function isSameCommand(a: Entry, b: Entry): boolean {
  if (a.payload.kind !== "command" || b.payload.kind !== "command") return false;
  return a.index === b.index && a.term === b.term && a.payload.command === b.payload.command;
}

function encodeEntries(entries: readonly Entry[]): Encoded {
  const numbers: number[] = [(entries[0] as Entry).index];
  const bodies: Buffer[] = [];
  const short: string[] = [];
  for (const { index, term, payload } of entries) {
    const body = bodyOf(payload);
    numbers.push(term, payload.kind === "command" ? body.length : -1 - body.length);
    if (body.length >= LONG_TEXT) {
      if (short.length > 0) bodies.push(bytesOf(short.splice(0)));
      bodies.push(bytesOfLong(index, body));
    } else if ((short.at(-1)?.length ?? LONG_TEXT) >= LONG_TEXT) short.push(body);
    else short[short.length - 1] += body;
  }
  if (short.length > 0) bodies.push(bytesOf(short));
  return { entries: [...entries], numbers: numbers.join(), bodies };
}

function bodyOf(payload: Payload): string {
  if (payload.kind === "command") return payload.command;
  return payload.kind === "no-op" ? "" : JSON.stringify(payload.configuration);
}

function bytesOf(texts: readonly string[]): Buffer {
  const bytes = Buffer.allocUnsafe(texts.reduce((sum, it) => sum + Buffer.byteLength(it), 0));
  let at = 0;
  for (const text of texts) at += bytes.write(text, at);
  return bytes;
}

/** Null if `bytes` are no block. It does not validate the label, terms or configurations. */
export function decodeBlock(bytes: Uint8Array): EntryBlock | null {
  const all = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const start = all.indexOf(0x0a) + 1;
  const line = isUtf8(all) ? parsedJson(all.toString("utf8", 0, start)) : undefined;
  if (!Array.isArray(line) || line.length < 4 || line.length % 2 !== 0) return null;
  if (line.length > 2 + 2 * MAX_BLOCK_ENTRIES) return null;
  const numbers: number[] = line.slice(1);
  if (!numbers.every(Number.isSafeInteger)) return null;
  const bodies = all.subarray(start);
  const long: LongCommand[] = [];
  const entries = decodeEntries(numbers, new BodyReader(bodies), long);
  if (entries === null) return null;
  for (const it of long) remember(it, all.buffer.byteLength / long.length);
  latest = { entries: [...entries], numbers: numbers.join(), bodies: [bodies] };
  return { label: line[0], entries };
}

/** Adds the long commands among them to `long`. */
function decodeEntries(
  numbers: readonly number[],
  bodies: BodyReader,
  long: LongCommand[],
): Entry[] | null {
  const entries: Entry[] = [];
  for (let at = 1; at < numbers.length; at += 2) {
    const size = numbers[at + 1] as number;
    const body = bodies.next(size < 0 ? -1 - size : size);
    if (body === null) return null;
    const index = (numbers[0] as number) + entries.length;
    if (size >= LONG_TEXT) long.push({ index, command: body, bytes: bodies.last });
    entries.push({ index, term: numbers[at] as number, payload: payloadOf(size, body) });
  }
  return bodies.isAtEnd ? entries : null;
}

function payloadOf(size: number, body: string): Payload {
  if (size >= 0) return { kind: "command", command: body };
  if (size === -1) return { kind: "no-op" };
  return { kind: "configuration", configuration: parsedJson(body) as never };
}

/** Copies each body, because a slice would keep all of them in memory as long as it lives. */
class BodyReader {
  readonly #bytes: Buffer;
  /** Null if each byte is one UTF-16 unit. */
  readonly #text: string | null;
  #from = 0;
  #byte = 0;
  #unit = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
    this.#text = isAscii(bytes) ? null : bytes.toString();
  }

  get isAtEnd(): boolean {
    return this.#byte === this.#bytes.length;
  }

  /** The bytes of the body that `next` has given last. */
  get last(): Buffer {
    return this.#bytes.subarray(this.#from, this.#byte);
  }

  /** Null if fewer units are left, or if they end within a character. */
  next(units: number): string | null {
    this.#from = this.#byte;
    const slice = this.#text?.slice(this.#unit, this.#unit + units);
    if (slice?.isWellFormed() === false) return null;
    this.#unit += units;
    this.#byte += slice === undefined ? units : Buffer.byteLength(slice);
    if (this.#byte > this.#bytes.length) return null;
    const body = this.#bytes.toString(
      slice === undefined ? "latin1" : "utf8",
      this.#from,
      this.#byte,
    );
    return body.length === units ? body : null;
  }
}

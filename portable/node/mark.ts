/**
 * A log that was cut short looks like one whose last write a crash has torn. So the store keeps a
 * mark beside it, which counts the durable texts. The mark is written after each sync and has none
 * of its own, so it can be too low, but never too high.
 */
import { constants, writeSync } from "node:fs";
import { type FileHandle, open, readFile } from "node:fs/promises";
import { decode, encode, pieceOf } from "../texts.ts";

/** Each mark overwrites the last one in place, so all have this length. */
const LENGTH = 120;

interface Mark {
  /** The start of the log's first text, which has the checksum of its record. */
  readonly first: string;
  readonly count: number;
}

export const NO_MARK: string = " ".repeat(LENGTH);

function startOf(text: string): string {
  return text.slice(0, 24).replace(/[^\w ]/g, "");
}

/** The mark of a log of `count` texts that begins with `first`. */
export function markOf(first: string, count: number): string {
  const mark: Mark = { first: startOf(first), count };
  return encode(mark, 3 * LENGTH)
    .texts.join()
    .padEnd(LENGTH);
}

function parsed(text: string): Mark | null {
  try {
    return decode([pieceOf(text.trimEnd())]) as Mark;
  } catch {
    return null;
  }
}

/**
 * Throws if `texts` are fewer than were durable. A mark that is torn says nothing. Nor does the
 * mark of another log, which remains if a release that keeps no mark has replaced the log.
 */
export function assertWhole(texts: readonly string[], text: string): void {
  const mark = parsed(text);
  const [first] = texts;
  if (mark === null || texts.length >= mark.count) return;
  if (first && startOf(first) !== mark.first) return;
  throw new Error(
    "`log` has lost writes that were durable: it is damaged. Add the server under a new name. " +
      "Only if it is the cluster's one server, delete `log.mark` to go on without those writes",
  );
}

export class MarkFile {
  readonly #path: string;
  #file: FileHandle | undefined;
  #first = "";
  #count = 0;

  constructor(path: string) {
    this.#path = path;
  }

  read(): Promise<string> {
    return readFile(this.#path, "latin1");
  }

  /** Comes before a new log, which may begin as the old one does, and yet have fewer texts. */
  async clear(): Promise<void> {
    this.#count = 0;
    this.#file = await open(this.#path, constants.O_WRONLY | constants.O_CREAT, 0o600);
    await this.#file.writeFile(NO_MARK);
    await this.#file.datasync();
  }

  /** These texts have become durable. */
  add(texts: readonly string[]): void {
    if (this.#count === 0) this.#first = texts[0] ?? "";
    this.#count += texts.length;
    writeSync((this.#file as FileHandle).fd, markOf(this.#first, this.#count), 0);
  }

  async close(): Promise<void> {
    const last = this.#file;
    this.#file = undefined;
    await last?.close();
  }
}

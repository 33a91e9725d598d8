/**
 * A log that was cut short looks like one whose last write a crash has torn. So the store keeps a
 * mark beside it, which counts the durable texts. The mark is written after each sync of the log,
 * and is not synced itself. So its count can be too low, but never too high.
 */
import { constants, writeSync } from "node:fs";
import { type FileHandle, open, readFile } from "node:fs/promises";

/** Each mark overwrites the last one in place, so all have this length. */
const LENGTH = 80;
/** The version, the start of the log, and its count of texts: twice, so that damage shows. */
const MARK = /^mark1 <(.*)> (\d+) \2 *$/;

export const NO_MARK: string = " ".repeat(LENGTH);

/** The start of a log's first text has the checksum of its record, and so names that log. */
function startOf(first: string): string {
  return first.slice(0, 24);
}

/** The mark of a log of `count` texts that begins with `first`. */
export function markOf(first: string, count: number): string {
  return `mark1 <${startOf(first)}> ${count} ${count}`.padEnd(LENGTH);
}

/**
 * Throws if `texts` are fewer than were durable. A mark that is torn says nothing. Nor does the
 * mark of another log, which remains if a release that keeps no mark has replaced the log.
 */
export function assertWhole(texts: readonly string[], text: string): void {
  const [, start, count = 0] = MARK.exec(text) ?? [];
  const [first] = texts;
  if (texts.length >= Number(count) || (first && startOf(first) !== start)) return;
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
    return readFile(this.#path, "utf8");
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
    if (this.#count === 0) this.#first = startOf(texts[0] ?? "");
    this.#count += texts.length;
    writeSync((this.#file as FileHandle).fd, markOf(this.#first, this.#count), 0);
  }

  async close(): Promise<void> {
    const last = this.#file;
    this.#file = undefined;
    await last?.close();
  }
}

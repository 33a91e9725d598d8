/** Reads a file of any size line by line, in the encodings and line ends of `decode.ts`. */
import { closeSync, openSync, readSync } from "node:fs";
import { decoderFor, TextError, withLineFeeds } from "./decode.ts";

/** A line of a file. */
export interface RawLine {
  readonly text: string;
  readonly number: number;
  /** The file ends before the line does. */
  readonly isTorn: boolean;
}

const CHUNK = 2 ** 20;
/** Just below the longest string of V8. */
const MAX_LINE_MIB = 500;

/**
 * The lines of a file, in order. Invalid bytes become U+FFFD, so the caller must check each line,
 * as the audit does by its hash. A fatal decoder could not say which line is damaged, and would
 * refuse a journal that a crash has cut within a character.
 * @throws TextError for a line that is too long.
 */
export function* readLines(path: string): Generator<RawLine> {
  const file = openSync(path, "r");
  try {
    const chunk = Buffer.alloc(CHUNK);
    let length = readSync(file, chunk);
    const decoder = decoderFor(chunk, { fatal: false });
    let [rest, number, afterReturn] = ["", 1, false];
    for (; length > 0; length = readSync(file, chunk)) {
      const piece = decoder.decode(chunk.subarray(0, length), { stream: true });
      const lines = withLineFeeds(afterReturn ? piece.replace(/^\n/, "") : piece).split("\n");
      afterReturn = piece.endsWith("\r");
      lines[0] = rest + lines[0];
      rest = lines.pop() ?? "";
      for (const text of lines) yield { text, number: number++, isTorn: false };
      if (rest.length > MAX_LINE_MIB * 2 ** 20) {
        throw new TextError(`line ${number} is longer than the limit of ${MAX_LINE_MIB} MiB`);
      }
    }
    rest += decoder.decode();
    if (rest !== "") yield { text: rest, number, isTorn: true };
  } finally {
    closeSync(file);
  }
}

/** Reads a file of any size line by line, in the encodings and line ends of `decode.ts`. */
import { isUtf8 } from "node:buffer";
import { closeSync, openSync, readSync } from "node:fs";
import { type Encoding, encodingOf, TextError, withLineFeeds } from "./decode.ts";

/** A line of a file. `text` is null where its bytes are invalid. */
export interface RawLine {
  readonly text: string | null;
  readonly number: number;
  /** The file ends before the line does. */
  readonly isTorn: boolean;
}

const CHUNK = 2 ** 20;
/** Just below the longest string of V8. */
const MAX_LINE_MIB = 500;

/** The lines of a file, in order. @throws TextError for a line that is too long. */
export function* readLines(path: string): Generator<RawLine> {
  const file = openSync(path, "r");
  try {
    const chunk = Buffer.alloc(CHUNK);
    let length = readSync(file, chunk);
    const [encoding, mark] = encodingOf(chunk);
    let [rest, number, afterReturn] = ["", 1, false];
    for (let from = mark; length > 0; from = 0, length = readSync(file, chunk)) {
      const units = codeUnits(chunk.subarray(from, length), encoding);
      const lines = withLineFeeds(afterReturn ? units.replace(/^\n/, "") : units).split("\n");
      afterReturn = units.endsWith("\r");
      lines[0] = rest + lines[0];
      rest = lines.pop() ?? "";
      for (const line of lines)
        yield { text: textOf(line, encoding), number: number++, isTorn: false };
      if (rest.length > MAX_LINE_MIB * 2 ** 20) {
        throw new TextError(`longer than the limit of ${MAX_LINE_MIB} MiB`, number);
      }
    }
    // A line that was not finished may end within a character.
    if (rest !== "") yield { text: textOf(rest, encoding) ?? rest, number, isTorn: true };
  } finally {
    closeSync(file);
  }
}

/** A character for each code unit, so that a chunk may end anywhere. */
function codeUnits(bytes: Buffer, encoding: Encoding): string {
  if (encoding === "utf-8") return bytes.toString("latin1");
  if (encoding === "utf-16be") bytes.subarray(0, bytes.length & ~1).swap16();
  return bytes.toString("utf16le");
}

function textOf(units: string, encoding: Encoding): string | null {
  if (encoding !== "utf-8") return /\p{Surrogate}/u.test(units) ? null : units;
  const bytes = Buffer.from(units, "latin1");
  return isUtf8(bytes) ? bytes.toString() : null;
}

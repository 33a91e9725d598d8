/** Reads a user's text as a whole, up to a limit of size. */

import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { decodeText, TextError } from "./decode.ts";

const MIB = 2 ** 20;

/** The limits that `cli/README.md` states. */
export const MAX_BYTES = {
  history: 256 * MIB,
  other: 16 * MIB,
};

function assertSize(bytes: number, most: number): void {
  if (bytes > most) throw new TextError(`larger than the limit of ${most / MIB} MiB`);
}

/** The text of a file. @throws TextError, and the file system's error. */
export function readText(path: string, most = MAX_BYTES.other): string {
  const file = openSync(path, "r");
  try {
    assertSize(fstatSync(file).size, most);
    // A pipe has no size, and may have no end.
    const buffer = Buffer.allocUnsafe(2 ** 16);
    const chunks: Buffer[] = [];
    let size = 0;
    for (let length = readSync(file, buffer); length > 0; length = readSync(file, buffer)) {
      size += length;
      assertSize(size, most);
      chunks.push(Buffer.from(buffer.subarray(0, length)));
    }
    return decodeText(Buffer.concat(chunks));
  } finally {
    closeSync(file);
  }
}

/** The text of a stream. @throws TextError, and the stream's error. */
export async function readStream(stream: AsyncIterable<Uint8Array>, most: number): Promise<string> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of stream) {
    size += chunk.length;
    assertSize(size, most);
    chunks.push(chunk);
  }
  return decodeText(Buffer.concat(chunks));
}

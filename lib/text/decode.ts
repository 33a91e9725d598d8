/** Turns the bytes of a user's file into text: UTF-8, or what a byte order mark names. */
import { getBOMEncoding } from "@exodus/bytes/encoding-lite.js";

/** Why a file cannot be read. The caller names the file. */
export class TextError extends Error {
  override readonly name = "TextError";
}

const NO_TEXT = "it is not valid text: save it as UTF-8";

/** The decoder for a file that begins with `start`. It drops the byte order mark. */
export function decoderFor(start: Uint8Array, { fatal = true } = {}) {
  return new TextDecoder(getBOMEncoding(start) ?? "utf-8", { fatal });
}

export function withLineFeeds(text: string): string {
  return text.replace(/\r\n?/g, "\n");
}

/** The text of a file, with LF as line end. @throws TextError */
export function decodeText(bytes: Uint8Array): string {
  let text: string;
  try {
    text = decoderFor(bytes).decode(bytes);
  } catch (error) {
    throw error instanceof TypeError ? new TextError(NO_TEXT) : error;
  }
  // A crash can leave zeros in a log, whose parser would skip them as a line of another kind.
  if (text.includes("\0")) throw new TextError(NO_TEXT);
  return withLineFeeds(text);
}

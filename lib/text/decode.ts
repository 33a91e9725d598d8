/** Strict decoding of text files: no byte is silently replaced or dropped. */

/** Why a file cannot be read, with the position. */
export class TextError extends Error {
  override readonly name = "TextError";
  readonly reason: string;
  readonly line: number;
  readonly column: number;

  constructor(reason: string, line = 1, column = 1) {
    super(`line ${line}, column ${column}: ${reason}`);
    this.reason = reason;
    this.line = line;
    this.column = column;
  }
}

export type Encoding = "utf-8" | "utf-16le" | "utf-16be";

/** The encoding that a byte order mark names, and the length of the mark. */
export function encodingOf([a, b, c]: Uint8Array): readonly [Encoding, number] {
  if (a === 0xff && b === 0xfe) return ["utf-16le", 2];
  if (a === 0xfe && b === 0xff) return ["utf-16be", 2];
  return ["utf-8", a === 0xef && b === 0xbb && c === 0xbf ? 3 : 0];
}

export function withLineFeeds(text: string): string {
  return text.replace(/\r\n?/g, "\n");
}

/** The text of a file, with LF as line end and no byte order mark. @throws TextError */
export function decodeText(bytes: Uint8Array): string {
  const [encoding] = encodingOf(bytes);
  const text = decoded(bytes, encoding, false);
  if (text === null) {
    throw errorAfter(validPrefix(bytes, encoding), `bytes that are not ${encoding.toUpperCase()}`);
  }
  const zero = text.indexOf("\0");
  if (zero === -1) return withLineFeeds(text);
  const what = "a zero byte, as in binary data, UTF-32, or UTF-16 without a byte order mark";
  throw errorAfter(text.slice(0, zero), what);
}

/** The text, or null for invalid bytes. With `stream`, the bytes may end within a character. */
function decoded(bytes: Uint8Array, encoding: Encoding, stream: boolean): string | null {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes, { stream });
  } catch {
    return null;
  }
}

/** The text before the first invalid byte. It bisects, because a decoder gives no position. */
function validPrefix(bytes: Uint8Array, encoding: Encoding): string {
  let [valid, invalid, text] = [0, bytes.length, ""];
  while (invalid - valid > 1) {
    const middle = (valid + invalid) >>> 1;
    const prefix = decoded(bytes.subarray(0, middle), encoding, true);
    if (prefix === null) invalid = middle;
    else [valid, text] = [middle, prefix];
  }
  return text;
}

function errorAfter(prefix: string, what: string): TextError {
  const text = withLineFeeds(prefix);
  let line = 1;
  for (let at = text.indexOf("\n"); at !== -1; at = text.indexOf("\n", at + 1)) line++;
  return new TextError(
    `${what}: save the file as UTF-8`,
    line,
    text.length - text.lastIndexOf("\n"),
  );
}

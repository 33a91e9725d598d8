/**
 * V8 keeps a text in two bytes a character as soon as one character is beyond Latin-1. A *packed*
 * text has one character for each byte of the UTF-8, so it needs as much heap as it counts for in
 * the limit on the data. ASCII is its own packed form.
 */

/** A new buffer for each text would take three times as long. */
let scratch: Buffer | undefined;

function converted(text: string, bytes: number, from: BufferEncoding, to: BufferEncoding): string {
  if (scratch === undefined || scratch.length < bytes) scratch = Buffer.allocUnsafeSlow(2 * bytes);
  return scratch.toString(to, 0, scratch.write(text, from));
}

/** `text` must have no lone surrogate. */
export function packed(text: string): string {
  const bytes = Buffer.byteLength(text);
  return bytes === text.length ? text : converted(text, bytes, "utf8", "latin1");
}

export function unpacked(text: string): string {
  const isAscii = Buffer.byteLength(text) === text.length;
  return isAscii ? text : converted(text, text.length, "latin1", "utf8");
}

/**
 * Packed keys keep the order of UTF-16, in which U+E000 to U+FFFF follow the surrogate pairs. In
 * UTF-8 they precede them. So their first bytes become F5 and F6, which UTF-8 does not use.
 */
export function packedKey(key: string): string {
  const text = packed(key);
  return text === key ? key : text.replaceAll("\xee", "\xf5").replaceAll("\xef", "\xf6");
}

export function unpackedKey(key: string): string {
  if (Buffer.byteLength(key) === key.length) return key;
  return unpacked(key.replaceAll("\xf5", "\xee").replaceAll("\xf6", "\xef"));
}

const BEYOND_LATIN_1 = /[\u0100-\uffff]/g;
/** An escape adds five characters, so this lengthens a command by at most a twelfth. */
const CHARS_PER_ESCAPE = 64;
/** In a shorter command, escapes would cost much of the time of a write, and save little heap. */
const MIN_ESCAPED_CHARS = 256;
/** Below the kernel's limit on a command, so that no write is refused for its escapes. */
const MAX_ESCAPED_CHARS = 1_000_000;

/**
 * The same JSON, with escapes for the characters beyond Latin-1 if they are rare. A command then
 * needs half the heap in the log of each server.
 */
export function narrowedJson(json: string): string {
  if (json.length < MIN_ESCAPED_CHARS) return json;
  const most = Math.min(json.length / CHARS_PER_ESCAPE, (MAX_ESCAPED_CHARS - json.length) / 5);
  let narrow = "";
  let from = 0;
  BEYOND_LATIN_1.lastIndex = 0;
  for (let count = 1; BEYOND_LATIN_1.test(json); count++) {
    if (count > most) return json;
    const at = BEYOND_LATIN_1.lastIndex - 1;
    narrow += `${json.slice(from, at)}\\u${json.charCodeAt(at).toString(16).padStart(4, "0")}`;
    from = at + 1;
  }
  if (from === 0) return json;
  narrow += json.slice(from);
  // V8 keeps two bytes a character in whatever it has cut from such a text.
  return converted(narrow, narrow.length, "latin1", "latin1");
}

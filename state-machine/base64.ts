/** Base64 (RFC 4648 §4) without a host API. */

const ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
/** So many bytes become one string at a time: a call takes only so many arguments. */
const CHUNK_BYTES = 3 * 1024;
const PADDING = 61;

/** The six bits of each ASCII character; -1 if it is not of the alphabet. */
const SEXTETS = /* @__PURE__ */ Int8Array.from({ length: 128 }, (_, code) =>
  ALPHABET.indexOf(String.fromCharCode(code)),
);

export function base64Length(bytes: number): number {
  return 4 * Math.ceil(bytes / 3);
}

export function toBase64(bytes: Uint8Array): string {
  const parts: string[] = [];
  for (let start = 0; start < bytes.length; start += CHUNK_BYTES) {
    const end = Math.min(bytes.length, start + CHUNK_BYTES);
    const codes: number[] = [];
    for (let at = start; at < end; at += 3) {
      const bits = ((bytes[at] ?? 0) << 16) | ((bytes[at + 1] ?? 0) << 8) | (bytes[at + 2] ?? 0);
      codes.push(
        ALPHABET.charCodeAt(bits >> 18),
        ALPHABET.charCodeAt((bits >> 12) & 63),
        at + 1 < end ? ALPHABET.charCodeAt((bits >> 6) & 63) : PADDING,
        at + 2 < end ? ALPHABET.charCodeAt(bits & 63) : PADDING,
      );
    }
    parts.push(String.fromCharCode(...codes));
  }
  return parts.join("");
}

/** The bytes of `text`, in a buffer of their own; null if it is not base64. */
export function fromBase64(text: string): Uint8Array | null {
  if (text.length % 4 !== 0) return null;
  const length = text.length - (text.endsWith("==") ? 2 : text.endsWith("=") ? 1 : 0);
  const bytes = new Uint8Array(Math.floor((length * 3) / 4));
  let [bits, count, written] = [0, 0, 0];
  for (let at = 0; at < length; at++) {
    const sextet = SEXTETS[text.charCodeAt(at)] ?? -1;
    if (sextet < 0) return null;
    bits = (bits << 6) | sextet;
    count += 6;
    if (count < 8) continue;
    count -= 8;
    bytes[written++] = bits >> count;
  }
  return bytes;
}

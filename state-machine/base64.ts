/** Base64 (RFC 4648 §4) by the platform: a loop in JavaScript costs more than the replication. */

interface NodeBuffer {
  toString(encoding: "base64"): string;
  write(text: string, encoding: "latin1"): number;
}

/** A *binary* text has one character for each byte. */
interface Platform {
  atob(base64: string): string;
  btoa(binary: string): string;
  /** Browsers lack it. */
  readonly Buffer?: { from(memory: ArrayBufferLike, offset?: number, length?: number): NodeBuffer };
}

const platform = globalThis as unknown as Platform;

export function base64Length(bytes: number): number {
  return 4 * Math.ceil(bytes / 3);
}

export function toBase64(bytes: Uint8Array): string {
  const view = platform.Buffer?.from(bytes.buffer, bytes.byteOffset, bytes.length);
  if (view) return view.toString("base64");
  return platform.btoa(Array.from(bytes, (it) => String.fromCharCode(it)).join(""));
}

/**
 * Decodes `text` to a binary text, or returns null if it is not base64. It uses `atob`, because
 * `Buffer` would skip characters outside the alphabet, and accept the URL alphabet too.
 */
function binaryOf(text: string): string | null {
  if (text.length % 4 !== 0) return null;
  const padding = text.endsWith("==") ? 2 : text.endsWith("=") ? 1 : 0;
  try {
    const binary = platform.atob(text);
    // `atob` skips whitespace, and then gives fewer bytes.
    return binary.length === (text.length / 4) * 3 - padding ? binary : null;
  } catch (error) {
    if ((error as Error).name === "InvalidCharacterError") return null;
    throw error;
  }
}

/** Several times as fast as a regular expression. */
export function isBase64(text: string): boolean {
  return binaryOf(text) !== null;
}

/** The bytes of `text`, in a buffer of their own; null if it is not base64. */
export function fromBase64(text: string): Uint8Array | null {
  const binary = binaryOf(text);
  if (binary === null) return null;
  const bytes = new Uint8Array(binary.length);
  if (platform.Buffer) platform.Buffer.from(bytes.buffer).write(binary, "latin1");
  else for (let at = 0; at < bytes.length; at++) bytes[at] = binary.charCodeAt(at);
  return bytes;
}

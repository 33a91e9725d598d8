/** The checksum of stored and exchanged data: 128 bits of SHA-256 in base64url, 22 characters. */
import { type Hash, hash } from "node:crypto";

export function checksumOf(data: string | Uint8Array): string {
  return hash("sha256", data, "base64url").slice(0, 22);
}

/** The checksum of all that `hash`, a SHA-256, was given. */
export function digest(hash: Hash): string {
  return hash.digest("base64url").slice(0, 22);
}

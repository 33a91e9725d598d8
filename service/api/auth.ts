/** Bearer tokens (RFC 6750) with roles. The server knows only their SHA-256. */
import { hash, timingSafeEqual } from "node:crypto";
import type { Role } from "./operations.ts";
import { Problem } from "./problem.ts";

/** A token that the server accepts. */
export interface Token {
  /** SHA-256 of the token in hexadecimal: see `tokenHash`. */
  readonly sha256: string;
  readonly role: Role;
}

const RANK: Readonly<Record<Role, number>> = { read: 0, write: 1, admin: 2 };

export function tokenHash(token: string): string {
  return hash("sha256", token);
}

/** Null if a request with this `authorization` header has the role; otherwise the problem. */
export type Authorize = (header: string | undefined, role: Role) => Problem | null;

/**
 * Without tokens everything is allowed. Tokens are compared in constant time. Throws RangeError for
 * a token that is not a SHA-256 in hexadecimal.
 */
export function makeAuthorize(tokens: readonly Token[]): Authorize {
  const known = tokens.map(({ sha256, role }, at) => {
    if (!/^[0-9a-f]{64}$/i.test(sha256)) {
      throw new RangeError(`tokens[${at}].sha256: expected 64 hexadecimal digits`);
    }
    return { digest: Buffer.from(sha256, "hex"), rank: RANK[role] };
  });
  return (header, role) => {
    if (known.length === 0) return null;
    const token = header === undefined ? undefined : /^Bearer ([\w.~+/=-]+)$/i.exec(header)?.[1];
    if (token === undefined) {
      return new Problem({ code: "unauthorized", detail: "authorization: expected Bearer TOKEN" });
    }
    const digest = Buffer.from(tokenHash(token), "hex");
    // It compares all tokens, so that the time does not depend on which one matches.
    const ranks = known.map((it) => (timingSafeEqual(it.digest, digest) ? it.rank : -1));
    const rank = Math.max(...ranks);
    if (rank < 0) return new Problem({ code: "unauthorized", detail: "the token is unknown" });
    if (rank >= RANK[role]) return null;
    return new Problem({ code: "forbidden", detail: `this needs the role ${role}` });
  };
}

/** The digests of a machine on disk. */
import { createHash } from "node:crypto";
import type { LogIndex } from "../../kernel/index.ts";
import { digest as textOf } from "../interfaces/checksum.ts";
import { messageOf } from "../interfaces/error-message.ts";
import type { LogFunction } from "../interfaces/log.ts";
import type { Digested, Digesting } from "./checkpoints.ts";
import type { StoredReplica } from "./stored-replica.ts";

/** A report has room only for short texts. */
const short = (text: string): string => textOf(createHash("sha256").update(text));

/** Null if the machine has no `rangeDigests`. */
export function rangeDigesting<V, R>(
  replica: StoredReplica<V, R>,
  log: LogFunction,
  done: (digested: Digested) => void,
): Digesting<V> | null {
  const { rangeDigests } = replica;
  if (rangeDigests === undefined) return null;
  const scheme = short(`ranges ${rangeDigests.scheme}`);
  let lastError = "";
  const take = (index: LogIndex, from: string): Pick<Digested, "digest" | "next"> => {
    try {
      if (!replica.isStillAt(index)) return { digest: null };
      const { digest, next } = rangeDigests.of(from);
      if (typeof next !== "string") throw new TypeError("`rangeDigests.of` gave no `next`");
      return { digest: short(digest), next };
    } catch (error) {
      const text = `cannot compare its state with other servers: ${messageOf(error)}`;
      if (text !== lastError) log("error", "digest", text);
      lastError = text;
      return { digest: null };
    }
  };
  return {
    scheme: () => scheme,
    isBinding: false,
    hasRanges: true,
    begin({ index }, from) {
      const began = performance.now();
      done({ index, ...take(index, from), ms: performance.now() - began });
    },
  };
}

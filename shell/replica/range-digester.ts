/** The digests of a machine on disk. */

import { createHash } from "node:crypto";
import type { LogIndex } from "../../kernel/index.ts";
import { digest as textOf } from "../interfaces/checksum.ts";
import { messageOf } from "../interfaces/error-message.ts";
import { type LogFunction, throttled } from "../interfaces/log.ts";
import type { Digested, Digesting } from "./checkpoints.ts";
import type { StoredReplica } from "./stored-replica.ts";

/**
 * If the digest of one range throws so many times in a row, the pass starts over. The range cannot
 * be skipped, because only its digest tells where the next one begins.
 */
const MOST_THROWS = 3;

/** Hashes `text`, because a report to the peers has room only for short texts. */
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
  const logRarely = throttled(log);
  let throws = 0;
  const complain = (kind: string, why: string): void =>
    logRarely(kind, "error", "digest", `cannot compare its state with other servers: ${why}`);
  const take = (index: LogIndex, from: string): Pick<Digested, "digest" | "next"> => {
    if (!replica.isStillAt(index)) return { digest: null, next: from };
    try {
      const { digest, next, failure } = rangeDigests.of(from);
      if (typeof next !== "string") throw new TypeError("`rangeDigests.of` gave no `next`");
      const taken = { digest: failure === undefined ? short(digest) : null, next };
      if (failure !== undefined) complain(failure, failure);
      throws = 0;
      return taken;
    } catch (error) {
      complain("throw", messageOf(error));
      return { digest: null, next: ++throws < MOST_THROWS ? from : "" };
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

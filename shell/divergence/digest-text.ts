/** Hashes the text of a state in slices, so that the server goes on meanwhile. */
import { createHash } from "node:crypto";
import { isLeftPromise } from "../../state-machine/left-promise.ts";
import { CHUNK } from "../driver/snapshot-chunks.ts";
import type { Digested } from "./digests.ts";

/** Hashes the first slice at once, and each other one in a later turn of the event loop. */
export function digestText(
  text: () => Iterable<string>,
  isCancelled: () => boolean,
  done: (result: Omit<Digested, "index">) => void,
): void {
  const hash = createHash("sha256");
  let parts: Iterator<string> | undefined;
  let chars = 0;
  const isComplete = (): boolean => {
    parts ??= text()[Symbol.iterator]();
    for (const end = chars + CHUNK; chars < end; ) {
      const { value, done: isLast } = parts.next();
      if (isLast) return true;
      if (isLeftPromise(value)) throw new TypeError("expected a text");
      // By code units, because a part may end within a surrogate pair.
      hash.update(value, "utf16le");
      chars += value.length;
    }
    return false;
  };
  const slice = (): void => {
    if (isCancelled()) return;
    let digest: string | null = null;
    try {
      if (!isComplete()) return void setImmediate(slice);
      digest = hash.digest("base64url").slice(0, 22);
    } catch {
      // A machine that gives no text is reported when a snapshot is due.
    }
    done({ digest, chars });
  };
  slice();
}

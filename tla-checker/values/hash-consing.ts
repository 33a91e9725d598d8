/**
 * Hash-consing of recent records and sequences. An action builds the same message or log in many
 * states; sharing one object makes comparisons and cache lookups cheap.
 */
import { canHash } from "./enumerated-function.ts";
import { RecordValue, Tuple } from "./finite-functions.ts";
import { hashHigh, hashLow } from "./value.ts";

const SIZE = 1 << 14;
/** A direct-mapped cache: a collision evicts the older value, so nothing is kept for long. */
const recent = new Array<RecordValue | Tuple | null>(SIZE).fill(null);

/** An equal cached value, or else the value itself. */
export function shared<T extends RecordValue | Tuple>(made: T): T {
  if (!canHash(made)) return made;
  const at = (hashLow(made) ^ hashHigh(made)) & (SIZE - 1);
  const known = recent[at] as RecordValue | Tuple | null;
  if (known !== null && isSame(known, made)) return known as T;
  recent[at] = made;
  return made;
}

function isSame(a: RecordValue | Tuple, b: RecordValue | Tuple): boolean {
  if (a.low !== b.low || a.high !== b.high) return false;
  if (a instanceof RecordValue) {
    return b instanceof RecordValue && a.names === b.names && sameObjects(a.values, b.values);
  }
  return b instanceof Tuple && sameObjects(a.elements, b.elements);
}

/** By `===`: no comparison that TLC would refuse. */
function sameObjects(a: readonly unknown[], b: readonly unknown[]): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

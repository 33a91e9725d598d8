/**
 * The snapshot of the keys. It is written and read in parts, so that its text is never in the heap.
 *
 *     {"revision":5,"items":[["key","value",5]]}
 */
import { SnapshotError } from "../../state-machine/index.ts";
import type { Cursor } from "./cursor.ts";
import { type Item, type Items, noItems } from "./items.ts";
import { type KeyValueLimits, validateCommand } from "./key-value-command.ts";

/** All keys. Ordered by UTF-16 code units. */
export interface KeyValueState {
  /** It rises by one with each change, and jumps at the restore of a backup. */
  readonly revision: number;
  /** It is never changed in place: a command changes a clone. */
  readonly items: Items;
}

/** Characters of keys and values in one part of a snapshot. */
const PART_CHARS = 1 << 14;

/** The text of a snapshot, in parts of some thousand characters, or of one large item. */
export function* partsOfKeys({ revision, items }: KeyValueState): Generator<string> {
  yield `{"revision":${revision},"items":[`;
  let rows: (readonly [key: string, value: string, revision: number])[] = [];
  let chars = 0;
  let separator = "";
  for (const [key, item] of items.entries()) {
    rows.push([key, item.value, item.revision]);
    chars += key.length + item.value.length;
    if (chars < PART_CHARS) continue;
    yield separator + JSON.stringify(rows).slice(1, -1);
    separator = ",";
    rows = [];
    chars = 0;
  }
  if (rows.length > 0) yield separator + JSON.stringify(rows).slice(1, -1);
  yield "]}";
}

function fail(error: string): never {
  throw new SnapshotError(`snapshot of keys: ${error}`);
}

/**
 * Reads all of `text`. Throws `SnapshotError` unless `partsOfKeys` can have made it. With `padded`,
 * white space may follow, as in a file.
 */
export function readKeys(text: Cursor, limits: KeyValueLimits, end?: "padded"): KeyValueState {
  const digits = text.skips('{"revision":') ? /^(0|[1-9]\d*),$/.exec(text.upTo(",")) : null;
  const revision = Number(digits?.[1]);
  if (!isWhole(revision, 0)) return fail("revision: expected a whole number from 0");
  if (!text.skips('"items":')) fail("not the canonical text after the revision");
  if (!text.skips("[")) fail("items: expected a list");
  const items = noItems();
  let revisions = new Float64Array(64);
  for (let at = 0, last = ""; !text.skips("]}"); at++) {
    if (at > 0 && !text.skips(",")) fail(`items[${at}]: expected a comma, or the end of the list`);
    const [key, item] = readItem(text.list(), at, revision, limits);
    if (last >= key) fail(`items[${at}][0]: not behind the key before`);
    if (at === revisions.length) revisions = new Float64Array(revisions.buffer.transfer(16 * at));
    revisions[at] = item.revision;
    items.set(key, item);
    last = key;
  }
  for (const rest of text.rest())
    if ((end ? rest.trim() : rest) !== "") fail("text follows its end");
  assertDistinct(revisions.subarray(0, items.size));
  return { revision, items };
}

/** A `Set` of all revisions would need a fifth as much heap as small keys do. */
function assertDistinct(revisions: Float64Array): void {
  const repeated = revisions.toSorted().find((it, at, all) => it === all[at + 1]);
  if (repeated === undefined) return;
  fail(`items[${revisions.lastIndexOf(repeated)}][2]: revision ${repeated} came before`);
}

function readItem(
  text: string,
  at: number,
  newest: number,
  limits: KeyValueLimits,
): [string, Item] {
  let row: unknown;
  try {
    row = JSON.parse(text);
  } catch (error) {
    return fail(`items[${at}]: ${(error as Error).message}`);
  }
  if (!Array.isArray(row) || row.length !== 3) {
    return fail(`items[${at}]: expected key, value and revision`);
  }
  const [key, value, revision] = row as unknown[];
  const error = validateCommand({ op: "put", key, value }, limits);
  if (error !== null) fail(`items[${at}]: ${error}`);
  if (!isWhole(revision, 1) || revision > newest) {
    return fail(`items[${at}][2]: expected a whole number from 1 to ${newest}`);
  }
  if (JSON.stringify(row) !== text) fail(`items[${at}]: not the canonical text`);
  return [key as string, { value: value as string, revision }];
}

function isWhole(value: unknown, min: number): value is number {
  return Number.isSafeInteger(value) && (value as number) >= min;
}

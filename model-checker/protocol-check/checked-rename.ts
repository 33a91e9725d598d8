/**
 * The contract of a protocol's own `rename`. A search identifies a state by its renamed copies. So
 * if `rename` drops something, as a trip through JSON drops the members of a Set, then different
 * states count as one, and a violation can stay hidden.
 */

import { messageOf } from "../../lib/text/error-message.ts";
import { CRASHES, DUPLICATIONS } from "../engine/auxiliary-state.ts";
import { textOf } from "../protocol/format-counterexample.ts";
import { RenameError } from "../protocol/plain-data.ts";
import { type NamePermutation, renamed } from "../protocol/symmetry.ts";
import { isObject } from "../protocol/values/packed.ts";
import { encode, isEqual } from "../search/canonical.ts";
import type { Rename } from "../search/intern-table.ts";

/** `rename`, with each exception as a `RenameError`, so that it is not taken for that of a step. */
export function withOwnErrors(rename: Rename): Rename {
  return (value, names) => {
    try {
      return rename(value, names);
    } catch (cause) {
      if (cause instanceof RenameError) throw cause;
      throw new RenameError(`protocol.rename throws: ${messageOf(cause)}`, { cause });
    }
  };
}

/** The fields in which the search keeps the name of a process, beside its state or a message. */
const NAME_FIELDS = ["name", "from", "to"];

/** The search's own records around the user's values, each with the field that holds the value. */
const ENVELOPES = [
  { payload: "process", others: ["name"] },
  { payload: "message", others: ["from", "to", "rank"] },
  { payload: "history", others: ["spent"] },
];

/**
 * A process with such a name is interchangeable with no other: renaming it would rename a field.
 */
export const RESERVED_NAMES: readonly string[] = [
  ...ENVELOPES.flatMap(({ payload, others }) => [payload, ...others]),
  ...["kind", "input", "crash", CRASHES, DUPLICATIONS],
];

/** Whether the merging is confirmed for this image of a value. */
type IsImage = (value: unknown, names: NamePermutation, image: unknown) => boolean;

/** `rename`, which calls `onFault` with the reason if an image does not stand for its value. */
export function withTestedImages(
  rename: Rename,
  isImage: IsImage,
  onFault: (why: string) => void,
): Rename {
  return (value, names) => {
    const image = rename(value, names);
    const back = rename(image, new Map(Array.from(names, ([from, to]) => [to, from])));
    if (!isEqual(back, value) && encode(back) !== encode(value)) {
      onFault(
        "protocol.rename must change only names, and keep each field, Set, Map and class. But a " +
          `value that is renamed back and forth changes from ${textOf(value)} to ${textOf(back)}`,
      );
    }
    for (const field of NAME_FIELDS) {
      const wanted = names.get(Object(value)[field]);
      if (wanted === undefined || Object(image)[field] === wanted) continue;
      onFault(`protocol.rename must change the field "${field}" of ${textOf(value)} to ${wanted}`);
    }
    if (!isImage(value, names, image) || !isRenamedByParts(value, names, image, isImage)) {
      onFault(
        "protocol.rename must treat equal values alike, wherever they stand, and two " +
          `permutations in turn like their composition. It does not for ${textOf(value)}`,
      );
    }
    return image;
  };
}

function isRenamedByParts(
  value: unknown,
  names: NamePermutation,
  image: unknown,
  isImage: IsImage,
): boolean {
  if (!isObject(value)) return true;
  return ENVELOPES.every(({ payload, others }) => {
    const rest = Object.keys(value).filter((field) => field !== payload);
    const isEnvelope =
      payload in value && rest.length > 0 && rest.every((it) => others.includes(it));
    if (!isEnvelope) return true;
    const isKept = (it: string): boolean => isEqual(renamed(value[it], names), Object(image)[it]);
    return rest.every(isKept) && isImage(value[payload], names, Object(image)[payload]);
  });
}

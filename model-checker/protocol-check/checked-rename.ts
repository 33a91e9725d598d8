/**
 * The contract of a protocol's own `rename`. A search identifies a state by its renamed copies. So
 * if `rename` drops something, as a trip through JSON drops the members of a Set, then different
 * states count as one, and a violation can stay hidden.
 */
import { textOf } from "../protocol/format-counterexample.ts";
import { messageOf } from "../protocol/outcome.ts";
import { RenameError } from "../protocol/plain-data.ts";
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

/** `rename`, which calls `onFault` with the reason if an image does not stand for its value. */
export function withTestedImages(rename: Rename, onFault: (why: string) => void): Rename {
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
    return image;
  };
}

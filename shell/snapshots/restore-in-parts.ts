/**
 * A `restore` of quorate's own may read its text in parts, so that a server need not make one
 * string of a snapshot. The reader is found by that function, so a machine that replaces `restore`
 * has none.
 */

type Restore<S> = (text: string) => S;
type ReadParts<S> = (parts: Iterable<string>) => S;

const readers = new WeakMap<Restore<unknown>, ReadParts<unknown>>();

/** The `restore` that `read` stands for. */
export function restoreBy<S>(read: ReadParts<S>): Restore<S> {
  const restore: Restore<S> = (text) => read([text]);
  readers.set(restore, read);
  return restore;
}

/** Undefined if `machine` needs the whole text. */
export function partsReaderOf<S>(machine: {
  readonly restore: Restore<S>;
}): ReadParts<S> | undefined {
  return readers.get(machine.restore) as ReadParts<S> | undefined;
}

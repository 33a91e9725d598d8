/**
 * How the default snapshot writes an object that is in several places. This is no argument of
 * `snapshot`, because a program's own function would not pass it on.
 *
 * - `references`: each later place refers to the first. This is the form to store.
 * - `copies`: as release 0.10.0, which reads no back reference. See `json-copies.ts`.
 * - `values`: to compare states, never to store. Equal states may differ in what they share: rows
 *   with a constant of the program share one object, but after a restore the old rows share a copy
 *   of it. So only a large object, or one that leads to a cycle, gets back references.
 */
export type SnapshotForm = "references" | "copies" | "values";

let current: SnapshotForm = "references";

export function snapshotForm(): SnapshotForm {
  return current;
}

/** The form that all members of a cluster can read. */
export function storableForm(hasOlderMember: boolean): SnapshotForm {
  return hasOlderMember ? "copies" : "references";
}

/** Runs `work`. Each default snapshot that begins in it has this form. */
export function inForm<A>(form: SnapshotForm, work: () => A): A {
  const before = current;
  current = form;
  try {
    return work();
  } finally {
    current = before;
  }
}

/** The lazy parts that `make` returns, each of them made in this form. */
export function* partsInForm(form: SnapshotForm, make: () => Iterable<string>): Generator<string> {
  const source = inForm(form, make)[Symbol.iterator]();
  const next = (): IteratorResult<string> => inForm(form, () => source.next());
  try {
    for (let part = next(); !part.done; part = next()) yield part.value;
  } finally {
    source.return?.();
  }
}

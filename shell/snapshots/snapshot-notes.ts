/**
 * Notes: what a machine of quorate's own keeps beside its replicated state. They are stored in the
 * first line of a snapshot, where a release that does not know them skips them. So replicas may
 * differ in their notes, and no note may decide what a command does to the state.
 */

export const NOTES: unique symbol = Symbol("notes");

export interface Notes<S> {
  /** The notes of a state as JSON; undefined if it has none. */
  readonly write: (state: S) => unknown;
  /** A restored state with these notes. Throws `SnapshotError` if they are invalid. */
  readonly read: (state: S, notes: unknown) => S;
}

/** Undefined if the machine keeps no notes. */
export function notesOf<S>(machine: { readonly initial: S }): Notes<S> | undefined {
  return (machine as { readonly [NOTES]?: Notes<S> })[NOTES];
}

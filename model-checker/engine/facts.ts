/** What the loop of a search reads beside moves: numbers, and what only the protocol can tell. */

/** Numbers by an id: the first `length` of `data`. More may come, but these never change. */
export interface Column {
  readonly data: Int32Array;
  readonly length: number;
}

/** Keys of values: entries `2 * (id * renamings + r)` and the next. */
export interface KeyedBy {
  readonly keys: Column;
  image(id: number, r: number): number;
}

/** `Behaviour` has all of it. A thread has the numbers, after all moves are known. */
export interface Facts {
  readonly network: {
    readonly components: KeyedBy;
    readonly receivers: Column;
    readonly links: Column;
    readonly ranks: Column;
    readonly signatures: Column;
    /** The packet with the same message at another place of its link. */
    atRank(packet: number, rank: number): number;
  };
  readonly surroundings: {
    readonly components: KeyedBy;
    readonly historyOf: Column;
    /** The surroundings after `change`, or `IMPOSSIBLE`. `UNKNOWN`: a thread has to ask first. */
    after(surroundings: number, change: number): number;
  };
  /** By process: a number for all that properties see of it. */
  readonly looks: Column;
  /** Lists of what a lie quotes, by signatures. */
  readonly quotes: readonly (readonly number[])[];
  onPacket(process: number, packet: number): number;
  own(process: number): readonly number[];
}

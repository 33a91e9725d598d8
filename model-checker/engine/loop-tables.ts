/** The tables that the inner loop reads beside `Moves`. */

/** An append-only column, indexed by id: the first `length` elements of `data`. */
export interface Column {
  readonly data: Int32Array;
  readonly length: number;
}

/** The 64-bit key of `id` under permutation `r` begins at entry `2 * (id * groupSize + r)`. */
export interface KeyedBy {
  readonly keys: Column;
  /** False in a search that reads no keys. */
  readonly hasKeys?: boolean;
  image(id: number, r: number): number;
}

/** `LocalTransitions` implements it. A worker has a replica, once all moves are known. */
export interface LoopTables {
  readonly network: {
    readonly components: KeyedBy;
    readonly receivers: Column;
    readonly links: Column;
    readonly ranks: Column;
    readonly signatures: Column;
    /** The packet with the same message at another rank in its link. */
    atRank(packet: number, rank: number): number;
  };
  readonly auxiliary: {
    readonly components: KeyedBy;
    readonly historyOf: Column;
    /** The state after `change`, or `IMPOSSIBLE`. `UNKNOWN`: a worker must ask the coordinator. */
    after(auxiliary: number, change: number): number;
  };
  /** By process: the id of all that properties see of it. */
  readonly projections: Column;
  /** Whether no property sees more than two processes, or one process and the history. */
  readonly isPairwise: boolean;
  /** The signatures that each Byzantine message quotes. */
  readonly quotes: readonly (readonly number[])[];
  onPacket(process: number, packet: number): number;
  own(process: number): readonly number[];
}

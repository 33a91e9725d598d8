/** The imports of the WebAssembly module. `../loop.ts` provides them. */

export declare const processCount: i32;
export declare const groupSize: i32;
export declare const threads: i32;
/** The network semantics: see `NetworkRules` in `../task.ts`. */
export declare const capacity: i32;
export declare const isFifo: bool;
/** Equal packets in flight count as one. */
export declare const isSet: bool;
/** A delivered packet stays in flight: a duplicating network. */
export declare const isDuplicating: bool;
export declare const mayRepeat: bool;
/** A message may be lost where more than so many are in flight. */
export declare const losesAbove: i32;
/** Whether some messages are `DROPPED`. */
export declare const isDropping: bool;
export declare const isExact: bool;
/** No property sees more than two processes, or one process and the history. */
export declare const isPairwise: bool;

/** See `LoopTables`. After each call, the columns cover every id that its result leads to. */
export declare function onPacket(process: i32, packet: i32): i32;
export declare function after(auxiliary: i32, change: i32): i32;
export declare function atRank(packet: i32, rank: i32): i32;
/**
 * These return an offset into the column `lists`: of the moves that are no deliveries, of the
 * signatures that a Byzantine message needs, and of the permutations to try.
 */
export declare function own(process: i32): i32;
export declare function quotes(id: i32): i32;
export declare function permutations(ranking: i32): i32;
/** See `Orbits`. */
export declare function signature(process: i32): i32;
/** The exact identity of the record of `length` numbers at `start`. */
export declare function identity(start: usize, length: i32, ranking: i32): i64;

/** The shape of a user's program, and of a deploy from one program to the next. */
import type { DatabaseSync } from "node:sqlite";

// biome-ignore lint/suspicious/noExplicitAny: the programs are written without annotations
export type Loose = any;

interface Parts {
  readonly command?: unknown;
  readonly version?: number;
  readonly check?: (command: Loose) => string | null;
}

export interface Machine extends Parts {
  readonly initial: Loose;
  readonly apply: (state: Loose, command: Loose, index: number, version: number) => Loose;
  readonly snapshot?: (state: Loose) => string;
  readonly snapshotParts?: (state: Loose) => Iterable<string>;
  readonly restore?: (text: string) => Loose;
  readonly afterRestore?: (state: Loose, floor: number) => Loose;
  readonly isImmutable?: boolean;
}

/** The options of `sqliteMachine`, without `file`. */
export interface Sqlite extends Parts {
  readonly schema: string;
  readonly apply: (db: DatabaseSync, command: Loose, index: number, version: number) => unknown;
  readonly isMigration?: (command: Loose) => boolean;
}

/** What a program imports from `quorate/state-machine`, in the release that its server runs. */
export interface Library {
  readonly defaultSnapshot: (state: Loose) => string;
  readonly defaultRestore: (text: string) => Loose;
}

export interface Program {
  /** Called anew for each start of a server. A program has either this or `sqlite`. */
  readonly machine?: (library: Library) => Machine;
  readonly sqlite?: () => Sqlite;
  /** The state machine is wrapped in `withSessions`. */
  readonly maxSessions?: number;
  readonly digest?: (state: Loose) => string | Iterable<string>;
  /** `apply` throws at some commands, so the portable server cannot run the program. */
  readonly throws?: boolean;
  readonly command: (i: number) => Loose;
  /** What readers call on the state. */
  readonly view: (state: Loose) => unknown;
  /** What a caller does with a response. */
  readonly use?: (response: Loose) => unknown;
  /** A server that applies this in place of a right command differs from then on. */
  readonly wrong?: Loose;
}

export interface Deploy {
  readonly before: Program;
  /** Its commands are sent once all servers run it, and its version is in force. */
  readonly after: Program;
  /** The old `restore` cannot read the new snapshots, so the manual allows no rollback. */
  readonly isOneWay?: boolean;
}

/** A number below `bound` that depends only on `i` and `salt`. */
export function draw(i: number, bound: number, salt = 0) {
  let bits = Math.imul(i + 1, 0x9e3779b1) ^ Math.imul(salt + 1, 0x85ebca6b);
  bits = Math.imul(bits ^ (bits >>> 15), 0x2c1b3c6d);
  return ((bits ^ (bits >>> 13)) >>> 0) % bound;
}

export const pick = <T>(i: number, items: readonly T[], salt = 0) =>
  items[draw(i, items.length, salt)]!;
export const user = (i: number, salt = 1) => pick(i, ["eve", "ann", "dan", "bob", "cy"], salt);
export const item = (i: number, salt = 2) => pick(i, ["tea", "rum", "oats", "figs", "salt"], salt);
export const byKey = (a: Loose, b: Loose) => Number(a[0] > b[0]) - Number(a[0] < b[0]);
export const sorted = (entries: Iterable<Loose>) => [...entries].sort(byKey);
export const ok = (state: Loose, response: unknown = null) => ({ state, response });

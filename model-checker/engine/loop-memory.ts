/** An instance of the WebAssembly loop, and access to the lists in its memory. */
import type { Block } from "../search/spill-store.ts";
import { COMPILED } from "./compiled.ts";
import type { Column } from "./loop-tables.ts";

/** A list of the loop: the address of two numbers, which are its start and its length. */
export type List = number;

/** See `assembly/index.ts`. */
interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer };
  expand(batch: number): void;
  forget(): void;
  keep(batch: number): void;
  listSteps(): void;
  identify(): bigint;
  ownerOf(low: number): number;
  ownerAt(thread: number): number;
  newBatch(): number;
  extend(list: List, count: number): number;
}

/** WebAssembly has no types here. */
declare const WebAssembly: {
  Module: new (bytes: Uint8Array) => object;
  Instance: new (module: object, imports: object) => { readonly exports: Exports & Globals };
};
type Globals = Readonly<Record<string, { readonly value: List }>>;

let compiled: object | undefined;

function abort(): never {
  throw new RangeError("the tables of the search need too much memory: choose smaller bounds");
}

/** Moves numbers into the loop and out of it. */
export class LoopMemory {
  readonly exports: Exports & Globals;
  private view = new Int32Array(0);

  /** `host` has what `assembly/host.ts` declares. */
  constructor(host: object) {
    compiled ??= new WebAssembly.Module(Uint8Array.from(atob(COMPILED), (it) => it.charCodeAt(0)));
    this.exports = new WebAssembly.Instance(compiled, { host, env: { abort } }).exports;
  }

  /** The whole memory. When it grows, the old view of it is empty. */
  private get numbers(): Block {
    if (this.view.length === 0) this.view = new Int32Array(this.exports.memory.buffer);
    return this.view;
  }

  /** The list that the loop exports by this name. */
  list(name: string): List {
    return (this.exports[name] as Globals[string]).value;
  }

  /** The numbers at `address`. They are valid until the loop runs again. */
  read(address: number, length: number): Block {
    return this.numbers.subarray(address >>> 2, (address >>> 2) + length);
  }

  /** Empties `list`, and returns its contents, which are valid until the loop runs again. */
  take(list: List): Block {
    const held = this.read(this.numbers[list >>> 2] as number, this.lengthOf(list));
    this.numbers[(list >>> 2) + 1] = 0;
    return held;
  }

  lengthOf(list: List): number {
    return this.numbers[(list >>> 2) + 1] as number;
  }

  append(list: List, numbers: ArrayLike<number>): void {
    const address = this.exports.extend(list, numbers.length);
    this.numbers.set(numbers, address >>> 2);
  }

  /** Replaces the contents of `list` by the concatenation of `parts`. */
  fill(list: List, parts: readonly ArrayLike<number>[]): void {
    this.take(list);
    for (const part of parts) this.append(list, part);
  }

  /** Appends what `list` still lacks of a column. */
  catchUp(list: List, { data, length }: Column): void {
    const known = this.lengthOf(list);
    if (known < length) this.append(list, data.subarray(known, length));
  }
}

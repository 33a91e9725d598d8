/** The program's state machine on this server: its state, its snapshots and its listeners. */
import type { AppliedEntry } from "../host/index.ts";
import type { Entry } from "../kernel/index.ts";
import type { StateMachine } from "../state-machine/state-machine.ts";
import { isObject, isOfPlainData } from "../state-machine/state-parts.ts";
import { type Differences, differencesOf, placeOf } from "../state-machine/type-loss.ts";
import { versionOf } from "../state-machine/version.ts";
import { innerMachines } from "../state-machine/wrapped-initial.ts";
import { explained } from "./errors.ts";
import type { Settings } from "./settings.ts";
import type { AppliedEvent } from "./types.ts";

/** About how many characters an entry takes besides its command. */
const ENTRY_CHARS = 100;
const MIN_LOG_CHARS = 1 << 20;

export class Replica<S, R> {
  state: S;
  index = 0;
  /** Two paths to one object, of which the last snapshot made two. */
  split: string | undefined;
  readonly listeners = new Set<(event: AppliedEvent<R>) => void>();
  readonly #settings: Settings;
  readonly #machine: StateMachine<S, R>;
  /** Whether `withSessions` has put its table around the state. */
  readonly #isWrapped: boolean;
  #lastSnapshot = { index: 0, chars: 0 };
  #charsSince = 0;

  constructor(settings: Settings, machine: StateMachine<S, R>) {
    assertSupported(machine);
    this.#settings = settings;
    this.#machine = machine;
    this.#isWrapped = innerMachines.has(machine.initial as object);
    this.state = machine.initial;
    // Other servers may have the same `initial`, so this one works on a copy.
    this.install(0, this.snapshot());
    // A `restore` that leaves the wrapping of `snapshot` around the state makes each one longer.
    if (this.snapshot().length < this.snapshot().length)
      throw lossOf("one does not undo the other");
  }

  /** Without `isAwaited`, nobody at this server waits for the response. */
  apply({ index, term, payload }: Entry, isAwaited: boolean): AppliedEntry<R | undefined> {
    let response: R | undefined;
    if (payload.kind === "command") {
      const { command } = payload;
      const place = (): string => `\`apply\` failed at entry ${index}`;
      const own = explained(place, () => this.#run(command, index));
      if (isAwaited) response = this.copy(own);
      for (const listener of [...this.listeners])
        listener({ kind: "applied", index, command, result: this.copy(own) });
    }
    this.index = index;
    this.#charsSince += ENTRY_CHARS;
    return { index, term, response };
  }

  #run(command: string, index: number): R {
    const result = this.#machine.apply(this.state, command, index, 0);
    if (result?.state === undefined || this.#ownPart(result.state) === undefined)
      throw new TypeError("it must return { state, response } at once");
    this.state = result.state;
    this.index = index;
    this.#charsSince += command.length;
    return result.response;
  }

  install(index: number, image: string): void {
    this.state = this.#restore(image);
    this.index = index;
    this.#noteSnapshot(image);
    for (const listener of [...this.listeners]) listener({ kind: "gap", index });
  }

  /** Throws if the text would lose data, because the log is about to be dropped for it. */
  snapshot(): string {
    const place = (): string => `the snapshot of entry ${this.index} failed`;
    return explained(place, () => {
      const image = this.#machine.snapshot(this.state);
      if (typeof image !== "string") throw new TypeError("`snapshot` must return a text");
      if (this.#settings.checkSnapshots) this.#check(image);
      this.#noteSnapshot(image);
      return image;
    });
  }

  #check(image: string): void {
    const own = this.#ownPart(this.state);
    const compare = (state: S): Differences => differencesOf(own, this.#ownPart(state));
    let restored = this.#restore(image);
    const { lostType, emptied, split } = compare(restored);
    if (lostType) throw lossOf(lostType);
    if (isObject(own) && typeof this.#ownPart(restored) !== "object") throw lossOf("the state");
    if (emptied.length > 0) {
      // JSON writes each Map as `{}`. For a cache, `restore` ignores what stands there.
      const probed = compare(this.#restore(image.replaceAll("{}", "[[0,0]]")));
      const caches = new Set(probed.emptied.map((it) => it.value));
      const dropped = emptied.find((it) => !caches.has(it.value));
      if (dropped) throw lossOf(`a Map or Set${placeOf(dropped)} is empty now`);
      restored = this.#restore(image);
    }
    this.split = this.#machine.isImmutable ? undefined : split;
    // `restore` may have set outer variables, which fit only the state that it returned last.
    if (!this.split) this.state = restored;
  }

  #ownPart(state: S): unknown {
    return this.#isWrapped ? (state as { machine: unknown }).machine : state;
  }

  #restore(image: string): S {
    const what = (): string => "`restore` failed";
    const state = explained(what, () => this.#machine.restore(image));
    if (state === undefined || state instanceof Promise) throw new TypeError(`${what()}: no state`);
    return state;
  }

  #noteSnapshot(image: string): void {
    this.#lastSnapshot = { index: this.index, chars: image.length };
    this.#charsSince = 0;
  }

  /** The size of the log since the last snapshot, as a multiple of that snapshot's (§5.1.3). */
  get growth(): number {
    return this.#charsSince / Math.max(MIN_LOG_CHARS, this.#lastSnapshot.chars);
  }

  get needsSnapshot(): boolean {
    return this.growth >= 1 || this.index - this.#lastSnapshot.index >= this.#settings.every;
  }

  /** `value` may be a part of a state that the next command changes in place. */
  copy<V>(value: V): V {
    return this.#machine.isImmutable === true || !isObject(value) ? value : copyOf(value);
  }
}

function assertSupported<S, R>(machine: StateMachine<S, R>): void {
  const { initial, apply, snapshot, restore, command, open } = Object(machine);
  if (initial === undefined && open)
    throw new TypeError("machine: one on disk needs quorate/shell");
  if (command === "bytes" || command?.["~standard"])
    throw new TypeError("machine: wrap it in typedMachine or bytesMachine");
  if (initial === undefined || [apply, snapshot, restore].some((it) => typeof it !== "function"))
    throw new TypeError("machine: expected { initial, apply, snapshot, restore }");
  if (versionOf(machine) > 0) throw new TypeError("machine: a `version` needs quorate/shell");
}

function lossOf(what: string): TypeError {
  return new TypeError(`\`snapshot\` and \`restore\` lose data: ${what}`);
}

/** `structuredClone` would refuse functions and strip classes. Here they stay the same objects. */
function copyOf<V>(value: V): V {
  const copies = new Map<object, object>();
  const begin = (part: unknown): unknown => {
    if (!isObject(part)) return part;
    const copy = copies.get(part) ?? shallowCopyOf(part);
    if (copy !== part && !ArrayBuffer.isView(copy)) copies.set(part, copy);
    return copy;
  };
  const root = begin(value);
  for (const [part, copy] of copies) {
    if (copy instanceof Map)
      for (const [key, item] of part as typeof copy) copy.set(begin(key), begin(item));
    else if (copy instanceof Set) for (const item of part as typeof copy) copy.add(begin(item));
    else for (const [name, item] of Object.entries(copy)) Reflect.set(copy, name, begin(item));
  }
  return root as V;
}

/** A Map or a Set comes back empty. */
function shallowCopyOf(part: object): object {
  const prototype = Object.getPrototypeOf(part);
  if (prototype === Map.prototype || prototype === Set.prototype)
    return new prototype.constructor();
  if (Array.isArray(part)) return part.slice();
  if (isOfPlainData(prototype)) return Object.setPrototypeOf({ ...part }, prototype);
  if ([Date, ArrayBuffer, DataView].includes(prototype.constructor)) return structuredClone(part);
  // The `slice` of a Buffer would share its bytes.
  return ArrayBuffer.isView(part) ? Uint8Array.prototype.slice.call(part) : part;
}

/** The program's state machine on this server: its state, its snapshots and its listeners. */
import type { AppliedEntry } from "../host/index.ts";
import type { Entry } from "../kernel/index.ts";
import type { StateMachine } from "../state-machine/state-machine.ts";
import { isObject, isOfPlainData, type Part } from "../state-machine/state-parts.ts";
import { differencesOf, placeOf } from "../state-machine/type-loss.ts";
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
  /** The machine inside `withSessions`, if there is one. */
  readonly #inner: StateMachine<unknown, unknown> | undefined;
  #snapshotIndex = 0;
  #snapshotChars = 0;
  #charsSince = 0;

  constructor(settings: Settings, machine: StateMachine<S, R>) {
    assertSupported(machine);
    this.#settings = settings;
    this.#machine = machine;
    this.#inner = innerMachines.get(machine.initial as object);
    this.state = machine.initial;
    // Other servers may have the same `initial`, so this one works on a copy.
    this.install(0, this.snapshot());
    const { state } = this;
    const image = machine.snapshot(state);
    this.install(0, image);
    // A `restore` that leaves the wrapping of `snapshot` around the state makes each one longer.
    // So may a time in the text, but then one state does not give the same text twice.
    const grows = machine.snapshot(this.state).length > image.length;
    if (settings.checkSnapshots && grows && machine.snapshot(state) === image)
      throw lossOf("one does not undo the other");
  }

  /** Without `isAwaited`, nobody at this server waits for the response. */
  apply({ index, term, payload }: Entry, isAwaited: boolean): AppliedEntry<R | undefined> {
    let response: R | undefined;
    if (payload.kind === "command") {
      const { command } = payload;
      const place = `\`apply\` failed at entry ${index}`;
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
    return explained(`the snapshot of entry ${this.index} failed`, () => {
      const image = this.#machine.snapshot(this.state);
      if (typeof image !== "string") throw new TypeError("`snapshot` must return a text");
      if (this.#settings.checkSnapshots) this.#check(image);
      this.#noteSnapshot(image);
      return image;
    });
  }

  #check(image: string): void {
    const own = this.#ownPart(this.state);
    let restored = this.#restore(image);
    const { lostType, emptied, split } = differencesOf(own, this.#ownPart(restored));
    if (lostType) throw lossOf(lostType);
    if (isObject(own) && typeof this.#ownPart(restored) !== "object") throw lossOf("the state");
    if (emptied.length > 0) {
      assertCaches(this.#inner ?? this.#machine, own, emptied);
      restored = this.#restore(image);
    }
    this.split = this.#machine.isImmutable ? undefined : split;
    // `restore` may have set outer variables, which fit only the state that it returned last.
    if (!this.split) this.state = restored;
  }

  #ownPart(state: S): unknown {
    return this.#inner ? (state as { machine: unknown }).machine : state;
  }

  #restore(image: string): S {
    const state = explained("`restore` failed", () => this.#machine.restore(image));
    if (state === undefined || state instanceof Promise)
      throw new TypeError("`restore` failed: no state");
    return state;
  }

  #noteSnapshot(image: string): void {
    this.#snapshotIndex = this.index;
    this.#snapshotChars = image.length;
    this.#charsSince = 0;
  }

  /** The size of the log since the last snapshot, as a multiple of that snapshot's (§5.1.3). */
  get growth(): number {
    return this.#charsSince / Math.max(MIN_LOG_CHARS, this.#snapshotChars);
  }

  get needsSnapshot(): boolean {
    return this.growth >= 1 || this.index - this.#snapshotIndex >= this.#settings.every;
  }

  /** `value` may be a part of a state that the next command changes in place. */
  copy<V>(value: V): V {
    return this.#machine.isImmutable === true || !isObject(value) ? value : copyOf(value);
  }
}

function assertSupported<S, R>(machine: StateMachine<S, R>): void {
  const { initial, apply, snapshot, restore, command, open, version } = Object(machine);
  if ((initial === undefined && open) || versionOf({ version }) > 0)
    throw new TypeError("machine: one on disk or with a version needs quorate/shell");
  if (command === "bytes" || command?.["~standard"])
    throw new TypeError("machine: wrap it in typedMachine or bytesMachine");
  if (initial === undefined || [apply, snapshot, restore].some((it) => typeof it !== "function"))
    throw new TypeError("machine: expected { initial, apply, snapshot, restore }");
}

/**
 * JSON writes each Map and Set as `{}`. That is harmless only if `restore` ignores what stands
 * there, so this puts an item there. Any other `{}` is real data, and must stay.
 */
function assertCaches(
  machine: StateMachine<unknown, unknown>,
  state: unknown,
  emptied: Part[],
): void {
  for (const { value } of emptied) Reflect.set(value as object, "toJSON", () => [[0, 0]]);
  const image = machine.snapshot(state);
  for (const { value } of emptied) delete (value as { toJSON?: unknown }).toJSON;
  // One that is frozen, or that `snapshot` copies, is found by its name.
  const names = new Set(emptied.map((it) => it.key));
  const probe = image.replace(/"(\w+)": ?{}/g, (field, name) =>
    names.has(name) ? `"${name}":[[0,0]]` : field,
  );
  const probed = differencesOf(state, machine.restore(probe));
  const dropped = emptied.find((it, at) => it.value !== probed.emptied[at]?.value);
  if (dropped && !probed.lostType) throw lossOf(`a Map or Set${placeOf(dropped)} is empty now`);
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
  if (isOfPlainData(prototype)) return { __proto__: prototype, ...part };
  if ([Date, ArrayBuffer, DataView].includes(prototype.constructor)) return structuredClone(part);
  // The `slice` of a Buffer would share its bytes.
  return ArrayBuffer.isView(part) ? Uint8Array.prototype.slice.call(part) : part;
}

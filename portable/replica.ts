/** The program's state machine on this server: its state, its snapshots and its listeners. */

import type { AppliedEntry } from "../host/index.ts";
import type { Entry } from "../kernel/index.ts";
import { adviceOnSnapshots } from "../state-machine/default-snapshot.ts";
import { fieldsToRecord, initialFieldsOf, withNewFields } from "../state-machine/initial-fields.ts";
import { roundTrip } from "../state-machine/round-trip.ts";
import { SnapshotCheck } from "../state-machine/snapshot-check.ts";
import { inForm, storableForm } from "../state-machine/snapshot-form.ts";
import { type Readers, SnapshotTrials } from "../state-machine/snapshot-trials.ts";
import type { StateMachine } from "../state-machine/state-machine.ts";
import { isObject, isOfPlainData } from "../state-machine/state-parts.ts";
import { versionOf } from "../state-machine/version.ts";
import { convertedFrom } from "../state-machine/wrapped-initial.ts";
import { explained, KEEPS_LOG, messageOf } from "./errors.ts";
import type { Settings } from "./settings.ts";
import type { AppliedEvent } from "./types.ts";

/** About how many characters an entry takes besides its command. */
const ENTRY_CHARS = 100;
const MIN_LOG_CHARS = 1 << 20;

/** A snapshot, as a store and a letter have it. */
export interface Image {
  /** The machine's text. */
  readonly image: string;
  /** The names of `initial-fields.ts`. Release 0.10.0 neither reads nor writes them. */
  readonly fields?: readonly string[] | undefined;
}

export class Replica<S, R> {
  state: S;
  /** The top-level fields that came from the `initial` of this release or another. */
  fields: readonly string[];
  index = 0;
  readonly listeners = new Set<(event: AppliedEvent<R>) => void>();
  readonly #settings: Settings;
  readonly #machine: StateMachine<S, R>;
  /** Undefined with `checkSnapshots: false`. */
  readonly #trials: SnapshotTrials<S> | undefined;
  /** The alarm for a snapshot or a trial that has failed. The next good one ends it. */
  #failure: string | undefined;
  /** The index of the last snapshot, or of the last attempt at one. */
  #snapshotIndex = 0;
  #snapshotChars = 0;
  /** The size of the log after `#snapshotIndex`. */
  #charsSince = 0;
  /** The size of the log up to `#snapshotIndex`, which stays because snapshots have failed. */
  #charsKept = 0;

  constructor(settings: Settings, machine: StateMachine<S, R>) {
    assertSupported(machine);
    this.#settings = settings;
    this.#machine = machine;
    this.#trials = trialsOf(settings, machine);
    this.state = machine.initial;
    this.fields = initialFieldsOf(machine);
  }

  /** Begins with a copy of the initial state, because other servers may have the same `initial`. */
  begin(): void {
    const image = explained("the snapshot of entry 0 failed", () => this.#firstSnapshot());
    this.install(0, { image });
    this.#trials?.check.compare(this.#machine.initial, this.state);
  }

  /** What the check of snapshots has found. */
  get alarms(): readonly string[] {
    if (this.#failure !== undefined) return [this.#failure];
    return this.#trials?.check.doubts.map(({ text }) => `this server ${text}`) ?? [];
  }

  /**
   * Applies an entry, and tells the listeners if it is a command. If `isAwaited` is false, no
   * request waits at this server, so the response is not returned, which saves a copy.
   */
  apply({ index, term, payload }: Entry, isAwaited: boolean): AppliedEntry<R | undefined> {
    let response: R | undefined;
    if (payload.kind === "command") {
      const { command } = payload;
      const own = explained(this.#placeOf(index), () => this.#run(command, index));
      if (isAwaited) response = this.copy(own);
      for (const listener of [...this.listeners])
        listener({ kind: "applied", index, command, result: this.copy(own) });
    }
    this.index = index;
    this.#charsSince += ENTRY_CHARS;
    return { index, term, response };
  }

  /**
   * The start of the error message for a failed `apply`. It mentions a lossy snapshot if the check
   * suspects one: a `restore` that has turned a Map into a plain object is a likely cause.
   */
  #placeOf(index: number): string {
    const doubt = this.#trials?.check.doubts.find(({ kind }) => kind === "lossy-snapshot");
    return `\`apply\` failed at entry ${index}${doubt ? ` (this server ${doubt.text})` : ""}`;
  }

  #run(command: string, index: number): R {
    const result = this.#machine.apply(this.state, command, index, 0);
    if (result?.state === undefined)
      throw new TypeError("it must return { state, response } at once");
    this.state = result.state;
    this.index = index;
    this.#charsSince += command.length;
    return result.response;
  }

  install(index: number, { image, fields }: Image): void {
    this.state = withNewFields(this.#machine, this.#restore(image), fields);
    this.fields = fieldsToRecord(this.#machine, this.state, fields);
    this.index = index;
    this.#noteSnapshot(image);
    this.#trials?.check.restored(image.length);
    for (const listener of [...this.listeners]) listener({ kind: "gap", index });
  }

  /**
   * A snapshot, if one is due and succeeds. A failure only raises an alarm: all servers
   * have the same state, so a stop would end the whole cluster, and the log still has all the data.
   */
  dueSnapshot(cluster: Readers): Image | undefined {
    if (!this.needsSnapshot) return undefined;
    try {
      const image = inForm(storableForm(cluster.hasOlderMember), () => this.#snapshot());
      this.#failure = undefined;
      this.#noteSnapshot(image);
      return { image, fields: fieldsToRecord(this.#machine, this.state, this.fields) };
    } catch (error) {
      this.#failure = `${KEEPS_LOG}: ${messageOf(error)}`;
      this.#snapshotIndex = this.index;
      this.#charsKept += this.#charsSince;
      this.#charsSince = 0;
      return undefined;
    }
  }

  /** Throws if the text would lose data, because the log is about to be dropped for it. */
  #snapshot(): string {
    const image = this.#machine.snapshot(this.state);
    if (typeof image !== "string") throw new TypeError("`snapshot` must return a text");
    for (const _ of this.#trials?.check.parts(this.state, [image]) ?? []);
    return image;
  }

  /** No log is dropped for this one. So the check is overruled if `restore` brings all back. */
  #firstSnapshot(): string {
    try {
      return this.#snapshot();
    } catch (refusal) {
      try {
        const image = this.#machine.snapshot(this.state);
        roundTrip(this.#machine, this.state, image);
        return image;
      } catch {
        throw refusal;
      }
    }
  }

  /** Tells early, through `alarms`, what a snapshot of the present state would lose. */
  trySnapshot(cluster: Readers): void {
    const thrown = this.#trials?.run(this.index, this.state, this.#settings.runtime.now(), cluster);
    if (thrown === null) this.#failure = undefined;
    // The first text stays, or a message that varies would be a new alarm after each command.
    else if (thrown) this.#failure ??= `${KEEPS_LOG}: ${messageOf(thrown.error)}`;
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
    this.#charsKept = 0;
  }

  /** The size of the log since the last snapshot, as a multiple of that snapshot's (§5.1.3). */
  get growth(): number {
    return this.#charsSince / Math.max(MIN_LOG_CHARS, this.#snapshotChars);
  }

  get needsSnapshot(): boolean {
    // A failed attempt may walk the whole state. So attempts become rarer as the kept log grows.
    const hasGrown = this.growth >= 1 && this.#charsSince >= this.#charsKept / 4;
    return hasGrown || this.index - this.#snapshotIndex >= this.#settings.every;
  }

  /**
   * A copy of `value` for the program, unless the machine is immutable. `value` may be a part of
   * the state, which the next command could change in place.
   */
  copy<V>(value: V): V {
    if (this.#machine.isImmutable === true || !isObject(value)) return value;
    try {
      return copyOf(value);
    } catch {
      // A getter has thrown, or a proxy is revoked. The command has happened all the same.
      return value;
    }
  }
}

function assertSupported<S, R>(machine: StateMachine<S, R>): void {
  const { initial, apply, snapshot, restore, command, open, version } = Object(machine);
  if ((initial === undefined && open) || versionOf({ version }) > 0)
    throw new TypeError("machine: one on disk or with a version needs quorate/shell");
  if (command === "bytes" || command?.["~standard"])
    throw new TypeError("machine: wrap it in typedMachine or bytesMachine");
  if (initial === undefined || typeof apply !== "function")
    throw new TypeError("machine: expected { initial, apply }");
  if (typeof snapshot === "function" && typeof restore === "function") return;
  const advice = adviceOnSnapshots(convertedFrom.get(machine) ?? machine);
  throw new TypeError(`machine: expected \`snapshot\` and \`restore\`. ${advice}`);
}

function trialsOf<S, R>(
  { checkSnapshots, runtime }: Settings,
  machine: StateMachine<S, R>,
): SnapshotTrials<S> | undefined {
  if (checkSnapshots === false) return undefined;
  return new SnapshotTrials(new SnapshotCheck(machine, checkSnapshots), {
    partsOf: (state) => [machine.snapshot(state)],
    stopwatch() {
      const began = runtime.now();
      return () => runtime.now() - began;
    },
  });
}

/**
 * A deep copy that shares functions and instances of the program's classes with the original.
 * `structuredClone` would refuse the functions, and strip the instances of their classes.
 */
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

/** Copies one level of `part`. A Map or a Set comes back empty, and `copyOf` fills it. */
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

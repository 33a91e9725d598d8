/** The program's state machine on this server: its state, its snapshots and its listeners. */

import type { AppliedEntry } from "../host/index.ts";
import type { Entry } from "../kernel/index.ts";
import { copyOfData } from "../state-machine/data-copy.ts";
import { adviceOnSnapshots } from "../state-machine/default-snapshot.ts";
import { ENTRY_CHARS, HeapRoom, type Held } from "../state-machine/heap-room.ts";
import { fieldsToRecord, initialFieldsOf, withNewFields } from "../state-machine/initial-fields.ts";
import { roundTrip } from "../state-machine/round-trip.ts";
import type { Remedies } from "../state-machine/seals/advice.ts";
import { finished } from "../state-machine/seals/fingerprint.ts";
import type { SealRecord } from "../state-machine/seals/record.ts";
import type { Sealer } from "../state-machine/seals/sealer.ts";
import { Seals } from "../state-machine/seals/seals.ts";
import { SnapshotCheck } from "../state-machine/snapshot-check.ts";
import { inForm, storableForm } from "../state-machine/snapshot-form.ts";
import { endOfCharacter } from "../state-machine/snapshot-parts.ts";
import { type Readers, SnapshotTrials } from "../state-machine/snapshot-trials.ts";
import type { StateMachine } from "../state-machine/state-machine.ts";
import { versionOf } from "../state-machine/version.ts";
import { convertedFrom } from "../state-machine/wrapped-initial.ts";
import { explained, KEEPS_LOG, messageOf, WRONG_STATE } from "./errors.ts";
import type { Settings } from "./settings.ts";
import type { AppliedEvent } from "./types.ts";

const MIN_LOG_CHARS = 1 << 20;
/** A record is one string, and has the snapshot as JSON and the first entries after it. */
const MAX_IMAGE_CHARS = 2 ** 29 - 2 ** 26;
/** JSON may write a character as six. */
const LONGEST_ESCAPE = 6;

/** The length of `text` as JSON. In parts, because the whole may be too long for a string. */
function jsonChars(text: string): number {
  let chars = 2;
  for (let start = 0, end = 0; start < text.length; start = end) {
    end = endOfCharacter(text, start + (1 << 20));
    chars += JSON.stringify(text.slice(start, end)).length - 2;
  }
  return chars;
}

const REMEDIES: Remedies = {
  change: "give the change a new command",
  save: "wait a few seconds for the leader's snapshot",
  replace: "start it on an empty store under a new name, and swap the names with `changeMembers`",
};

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
  /** Undefined with `digest: false`. */
  seals: Seals<S> | undefined;
  readonly room: HeapRoom;
  readonly listeners = new Set<(event: AppliedEvent<R>) => void>();
  readonly #settings: Settings;
  readonly #machine: StateMachine<S, R>;
  /** Undefined with `checkSnapshots: false`. */
  readonly #trials: SnapshotTrials<S> | undefined;
  #initialImage: Image | undefined;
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
    this.room = new HeapRoom(settings.room, settings.hasSessions);
    this.#trials = trialsOf(settings, machine);
    this.state = machine.initial;
    this.fields = initialFieldsOf(machine);
  }

  /** Begins with a copy of the initial state, because other servers may have the same `initial`. */
  begin(): void {
    const image = explained("the snapshot of entry 0 failed", () => this.#firstSnapshot());
    this.#initialImage = { image };
    this.install(0, this.#initialImage);
    this.#trials?.check.compare(this.#machine.initial, this.state);
  }

  /** Returns the record to store. */
  startSeals(sealer: Sealer<S>, record: SealRecord): SealRecord {
    const { id, runtime, electionTimeout } = this.#settings;
    const now = (): number => runtime.now();
    const host = { id, electionTimeout, remedies: REMEDIES, now, stopwatch: now };
    this.seals = new Seals({ ...host, sealer, record, index: this.index });
    return record;
  }

  /** Why it must answer nobody. */
  get refusal(): string | undefined {
    const refusal = this.seals?.refusal;
    return refusal && `its state machine has diverged: ${refusal}`;
  }

  /** What the seals and the check of snapshots have found. */
  get alarms(): readonly string[] {
    const { seals } = this;
    const alarms = seals?.alarms.map((it) => `${WRONG_STATE}: ${it}`) ?? [];
    if (seals?.refusal) alarms.push(`${WRONG_STATE}: ${seals.refusal}`);
    if (this.#failure !== undefined) return [...alarms, this.#failure];
    for (const { text } of this.#trials?.check.doubts ?? []) alarms.push(`this server ${text}`);
    return alarms;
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
      this.seals?.applied({ index, term }, own);
      if (isAwaited) response = this.copy(own);
      for (const listener of this.seals?.refusal ? [] : [...this.listeners])
        listener({ kind: "applied", index, command, result: this.copy(own) });
    } else this.seals?.passed(index);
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
    this.seals?.installed(index);
    this.#noteSnapshot(image);
    this.#trials?.check.restored(image.length);
    this.announceGap();
  }

  /** Tells the listeners to look at the state again. */
  announceGap(): void {
    for (const listener of [...this.listeners]) listener({ kind: "gap", index: this.index });
  }

  /** Makes the state anew from the snapshot of entry `base`, because its seal is wrong. */
  rebuild(base: number, stored: Image | undefined, entries: readonly Entry[]): void {
    const seals = this.seals as Seals<S>;
    const check = seals.rebuild as NonNullable<typeof seals.rebuild>;
    const { image, fields } = stored ?? (this.#initialImage as Image);
    let state = withNewFields(this.#machine, this.#restore(image), fields);
    if (base === check.seal.at) finished(check.compare({ state, fields: this.fields }));
    for (const { index, payload } of entries) {
      if (payload.kind === "command") {
        const apply = () => this.#machine.apply(state, payload.command, index, 0);
        const result = explained(this.#placeOf(index), apply);
        state = result.state;
        check.responses.add(index, result.response);
      }
      if (index === check.seal.at) finished(check.compare({ state, fields: this.fields }));
    }
    if (!seals.rebuilt()) return;
    this.state = state;
    if (!seals.refusal) this.announceGap();
  }

  /**
   * A snapshot, if one is due and succeeds. A failure only raises an alarm: all servers
   * have the same state, so a stop would end the whole cluster, and the log still has all the data.
   */
  dueSnapshot(cluster: Readers): Image | undefined {
    const { seals } = this;
    const isDue = seals?.needsSnapshot || (this.needsSnapshot && !seals?.refusal);
    if (!isDue || seals?.prepare(this, "snapshot", () => true) === false) return undefined;
    if (seals) seals.needsSnapshot = false;
    if (this.index === this.#snapshotIndex) return undefined;
    this.room.attempted(this.#settings.runtime.now());
    try {
      const image = inForm(storableForm(cluster.hasOlderMember), () => this.#snapshot());
      this.#failure = undefined;
      this.room.measured(image.length, this.held);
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
    const mayBeTooLong = LONGEST_ESCAPE * image.length > MAX_IMAGE_CHARS;
    if (mayBeTooLong && jsonChars(image) > MAX_IMAGE_CHARS)
      throw new RangeError(`as a JSON string, it has more than ${MAX_IMAGE_CHARS} characters`);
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
    const hasMany = this.index - this.#snapshotIndex >= this.#settings.every;
    return hasGrown || hasMany || this.isShortOfRoom;
  }

  get held(): Held {
    return {
      snapshot: this.#snapshotChars,
      since: this.#charsSince + this.#charsKept,
      isFailing: this.#charsKept > 0,
      index: this.#snapshotIndex,
      entries: this.index - this.#snapshotIndex,
    };
  }

  get isShortOfRoom(): boolean {
    // A large `initial` is not put down to commands, because `begin` has measured it.
    const hasOutgrownTrials = this.#trials?.check.isSmall === false;
    return this.room.needsSnapshot(this.held, this.#settings.runtime.now(), hasOutgrownTrials);
  }

  /**
   * A copy of `value` for the program, unless the machine is immutable. `value` may be a part of
   * the state, which the next command could change in place.
   */
  copy<V>(value: V): V {
    return this.#machine.isImmutable === true ? value : copyOfData(value);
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

/**
 * Looks for data that a snapshot loses, before the server drops its log for that snapshot. The
 * usual cause is `JSON.stringify`, which writes every Map and Set as `{}`.
 *
 * By default the check never calls `restore`, because `restore` may replace things that the running
 * machine uses, such as an index in a module's variable. The check only compares the state with the
 * snapshot's text. So it knows what a restart would get only if `restore` is `JSON.parse`. It
 * refuses a snapshot when the loss is certain, or if a filled Map or Set is written as `{}`.
 * Otherwise it reports its doubt.
 */
import { UNTIL_UPGRADED } from "./json-copies.ts";
import { defaultSnapshot, jsonSnapshot, restoreJson } from "./json-snapshot.ts";
import { ADVICE, isOtherShape, OTHER_SHAPE, roundTrip } from "./round-trip.ts";
import { snapshotForm } from "./snapshot-form.ts";
import { snapshotParts } from "./snapshot-parts.ts";
import type { StateMachine } from "./state-machine.ts";
import { isObject, type Part, type Survey, surveyOf } from "./state-parts.ts";
import { differencesOf, nameOf, splitText } from "./type-loss.ts";
import { silenceIfPromise } from "./unhandled-rejection.ts";
import { convertedFrom, innerMachines } from "./wrapped-initial.ts";

/** The values of the option `checkSnapshots`. */
export type CheckSnapshots = boolean | "round-trip";

/** A possible loss. The check reports at most one of each kind. */
export interface Doubt {
  readonly kind: "lossy-snapshot" | "shared-object";
  readonly text: string;
}

type Machine = StateMachine<unknown, unknown>;

/** The check looks at about this many values of a state, so that it does not block for long. */
const MAX_VALUES = 20_000;
/** The check parses a snapshot longer than this only if it expects to find a loss there. */
const MAX_CHARS = 1 << 22;
/** A trial is cheap while the snapshot has at most so many characters. */
const SMALL_CHARS = 1 << 18;
/** Node cannot list more keys of one object without a long pause. */
const MAX_FIELDS = 100_000;

const KEEP_IDENTITY =
  "Use `defaultSnapshot` and `defaultRestore`, which keep it. " +
  "If `apply` changes nothing in place, declare `isImmutable`";

/** The whole source of a function such as `(text) => JSON.parse(text)`, without its spaces. */
const ONLY_PARSES = /^\w*\(?(\w+)\)?(?:=>)?(?:\{return)?JSON\.parse\(\1\);?\}?$/;
/** What `String` makes of an object, or of a list of objects. */
const ONLY_OBJECT_TAGS = /^\[object \w+\](?:$|,\[object \w+\])/;

/** Throws TypeError at a misspelt value, which would otherwise turn on the default check. */
export function assertCheckSnapshots(value: unknown): void {
  if (typeof value === "string" && value !== "round-trip")
    throw new TypeError(`checkSnapshots: expected true, false or "round-trip", got "${value}"`);
}

/** The check for one machine. Its methods throw TypeError if a snapshot must not be stored. */
export class SnapshotCheck<S> {
  /** The possible losses that it has found so far. */
  doubts: Doubt[] = [];
  readonly isRoundTrip: boolean;
  /** Whether the last round trip failed. A trial never calls `restore`, so it cannot clear this. */
  hasFailedRoundTrip = false;
  /**
   * Whether a round trip accepts a Date that `JSON.parse` leaves a text. The check still doubts it,
   * as it does without a round trip.
   */
  allowsTextDates = false;
  /** Whether the state was small enough for cheap trials when the check last saw it. */
  isSmall = true;
  readonly #machine: Machine;
  /** The machine inside `withSessions`. The table of sessions around it needs no check. */
  readonly #inner: Machine | undefined;
  readonly #restoreOnlyParses: boolean;
  readonly #onDoubt: (doubt: Doubt) => void;
  /**
   * Whether the check has refused a snapshot or a trial, and has not seen a whole state pass since.
   * It then looks at the whole state, or a loss could pass just because the state has grown.
   */
  #hasRefused = false;
  /** Whether a look at the state would cause the pause that `snapshotParts` exists to avoid. */
  #isTooWide = false;
  /** Whether a text of more than `MAX_CHARS` has passed the check. */
  #hasPassedLong = false;

  constructor(
    machine: StateMachine<S, unknown>,
    mode: Exclude<CheckSnapshots, false> = true,
    onDoubt: (doubt: Doubt) => void = () => {},
  ) {
    this.#machine = machine as Machine;
    this.#inner = innerMachines.get(machine.initial as object);
    this.#restoreOnlyParses = restoreOnlyParses(this.#own);
    this.isRoundTrip = mode === "round-trip";
    this.#onDoubt = onDoubt;
  }

  /** The machine that the program wrote. */
  get #own(): Machine {
    return this.#inner ?? this.#machine;
  }

  /**
   * Passes on the `parts` of a snapshot of `state` that is going to be stored. A refusal can come
   * after the last part, and the caller must then discard what it has written.
   */
  *parts(state: S, parts: Iterable<string>): Generator<string> {
    if (this.isRoundTrip) {
      const text = joined(parts, Number.POSITIVE_INFINITY) as string;
      this.#inspect(this.#survey(state), text);
      this.#roundTrip(state, text);
      return yield text;
    }
    if (this.#isDefault && snapshotForm() !== "copies") {
      this.#endDoubtOfSharing();
      return yield* parts;
    }
    if (this.#isTooWide && !this.#hasRefused) return yield* parts;
    const survey = this.#hasRefused ? surveyOf(this.#ownPart(state)) : this.#survey(state);
    const limit = this.#charsToRead(survey);
    let text: string | null = "";
    for (const part of parts) {
      if (text !== null) text = text.length + textIn(part).length > limit ? null : text + part;
      yield part;
    }
    this.#inspect(survey, text);
    this.#hasPassedLong ||= text !== null && text.length > MAX_CHARS;
    const isInParts = this.#own.snapshotParts !== undefined || this.#isDefault;
    this.#isTooWide = isInParts && survey.mostFields > MAX_FIELDS;
  }

  /**
   * Checks a snapshot that nobody will store, and never calls `restore`. Returns its text, or null
   * if that is too long to be kept.
   */
  tryOut(state: S, partsOf: (state: S) => Iterable<string>): string | null {
    const survey = this.#survey(state);
    this.isSmall = survey.isWhole;
    const text = joined(partsOf(state), SMALL_CHARS);
    this.isSmall &&= text !== null && text.length <= SMALL_CHARS;
    this.#inspect(survey, text);
    return text;
  }

  /** The machine's state now comes from a snapshot of so many characters. */
  restored(chars: number): void {
    this.isSmall = chars <= SMALL_CHARS;
  }

  /** Compares `state` with what `restore` has made of it, for a caller that needed that result. */
  compare(state: S, restored: S): void {
    const { lostType, split } = differencesOf(this.#survey(state), this.#ownPart(restored));
    if (lostType !== undefined) this.#doubtTypes(lostType);
    if (split !== undefined) this.#doubtSharing(split);
  }

  /** The default snapshot no longer has to write copies. */
  #endDoubtOfSharing(): void {
    this.doubts = this.doubts.filter(({ kind }) => kind !== "shared-object");
  }

  /** The default throws at all that it cannot keep, unless it has to write copies. */
  get #isDefault(): boolean {
    const { snapshot, restore } = this.#own;
    if (snapshot === jsonSnapshot) return restore === restoreJson;
    return snapshot === defaultSnapshot && !this.#restoreOnlyParses;
  }

  #survey(state: S): Survey {
    return surveyOf(this.#ownPart(state), MAX_VALUES);
  }

  #ownPart(state: S): unknown {
    return this.#inner ? (state as { readonly machine: unknown }).machine : state;
  }

  /**
   * The part of the snapshot that the program's own machine wrote. Undefined if it cannot be found,
   * because a wrapper around `withSessions` writes a text of its own.
   */
  #ownText(text: string): string | undefined {
    const own = this.#inner ? Object(parsed(text)).machine : text;
    return typeof own === "string" ? own : undefined;
  }

  /** The longest snapshot of this state that is worth keeping in memory and parsing. */
  #charsToRead({ hasFilledCollection, hasTypeBeyondJson, shared }: Survey): number {
    if (this.#isDefault) return 0;
    if (!this.#restoreOnlyParses) {
      if (!hasFilledCollection) return SMALL_CHARS;
      // Neither growth nor a restart may let a refused snapshot pass.
      const isInOnePiece = this.#own.snapshotParts === undefined;
      const readsAll = this.#hasRefused || (isInOnePiece && !this.#hasPassedLong);
      return readsAll ? Number.POSITIVE_INFINITY : MAX_CHARS;
    }
    const expectsLoss =
      hasFilledCollection ||
      (hasTypeBeyondJson && !this.#hasDoubt("lossy-snapshot")) ||
      (shared !== undefined && this.#mindsSharing);
    return expectsLoss ? Number.POSITIVE_INFINITY : SMALL_CHARS;
  }

  /** Throws at a certain loss. `whole` is the snapshot's text, or null if that was too long. */
  #inspect(survey: Survey, whole: string | null): void {
    const hadRefused = this.#hasRefused;
    this.#hasRefused = true;
    this.#lookForLoss(survey, whole);
    this.#hasRefused = hadRefused && !survey.isWhole;
  }

  #lookForLoss(survey: Survey, whole: string | null): void {
    if (this.#isDefault) {
      if (snapshotForm() !== "copies") this.#endDoubtOfSharing();
      else if (survey.shared) this.#doubtSharing(splitText(...survey.shared));
      return;
    }
    const text = whole === null ? undefined : this.#ownText(whole);
    if (text === undefined) return;
    if (isObject(survey.state) && ONLY_OBJECT_TAGS.test(text))
      throw new TypeError(`\`snapshot\` writes the state as ${text.slice(0, 40)}. ${ADVICE}`);
    if (this.#restoreOnlyParses) {
      const parse = ownRestoreOf(this.#own) === restoreJson ? restoreJson : JSON.parse;
      return this.#inspectRestored(survey, parsed(text, parse));
    }
    if (!survey.hasFilledCollection || !text.includes("{}")) return;
    const dropped = droppedIn(survey, parsed(text));
    if (dropped === undefined) return;
    const ifCache = "If it is a cache that `restore` rebuilds, leave it out of the text";
    throw new TypeError(`${writtenEmpty(dropped)}. ${ADVICE}. ${ifCache}`);
  }

  /** `restored` is exactly what `restore` would return; undefined if `restore` would throw. */
  #inspectRestored(survey: Survey, restored: unknown): void {
    if (restored === undefined || isOtherShape(survey, restored)) {
      if (isBuiltInParser(ownRestoreOf(this.#own))) throw new TypeError(OTHER_SHAPE);
      // In the program's own function, `JSON` may be the name of a library with another format.
      return this.#doubt("lossy-snapshot", `may be unable to restart: ${OTHER_SHAPE}`);
    }
    const { dropped, lostType, split } = differencesOf(survey, restored);
    if (dropped) throw new TypeError(`${writtenEmpty(dropped)}. ${ADVICE}`);
    // The text still has the data of a Date or a class, and a program may need no more than that.
    if (lostType !== undefined) this.#doubtTypes(lostType);
    if (split !== undefined) this.#doubtSharing(split);
  }

  #roundTrip(state: S, whole: string): void {
    const text = this.#ownText(whole);
    const allowsTextDates = this.allowsTextDates && this.#restoreOnlyParses;
    this.hasFailedRoundTrip = true;
    const split =
      text === undefined
        ? roundTrip(this.#machine, state, whole)
        : roundTrip(this.#own, this.#ownPart(state), text, allowsTextDates);
    this.hasFailedRoundTrip = false;
    if (split !== undefined) this.#doubtSharing(split);
  }

  #doubtTypes(lostType: string): void {
    const what = `in a restored snapshot, ${lostType}`;
    this.#doubt("lossy-snapshot", `may lose data at a restart: ${what}. ${ADVICE}`);
  }

  get #mindsSharing(): boolean {
    return this.#own.isImmutable !== true && !this.#hasDoubt("shared-object");
  }

  #doubtSharing(split: string): void {
    if (!this.#mindsSharing) return;
    const what = `may lose changes after a restart: ${split}, and a snapshot makes two of it`;
    const text = `${what}. ${this.#isDefault ? UNTIL_UPGRADED : KEEP_IDENTITY}`;
    this.#doubt("shared-object", text);
  }

  #hasDoubt(kind: Doubt["kind"]): boolean {
    return this.doubts.some((it) => it.kind === kind);
  }

  #doubt(kind: Doubt["kind"], text: string): void {
    if (this.#hasDoubt(kind)) return;
    this.doubts.push({ kind, text });
    this.#onDoubt({ kind, text });
  }
}

/** Whether the default check neither refuses a snapshot of `state` nor doubts it. */
export function seemsLossless<S>(machine: StateMachine<S, unknown>, state: S): boolean {
  const check = new SnapshotCheck(machine);
  try {
    for (const _ of check.parts(state, snapshotParts(machine, state)));
  } catch {
    return false;
  }
  return check.doubts.every(({ kind }) => kind !== "lossy-snapshot");
}

/** `restore` as the program wrote it, before a wrapper of quorate has bound it. */
function ownRestoreOf(machine: Machine): unknown {
  return ((convertedFrom.get(machine) ?? machine) as Machine).restore;
}

function isBuiltInParser(restore: unknown): boolean {
  return restore === restoreJson || restore === JSON.parse;
}

function restoreOnlyParses(machine: Machine): boolean {
  const restore = ownRestoreOf(machine);
  if (machine.snapshot === defaultSnapshot && restore === restoreJson) return false;
  return isBuiltInParser(restore) || ONLY_PARSES.test(String(restore).replace(/\s/g, ""));
}

/** A Map or a Set with entries, in whose place the `written` JSON has `{}`. */
function droppedIn(survey: Survey, written: unknown): Part | undefined {
  const { dropped } = differencesOf(survey, written);
  if (dropped !== undefined || !isObject(written) || !isOtherShape(survey, written)) return dropped;
  // The snapshot has wrapped the state, as in `{ version: 2, state }`.
  for (const wrapped of Object.values(written)) {
    const { dropped } = differencesOf(survey, wrapped);
    if (dropped !== undefined) return dropped;
  }
  return undefined;
}

function writtenEmpty(part: Part): string {
  return `\`snapshot\` writes ${nameOf(part)} as {}, although it has entries`;
}

/** Undefined if `parse` refuses `text`. */
function parsed(text: string, parse: (text: string) => unknown = JSON.parse): unknown {
  try {
    return parse(text);
  } catch {
    return undefined;
  }
}

/** Joins `parts`. Returns null if more parts follow after `limit` characters. */
function joined(parts: Iterable<string>, limit: number): string | null {
  let text = "";
  let left = limit;
  for (const part of parts) {
    if (left < 0) return null;
    text += textIn(part);
    // Empty parts count too, or an endless series of them would hang the server.
    left -= Math.max(1, part.length);
  }
  return text;
}

function textIn(part: unknown): string {
  if (typeof part === "string") return part;
  silenceIfPromise(part);
  throw new TypeError(`expected a text, got ${typeof part}`);
}

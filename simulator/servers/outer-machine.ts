/**
 * The machine that simulated servers replicate. It wraps the machine under test, so that any such
 * machine runs in each form that a server takes: immutable, changed in place, and in SQLite.
 */

import type { DatabaseSync } from "node:sqlite";
import { deserialize, serialize } from "node:v8";
import type { LogIndex } from "../../kernel/index.ts";
import { unlessThrows } from "../../shell/base/error-message.ts";
import type { EmbeddedServer } from "../../shell/index.ts";
import type {
  Applied,
  SessionResponse,
  Sessions,
  StateMachine,
} from "../../state-machine/index.ts";
import { inForm } from "../../state-machine/snapshot-form.ts";
import type { RangeDigest } from "../../state-machine/stored-machine.ts";
import { textOf as dataText } from "../../state-machine/text-of.ts";
import { versionOf } from "../../state-machine/version.ts";
import type { Machine } from "../machine-checker.ts";
import { currentProcess } from "../world/process.ts";
import { sandbox } from "../world/sandbox.ts";
import { type Call, callOf } from "./envelope.ts";
import type { Program } from "./settings.ts";

export type Inner = Sessions<unknown>;
export type InnerStep = Applied<Inner, SessionResponse<string>>;

export interface OuterState {
  inner: Inner;
  /** The last command that has succeeded, except the kind `mended`. */
  last: LogIndex;
  /** The commands of that kind that have succeeded. */
  mended: readonly LogIndex[];
  /** How many changes were followed by a throw, and have stayed. */
  scratches: number;
  /** What `afterRestore` was given. */
  floor: number;
  /** It is 0 unless a fault has set it. */
  skew: number;
}

export interface Response {
  readonly index: LogIndex;
  /** The seal of an own snapshot differs only together with a response. */
  readonly skew: number;
  readonly mended: readonly LogIndex[];
  readonly inner: SessionResponse<string> | null;
  /** The response of the machine under test, of which `inner` has the text. */
  readonly original: unknown;
}

export interface Attempt {
  readonly index: LogIndex;
  readonly call: Call;
  readonly version: number;
  readonly before: OuterState;
  /** What the machine under test has made of a call of the kind `user`, unless it threw. */
  readonly step: InnerStep | null;
}

export interface MachineFaults {
  givesNoSnapshot: boolean;
  /** Gives the `skew` that a command leaves, if the state has none. */
  skews: (() => number) | null;
  /** For so many milliseconds each command blocks the event loop. */
  applyMs: number;
}

export interface Release {
  readonly program: Program;
  readonly inner: Machine<unknown>;
  readonly originalOf: (response: SessionResponse<string>) => unknown;
  readonly isEarlier: boolean;
  /** The machine under test has two releases, which may write one state in two ways. */
  readonly hasTwoMachines: boolean;
  readonly version: number;
  /** Stands for the text of its `apply`. */
  readonly source: string;
  /** Whether it throws at the command of the kind `mended` in this entry. */
  readonly throwsAt: (index: LogIndex) => boolean;
  readonly faults: MachineFaults;
  readonly onAttempt: (attempt: Attempt) => void;
  readonly onCapture: () => void;
}

export type OuterMachine = StateMachine<OuterState, Response>;
export type Server = EmbeddedServer<OuterState, Response>;

export const NO_SNAPSHOT = "no snapshot now";
const SLOW_MS = 30;

function applyInner(release: Release, attempt: Attempt): InnerStep | null {
  const { index, call, before } = attempt;
  const version = Math.min(attempt.version, versionOf(release.inner));
  let step: InnerStep | null = null;
  try {
    if (call.kind === "user") step = release.inner.apply(before.inner, call.text, index, version);
    return step;
  } finally {
    release.onAttempt({ ...attempt, step });
  }
}

/** Changes `state` in place. */
function change(
  release: Release,
  state: OuterState,
  { command, index, version }: { command: string; index: LogIndex; version: number },
): Response {
  const call = callOf(command) ?? { number: -1, kind: "bad", text: command };
  const step = applyInner(release, { index, call, version, before: state, step: null });
  if (call.kind === "slow") currentProcess().spend(SLOW_MS);
  if (release.faults.applyMs > 0) currentProcess().spend(release.faults.applyMs);
  if (call.kind === "overflow") throw new RangeError("Maximum call stack size exceeded");
  if (call.kind === "mended" && release.throwsAt(index))
    throw new Error("a bug of the earlier release");
  if (call.kind === "throw") {
    state.scratches++;
    throw new Error("a bug after a change");
  }
  if (call.kind === "mended") state.mended = [...state.mended, index];
  else state.last = index;
  if (step !== null) state.inner = step.state;
  state.skew ||= release.faults.skews?.() ?? 0;
  return {
    index,
    skew: state.skew,
    mended: state.mended,
    inner: step?.response ?? null,
    original: originalIn(release, step),
  };
}

/** Undefined for one that a leader could not send to a follower as it is, such as a function. */
function originalIn({ program, originalOf }: Release, step: InnerStep | null): unknown {
  if (step === null || program.form !== "in-place") return undefined;
  const original = originalOf(step.response);
  const sent = unlessThrows(() => dataText(deserialize(serialize(original))));
  return sent === dataText(original) ? original : undefined;
}

/** All but the state of the machine under test. */
export function ownText({ inner: _, ...own }: OuterState): string {
  return JSON.stringify(own);
}

function textOf({ inner }: Release, state: OuterState): string {
  // The server chooses the form in its own copy of that module, which the machine does not use.
  const text = inForm(sandbox().shell.snapshotForm(), () => inner.snapshot(state.inner));
  return `${ownText(state)}\n${text}`;
}

function stateOf({ inner }: Release, text: string): OuterState {
  const end = text.indexOf("\n");
  return { ...JSON.parse(text.slice(0, end)), inner: inner.restore(text.slice(end + 1)) };
}

function initialOf({ inner }: Release): OuterState {
  return { inner: inner.initial, last: 0, mended: [], scratches: 0, floor: 0, skew: 0 };
}

function check(command: string): string | null {
  return callOf(command)?.kind === "bad" ? "it is bad" : null;
}

function inMemory(release: Release): OuterMachine {
  const isImmutable = release.program.form === "immutable";
  // A machine that changes in place may also respond with the same object each time.
  const reused = {};
  const snapshotParts = function* (state: OuterState): Generator<string> {
    yield " ".repeat(release.program.ballast);
    if (release.faults.givesNoSnapshot) throw new Error(NO_SNAPSHOT);
    yield textOf(release, state);
  };
  return {
    initial: initialOf(release),
    isImmutable,
    version: release.version,
    check,
    apply: (before, command, index, version = 0) => {
      const isPure = release.program.isMostlyPure && callOf(command)?.kind !== "throw";
      const state = isImmutable || isPure ? { ...before } : before;
      const response = change(release, state, { command, index, version });
      return { state, response: state === before ? Object.assign(reused, response) : response };
    },
    afterRestore: (state, floor) => ({ ...state, floor }),
    snapshot: (state) => textOf(release, state),
    snapshotParts,
    restore: (text) => stateOf(release, text),
  };
}

function inSqlite(release: Release, folder: string): object {
  const reused = {};
  const changing = <A>(db: DatabaseSync, work: (state: OuterState) => A): A => {
    const state = stateIn(release, db);
    try {
      return work(state);
    } finally {
      db.prepare("REPLACE INTO state VALUES (1, ?)").run(textOf(release, state));
    }
  };
  const machine = sandbox().shell.sqliteMachine({
    file: `${folder}/state.sqlite`,
    schema: "CREATE TABLE state (id INTEGER PRIMARY KEY, text TEXT)",
    version: release.version,
    check,
    apply: (db, command, index, version) =>
      changing(db, (state) =>
        Object.assign(reused, change(release, state, { command, index, version })),
      ),
    afterRestore: (db, floor) => changing(db, (state) => Object.assign(state, { floor })),
  });
  const capture: typeof machine.capture = () => {
    if (release.faults.givesNoSnapshot) throw new Error(NO_SNAPSHOT);
    release.onCapture();
    return machine.capture();
  };
  if (!release.hasTwoMachines) return { ...machine, capture };
  const of = (): RangeDigest => ({ digest: ownText(stateIn(release, machine.view?.())), next: "" });
  return { ...machine, capture, rangeDigests: { scheme: "own text", of } };
}

/** The state that `view` shows, which a server has given to a reader. */
export function stateIn(release: Release, view: unknown): OuterState {
  if (release.program.form !== "stored") return { ...(view as OuterState) };
  const row = (view as DatabaseSync).prepare("SELECT text FROM state").get();
  return row === undefined ? initialOf(release) : stateOf(release, String(row["text"]));
}

/** `startServer` tells the forms apart, so all pass as one type. A stored one is in `folder`. */
export function outerMachine(release: Release, folder: string): OuterMachine {
  const machine = release.program.form === "stored" ? inSqlite(release, folder) : inMemory(release);
  return sandbox().shell.inheritSource(machine as OuterMachine, { apply: release.source });
}

/** A duty that the proof puts on our own servers, with the edits that break it. */
import type { Edit } from "../../../bench/planted-edit.ts";
import { shellBugs } from "../../../bench/shell-bugs/bugs.ts";
import portableMistakes from "../../simulator/host/portable-mistakes.json" with { type: "json" };

export interface Violation {
  /** What the edited server does. */
  readonly what: string;
  readonly edits: readonly Edit[];
  /** A test file of CI that fails with the edits, below `test/`. */
  readonly test: string;
  /** A part of the name of the test that fails. Without it, the whole file runs. */
  readonly name?: string | undefined;
}

/** The violations of one server, or the reason why no edit of that server can break the duty. */
export type Evidence = readonly Violation[] | string;

export interface Duty {
  /** The name of an assumption in `assumptions.ts`, or "departures" for those of its README. */
  readonly of: string;
  /** Some words from each sentence that states the duty, also from an "Assumed" of a statement. */
  readonly quotes: readonly string[];
  readonly full: Evidence;
  readonly portable: Evidence;
}

/** The file of a test, and perhaps a part of its name. */
type Test = readonly [file: string, name?: string];

export function edit(what: string, [file, from, to]: readonly string[], [test, name]: Test) {
  return { what, edits: [{ file, from, to } as Edit], test, name };
}

/** An edit that also measures a simulator: one of `bench/shell-bugs/`, or a portable mistake. */
export function known(what: string, bug: string, [test, name]: Test): Violation {
  const edits =
    shellBugs.find((it) => it.name === bug)?.edits ??
    portableMistakes.filter((it) => it.name === bug);
  if (edits.length === 0) throw new RangeError(`there is no edit ${bug}`);
  return { what, edits, test, name };
}

/** For a duty that is the user's or the world's. */
export const neither = (why: string) => ({ full: why, portable: why });

export const FULL_REPLAY: Test = ["spec/system/servers.ci.test.ts", "runs of the full server"];
export const PORTABLE_REPLAY: Test = ["spec/system/servers.ci.test.ts", "of the portable server"];
export const SESSIONS_REPLAY: Test = ["spec/sessions/servers.ci.test.ts"];
export const SIMULATED_PORTABLE: Test = ["portable/kit.ci.test.ts"];

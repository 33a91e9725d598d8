/** A program together with the release of quorate that it runs on. */
import { join } from "node:path";
import * as portable from "../../../portable/index.ts";
import * as shell from "../../../shell/index.ts";
import * as library from "../../../state-machine/index.ts";
import type { Loose, Program } from "../corpus/program.ts";

export const THIS_TREE = { shell, portable, library };
export type Release = typeof THIS_TREE;

export async function releaseIn(root: string): Promise<Release> {
  const load = (entry: string) => import(join(root, entry, "index.ts"));
  return {
    shell: await load("shell"),
    portable: await load("portable"),
    library: await load("state-machine"),
  };
}

export interface Build {
  readonly program: Program;
  readonly release: Release;
  /** Further options of its servers. */
  readonly options?: object;
}

export const buildOf = (program: Program, release = THIS_TREE): Build => ({ program, release });

/** A new copy of what the user has written, before any wrapper of quorate. */
export const partsOf = ({ program, release }: Build): Loose =>
  program.sqlite?.() ?? program.machine!(release.library);

export const hasSchema = (parts: Loose) => typeof parts.command === "object";

/** A deploy may give text commands a schema. Its callers then pass the same JSON as an object. */
export const commandFor = (parts: Loose, command: unknown) =>
  hasSchema(parts) && typeof command === "string" ? JSON.parse(command) : command;

export function runsOnPortable(program: Program): boolean {
  const { version, command } = partsOf(buildOf(program));
  return !program.sqlite && !program.throws && !version && command !== "bytes";
}

/** The state machine for one start of a server, and how its callers encode a command. */
export function machineOf(build: Build, file: string, isPortable: boolean) {
  const { sqlite, maxSessions } = build.program;
  const { library, shell } = build.release;
  const parts = partsOf(build);
  const asGiven = (command: unknown): Loose => commandFor(parts, command);
  if (sqlite) return { machine: shell.sqliteMachine({ ...parts, file }) as Loose, encode: asGiven };
  const needsText = hasSchema(parts) && (isPortable || maxSessions !== undefined);
  const inner = needsText ? library.typedMachine(parts) : parts;
  return {
    machine: maxSessions ? library.withSessions(inner, { maxSessions }) : inner,
    encode: needsText ? (command: unknown): Loose => inner.encode(asGiven(command)) : asGiven,
  };
}

/** What the program's readers see in the state of a server. */
export const viewOf = ({ program }: Build, state: Loose) =>
  program.view(program.maxSessions ? state.machine : state);

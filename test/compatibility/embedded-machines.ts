/** The embedded programs that write fixtures on a release, and open them on the working tree. */
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import type * as Shell from "quorate/shell";
import type { BytesMachine, StateMachine, StoredMachine } from "quorate/state-machine";

/** The snapshot of a stored machine is a mark if the machine has `sync`, and otherwise an image. */
export const MACHINE_KINDS = ["memory", "marks", "images"] as const;
export type MachineKind = (typeof MACHINE_KINDS)[number];

/** The command that fails in the fixtures. */
export const THROWS = "bad";

export interface Code {
  readonly version?: number;
  /** The command at which `apply` throws. */
  readonly throwsAt?: string | null;
}

function noteOf(command: string, version: number, { throwsAt = THROWS }: Code): string {
  if (command === throwsAt) throw new Error(`${command} is no note`);
  return `${command}@${version}`;
}

function memoryNotes(code: Code): StateMachine<readonly string[], number> {
  return {
    version: code.version ?? 1,
    initial: [],
    apply: (notes, command, index, version = 0) => ({
      state: [...notes, noteOf(command, version, code)],
      response: index,
    }),
    snapshot: JSON.stringify,
    restore: JSON.parse,
  };
}

function tableOfNotes(folder: string, code: Code): Shell.SqliteMachineOptions<number> {
  return {
    file: join(folder, "machine/notes.sqlite"),
    schema: "CREATE TABLE notes (id INTEGER PRIMARY KEY, text TEXT NOT NULL)",
    version: code.version ?? 1,
    apply: (db, command, index, version) => {
      db.prepare("INSERT INTO notes (text) VALUES (?)").run(noteOf(command, version, code));
      return index;
    },
  };
}

export function sqliteNotes(
  shell: typeof Shell,
  folder: string,
  code: Code = {},
): StoredMachine<number, unknown> {
  return shell.sqliteMachine(tableOfNotes(folder, code));
}

/** The notes in what `read` gives, for any kind of machine. */
export function notesOf(state: unknown): unknown {
  if (!(state instanceof DatabaseSync)) return state;
  const rows = state.prepare("SELECT text FROM notes ORDER BY id").all();
  return rows.map((row) => row["text"]);
}

function alone<M>(folder: string, machine: M): Shell.SimpleOptions<M> {
  const members = { n1: "127.0.0.1:0" };
  return { id: "n1", cluster: "notes", members, dataDir: join(folder, "data"), machine };
}

/** A server in `folder` that notes each command with the version in force, and answers its index. */
export function notesOptions(
  shell: typeof Shell,
  kind: MachineKind,
  folder: string,
  code: Code = {},
): Shell.SimpleOptions<StateMachine<unknown, number>> {
  const marks = sqliteNotes(shell, folder, code);
  const { sync: _, ...images } = marks;
  const machine = { memory: memoryNotes(code), marks, images }[kind];
  // `startServer` has an overload for each kind, and none for their union.
  return alone(folder, machine as StateMachine<unknown, number>);
}

export function sessionOptions(shell: typeof Shell, folder: string, code: Code = {}) {
  const table = tableOfNotes(folder, { ...code, version: 0 });
  return alone(folder, shell.sqliteMachine({ ...table, sessions: { maxSessions: 10 } }));
}

/** The command `clock` reads the time, which the strict rules for SQL refuse. */
export function strictOptions(shell: typeof Shell, folder: string, code = { readsClock: true }) {
  const table = tableOfNotes(folder, { version: 0 });
  const apply: typeof table.apply = (db, command, ...rest) => {
    if (command === "clock" && code.readsClock) db.prepare("SELECT datetime('now')").get();
    return table.apply(db, command, ...rest);
  };
  return alone(folder, shell.sqliteMachine({ ...table, apply }));
}

/** One of several servers below `folder`. Only n1 campaigns. */
export function memberOptions(
  shell: typeof Shell,
  folder: string,
  id: string,
  members: Readonly<Record<string, string>>,
) {
  const options = notesOptions(shell, "marks", join(folder, id), { version: 0 });
  const timing = { electionTimeout: id === "n1" ? 300 : 600_000, heartbeatInterval: 30 };
  const kernel = { checkQuorum: false };
  return { ...options, id, members, join: id !== "n1", timing, kernel };
}

export function bytesOptions(folder: string) {
  return alone<BytesMachine<readonly number[], null>>(folder, {
    command: "bytes",
    initial: [],
    apply: (bytes, command) => ({ state: [...bytes, ...command], response: null }),
    snapshot: JSON.stringify,
    restore: JSON.parse,
  });
}

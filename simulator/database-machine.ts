/**
 * A `sqliteMachine` as a machine in memory. A state is the commands so far, and the rows that they
 * have given. Commands run on scratch databases, and the machine's own file is never opened.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import { inspect } from "node:util";
import { copyOfResponse } from "../shell/machine/apply-entry.ts";
import { withStrictness } from "../shell/machine/strictness.ts";
import { textMachineOf } from "../state-machine/command-codec.ts";
import type { StateMachine, StoredMachine } from "../state-machine/index.ts";
import { callUnchecked } from "../state-machine/purity.ts";
import { scratchCopies } from "../state-machine/stored-machine.ts";
import { textOf } from "../state-machine/text-of.ts";

/** A machine that `sqliteMachine` has made. An invariant gets its `view`. */
export type DatabaseMachine<V> = Pick<StoredMachine<unknown, V>, "open" | "view">;

type Stored = StoredMachine<unknown, DatabaseSync>;
type Command = Parameters<Stored["apply"]>;

class Rows {
  readonly commands: readonly Command[];
  readonly text: string;

  constructor(commands: readonly Command[], text: string) {
    this.commands = commands;
    this.text = text;
  }

  [inspect.custom](): string {
    return this.text;
  }
}

interface Scratch {
  /** The machine of which it is a copy. */
  readonly of: object;
  readonly machine: Stored;
  readonly folder: string;
  readonly commands: Command[];
}

/** Enough for each server and for the invariant to go on where it was. */
const MAX_SCRATCHES = 12;
/** The one that was used last comes last. */
const scratches = new Set<Scratch>();

/** Call it after each run. */
export function removeScratches(keep = 0): void {
  for (const scratch of [...scratches].slice(0, Math.max(0, scratches.size - keep))) {
    scratches.delete(scratch);
    void scratch.machine.close?.();
    rmSync(scratch.folder, { recursive: true, force: true });
  }
}

function newScratch(of: Stored): Scratch {
  removeScratches(MAX_SCRATCHES - 1);
  const folder = mkdtempSync(join(tmpdir(), "quorate-simulation-"));
  try {
    const copyIn = scratchCopies.get(of.apply) as (file: string) => Stored;
    const { apply, view, close } = copyIn(join(folder, "state"));
    const { machine } = textMachineOf({ ...of, apply, view, close });
    return { of, machine: machine as object as Stored, folder, commands: [] };
  } catch (error) {
    rmSync(folder, { recursive: true, force: true });
    throw error;
  }
}

function applyTo({ machine, commands }: Scratch, command: Command): unknown {
  const response = withStrictness("judging", () => machine.apply(...command));
  commands.push(command);
  return response;
}

/** A database that has applied exactly `commands`: the one that is nearest, or a new one. */
function scratchAt(of: Stored, commands: readonly Command[]): Scratch {
  const isOnTheWay = (it: Scratch): boolean =>
    it.of === of && it.commands.every((own, at) => own.every((x, i) => x === commands[at]?.[i]));
  const [scratch = callUnchecked(() => newScratch(of))] = [...scratches]
    .filter(isOnTheWay)
    .sort((a, b) => b.commands.length - a.commands.length);
  scratches.delete(scratch);
  scratches.add(scratch);
  for (const command of commands.slice(scratch.commands.length)) applyTo(scratch, command);
  return scratch;
}

const TABLES = `SELECT name FROM pragma_table_list
  WHERE schema = 'main' AND type IN ('table', 'virtual')
    AND name NOT GLOB 'sqlite_*' AND name NOT IN ('quorate_machine', 'quorate_sessions')
  ORDER BY name`;

function rowsOf({ machine, commands }: Scratch): Rows {
  const database = machine.view?.() as DatabaseSync;
  const tableOf = ({ name }: Record<string, unknown>): string => {
    const select = database.prepare(`SELECT * FROM "${String(name).replaceAll('"', '""')}"`);
    select.setReadBigInts(true);
    return `${name}: ${textOf(select.all())}`;
  };
  return new Rows([...commands], database.prepare(TABLES).all().map(tableOf).join(", "));
}

/** The rows of a state of `inMemory`, without the commands that its snapshot also has. */
export function contentOf(state: unknown): string | undefined {
  return state instanceof Rows ? state.text : undefined;
}

/** The database of a state of `inMemory(given)`. It is good until a few more are asked for. */
export function databaseOf(given: object, state: unknown): unknown {
  return scratchAt(given as Stored, (state as Rows).commands).machine.view?.();
}

/** Throws TypeError unless `sqliteMachine` has made `given`, without sessions. */
export function inMemory(given: object): StateMachine<unknown, unknown> {
  const stored = given as Stored;
  if (!scratchCopies.has(stored.apply)) {
    throw new TypeError("a stored machine with an `apply` of its own is for `simulateStored`");
  }
  if (stored.hasSessions === true) {
    throw new TypeError("the simulator adds sessions: give it the machine without `sessions`");
  }
  const { check } = textMachineOf(given).machine;
  try {
    const machine: StateMachine<Rows, unknown> = {
      initial: rowsOf(scratchAt(stored, [])),
      isImmutable: true,
      version: stored.version,
      ...(check && { check }),
      apply: ({ commands }, command, index, version = 0) => {
        const scratch = scratchAt(stored, commands);
        // As a server does, to which a stored machine is not immutable.
        const response = copyOfResponse(applyTo(scratch, [command, index, version]));
        return { state: rowsOf(scratch), response };
      },
      snapshot: ({ commands, text }) => JSON.stringify([commands, text]),
      restore: (text) => new Rows(...(JSON.parse(text) as [Command[], string])),
    };
    return machine;
  } finally {
    removeScratches();
  }
}

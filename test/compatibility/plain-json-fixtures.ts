/** The logs and snapshots of releases whose sessions and default snapshots took only plain JSON. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type * as Shell from "quorate/shell";
import type * as Machines from "quorate/state-machine";
import { z } from "zod";
import { type Checkout, importEntry } from "./checkout.ts";
import { everyKind, valueOptions } from "./value-fixtures.ts";

/** The response to each command. A session used to throw at some, after `apply` had returned. */
const RESPONSES = { plain: 1, date: new Date(0), zero: -0, gap: { gap: undefined }, last: 2 };

export const CHANGES = ["copies", "in-place"] as const;
export type Change = (typeof CHANGES)[number];

export interface Refusals {
  /** The commands that have failed, once for each attempt. */
  readonly failed: readonly string[];
  /** What a read gave in the end. A machine that works in place keeps the failed commands. */
  readonly state: readonly string[];
}

/** A server with sessions that lists its commands. */
export function startLister(
  shell: typeof Shell,
  machines: typeof Machines,
  change: Change,
  folder: string,
) {
  const list: Machines.StateMachine<string[], number> = {
    initial: [],
    apply(before, command) {
      const state = change === "copies" ? [...before] : before;
      state.push(command);
      return { state, response: Object(RESPONSES)[command] };
    },
    snapshot: JSON.stringify,
    restore: JSON.parse,
  };
  return shell.startServer(valueOptions(folder, machines.withSessions(list, { maxSessions: 10 })));
}

/** Sends each command twice, in a session of its own. */
export async function writeRefusedResponses(checkout: Checkout, folder: string): Promise<void> {
  const shell = await importEntry<typeof Shell>(checkout, "quorate/shell");
  const machines = await importEntry<typeof Machines>(checkout, "quorate/state-machine");
  for (const change of CHANGES) {
    await using server = await startLister(shell, machines, change, join(folder, change));
    await server.ready();
    const failed: string[] = [];
    for (const name of Object.keys(RESPONSES)) {
      const { client } = (await server.propose(machines.openSession)) as { client: number };
      for (const _ of ["first", "retry"]) {
        await server.propose(machines.sessionCommand(client, 1, name)).catch((error) => {
          if (error._tag !== "MachineFailed") throw error;
          failed.push(name);
        });
      }
    }
    const refusals: Refusals = { failed, state: (await server.read()).machine };
    writeFileSync(join(folder, change, "refusals.json"), JSON.stringify(refusals));
  }
}

/** Never change it: fixtures contain it. */
export function plainValue() {
  const gaps = { first: undefined, inner: [{ gap: undefined, id: 1 }], last: undefined };
  return { ...everyKind().plain, gaps, numbers: [1e21, 5e-324, -1], "": { "\n": {} } };
}

/** Each command appends `item()` to a list, which has the default snapshot. */
export function startPlain(shell: typeof Shell, folder: string, item: () => unknown = plainValue) {
  const apply = (list: unknown[]) => ({ state: [...list, item()], response: null });
  const machine = { command: z.string(), initial: [] as unknown[], apply };
  return shell.startServer(valueOptions(folder, machine));
}

export async function writePlainSnapshot(checkout: Checkout, folder: string): Promise<void> {
  const shell = await importEntry<typeof Shell>(checkout, "quorate/shell");
  await using server = await startPlain(shell, folder);
  await server.ready();
  for (const command of ["one", "two"]) await server.propose(command);
  await server.takeSnapshot();
}

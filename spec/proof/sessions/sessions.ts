/**
 * The proof of `spec/statement/sessions.ts`. Once a command has run, its session has that number
 * or a higher one, or is closed. A closed session stays closed, because each new session gets a
 * number above `opened`.
 */

import { isKept } from "../../../state-machine/json.ts";
import { isFailure } from "../../../state-machine/session-failures.ts";
import { sessionOf } from "../../../state-machine/session-table.ts";
import type { Clauses } from "../../statement/log-words.ts";
import { isSame } from "../../statement/primitives.ts";
import { properties, type World } from "../../statement/sessions.ts";
import { oldestIsOpen } from "./tactics.ts";

/** The world records all that this proof needs. */
type Ghost = Readonly<Record<string, never>>;
export const GHOST = {};

/** Any command. */
export interface Probe {
  readonly client: number;
  readonly sequence: number;
}
export const PROBE = { client: "Int", sequence: "Int" };

type Before = (probe: Probe) => void;

interface Choice {
  readonly ghost: Ghost;
  readonly check: (probe: Probe) => void;
}

export function invariant(world: World, _ghost: Ghost, { client, sequence }: Probe): Clauses {
  const session = sessionOf(world.sessions.table, client);
  const runs = world.runs(client, sequence);
  const { response, isStorable, hasFailed } = world.outcome(client, sequence);
  // A session that has had no command has the number 0.
  const isLatest = session !== undefined && session.sequence === sequence && sequence >= 1;
  return {
    ...properties(world, client, sequence),
    runsAreCounted: runs >= 0,
    sessionWasOpened: client <= world.sessions.opened || (runs === 0 && session === undefined),
    runIsRemembered: runs === 0 || (sequence >= 1 && (session?.sequence ?? sequence) >= sequence),
    responseIsRemembered:
      !isLatest ||
      (runs === 1 &&
        isFailure(session.response) === hasFailed &&
        isKept(session.response) === (isStorable || hasFailed) &&
        (!isKept(session.response) || isSame(session.response, response))),
  };
}

/** What an event does to a command depends only on that command's own session. */
function eventKeepsInvariant(_world: World, ghost: Ghost, before: Before): Choice {
  return { ghost, check: before };
}

/** A full table keeps its size too: the oldest session was open, and the new one was not. */
function entryKeepsInvariant(world: World, ghost: Ghost, before: Before): Choice {
  const { opened, table } = world.sessions;
  const check = (probe: Probe): void => {
    before(probe);
    before({ ...probe, client: opened + 1 });
    oldestIsOpen(table);
  };
  return { ghost, check };
}

export function atFirst(): Choice {
  return { ghost: {}, check: () => undefined };
}

export const KEEPS = {
  apply: entryKeepsInvariant,
  fail: entryKeepsInvariant,
  restore: eventKeepsInvariant,
  expire: eventKeepsInvariant,
};

/** The properties are clauses of the invariant. */
export function concludes(
  _world: World,
  _ghost: Ghost,
  before: Before,
  client: number,
  sequence: number,
): void {
  before({ client, sequence });
}

/** Each random run draws the bounds that no flag gives, as far as the adapter supports them. */

import type { Chance } from "../../../lib/tables/chance.ts";
import { type AdapterBounds, boundsFor, namesOf } from "./bounds.ts";
import type { Greeting } from "./wire.ts";

export type DrawnBound = "servers" | "duplications" | "preVote" | "changes";

export const DRAWN_SERVERS = [3, 5] as const;
const DUPLICATIONS = 20;
const CHANGES = 12;
/** Servers join a cluster until it has so many. */
const WITH_JOINING = 5;

/** The bounds that differ from run to run. */
export function drawnBoundsOf(
  greeting: Greeting,
  given: Partial<AdapterBounds>,
): readonly DrawnBound[] {
  const { supports } = greeting;
  // Given changes name the servers.
  const hasMembers = given.changes !== undefined || given.joining !== undefined;
  const isOpen: Record<DrawnBound, boolean> = {
    servers: given.servers === undefined && !hasMembers,
    // A library on FIFO links may count on TCP, which delivers nothing twice.
    duplications:
      given.duplications === undefined && (given.network ?? greeting.network) !== "fifo",
    preVote: given.preVote === undefined && supports.includes("pre-vote"),
    changes: !hasMembers && supports.includes("configure"),
  };
  return (Object.keys(isOpen) as DrawnBound[]).filter((name) => isOpen[name]);
}

/** The bounds of one run. */
export function drawBounds(
  greeting: Greeting,
  given: Partial<AdapterBounds>,
  chance: Chance,
): AdapterBounds {
  const drawn = drawnBoundsOf(greeting, given);
  const usual = boundsFor(greeting, given, true);
  const hasChanges = drawn.includes("changes") && chance.happens(0.55);
  // A small cluster has more room to change.
  const size = chance.pick(hasChanges ? [3, ...DRAWN_SERVERS, 3, 3] : DRAWN_SERVERS);
  const servers = drawn.includes("servers") ? size : usual.servers;
  const bounds = {
    ...usual,
    servers,
    ...(drawn.includes("duplications") && chance.happens(0.5) && { duplications: DUPLICATIONS }),
    ...(drawn.includes("preVote") && { preVote: chance.happens(hasChanges ? 0.1 : 0.35) }),
  };
  if (!hasChanges) return bounds;
  const joining = Math.max(0, WITH_JOINING - servers);
  return {
    ...bounds,
    joining,
    changes: drawChanges(namesOf({ servers, joining }), servers, chance),
  };
}

/** Many libraries change one voter at a time, so some runs ask for no more. */
function drawChanges(names: readonly string[], servers: number, chance: Chance): readonly string[] {
  const [single, learning] = [chance.pick([0, 0, 0.5, 1]), chance.pick([0, 0.8])];
  let voters = names.slice(0, servers);
  return Array.from({ length: CHANGES }, () => {
    const one = chance.pick(names);
    const toggled = names.filter((name) => voters.includes(name) !== (name === one));
    const any = chance.shuffled(names).slice(0, chance.pick([1, 2, 3, 3, 3, 4, 5]));
    voters = chance.happens(single) && toggled.length > 0 ? toggled : any.sort();
    const learners = names.filter((name) => !voters.includes(name) && chance.happens(learning));
    return learners.length === 0 ? voters.join() : `${voters.join()}+${learners.join()}`;
  });
}

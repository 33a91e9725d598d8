/**
 * The seeded bugs: patches of the kernel that show, one at a time, that the checks can fail. Those
 * with a `source` are modelled on a bug of another Raft implementation.
 */
import { FAIR_PROGRESS, PROGRESS } from "../../../../spec/index.ts";
import { CONFORMANCE } from "../../conformance/contract.ts";
import type { Scope } from "../scopes.ts";
import type { Bug } from "./bug.ts";
import { durability } from "./durability.ts";
import { elections } from "./elections.ts";
import { leases } from "./leases.ts";
import { membership } from "./membership.ts";
import { preVotes } from "./pre-votes.ts";
import { reads } from "./reads.ts";
import { replication } from "./replication.ts";
import { sessions } from "./sessions.ts";
import { smallBounds } from "./small-bounds.ts";
import { snapshots } from "./snapshots.ts";
import { transfers } from "./transfers.ts";

/** Bugs of one kind. */
export interface BugGroup {
  readonly title: string;
  readonly bugs: readonly Bug[];
}

export const bugGroups: readonly BugGroup[] = [
  { title: "Elections", bugs: elections },
  { title: "PreVote and CheckQuorum", bugs: preVotes },
  { title: "Replication and commitment", bugs: replication },
  { title: "Disks and restarts", bugs: durability },
  { title: "Snapshots", bugs: snapshots },
  { title: "Changes of members", bugs: membership },
  { title: "Reads", bugs: reads },
  { title: "Leases", bugs: leases },
  { title: "Leadership transfer", bugs: transfers },
  { title: "Client sessions", bugs: sessions },
];

export const bugs: readonly Bug[] = bugGroups.flatMap((group) => group.bugs);

/** The scope in which a check shows `bug`. For one that none shows yet, every check is on. */
export function scopeOf({ name, about, within, breaks }: Bug): Scope {
  const bounds = smallBounds[within];
  const isOpen = breaks === null;
  return {
    name,
    about,
    bounds,
    conform: isOpen || breaks === CONFORMANCE,
    // On FIFO links Progress cannot be decided.
    progress: (isOpen && bounds.network === "unordered") || breaks === PROGRESS,
    fair: breaks === FAIR_PROGRESS,
  };
}

/**
 * The bug of that name.
 * @throws RangeError where there is none: it names those that are most like it.
 */
export function bugNamed(name: string): Bug {
  const found = bugs.find((bug) => bug.name === name);
  if (found !== undefined) return found;
  const similar = bugs
    .map((bug) => ({ bug, similarity: similarityOf(name, bug.name) }))
    .filter(({ similarity }) => similarity > 0.4)
    .sort((a, b) => b.similarity - a.similarity)
    .slice(0, 5)
    .map(({ bug }) => `\n  ${bug.name}: ${bug.about}`);
  const hint = similar.length === 0 ? "" : `; did you mean one of these?${similar.join("")}`;
  throw new RangeError(`there is no bug "${name}"${hint}`);
}

/** From 0 to 1: the share of bigrams that two names have in common (Dice's coefficient). */
function similarityOf(a: string, b: string): number {
  const pairsOf = (text: string): readonly string[] =>
    [...text.toLowerCase()].slice(1).map((letter, i) => text[i]?.toLowerCase() + letter);
  const [mine, theirs] = [pairsOf(a), pairsOf(b)];
  const shared = mine.filter((pair) => theirs.includes(pair)).length;
  return (2 * shared) / Math.max(1, mine.length + theirs.length);
}

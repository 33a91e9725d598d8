/** A lemma in small steps: the configurations that a server lists are those of the core. */
import type { Configuration, LogIndex, ServerId, State, Term } from "../../../kernel/index.ts";
import {
  base,
  type Clauses,
  each,
  inLog,
  isReordered,
  last,
  latest,
} from "../../contract/terms.ts";
import { all, at, sameNames, some } from "../../statement/logic.ts";
import { votersOf } from "../../statement/voters.ts";
import type { Core } from "../model/core.ts";
import { areVoters, lastTerm } from "./link.ts";

/** Whether `c` and `d` have the same voters in any order, and therefore the same quorums. */
export function haveSameVoters(c: Configuration, d: Configuration): boolean {
  const areSame = (a: readonly ServerId[], b: readonly ServerId[]): boolean =>
    sameNames(a, b) || isReordered(a, b);
  return areSame(c.voters, d.voters) && areSame(c.outgoingVoters, d.outgoingVoters);
}

function isChangeAt(g: Core, term: Term, index: LogIndex): boolean {
  return g.entry(term, index).value.kind === "configuration";
}

/** The voters at `i` are those at `j`, or a change lies between. */
export function staysOrChanges(g: Core, term: Term, i: LogIndex, j: LogIndex): boolean {
  return (
    i < 0 ||
    j <= i ||
    j > g.last(term) ||
    g.entry(term, i).config === g.entry(term, j).config ||
    some(i + 1, j + 1, (k) => isChangeAt(g, term, k))
  );
}

export function changesNameTheirVoters(g: Core, term: Term): boolean {
  return all(1, g.last(term) + 1, (i) => {
    const { value, config } = g.entry(term, i);
    return value.kind !== "configuration" || votersOf(value.configuration) === config;
  });
}

/** Holds of each leader's log: the voters change only at configuration entries, as those say. */
export function votersFollowChanges(g: Core, term: Term): Clauses {
  return {
    changes: changesNameTheirVoters(g, term),
    others: all(0, g.last(term) + 1, (j) => all(0, j, (i) => staysOrChanges(g, term, i, j))),
  };
}

const indexAt = (s: State, k: number): LogIndex => at(s.configurations, k).index;
const isListed = (s: State, k: number): boolean => k >= 0 && k < s.configurations.length;

/** Whether a configuration after that at `k` is in force by `index`. */
function isReplaced(s: State, k: number, index: LogIndex): boolean {
  return some(k + 1, s.configurations.length, (j) => indexAt(s, j) <= index);
}

export function areInRange(s: State): boolean {
  return each(s.configurations, ({ index }) => index >= base(s) && index <= last(s));
}

export function changesAreListed(g: Core, s: State): boolean {
  return inLog(
    s,
    (i) =>
      !isChangeAt(g, lastTerm(s), i) ||
      some(1, s.configurations.length, (k) => indexAt(s, k) === i),
  );
}

export function beginsRight(g: Core, s: State, k: number): boolean {
  if (!isListed(s, k)) return true;
  const { index, configuration } = at(s.configurations, k);
  return areVoters(g.entry(lastTerm(s), index), configuration);
}

export function noChangeBetween(g: Core, s: State, k: number, index: LogIndex): boolean {
  if (!isListed(s, k) || index > last(s) || isReplaced(s, k, index)) return true;
  return all(indexAt(s, k) + 1, index + 1, (i) => !isChangeAt(g, lastTerm(s), i));
}

/**
 * Whether the server's `k`th configuration, if in force at `index`, has the core's voters there.
 */
export function isInForce(g: Core, s: State, k: number, index: LogIndex): boolean {
  if (!isListed(s, k) || index < indexAt(s, k) || index > last(s)) return true;
  return (
    isReplaced(s, k, index) ||
    areVoters(g.entry(lastTerm(s), index), at(s.configurations, k).configuration)
  );
}

/** `isInForce` for every position. */
export function allAreInForce(g: Core, s: State, index: LogIndex): boolean {
  return all(0, s.configurations.length, (k) => isInForce(g, s, k, index));
}

export function latestIsInForce(g: Core, s: State): boolean {
  const { index, configuration } = latest(s);
  return (
    index >= base(s) &&
    index <= last(s) &&
    all(index, last(s) + 1, (i) => areVoters(g.entry(lastTerm(s), i), configuration))
  );
}

/**
 * The cases that prove `QUORUM_FACTS` of `quorums.ts`. Here a quorum is what `isQuorum` of
 * `spec/statement/quorum-words.ts` says, by counting.
 */

import { areNear, isQuorum, isReordered } from "../../spec/statement/quorum-words.ts";
import { sentence } from "../argument/argument.ts";
import { DEFINITION, proved } from "../argument/grounds.ts";
import * as shapes from "../raft/shapes.ts";
import { and, eq, forAllNames, implies, not, or, type Term } from "../smt/terms.ts";
import type { Arr, Rec } from "../symbolic/values.ts";
import { always, countsAll, givenEmbeddings, inList, meet, type NameSet } from "./counting.ts";
import type { Link, LinkCase } from "./link.ts";
import { isInNear, QUORUM_FACTS, QUORUMS, type Use } from "./quorums.ts";
import { anyInt, anyName, listOf, recordOf, termOf, unknown } from "./values.ts";

const LISTS = ["voters", "outgoingVoters"];

/** A configuration for each integer that stands for voters. */
const membersOf = (c: Term): Rec => recordOf(shapes.configuration.any("members", [c]));
const listIn = (c: Term, key = "voters"): Arr => listOf(membersOf(c).raw(key));
const anySet = (name: string): NameSet => unknown(name, "Bool");

/**
 * Whether some name satisfies `holds`. The redundant first disjunct gives the solver an instance.
 */
const forSomeName = (holds: (id: Term) => Term): Term =>
  or(holds(anyName("some name")), not(forAllNames((id) => not(holds(id)))));

/** Whether `p` is a quorum of `c`, and `q` one of `d`, and yet they share no server. */
function areApart(link: Link, c: Term, p: NameSet, d: Term, q: NameSet): Term {
  const share = forSomeName((id) => and(p(id), q(id)));
  return and(
    link.term(isQuorum, membersOf(c), p),
    link.term(isQuorum, membersOf(d), q),
    not(share),
  );
}

/**
 * Assumes that a pair outside `Near` has disjoint quorums, as defined, and returns those quorums.
 */
function witnessesOfFar(link: Link, c: Term, d: Term): readonly [NameSet, NameSet] {
  const p = unknown("one far quorum", "Bool", c, d);
  const q = unknown("other far quorum", "Bool", c, d);
  const isNearOrFar = or(isInNear(c, d), areApart(link, c, p, d, q));
  link.given(sentence("Near has each pair whose quorums all meet", isNearOrFar), DEFINITION);
  link.given(meet(inList(listIn(c), p), inList(listIn(c), q), listIn(c).length), proved());
  return [p, q];
}

const nearness: LinkCase = {
  title: "nearness is reflexive and symmetric",
  counts: true,
  explore(link) {
    const c = anyInt("c");
    const d = anyInt("d");
    const givenNearMeet = (one: Term, p: NameSet, other: Term, q: NameSet): void => {
      const doMeet = implies(isInNear(one, other), not(areApart(link, one, p, other, q)));
      link.given(sentence("Near has only pairs whose quorums all meet", doMeet), DEFINITION);
    };
    const givenSwapped = (one: Term, other: Term): void => {
      const [p, q] = witnessesOfFar(link, one, other);
      givenNearMeet(other, q, one, p);
    };
    witnessesOfFar(link, c, c);
    givenSwapped(c, d);
    givenSwapped(d, c);
    link.show(sentence(QUORUMS.nearness, QUORUM_FACTS.nearness(c, d)));

    const useOf = (voters: Term, isMember: NameSet): Use => {
      return { voters, isMember, holds: link.term(isQuorum, membersOf(voters), isMember) };
    };
    const a = useOf(c, anySet("P"));
    const b = useOf(d, anySet("Q"));
    givenNearMeet(c, anySet("P"), d, anySet("Q"));
    link.show(
      sentence(
        QUORUMS.share,
        forSomeName((id) => QUORUM_FACTS.share(a, b, id)),
      ),
    );
  },
};

const near: LinkCase = {
  title: "the quorums of near configurations meet",
  counts: true,
  explore(link) {
    const c = anyInt("c");
    const d = anyInt("d");
    const [, q] = witnessesOfFar(link, c, d);
    for (const key of LISTS) givenEmbeddings(link, listIn(d, key), q, listIn(c), q);
    const byContract = link.term(areNear, membersOf(c), membersOf(d));
    link.show(sentence(QUORUMS.meetIfNear, QUORUM_FACTS.meetIfNear(byContract, c, d)));
  },
};

const members: LinkCase = {
  title: "a quorum has a member, may grow, and does not depend on the order of voters",
  counts: true,
  explore(link) {
    const c = anyInt("c");
    const d = anyInt("d");
    const p = anySet("P");
    const q = anySet("Q");
    const useOf = (of: Term, isMember: NameSet): Use => {
      const holds = link.term(isQuorum, membersOf(of), isMember);
      return { voters: unknown("votersOf", "Int")(of), isMember, holds };
    };
    const a = useOf(c, p);
    const b = useOf(d, q);
    const { length } = listIn(c);
    link.show(sentence(QUORUMS.haveVoters, QUORUM_FACTS.haveVoters(a.holds, length)));

    link.given(meet(inList(listIn(c), p), always, length), proved());
    link.given(countsAll(length), proved());
    const hasMember = forSomeName((id) => QUORUM_FACTS.haveAMember(a, id));
    link.show(sentence(QUORUMS.haveAMember, hasMember));

    for (const key of LISTS) {
      const one = listIn(c, key);
      const other = listIn(d, key);
      const areSame = or(
        eq(termOf(one.names), termOf(other.names)),
        link.term(isReordered, one, other),
      );
      const ofVoters = implies(eq(a.voters, b.voters), areSame);
      link.given(sentence("votersOf forgets only the order of voters", ofVoters), DEFINITION);
      givenEmbeddings(link, one, p, other, q);
    }
    const hasOneMore = forSomeName((id) => QUORUM_FACTS.grow(a, b, id));
    link.show(sentence(QUORUMS.grow, hasOneMore));
  },
};

export const CONSTANT_CASES: readonly LinkCase[] = [nearness, near, members];

/**
 * The constants of the TLA+ modules meet their `ASSUME`s, and have the facts that `quorums.ts`
 * grants. Here a quorum is what `isQuorum` of the contract says, by counting. The last case
 * justifies how `states.ts` reads the variable `stored`.
 */
import { areNear, isQuorum, isReordered } from "../../spec/contract/terms.ts";
import { by, sentence } from "../argument/argument.ts";
import { DEFINITION, proved } from "../argument/grounds.ts";
import * as shapes from "../raft/shapes.ts";
import { and, eq, forAllNames, implies, le, not, ONE, or, type Term, ZERO } from "../smt/terms.ts";
import type { Arr, Rec } from "../symbolic/values.ts";
import { always, countsAll, givenEmbeddings, inList, meet, type NameSet } from "./counting.ts";
import type { Link, LinkCase } from "./link.ts";
import { ASSUMES } from "./modules.ts";
import { QUORUM_FACTS, QUORUMS, type Use } from "./quorums.ts";
import {
  anyCore,
  Cluster,
  founding,
  inKernel,
  inModules,
  isInNear,
  STORED_IS_A_NUMBER,
} from "./states.ts";
import { Members } from "./tla-values.ts";
import { anyInt, anyName, listOf, partOf, recordOf, termOf, unknown } from "./values.ts";

const LISTS = ["voters", "outgoingVoters"];

/** A configuration for each element of the constant `Config`. */
const membersOf = (c: Term): Rec => recordOf(shapes.configuration.any("members", [c]));
const listIn = (c: Term, key = "voters"): Arr => listOf(membersOf(c).raw(key));
const anySet = (name: string): NameSet => unknown(name, "Bool");

/** The first alternative implies the second. It only gives the solver a name to begin with. */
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

/** Half the definition of `Near`: any other pair has quorums that are apart. Returns those. */
function witnessesOfFar(link: Link, c: Term, d: Term): readonly [NameSet, NameSet] {
  const p = unknown("one far quorum", "Bool", c, d);
  const q = unknown("other far quorum", "Bool", c, d);
  const isNearOrFar = or(isInNear(c, d), areApart(link, c, p, d, q));
  link.given(sentence("Near has each pair whose quorums all meet", isNearOrFar), DEFINITION);
  link.given(meet(inList(listIn(c), p), inList(listIn(c), q), listIn(c).length), proved());
  return [p, q];
}

const assumptions: LinkCase = {
  title: "the constants meet the assumptions of the modules",
  counts: true,
  explore(link) {
    const c = anyInt("c");
    const d = anyInt("d");
    const givenNearMeet = (p: NameSet, q: NameSet): void => {
      const doMeet = implies(isInNear(c, d), not(areApart(link, c, p, d, q)));
      link.given(sentence("Near has only pairs whose quorums all meet", doMeet), DEFINITION);
    };
    witnessesOfFar(link, c, c);
    const [ofD, ofC] = witnessesOfFar(link, d, c);
    givenNearMeet(ofC, ofD);
    givenNearMeet(anySet("P"), anySet("Q"));
    const hasTermZero = eq(termOf(founding().raw("term")), ZERO);
    link.given(sentence("we choose a Founding of term 0", hasTermZero), DEFINITION);
    const constants = new Cluster("g", anyCore("g"), {
      isQuorum: (voters, set) => link.term(isQuorum, membersOf(voters), set),
    });
    link.show({ file: null, name: ASSUMES, clauses: link.assumptionsOf(constants) });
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

/** `stored` of the modules is a set. Only here are indexes those of the modules. */
const storedIsANumber: LinkCase = {
  title: "what is stored is a number",
  explore(link) {
    const id = anyName("p");
    const t = anyInt("t");
    const i = anyInt("i");
    const isIn = unknown("isInStored", "Bool");
    const now = link.cluster("g").with("stored", new Members((it) => isIn(...(it as Term[]))));
    const stored = partOf(now.core, "stored", id, t);
    const highest = inModules(stored);
    const instances = { Server: [id], Term: [t], Index: [inKernel(i), stored] };
    link.recall(["StoredEntriesWereSent", "StoredHasNoGaps"], { now, instances });
    link.given(sentence("t is a term, and i an index", and(le(ZERO, t), le(ZERO, i))), DEFINITION);
    const isBounded = and(le(ONE, i), le(i, inModules(partOf(now.core, "last", t))));
    link.show(sentence("there is a highest index", isBounded), {
      when: sentence("i is stored", isIn(id, t, i)),
    });
    const isHighest = and(
      or(eq(highest, ONE), isIn(id, t, highest)),
      implies(isIn(id, t, i), le(i, highest)),
    );
    link.show(sentence(STORED_IS_A_NUMBER, eq(isIn(id, t, i), now.isStored(id, t, i))), {
      from: [by(sentence("the core has the highest index", isHighest), DEFINITION)],
      when: sentence("i is not that of the founding entry", not(eq(i, ONE))),
    });
  },
};

export const CONSTANT_CASES: readonly LinkCase[] = [assumptions, near, members, storedIsANumber];

/**
 * Quorums without counting. An integer stands for the voters of a configuration, and `Near` has the
 * pairs whose quorums all meet. The cases of `constants.ts` prove each fact that is used here.
 */
import { type Argument, sentence } from "../argument/argument.ts";
import { proved } from "../argument/grounds.ts";
import {
  and,
  app,
  eq,
  implies,
  len,
  lt,
  not,
  substitute,
  type Term,
  variable,
  ZERO,
} from "../smt/terms.ts";
import type { Execution } from "../symbolic/execution.ts";
import { field } from "../symbolic/operators.ts";
import { namesOf } from "../symbolic/searching.ts";
import {
  arrayOfNames,
  type Callable,
  rec,
  refuse,
  truthy,
  type Value,
} from "../symbolic/values.ts";

export const isInNear = (c: Term, d: Term): Term => app("Near", "Bool", [c, d]);

/** The goals of `constants.ts`. */
export const QUORUMS = {
  haveVoters: "a quorum has voters",
  haveAMember: "a quorum has a member",
  grow: "a larger set is a quorum of the same voters",
  meetIfNear: "the quorums of near configurations meet",
  nearness: "Near is reflexive and symmetric",
  share: "quorums of a pair in Near share a server",
};

/** The question whether a set is a quorum of some voters. `holds` is the answer. */
export interface Use {
  readonly voters: Term;
  readonly isMember: (name: Term) => Term;
  readonly holds: Term;
}

/**
 * The formulas of those goals. A fact with a `witness` is proved to hold for some name, so each use
 * must pass a fresh symbol.
 */
export const QUORUM_FACTS = {
  haveVoters: (isQuorum: Term, count: Term): Term => implies(isQuorum, lt(ZERO, count)),
  haveAMember: (it: Use, witness: Term): Term => implies(it.holds, it.isMember(witness)),
  /** If `a` is a quorum of some voters and `b` is not, then `a` has a member that `b` lacks. */
  grow: (a: Use, b: Use, witness: Term): Term =>
    implies(
      and(eq(a.voters, b.voters), a.holds, not(b.holds)),
      and(a.isMember(witness), not(b.isMember(witness))),
    ),
  meetIfNear: (areNear: Term, c: Term, d: Term): Term => implies(areNear, isInNear(c, d)),
  nearness: (c: Term, d: Term): Term => and(isInNear(c, c), eq(isInNear(c, d), isInNear(d, c))),
  share: (a: Use, b: Use, witness: Term): Term =>
    implies(
      and(isInNear(a.voters, b.voters), a.holds, b.holds),
      and(a.isMember(witness), b.isMember(witness)),
    ),
};

export class Quorums {
  readonly #run: Execution;
  readonly #argument: Argument;
  readonly #uses: Use[] = [];

  constructor(run: Execution, argument: Argument) {
    this.#run = run;
    this.#argument = argument;
  }

  #given(lemma: string, instance: Term): void {
    this.#argument.given({ ...sentence(lemma, instance), isGlobal: true }, proved());
  }

  /** Facts are built from these terms alone, so they hold on whatever path they are stated. */
  #listsOf(members: Value): readonly [voters: Term, outgoingVoters: Term] {
    const run = this.#run;
    const listOf = (key: string): Term => namesOf(run, run.expect(field(run, members, key), "Arr"));
    return [listOf("voters"), listOf("outgoingVoters")];
  }

  readonly votersOf = (members: Value): Term => app("votersOf", "Int", this.#listsOf(members));

  /** Whether the names for which `given` holds are a quorum of these voters. */
  readonly isQuorum = (voters: Term, given: Callable): Term => {
    const run = this.#run;
    const v = variable("Str");
    const before = run.symbols + run.facts.length;
    const body = truthy(given(v));
    // A symbol that the set makes, such as a count, would have one value for all names.
    if (run.binders.length > 0 || run.symbols + run.facts.length > before)
      refuse("a quorum of this set");
    const isMember = (name: Term): Term => substitute(body, v, name);
    const holds = app(`isQuorum${isMember(app("name", "Str")).id}`, "Bool", [voters]);
    if (this.#uses.some((it) => it.holds === holds)) return holds;
    const use = { voters, isMember, holds };
    this.#given(QUORUMS.haveAMember, QUORUM_FACTS.haveAMember(use, run.fresh("Str", "member")));
    for (const other of this.#uses) {
      this.#compare(use, other);
      this.#compare(other, use);
    }
    this.#uses.push(use);
    return holds;
  };

  #compare(a: Use, b: Use): void {
    this.#given(QUORUMS.grow, QUORUM_FACTS.grow(a, b, this.#run.fresh("Str", "more")));
  }

  /** What runs in the place of a function of `spec/statement/quorum-words.ts`. */
  replace(name: string, declared: Callable): Callable {
    const run = this.#run;
    if (name === "isQuorum") {
      return (members, isMember) => {
        const lists = this.#listsOf(members);
        const holds = this.isQuorum(app("votersOf", "Int", lists), isMember as Callable);
        const count = len(lists[0]);
        this.#given(QUORUMS.haveVoters, QUORUM_FACTS.haveVoters(holds, count));
        return holds;
      };
    }
    if (name !== "areNear") return declared;
    return (first, second) => {
      const [c, d] = [first, second].map((it) => {
        const [voters, outgoingVoters] = this.#listsOf(it).map(arrayOfNames);
        return rec({ voters, outgoingVoters });
      });
      // Inside a claim, the path knows things that are not proved yet. No fact may rest on them.
      const { point } = run;
      run.point = { ...point, known: new Set() };
      const holds = truthy(declared(c, d));
      run.point = point;
      const meet = QUORUM_FACTS.meetIfNear(holds, this.votersOf(c), this.votersOf(d));
      this.#argument.given(sentence(QUORUMS.meetIfNear, meet), proved());
      return holds;
    };
  }
}

/**
 * Quorums without counting. `Quorums[c]` has the sets of which the contract's `isQuorum` holds, and
 * `Near` the pairs whose quorums meet. The cases of `counting.ts` prove each fact that is used
 * here.
 */
import {
  and,
  app,
  eq,
  implies,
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
import { type Callable, refuse, truthy, type Value } from "../symbolic/values.ts";
import { areNear } from "./states.ts";

interface Use {
  readonly voters: Term;
  readonly isMember: (name: Term) => Term;
  readonly holds: Term;
}

export class Quorums {
  readonly #run: Execution;
  readonly #uses: Use[] = [];

  constructor(run: Execution) {
    this.#run = run;
  }

  readonly votersOf = (members: Value): Term => {
    const run = this.#run;
    const lists = ["voters", "outgoingVoters"].map((key) => field(run, members, key));
    return app(
      "votersOf",
      "Int",
      lists.map((it) => namesOf(run, run.expect(it, "Arr"))),
    );
  };

  /** `{ name : isMember(name) } \in Quorums[voters]`. */
  readonly isQuorum = (voters: Term, given: Callable): Term => {
    const run = this.#run;
    const [v, before] = [variable("Str"), run.symbols];
    const body = truthy(given(v));
    if (run.binders.length > 0 || run.symbols !== before) refuse("a quorum of this set");
    const isMember = (name: Term): Term => substitute(body, v, name);
    const holds = app(`isQuorum${isMember(app("name", "Str")).id}`, "Bool", [voters]);
    if (this.#uses.some((it) => it.holds === holds)) return holds;
    const use = { voters, isMember, holds };
    run.state(implies(holds, isMember(run.fresh("Str", "member"))), "a quorum has a member");
    for (const other of this.#uses) {
      this.#compare(use, other);
      this.#compare(other, use);
    }
    this.#uses.push(use);
    return holds;
  };

  /** If only `a` is a quorum of the same voters, it has a member more. */
  #compare(a: Use, b: Use): void {
    const more = this.#run.fresh("Str", "more");
    const isOnly = and(eq(a.voters, b.voters), a.holds, not(b.holds));
    this.#run.state(implies(isOnly, and(a.isMember(more), not(b.isMember(more)))), "quorums grow");
  }

  /** What runs in the place of a function of `spec/contract/terms.ts`. */
  replace(name: string, declared: Callable): Callable {
    const run = this.#run;
    if (name === "isQuorum") {
      return (members, isMember) => {
        const holds = this.isQuorum(this.votersOf(members), isMember as Callable);
        const count = field(run, field(run, members, "voters"), "length") as Term;
        run.state(implies(holds, lt(ZERO, count)), "a quorum has voters");
        return holds;
      };
    }
    if (name !== "areNear") return declared;
    return (c, d) => {
      const holds = truthy(declared(c, d));
      run.assume(implies(holds, areNear(this.votersOf(c), this.votersOf(d))), "quorums meet");
      return holds;
    };
  }
}

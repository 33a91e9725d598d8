/**
 * What the induction takes `state-machine/session-table.ts` to be: a map from clients to sessions,
 * with its size. Of the order of use it knows only that the oldest session is in the table.
 * `test/spec/sessions/tables.test.ts` compares the real table with this.
 */
import { sentence } from "../argument/argument.ts";
import { byRule } from "../argument/grounds.ts";
import { add, app, eq, FALSE, ite, le, ONE, or, sub, type Term, TRUE, ZERO } from "../smt/terms.ts";
import { recordFamily } from "../symbolic/identities.ts";
import { field } from "../symbolic/operators.ts";
import { memberOf, type Shape } from "../symbolic/shapes.ts";
import {
  ABSENT,
  type Callable,
  Member,
  merge,
  rec,
  refuse,
  SEALED,
  type Value,
} from "../symbolic/values.ts";
import type { Exports, Reasoning } from "./reasoning.ts";

/** What a table holds for one client. `sequence` and `response` count only if it `isOpen`. */
interface Row {
  readonly isOpen: Term;
  readonly sequence: Term;
  readonly response: Value;
}

interface Contents {
  readonly size: Term;
  readonly rowOf: (client: Term) => Row;
}

const either = (when: Term, yes: Row, no: Row): Row => ({
  isOpen: ite(when, yes.isOpen, no.isOpen),
  sequence: ite(when, yes.sequence, no.sequence),
  response: merge(when, yes.response, no.response),
});

export class SessionTables {
  readonly #reasoning: Reasoning;
  readonly #response: Shape;
  /** The tables that the code has made, by their numbers. Any other table is arbitrary. */
  readonly #made = new Map<Term, Contents>();
  readonly #family = recordFamily("table of sessions", (_, [number]) =>
    rec({
      [SEALED]: ABSENT,
      size: this.#contentsOf(number as Term).size,
      oldest: app("oldest session", "Int", [number as Term]),
      newest: app("newest session", "Int", [number as Term]),
    }),
  );
  readonly shape: Shape = memberOf(this.#family);

  /** `response` is the shape of what a session keeps. */
  constructor(reasoning: Reasoning, response: Shape) {
    this.#reasoning = reasoning;
    this.#response = response;
  }

  /** What stands for the exports of `session-table.ts`. */
  get functions(): Exports {
    const { run } = this.#reasoning;
    const empty = app("no sessions", "Int");
    const anyRow = this.#contentsOf(empty).rowOf;
    this.#made.set(empty, { size: ZERO, rowOf: (it) => ({ ...anyRow(it), isOpen: FALSE }) });
    return {
      emptySessionTable: this.#family.at(empty),
      sessionOf: (table, client) => {
        const { isOpen, sequence, response } = this.#rowOf(table, client);
        return merge(isOpen, rec({ [SEALED]: ABSENT, client, sequence, response }), undefined);
      },
      withoutSession: (table, client) =>
        this.#withRow(table, client, { ...this.#rowOf(table, client), isOpen: FALSE }),
      useSession: (table, session) => {
        const sequence = run.expect(field(run, session, "sequence"), "Int");
        const response = field(run, session, "response");
        run.demand(this.#response.fits(response), "a session keeps a response of its type");
        const row = { isOpen: TRUE, sequence, response };
        return this.#withRow(table, field(run, session, "client"), row);
      },
    };
  }

  get oldestIsOpen(): Callable {
    const reasoning = this.#reasoning;
    return reasoning.tactic((table) => {
      const { isOpen } = this.#rowOf(table, field(reasoning.run, table, "oldest"));
      const isEmpty = le(this.#contentsOf(this.#numberOf(table)).size, ZERO);
      const fact = sentence("the oldest session is open", or(isEmpty, isOpen));
      reasoning.grant(fact, byRule("it is a part of the model of the table"));
    });
  }

  #numberOf(table: Value): Term {
    const it = this.#reasoning.run.expect(table, "Rec");
    const isTable = it instanceof Member && it.family === this.#family;
    return isTable ? it.number : refuse("a table that its module did not make");
  }

  #rowOf(table: Value, client: Value): Row {
    return this.#contentsOf(this.#numberOf(table)).rowOf(this.#reasoning.run.expect(client, "Int"));
  }

  #withRow(table: Value, client: Value, row: Row): Value {
    const { run } = this.#reasoning;
    if (run.bound.length > 0) refuse("a new table under a quantifier");
    const { size, rowOf } = this.#contentsOf(this.#numberOf(table));
    const changed = run.expect(client, "Int");
    const count = ({ isOpen }: Row): Term => ite(isOpen, ONE, ZERO);
    const number = run.fresh("Int", "table");
    this.#made.set(number, {
      size: add(sub(size, count(rowOf(changed))), count(row)),
      rowOf: (it) => either(eq(it, changed), row, rowOf(it)),
    });
    return this.#family.at(number);
  }

  #contentsOf(table: Term): Contents {
    if (table.op === "ite") {
      const when = table.arg(0);
      const [yes, no] = [this.#contentsOf(table.arg(1)), this.#contentsOf(table.arg(2))];
      const rowOf = (client: Term): Row => either(when, yes.rowOf(client), no.rowOf(client));
      return { size: ite(when, yes.size, no.size), rowOf };
    }
    const rowOf = (client: Term): Row => ({
      isOpen: app("has a session", "Bool", [table, client]),
      sequence: app("session's sequence", "Int", [table, client]),
      response: this.#response.any("session's response", [table, client]),
    });
    return this.#made.get(table) ?? { size: app("count of sessions", "Int", [table]), rowOf };
  }
}

/**
 * The types of `host/` and of its contract as kinds, and how the induction compares its objects.
 */
import { recordOf } from "../cluster/values.ts";
import * as shapes from "../lemmas/host-shapes.ts";
import { and, app, eq, FALSE, ite, le, num, Term, TRUE, within, ZERO } from "../smt/terms.ts";
import { anyVariant, array, integer, record, type Shape, text } from "../symbolic/shapes.ts";
import { Rec, rec, refuse, same, type Value } from "../symbolic/values.ts";
import type { Kinds } from "./kinds.ts";
import type { Exports } from "./reasoning.ts";

/** In the induction, tickets and responses are integers, and clocks have no fractions. */
export function addHostKinds(kinds: Kinds): void {
  const of = (kind: string): Shape<unknown> => ({
    any: (name, at) => kinds.any(kind, name, at),
    fits: () => FALSE,
  });
  const fields = (all: Record<string, Shape>): Shape => record<never>(all as never);
  const add = (kind: string, shape: Shape, own: Record<string, string> = {}): void =>
    kinds.add(kind, (number) =>
      Object.entries(own).reduce(
        (it, [key, field]) => it.with(key, kinds.any(field, `any ${kind}.${key}`, [number])),
        recordOf(shape.any(`any ${kind}`, [number])),
      ),
    );
  const timing = { electionTimeout: integer, heartbeatInterval: integer, leaseDuration: integer };
  add("Settings", fields({ config: of("Config"), run: text, timing: fields(timing) }));
  add("Clock", fields({ now: integer, wall: integer, jitterMs: integer }));
  add(
    "Input",
    anyVariant(
      shapes.inputsWith(of("Event"), integer as Shape<unknown>, integer as Shape<unknown>),
    ),
  );
  add("Host", shapes.host, { kernel: "State" });
  add("Books", shapes.books, { state: "State" });
  // A result has its type by these goals of `takes`. `inventsNoAction`: an action is an effect of
  // the kernel, or a write, whose fields `mergedWriteDoesAll` ties to a state. `answerRules`: an
  // answer has the caller's ticket, and the fields of its kind. Formulas read no other fields.
  const numbers = { ticket: integer, response: integer, index: integer, term: integer };
  const answers = array(fields({ kind: text, ...numbers }));
  add("Result", fields({ host: of("Host"), actions: array(of("Effect")), answers }));
}

// The lemmas of `host/` compare objects, and the induction compares values. `host/` itself cannot
// tell an object from its copy, because the interpreter refuses `===` on objects. So we may choose
// the objects that it gets: one for each effect of the life, and otherwise one for each value. What
// it hands back is such an object or a copy, and a hidden field says which.
const PLACE = "(its place in the life)";
const IS_ORIGINAL = "(whether it is no copy)";

function withHidden(value: Value, key: string, hidden: Term): Rec {
  const fields = recordOf(value);
  return new Rec([...fields.keys, key], (it) => (it === key ? hidden : fields.raw(it)));
}

const hiddenIn = (value: Value, key: string): Term | null =>
  value instanceof Rec && value.keys.includes(key) ? (value.raw(key) as Term) : null;

/** The effect of the life at this place. */
export const placed = (effect: Value, place: Term): Rec => withHidden(effect, PLACE, place);

/** An action: the effect of the life at this place, or with -1, a copy. */
export const actionAt = (effect: Value, place: Term): Rec =>
  withHidden(placed(effect, place), IS_ORIGINAL, le(ZERO, place));

/** The place of an action that may be the life's effect at `guess`: that, or else -1. */
export function placeOf(isEqual: Term, guess: Term, count: Term): Term {
  return ite(and(within(ZERO, guess, count), isEqual), guess, num(-1));
}

/** Values that `host/` hands back, other than actions, and the model of `identity.ts`. */
export class Identities {
  readonly #kinds: Kinds;
  readonly #values = new WeakMap<Rec, Value>();

  constructor(kinds: Kinds) {
    this.#kinds = kinds;
  }

  /** `name` and `at` tell this object from all others that `host/` hands back. */
  handedBack(value: Value, name: string, at: readonly Term[]): Rec {
    // A ticket or a response is an integer, and the lemmas read no field of it.
    const fields = value instanceof Rec ? value : rec({});
    const object = withHidden(fields, IS_ORIGINAL, app(`${name} is no copy`, "Bool", at));
    this.#values.set(object, value);
    return object;
  }

  isSame(a: Value, b: Value): Term {
    if (!(a instanceof Rec || b instanceof Rec)) return same(a, b);
    const tags = [a, b].flatMap((it) => hiddenIn(it, IS_ORIGINAL) ?? []);
    // In the lemmas, a copy has no identity, and so is not even the same as itself.
    if (a === b && tags[0] !== undefined) return tags[0];
    // Two copies of one value may be the same object or not.
    if (tags.length > 1) refuse("a comparison of two objects that host/ hands back");
    const [here, there] = [hiddenIn(a, PLACE), hiddenIn(b, PLACE)];
    if (here !== null && there !== null) return eq(here, there);
    // This refuses an effect that has a place and one that has none.
    const [one, other] = [a, b].map((it) => this.#values.get(it as Rec) ?? it);
    const areTerms = one instanceof Term && other instanceof Term;
    return and(tags[0] ?? TRUE, areTerms ? same(one, other) : this.#kinds.isSame(one, other));
  }

  get model(): Exports {
    return {
      isSame: (a, b) => this.isSame(a, b),
      positionOf: (_, object) => hiddenIn(object, PLACE) ?? refuse("the position of this"),
    };
  }
}

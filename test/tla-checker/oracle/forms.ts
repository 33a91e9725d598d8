/** Random expressions and actions of a given sort. */
import { apply, carried, choice, global, inInstance, local } from "./definitions.ts";
import { operand, part, type Site } from "./generator.ts";
import { ALL, fits, indicesOf, type Name, named, type Sort, typeOf } from "./sorts.ts";
import {
  and,
  angle,
  binder,
  composed,
  conditional,
  enabled,
  equals,
  literal,
  not,
  operation,
  or,
  prime,
  square,
  type Term,
  unchanged,
  variable,
} from "./terms.ts";

/** Null where the form does not fit the site. */
type Form = (site: Site) => Term | null;

export function generate(site: Site): Term {
  const { g, type, depth, assigns } = site;
  if (type === "place") return place(site, indicesOf(site.now)[0] as number);
  if (type === "bit" && g.chance(0.4)) return g.pick([literal("0", 0), literal("1", 1)]);
  if (type === "bit")
    return name(site) ?? operation("#0 % 2", [operand(site, "number")], (v) => v(0) % 2);
  const used = depth >= 0 && g.chance(0.7) ? use(site) : null;
  if (used !== null) return used;
  const own = assigns === 0 ? FORMS[type] : ACTIONS;
  const leaves =
    assigns === 0 ? [name, name, name, primed, primed, leaf] : [name, name, assignment];
  for (;;) {
    const term = g.pick(
      depth <= 0 ? leaves : [name, name, choice, global, global, local, local, ...own],
    )(site);
    if (term !== null) return term;
  }
}

function visible({ module, locals }: Site): readonly Name[] {
  return [...module.names, ...locals];
}

function name(site: Site): Term | null {
  const names = visible(site).filter(
    (it) => fits(it, site) && (site.depth >= 0 || it.parameters.length === 0),
  );
  return names.length === 0 ? null : apply(site.g.pickLate(names), site);
}

/** Finds a use for a local name that lacks two: only a second use can meet a stale cache. */
function use(site: Site): Term | null {
  const { g, now, next, assigns } = site;
  const idle = site.locals.filter(({ key }) => (g.uses.get(key) ?? 0) < 2);
  if (idle.length === 0) return null;
  const it = g.pickLate(idle);
  if (fits(it, site) && g.chance(0.4)) return apply(it, site);
  const later = { ...site, next: next | assigns };
  const isPrimed = it.now !== 0 && fits(it, { ...it, now: later.next, next: 0, assigns: 0 });
  let condition: Term;
  if (isPrimed && g.chance(0.5)) condition = asTruth(prime(apply(it, site)), it, later);
  else if (it.assigns !== 0 && fits(it, { ...it, now, next: 0 }) && g.chance(0.7)) {
    condition = enabled(apply(it, site));
  } else if (fits(it, { ...it, now, next: later.next, assigns: 0 })) {
    condition = asTruth(apply(it, site), it, later);
  } else return null;
  return joined(site, condition);
}

/** An expression for `site` that depends on a condition, which may read what an action assigns. */
function joined(site: Site, condition: Term): Term {
  if (site.assigns !== 0) return and(part(site), site.g.chance(0.5) ? condition : not(condition));
  if (site.type !== "truth") return conditional(condition, part(site), part(site));
  return operation("#0 <=> #1", [condition, part(site)], (v) => v(0) === v(1));
}

function asTruth(term: Term, { type, now }: Sort, site: Site): Term {
  if (type === "truth") return term;
  const shallow = { ...site, depth: 0 };
  if (type === "set" || (type === "place" && now === 4)) return membership(shallow, term);
  const other = operand(shallow, "number");
  return equals(term, other.text === term.text ? literal("1", 1) : other);
}

/** Reads one name twice, with a change of state between: the shape of a stale cache. */
function straddling(site: Site): Term | null {
  const { g, now, next, assigns } = site;
  if (site.type !== "truth" || now === 0) return null;
  const small = { ...site, depth: 1 };
  const type = g.pick(["number", "set"] as const);
  if (assigns !== 0 && g.chance(0.6)) {
    const sort = { type, now: 0, next: assigns, assigns: 0 };
    const e = primed({ ...small, ...sort }) as Term;
    const later = { ...site, next: next | assigns };
    return carried(site, sort, e, (name) =>
      joined(site, or(asTruth(name, sort, later), asTruth(name, sort, later))),
    );
  }
  const sort = { type, now, next: 0, assigns: 0 };
  const step = (from: number) => assignment({ ...small, now: from, next: 0, assigns: now });
  const twice = (name: Term): Term => {
    const test = () => asTruth(name, sort, { ...small, next: 0 });
    const elsewhere = g.pick([
      () => enabled(and(step(now), prime(enabled(and(test(), step(now)))))),
      () => (site.isFramed ? test() : enabled(composed(step(now), and(test(), step(now))))),
    ]);
    return joined(
      small,
      operation(
        "#0 <=> #1",
        [g.chance(0.5) ? test() : literal("TRUE", 1), elsewhere()],
        (v) => v(0) === v(1),
      ),
    );
  };
  if (type === "set" && g.chance(0.5)) return held({ ...small, next: 0 }, twice);
  return carried(site, sort, operand(small, type, { next: 0, depth: 2 }), twice);
}

/** An ENABLED in an instance, or in an instance of an instance. */
function refined(site: Site): Term | null {
  if (site.now !== ALL) return null;
  const inner = (inside: Site) => inInstance(inside, (it) => enabling({ ...it, depth: 1 }));
  return site.g.chance(0.5) ? inner({ ...site, next: 0 }) : inInstance({ ...site, next: 0 }, inner);
}

/** `\E` over one value, which is computed here and used in any state. */
function held(site: Site, make?: (name: Term) => Term): Term {
  const key = site.g.fresh("v");
  const bound = named(key, { type: "set", now: 0, next: 0, assigns: 0 });
  const body = make?.(apply(bound, site)) ?? part(site, { locals: [...site.locals, bound] });
  return binder("\\E $ \\in {#0} : #1", key, [body, operand(site, "set")], (at, v) => at(v(0)));
}

/** A variable, or a parameter that stands for it. */
function place(site: Site, index: number): Term {
  const names = site.locals.filter(({ type, now }) => type === "place" && now === 1 << index);
  return names.length > 0 && site.g.chance(0.8) ? apply(site.g.pick(names), site) : variable(index);
}

function leaf(site: Site): Term {
  const { g, type, now } = site;
  if (type === "truth")
    return now & 4 && g.chance(now === 4 ? 0.8 : 0.3)
      ? membership(site, variable(2))
      : comparison(site);
  const indices = indicesOf(now).filter((i) => typeOf(i) === type);
  if (indices.length > 0 && g.chance(0.8)) return variable(g.pick(indices));
  if (type === "set") return filter(site);
  const value = g.pick([0, 1, 2]);
  return literal(`${value}`, value);
}

function primed(site: Site): Term | null {
  if (site.next === 0) return null;
  const sort = { type: site.type, now: site.next, next: 0, assigns: 0 };
  const e = part(site, { ...sort, depth: site.depth });
  return site.g.chance(0.3) ? carried(site, sort, e, prime) : prime(e);
}

function comparison(site: Site): Term {
  const [left, right] = [operand(site, "number"), operand(site, "number")];
  const operands = [left, left.text === right.text ? literal("1", 1) : right] as const;
  return site.g.chance(0.5)
    ? equals(...operands)
    : operation("#0 <= #1", operands, (v) => v(0) <= v(1));
}

function membership(site: Site, set = operand(site, "set")): Term {
  const operands = [set, operand(site, "bit")];
  return operation(site.g.notation.has, operands, (v) => (v(0) >> v(1)) & 1);
}

/** The site with one more bound name. */
function binding(site: Site, key: string, type: "bit" | "number" = "bit", text = key): Site {
  const bound = { ...named(key, { type, now: 0, next: 0, assigns: 0 }), write: () => text };
  return { ...site, locals: [...site.locals, bound] };
}

function filter(site: Site): Term {
  const { build, bit } = site.g.notation;
  const key = site.g.fresh("i");
  const inside = binding({ ...site, isFramed: true }, key, "bit", bit.replace("$", key));
  return binder(build, key, [operand(inside, "truth")], (at) => at(0) + 2 * at(1));
}

function quantifier(site: Site): Term {
  const { g } = site;
  const [key, sign] = [g.fresh("i"), g.pick(["\\A", "\\E"])];
  const all = (values: readonly number[], at: (value: number) => number) =>
    sign === "\\A" ? values.every(at) : values.some(at);
  if (site.assigns === 0 && g.chance(0.4)) {
    const operands = [part(binding(site, key)), operand(site, "set")] as const;
    return binder(`${sign} $ \\in ${g.notation.elements} : #1`, key, operands, (at, v) =>
      all(
        [0, 1].filter((i) => (v(0) >> i) & 1),
        at,
      ),
    );
  }
  const over = (name: string, body: Term) =>
    binder(`${sign} $ \\in 0..1 : #0`, name, [body], (at) => all([0, 1], at));
  if (g.chance(0.7)) return over(key, part(binding(site, key)));
  const other = g.fresh("i");
  const body = part(binding(binding(site, key), other));
  return {
    ...over(key, over(other, body)),
    text: `(${sign} ${key}, ${other} \\in 0..1 : ${body.text})`,
  };
}

/** The application of a function constructor, which is lazy over Nat. */
function indexed(site: Site): Term {
  const key = site.g.fresh("i");
  const operands = [
    part(binding({ ...site, isFramed: true }, key, "number")),
    operand(site, "number"),
  ] as const;
  const template = `[$ \\in ${site.g.pick(["0..2", "Nat"])} |-> #1][#0]`;
  return binder(template, key, operands, (at, v) => at(v(0)));
}

function enabling(site: Site): Term {
  const { g, now } = site;
  const actions = visible(site).filter(({ assigns }) => assigns !== 0);
  const assigns = actions.length > 0 && g.chance(0.8) ? g.pickLate(actions).assigns : g.some(ALL);
  const action = part(site, { next: 0, assigns });
  return enabled(now !== 0 && g.chance(0.2) ? angle(action, tuple(site, g.some(now))) : action);
}

function tuple(site: Site, variables: number): Term {
  const places = indicesOf(variables).map((i) => place(site, i));
  if (places.length === 1) return places[0] as Term;
  return operation(`<<${places.map((_, i) => `#${i}`).join(", ")}>>`, places, (v) =>
    places.reduce((sum, _, i) => 4 * sum + v(i), 0),
  );
}

/** A state function of variables that have both values. */
function subscript(site: Site, next: number): Term | null {
  const now = site.now & next;
  return now === 0 ? null : operand(site, site.g.pick(["number", "set"]), { now, next: 0 });
}

function assignment(site: Site): Term {
  const { g, assigns, now } = site;
  if ((assigns & ~now) === 0 && g.chance(0.15)) return unchanged(tuple(site, assigns));
  const [index, other] = indicesOf(assigns) as [number, number?];
  if (other !== undefined) return sequence(site);
  const [target, value] = [prime(place(site, index)), operand(site, typeOf(index))];
  if (g.chance(0.5)) return equals(target, value);
  if (index < 2 && g.chance(0.5))
    return operation("#0 \\in 0..#1", [target, value], (v) => v(0) <= v(1));
  const operands = [target, value, operand(site, typeOf(index))];
  return operation("#0 \\in {#1, #2}", operands, (v) => v(0) === v(1) || v(0) === v(2));
}

/** A conjunction, whose second part reads what the first assigns. */
function sequence(site: Site): Term {
  const { g, assigns, next, depth } = site;
  const indices = indicesOf(assigns);
  const first =
    indices.length === 1 ? g.pick([assigns, assigns, 0]) : assigns ^ (1 << g.pick(indices));
  const taken = indices.length === 3 && g.chance(0.5) ? assigns ^ first : first;
  const deep = { depth: indices.length === 1 || depth > 2 ? depth - 1 : depth };
  return and(
    part(site, { assigns: taken, ...deep }),
    part(site, { assigns: assigns ^ taken, next: next | taken, ...deep }),
  );
}

function guarded(site: Site): Term {
  return and(part(site), operand(site, "truth", { next: site.next | site.assigns }));
}

function composition(site: Site): Term | null {
  if (site.isFramed || (site.next | site.assigns) === 0) return null;
  const between = site.g.some(ALL);
  return composed(part(site, { next: 0, assigns: between }), part(site, { now: between }));
}

function subscripted(site: Site): Term | null {
  const { g, assigns, now, next } = site;
  if (assigns !== 0 && (assigns & ~now) === 0 && g.chance(0.5))
    return square(part(site), tuple(site, assigns));
  const v = subscript(site, next | assigns);
  if (v === null) return null;
  return assigns === 0 && g.chance(0.6) ? unchanged(v) : angle(part(site), v);
}

const disjunction: Form = (site) => or(part(site), part(site));
const sum: Form = (site) =>
  operation("(#0 + #1) % 3", [part(site), part(site)], (v) => (v(0) + v(1)) % 3);

function chosen(site: Site): Term {
  const key = site.g.fresh("i");
  const condition = operand(binding(site, key, "number"), "truth");
  return binder(
    "CHOOSE $ \\in 0..2 : $ = 2 \\/ #0",
    key,
    [condition],
    (at) => [0, 1].find(at) ?? 2,
  );
}

const ACTIONS: readonly Form[] = [
  assignment,
  straddling,
  straddling,
  straddling,
  held,
  sequence,
  sequence,
  guarded,
  disjunction,
  disjunction,
  quantifier,
  composition,
  subscripted,
  indexed,
];

const FORMS: Readonly<Record<"number" | "truth" | "set", readonly Form[]>> = {
  number: [leaf, primed, primed, sum, sum, chosen, indexed],
  set: [leaf, primed, filter, filter, filter],
  truth: [
    comparison,
    comparison,
    membership,
    membership,
    primed,
    primed,
    (site) => not(part(site)),
    (site) => and(part(site), part(site)),
    disjunction,
    quantifier,
    quantifier,
    enabling,
    enabling,
    enabling,
    straddling,
    straddling,
    refined,
    refined,
    held,
    composition,
    subscripted,
  ],
};

/** Random definitions and their applications: operators, recursion and instances. */
import { type Module, operand, part, type Site, sortOf } from "./generator.ts";
import {
  ALL,
  type Argument,
  call,
  indicesOf,
  type Name,
  named,
  type Signature,
  type Sort,
} from "./sorts.ts";
import {
  closure,
  conditional,
  defineAll,
  type Environment,
  instantiated,
  letIn,
  type Meaning,
  operation,
  type Term,
  type Unit,
  withName,
  withNames,
} from "./terms.ts";

/** Definitions, and the names that they bring into scope. The last has the sort that was asked. */
interface Defined extends Unit {
  readonly names: readonly Name[];
}

export function apply(name: Name, site: Site): Term {
  const { uses } = site.g;
  uses.set(name.key, (uses.get(name.key) ?? 0) + 1);
  const given = name.parameters.map((parameter) => argument(parameter, site));
  return {
    text: name.write(given.map(({ text }) => text)),
    value: (env, now, next) => {
      const meanings = given.map((each) => closure(each, env, each.names));
      return env.lookup(name.key)(meanings, now, next);
    },
  };
}

function argument(parameter: Signature, site: Site): Argument {
  const { g } = site;
  if (parameter.parameters.length === 0) return part(site, sortOf(parameter));
  const own = parameter.parameters.map((each) => named(g.fresh("q"), each));
  const names = own.map(({ key }) => key);
  if (g.chance(0.3)) {
    const key = g.fresh("Op");
    const body = part(site, { ...sortOf(parameter), locals: own });
    site.module.units.push(operator(key, own, body));
    site.module.names.push(named(key, parameter, parameter.parameters));
    const value: Term["value"] = (env, now, next) =>
      env.lookup(key)(names.map(env.lookup), now, next);
    return { text: key, names, value };
  }
  const body = part(site, { ...sortOf(parameter), locals: [...site.locals, ...own] });
  return { ...body, text: `LAMBDA ${names.join(", ")} : ${body.text}`, names };
}

/** A sort that is likely to be of use in an expression at `site`. */
function usefulSort(site: Site): Sort {
  const { g, now, next, assigns } = site;
  if (assigns !== 0 && g.chance(0.4)) return { type: "number", now: 0, next: assigns, assigns: 0 };
  if (g.chance(0.25)) return sortOf(site);
  if (g.chance(0.2)) return { type: "truth", now, next: 0, assigns: g.some(assigns || ALL) };
  const type = g.pick(["number", "number", "truth", "set"] as const);
  if (g.chance(0.5)) return { type, now: g.some(now), next: 0, assigns: 0 };
  return { type, now, next: g.some(next | assigns), assigns: 0 };
}

function parameterOf(site: Site, mayBeOperator = true): Signature {
  const { g, now } = site;
  if (now !== 0 && g.chance(0.15)) {
    const place = 1 << g.pick(indicesOf(now));
    return { type: "place", now: place, next: 0, assigns: 0, parameters: [] };
  }
  const sort = usefulSort(site);
  if (!mayBeOperator || g.chance(0.75)) return { ...sort, parameters: [] };
  const given = parameterOf({ ...site, ...sort }, false);
  // The level of F(a) is at least that of a, where F is a parameter.
  const isTooHigh = given.assigns !== 0 && (sort.next | sort.assigns) === 0;
  return { ...sort, parameters: [isTooHigh ? { ...given, assigns: 0 } : given] };
}

function parametersOf(site: Site): readonly Name[] {
  return Array.from({ length: site.g.pick([0, 0, 1, 1, 2]) }, () => {
    const signature = parameterOf(site);
    return named(site.g.fresh("p"), signature, signature.parameters);
  });
}

const declared = ({ key, parameters }: Name) =>
  call(
    key,
    parameters.map(() => "_"),
  );

function operator(key: string, parameters: readonly Name[], body: Term): Unit {
  const names = parameters.map((each) => each.key);
  return {
    text: `${call(key, parameters.map(declared))} == ${body.text}`,
    define: (env) => withName(env, key, closure(body, env, names)),
  };
}

function plain(site: Site, make: (site: Site) => Term = part): Defined {
  const key = site.g.fresh("D");
  const parameters = parametersOf(site);
  const body = make({ ...site, locals: [...site.locals, ...parameters] });
  return { ...operator(key, parameters, body), names: [named(key, sortOf(site), parameters)] };
}

/** A RECURSIVE operator, alone or with a second one, or a recursive function. It counts down. */
function recursive(site: Site): Defined {
  const { g } = site;
  const [key, helper, n] = [g.fresh("R"), g.fresh("H"), g.fresh("n")];
  const kind = g.pick(["function", "alone", "mutual"]);
  const own = kind === "function" ? [] : parametersOf(site).filter((it) => it.type !== "place");
  // Before its definition, SANY takes the parameters of a RECURSIVE operator for values.
  const isMutual = kind === "mutual" && own.every(({ parameters }) => parameters.length === 0);
  const at = (name: string, count: string): Name => ({
    ...named(name, sortOf(site), own),
    write: (given) => (kind === "function" ? `${name}[${count}]` : call(name, [count, ...given])),
  });
  const locals = [...site.locals, ...own];
  const base = part(site, { locals, isFramed: true });
  const step = part(site, { locals: [...locals, at(key, `${n} - 1`)], isFramed: true });
  const names = own.map((each) => each.key);
  const meaning = (env: Environment, count: number): Meaning =>
    count === 0
      ? closure(base, env, names)
      : closure(step, withName(env, key, meaning(env, count - 1)), names);
  const count = g.pick([1, 2]);
  const head = (name: string) => call(name, [n, ...own.map(declared)]);
  const blank = (name: string) =>
    call(
      name,
      [n, ...names].map(() => "_"),
    );
  const body = (last: string) => `IF ${n} = 0 THEN ${base.text} ELSE ${last}`;
  const texts: Record<string, string> = {
    function: `${key}[${n} \\in ${g.pick(["0..2", "Nat"])}] == ${body(step.text)}`,
    alone: `RECURSIVE ${blank(key)} ${head(key)} == ${body(step.text)}`,
    mutual: [
      `RECURSIVE ${blank(key)}${g.pick(["", `, ${blank(helper)}`])}`,
      `${head(helper)} == ${step.text}`,
      `${head(key)} == ${body(call(helper, [n, ...names]))}`,
    ].join(" "),
  };
  return {
    text: texts[kind === "mutual" && !isMutual ? "alone" : kind] as string,
    define: (env) => withNames(env, [key, helper], [meaning(env, count), meaning(env, count)]),
    names: [at(key, `${count}`), ...(isMutual ? [at(helper, `${count}`)] : [])],
  };
}

/** A new module, and an instance of it. Only a renaming can give next values to variables. */
function instance(site: Site, mayBeUnnamed: boolean, make?: (site: Site) => Term): Defined {
  const { g, now, next, assigns } = site;
  const isWhole = now === ALL && assigns === 0 && (next === 0 || next === ALL);
  const isMapped = isWhole && g.chance(0.7);
  const isSwapped = isWhole && !isMapped && g.chance(0.5);
  const [title, key] = [g.fresh("N"), mayBeUnnamed && g.chance(0.2) ? "" : g.fresh("I")];
  const module: Module = { units: [], names: [] };
  const inner = { ...site, module, locals: [] };
  if (g.chance(0.5))
    add(module, plain({ ...inner, type: "truth", next: 0, assigns: g.some(ALL), depth: 1 }));
  add(module, plain(inner, make));
  const texts = module.units.map(({ text }) => text);
  g.modules.push([`---- MODULE ${title} ----`, "VARIABLES x, y, s", ...texts, "===="].join("\n"));
  const own =
    isMapped && key !== "" && g.chance(0.2)
      ? [named(g.fresh("p"), { type: "number", now: 0, next: 0, assigns: 0 })]
      : [];
  const image = (type: Sort["type"]) =>
    operand(site, type, { next: 0, depth: 1, locals: [...site.locals, ...own] });
  const mappings = isMapped
    ? [
        operation("#0 + 0", [image("number")], (v) => v(0)),
        image("number"),
        g.chance(0.5) ? 2 : image("set"),
      ]
    : isSwapped
      ? [1, 0, 2]
      : [0, 1, 2];
  const written = mappings.flatMap((it, i) =>
    it === i ? [] : `${"xys"[i]} <- ${typeof it === "number" ? "xys"[it] : it.text}`,
  );
  const prefix = (given: readonly string[]) => (key === "" ? "" : `${call(key, given)}!`);
  const names = module.names.map(
    (name): Name => ({
      ...name,
      ...(isMapped || isSwapped ? widened(name) : {}),
      key: `${key}!${name.key}`,
      parameters: [...own, ...name.parameters],
      write: (given) => prefix(given.slice(0, own.length)) + name.write(given.slice(own.length)),
    }),
  );
  const keys = own.map((each) => each.key);
  const member =
    (env: Environment, name: Name): Meaning =>
    (given, now, next) => {
      const inside = defineAll(module.units, instantiated(withNames(env, keys, given), mappings));
      return inside.lookup(name.key)(given.slice(own.length), now, next);
    };
  const head = key === "" ? "" : `${call(key, keys)} == `;
  return {
    text: `${head}INSTANCE ${title}${written.length === 0 ? "" : ` WITH ${written.join(", ")}`}`,
    define: (env) =>
      withNames(
        env,
        names.map((name) => name.key),
        module.names.map((name) => member(env, name)),
      ),
    names,
  };
}

/** The sort of a name of an instance, if any variable may stand for any other. */
function widened({ type, now, next, assigns }: Sort): Sort {
  return { type, now: now && ALL, next: next | assigns && ALL, assigns: 0 };
}

function add(module: Module, defined: Defined): Defined {
  module.units.push(defined);
  module.names.push(...defined.names);
  return defined;
}

function definition(site: Site, isGlobal: boolean): Defined {
  if (site.g.chance(0.2)) return recursive(site);
  return site.g.chance(0.25) ? instance(site, isGlobal) : plain(site);
}

/** The application of a new definition of the module. */
export function global(site: Site): Term {
  const { names } = add(site.module, definition({ ...site, locals: [] }, true));
  return apply(names.at(-1) as Name, site);
}

/** The application of a definition of a new instance, whose body is given. */
export function inInstance(site: Site, make: (site: Site) => Term): Term {
  const { names } = add(site.module, instance({ ...site, locals: [] }, true, make));
  return apply(names.at(-1) as Name, site);
}

/** `e` by a name, of a LET or a parameter, for `make`. */
export function carried(site: Site, sort: Sort, e: Term, make: (name: Term) => Term): Term {
  const { g } = site;
  const [name, key] = [named(g.fresh("p"), sort), g.fresh("D")];
  const body = make(apply(name, site));
  const direct = letIn(operator(name.key, [], e), body);
  if (g.chance(0.4)) return direct;
  // A RECURSIVE operator may not prime its parameter, nor have an ENABLED that binds it.
  const isRecursive = sort.next !== 0 && !/ENABLED|cdot/.test(body.text) && g.chance(0.4);
  const head = `${isRecursive ? `RECURSIVE ${key}(_) ` : ""}${key}(${name.key})`;
  return { ...direct, text: `(LET ${head} == ${body.text} IN ${key}(${e.text}))` };
}

export function local(site: Site): Term {
  const isApplied = site.g.chance(0.4);
  const defined = definition(
    isApplied ? site : { ...site, ...usefulSort(site), depth: site.depth - 1 },
    false,
  );
  const inside = { ...site, locals: [...site.locals, ...defined.names] };
  return letIn(
    defined,
    isApplied
      ? apply(defined.names.at(-1) as Name, inside)
      : part(inside, { depth: site.depth - site.g.pick([0, 1]) }),
  );
}

/** A LET around `body`. */
export function around(site: Site, body: (inside: Site) => Term): Term {
  const defined = plain({ ...site, ...usefulSort(site), depth: 1 });
  return letIn(defined, body({ ...site, locals: [...site.locals, ...defined.names] }));
}

export function choice(site: Site): Term {
  return conditional(operand(site, "truth"), part(site), part(site), site.g.chance(0.3));
}

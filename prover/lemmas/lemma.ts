/** A lemma of `spec/`, run on all arguments of some shapes. */
import { dirname } from "node:path";
import { Argument, type Formula, named, type Premise } from "../argument/argument.ts";
import { nameOf } from "../argument/formulas.ts";
import { ABOVE, AT_EACH_CALL, DEFINITION } from "../argument/grounds.ts";
import { Program } from "../interpreter/program.ts";
import type { Hooks } from "../interpreter/scope.ts";
import type { Sources } from "../interpreter/syntax.ts";
import { checkCall } from "../raft/declared-types.ts";
import { logicModel } from "../raft/logic.ts";
import { vectorModel } from "../raft/vector.ts";
import type { Model } from "../smt/search.ts";
import { and, bool, forgetTerms, ite, num, type Term, within, ZERO } from "../smt/terms.ts";
import type { Execution } from "../symbolic/execution.ts";
import { areIdentical, identityIn, Listing } from "../symbolic/identities.ts";
import type { Shape } from "../symbolic/shapes.ts";
import { Arr, type Callable, CONTENT, Rec, rec, refuse, type Value } from "../symbolic/values.ts";
import { groundsOf } from "./grounds.ts";

export const WORDS = "spec/contract/lemmas/words.ts";

/** The premises and goals that the lemmas of `host/` share with the rule of induction. */
export const PROTOCOL = "spec/contract/host/host-protocol.ts";

export interface Surroundings {
  /** Modules that the prover does not read. */
  readonly models: Hooks["models"];
  /** The function to run for a declared one. */
  readonly call: (file: string, name: string, declared: Callable) => Callable;
}

export interface Lemma {
  readonly title: string;
  /** The prover reads the function of this file and name in the given sources. */
  readonly proves: (...args: never[]) => unknown;
  /** Its arguments, in order. */
  readonly parameters: Readonly<Record<string, Shape>>;
  /** Of what it returns: the state from which the next lemma goes on. */
  readonly result?: Shape;
  /** As `ChainCase.family`. */
  readonly family?: string | undefined;
  /** The rule of induction uses it. So it may assume only what `PROTOCOL` has, or a definition. */
  readonly isShared?: true;
  /** The induction whose base it is. */
  readonly baseOf?: string;
  /** Node must reach each of these situations. Without any, it must reach the lemma's end. */
  readonly situations?: readonly string[];
  /** The code must refuse all these arguments. */
  readonly mustThrow?: true;
  readonly mayThrow?: Hooks["mayThrow"];
  /** Of the results of these functions the proof keeps the shape, and what a hint shows. */
  readonly forgets?: Readonly<Record<string, Shape>>;
  /** Trusted. */
  readonly surroundings?: (run: Execution) => Surroundings;
  /** Trusted: texts in the place of modules, also in a replay. */
  readonly standIns?: Readonly<Record<string, string>>;
  /** The arguments of a replay that the solver cannot spell. */
  readonly forNode?: (args: Rec, model: Model) => object;
}

const IDENTITY_MODEL: Readonly<Record<string, Callable>> = {
  isSame: (a, b) => (typeof a === "function" ? bool(a === b) : areIdentical(a, b)),
  sealed(fields, content) {
    if (!(fields instanceof Rec)) return refuse("these fields");
    return new Rec([...fields.keys, CONTENT], (key) =>
      key === CONTENT ? content : fields.raw(key),
    );
  },
  contentOf(value) {
    const content = value instanceof Rec && !value.keys.includes("start") && value.raw(CONTENT);
    return content instanceof Arr ? content : refuse("a table that its module did not make");
  },
  positionOf(list, object) {
    if (!(list instanceof Listing)) return refuse("a position in this list");
    const found = identityIn(list.family, object);
    if (found === null) return num(-1);
    return ite(and(found.when, within(ZERO, found.number, list.length)), found.number, num(-1));
  },
};

export function sourcesFor({ standIns = {} }: Lemma, sources: Sources): Sources {
  return new Map([...sources, ...Object.entries(standIns)]);
}

export class LemmaRun {
  readonly run: Execution;
  readonly argument: Argument;
  readonly program: Program;
  readonly args: Rec;
  /** When each situation is reached. Only a run that unrolls its loops has them. */
  readonly situations = new Map<string, Term>();
  readonly #lemma: Lemma;
  readonly #places = new Map<Value, Pick<Formula, "file" | "name">>();
  #hints = rec({});
  #atThrow: Formula | null = null;

  /** @throws Unsupported or InexactNumber, whose place is that of `run`. */
  constructor(sources: Sources, lemma: Lemma, run: Execution) {
    forgetTerms();
    this.run = run;
    this.#lemma = lemma;
    this.argument = new Argument(run, (file, name) => this.program.function(file, name));
    const around = lemma.surroundings?.(run);
    this.program = new Program(run, sourcesFor(lemma, sources), {
      models: {
        "kernel/vector.ts": vectorModel(run),
        "spec/statement/logic.ts": logicModel(run),
        "spec/statement/voters.ts": {},
        "spec/contract/lemmas/identity.ts": IDENTITY_MODEL,
        [WORDS]: this.#words(),
        ...around?.models,
      },
      replace: (name, declared, _, file) =>
        this.#declare(file, name, around?.call(file, name, declared) ?? declared),
      invariantOf: (loop) => this.#hint(loop.replace(/^\S+ /, "")),
      rankOf: (loop) => this.#hint(loop.replace(/^\S+ /, "rank of ")),
      inducts: (loop) => loop.endsWith(" onTick 1"),
      mayThrow: (calls) => {
        if (this.#atThrow === null || lemma.mustThrow) return lemma.mayThrow?.(calls) ?? false;
        this.argument.show(this.#atThrow);
        return true;
      },
      onCall: (call) => checkCall(sources, call),
    });
    const { file, name } = nameOf(lemma.proves);
    this.program.load(file);
    const args: Record<string, Value> = {};
    for (const [key, shape] of Object.entries(lemma.parameters))
      args[key] = named(key, shape.any(key, []));
    this.args = rec(args);
    run.toTheEnd(() => {
      const result = this.program.function(file, name)(...Object.values(args));
      if (lemma.mustThrow) run.fail("it accepts what it must refuse");
      run.noteStored(result, "result", file);
      if (lemma.result) run.require(lemma.result.fits(result), "the next state has its type");
      return undefined;
    });
  }

  #words(): Readonly<Record<string, Callable>> {
    const { run, argument } = this;
    const { baseOf } = this.#lemma;
    return {
      given: (callable, ...args) => {
        const formula = this.#formula(callable, args);
        return void argument.given(formula, ...this.#groundsOf(formula));
      },
      show: (callable, ...args) =>
        void argument.show(this.#formula(callable, args), baseOf ? { baseOf } : {}),
      showAtThrow: (callable, ...args) => {
        this.#atThrow = this.#formula(callable, args);
        return undefined;
      },
      reach: (callable, ...args) => {
        if (run.unrolling === null) return;
        const { clauses } = argument.evaluate(this.#formula(callable, args));
        for (const [name, holds] of clauses) this.situations.set(name, holds);
      },
      useHints: (hintsOf, scene) => {
        const { value } = run.formula("assumption", () => (hintsOf as Callable)(scene));
        this.#hints = run.expect(value, "Rec");
        return undefined;
      },
    };
  }

  #groundsOf(formula: Formula): Premise["grounds"] {
    if (!this.#lemma.isShared) return groundsOf(formula);
    if (this.run.place.startsWith(PROTOCOL)) return [AT_EACH_CALL];
    const grounds = groundsOf(formula);
    return grounds[0] === DEFINITION ? grounds : refuse(`a premise outside ${PROTOCOL}`);
  }

  /** Only the trusted folder of the lemma states anything: not the code, and no hint. */
  #formula(callable: Value, args: readonly Value[]): Formula {
    const { place, mode, binders } = this.run;
    const isOfLemma = dirname(place) === dirname(nameOf(this.#lemma.proves).file);
    if (!isOfLemma || mode !== "code" || binders.length > 0)
      refuse("a premise or a goal in this place");
    const declared = this.#places.get(callable) ?? refuse("a formula that is no declared function");
    return { ...declared, args, callable: callable as Callable };
  }

  #hint(key: string): Callable | undefined {
    const hint = this.#hints.raw(key);
    return typeof hint === "function" ? hint : undefined;
  }

  #declare(file: string, name: string, declared: Callable): Callable {
    const { run, argument } = this;
    this.#places.set(declared, { file, name });
    const shape = new Map(Object.entries(this.#lemma.forgets ?? {})).get(name);
    if (shape === undefined || !file.startsWith("host/") || run.unrolling !== null) return declared;
    return (...args) => {
      const result = declared(...args);
      if (run.mode !== "code") return result;
      run.require(shape.fits(result), `the result of ${name} has its type`);
      const any = run.standIn(shape.any(run.newName(name), run.bound), () => [result]);
      const callable = this.#hint(name);
      if (callable === undefined) return any;
      const hint = { file, name: `hint of ${name}`, callable };
      argument.show({ ...hint, args: [result, ...args] });
      argument.given({ ...hint, args: [any, ...args] }, ABOVE);
      return any;
    };
  }
}

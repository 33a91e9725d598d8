/**
 * Runs a function of `spec/contract/host/host-protocol.ts` with its words turned round. What the
 * lemmas of `host/` assume is a goal here, and what they prove may then be assumed.
 */
import { type Formula, type Sentence, sentence } from "../argument/argument.ts";
import { proved } from "../argument/grounds.ts";
import type { Clause } from "../interpreter/clauses.ts";
import { PROTOCOL } from "../lemmas/lemma.ts";
import { implies, not, substitute, type Term, within } from "../smt/terms.ts";
import { type Callable, refuse, type Value } from "../symbolic/values.ts";
import { call } from "./kinds.ts";
import type { Exports, Reasoning } from "./reasoning.ts";

/** The files that export the formulas of the protocol. */
export const RULES = [
  "spec/contract/host/kernel-facts.ts",
  ...["answer-rules", "host-rules", "life", "progress-rules", "timer-rules"].map(
    (name) => `spec/contract/host/${name}.ts`,
  ),
];

interface Said {
  readonly word: "given" | "show" | "showAtThrow";
  readonly callable: Value;
  readonly args: readonly Value[];
}

export interface Use {
  /** The goals to learn: names of formulas, and of their clauses. Others would slow the solver. */
  readonly names?: readonly string[];
  /** The premise `ofEffects` is shown for an arbitrary position, which this function gets first. */
  readonly ofEffect?: Value;
}

export class Protocol {
  readonly #reasoning: Reasoning;
  readonly #opaque: Readonly<Record<string, Value>>;
  /** The words of the running function, and the path on which it was called. */
  #said: Said[] | null = null;
  #path: Term | null = null;

  /** `opaque` has the formulas that stand in no file of `RULES`, by their names. */
  constructor(reasoning: Reasoning, opaque: Readonly<Record<string, Value>>) {
    this.#reasoning = reasoning;
    this.#opaque = opaque;
  }

  /** The model of `words.ts`. Each word is only noted, because it is said inside a formula. */
  get words(): Exports {
    const { run } = this.#reasoning;
    const note =
      (word: Said["word"]): Callable =>
      (callable, ...args) => {
        const isPlain = run.place.startsWith(PROTOCOL) && run.binders.length === 0;
        if (this.#said === null || !isPlain || run.path !== this.#path)
          refuse(`${word} in this place`);
        return void this.#said.push({ word, callable, args });
      };
    return { given: note("given"), show: note("show"), showAtThrow: note("showAtThrow") };
  }

  /** Returns the function's result. `prepare` gets that before any formula is evaluated. */
  run(name: string, args: readonly Value[], use: Use = {}, prepare?: (it: Value) => void): Value {
    const { link, run } = this.#reasoning;
    const said: Said[] = [];
    [this.#said, this.#path] = [said, run.path];
    const { result } = link.within(() => ({
      result: link.program.function(PROTOCOL, name)(...args),
    }));
    this.#said = null;
    prepare?.(result);
    for (const it of said) this.#turnRound(it, use);
    return result;
  }

  #turnRound({ word, callable, args }: Said, { names = [], ofEffect }: Use): void {
    const reasoning = this.#reasoning;
    const formula = { ...this.#placeOf(callable), args, callable: callable as Callable };
    if (word === "given") this.#demand(formula, ofEffect);
    else if (word === "showAtThrow") {
      // The lemma shows that the formula is defined and true wherever the code throws.
      const mayThrow = reasoning.link.goal(formula);
      reasoning.show(sentence(`it is false that ${formula.name}`, not(mayThrow)));
    } else if (names.includes(formula.name)) {
      const all = reasoning.link.evaluate(formula);
      const clauses = all.clauses.filter(([label]) => names.includes(label));
      reasoning.grant({ ...all, clauses }, proved("host: "));
    }
  }

  #demand(formula: Formula, ofEffect: Value): void {
    const reasoning = this.#reasoning;
    const claim: Sentence = reasoning.link.evaluate(formula, "claim");
    if (formula.name !== "ofEffects") return reasoning.show(claim);
    const [position] = reasoning.kinds.fresh("Int") as [Term];
    call(ofEffect, position);
    const clauses = claim.clauses.map(([label, holds]): Clause => [label, at(holds, position)]);
    reasoning.show({ ...claim, clauses });
  }

  #placeOf(callable: Value): Pick<Formula, "file" | "name"> {
    const { program } = this.#reasoning.link;
    for (const [name, it] of Object.entries(this.#opaque))
      if (it === callable) return { file: "spec/contract/host/invariants/core.ts", name };
    for (const file of RULES) {
      const name = program
        .exportedNames(file)
        .find((it) => program.exported(file, it) === callable);
      if (name !== undefined) return { file, name };
    }
    return refuse("a formula of the protocol that no file of RULES exports");
  }
}

/** A goal about all positions in a range holds if it holds of an arbitrary one. */
function at(goal: Term, position: Term): Term {
  if (goal.op !== "forall") return goal;
  const [variable, body, from, to] = goal.args as [Term, Term, Term, Term];
  return implies(within(from, position, to), substitute(body, variable, position));
}

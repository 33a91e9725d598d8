/** The contract, `spec/cluster/` and the modules of TLA+, loaded for one symbolic run. */
import type { Expression } from "../../tla-checker/syntax/tree.ts";
import { Program } from "../interpreter/program.ts";
import type { Sources } from "../interpreter/syntax.ts";
import { logicModel } from "../raft/logic.ts";
import * as shapes from "../raft/shapes.ts";
import { CLUSTER } from "../raft/sources.ts";
import { type Clause, CONTRACT } from "../raft/subject.ts";
import { vectorModel } from "../raft/vector.ts";
import { and, eq, forAllNames, implies, Term, TRUE, ZERO } from "../smt/terms.ts";
import type { Execution, Mode } from "../symbolic/execution.ts";
import { field } from "../symbolic/operators.ts";
import {
  type Callable,
  type Rec,
  rec,
  refuse,
  same,
  truthy,
  type Value,
} from "../symbolic/values.ts";
import type { Modules } from "./modules.ts";
import { Quorums } from "./quorums.ts";
import { Cluster, CodedEntry, type Known } from "./states.ts";
import { type Context, type Instances, namesOf, rigidBinding, TlaReader } from "./tla-reader.ts";

/** The clauses that `name` gives for its arguments. A truth value is one clause. */
export type Formula = readonly [name: string, ...args: Value[]];

export class Link {
  readonly run: Execution;
  readonly config = shapes.config.any("config", []) as Rec;
  readonly id = this.config.raw("id") as Term;
  readonly #program: Program;
  readonly #quorums: Quorums;
  readonly #modules: Modules;
  readonly #reader: TlaReader;

  /** `counts`: the contract's quorums are read as they are written, by counting. */
  constructor(run: Execution, sources: Sources, modules: Modules, counts: boolean) {
    this.run = run;
    this.#modules = modules;
    const quorums = new Quorums(run);
    this.#quorums = quorums;
    this.#program = new Program(run, sources, {
      models: {
        "kernel/vector.ts": vectorModel(run),
        "spec/contract/logic.ts": logicModel(run),
        "spec/cluster/voters.ts": { votersOf: quorums.votersOf },
      },
      replace: (name, declared, _, file) =>
        counts || file !== "spec/contract/terms.ts" ? declared : quorums.replace(name, declared),
    });
    for (const file of [...CONTRACT, ...CLUSTER]) this.#program.load(file);
    this.#reader = new TlaReader(modules.scope, {
      sameRecord: (a, b) => this.sameRecord(a, b),
      someOf: (set) => (set === "Server" ? run.fresh("Str", set) : refuse(`some of ${set}`)),
      visit: ({ file, line }) => {
        run.place = `${file}:${line}`;
      },
    });
  }

  /**
   * A function of the contract by `FILE.NAME`, or one of `spec/cluster/` by `cluster/FILE.NAME`.
   */
  #function(name: string): Callable {
    const [file = "", exported = ""] = name.split(".");
    return this.#program.function(
      `spec/${file.includes("/") ? "" : "contract/"}${file}.ts`,
      exported,
    );
  }

  /** What `evaluate` gives. A function that it returns is still to be called in here. */
  within<T>(evaluate: () => T): T {
    return this.run.formula("assumption", evaluate).value ?? refuse("a formula without a value");
  }

  value(...[name, ...args]: Formula): Value {
    return this.within(() => [this.#function(name)(...args)])[0];
  }

  /** A formula as a premise. */
  holds(...formula: Formula): Term {
    return and(...this.clauses("assumption", ...formula).map(([, it]) => it));
  }

  /** A formula as a goal: it must be defined too. */
  goal(...formula: Formula): Term {
    return and(...this.clauses("claim", ...formula).map(([, it]) => it));
  }

  field(object: Value, ...path: readonly string[]): Term {
    const [it] = this.within(() => [
      path.reduce((inner, key) => field(this.run, inner, key), object),
    ]);
    return it as Term;
  }

  /** As a claim, the last clause says that the others are defined. */
  clauses(mode: Mode, ...[name, ...args]: Formula): readonly Clause[] {
    const [, own] = name.split(".") as [string, string];
    const { value = refuse("a formula without a value"), isDefined } = this.run.formula(
      mode,
      () => {
        const result = this.#function(name)(...args);
        if (result instanceof Term) return [[own, truthy(result)] as const];
        const record = this.run.expect(result, "Rec");
        return record.keys.map((key): Clause => [key, truthy(field(this.run, record, key))]);
      },
    );
    return mode === "claim" ? [...value, ["is defined", isDefined]] : value;
  }

  assume(...formula: Formula): void {
    for (const [label, holds] of this.clauses("assumption", ...formula))
      this.run.assume(holds, label);
  }

  /** Makes a condition of each clause. */
  claim(...formula: Formula): readonly Clause[] {
    const [, group] = formula[0].split(".");
    const clauses = this.clauses("claim", ...formula);
    for (const [label, holds] of clauses)
      this.run.require(holds, label === group ? label : `${group} ${label}`);
    return clauses;
  }

  /** The same, and later conditions may rest on them. */
  establish(...formula: Formula): void {
    for (const [label, holds] of this.claim(...formula).slice(0, -1)) this.run.assume(holds, label);
  }

  /** Does `work` on the paths where `when` holds. */
  where(when: Term, work: () => void): void {
    const { run } = this;
    const toItsEnd = (): Value =>
      (run.attempt(() => void work()) ?? refuse("a case that ends early")).value;
    run.branch(when, toItsEnd, () => undefined);
  }

  cluster(name: string, core: Value, known?: Omit<Known, "id">): Cluster {
    return new Cluster(name, core as Rec, this.#quorums, known && { id: this.id, ...known });
  }

  sameRecord(a: Rec, b: Rec): Term {
    if (a instanceof CodedEntry && b instanceof CodedEntry) return eq(a.code, b.code);
    if (a.keys.toSorted().join() !== b.keys.toSorted().join()) refuse("records with other fields");
    const asEntry = (it: Rec): Value => rec({ index: ZERO, term: ZERO, payload: it.raw("value") });
    const sameAt = (key: string): Term =>
      key === "value"
        ? this.holds("terms.sameEntry", asEntry(a), asEntry(b))
        : same(a.raw(key), b.raw(key));
    return and(...a.keys.map(sameAt));
  }

  #weakened(e: Expression, now: Cluster, instances: Instances, next?: Cluster): Term {
    const context = { now, next, instances, bound: new Map(), rigid: [] };
    return this.within(() => this.#reader.formula(e, context, 1));
  }

  /** A consequence of the definition `name`, in the state `now` or the step to `next`. */
  read(name: string, now: Cluster, instances: Instances, next?: Cluster): Term {
    return this.#weakened(this.#modules.bodyOf(name), now, instances, next);
  }

  /** Assumes invariants, lemmas or properties of steps that `tla prove` has shown. */
  recall(names: string, now: Cluster, instances: Instances, next?: Cluster): void {
    for (const name of names.split(" ")) {
      const body = this.#modules.provedBodyOf(name);
      this.run.assume(this.#weakened(body, now, { Server: [this.id], ...instances }, next), name);
    }
  }

  /**
   * Takes a step from `now` to `next` by a lemma `\A parameters : guard => ENABLED (action /\
   * effect)`. It claims the guard, and returns what the effect says.
   */
  take(
    name: string,
    args: readonly Value[],
    now: Cluster,
    next: Cluster,
    instances: Instances,
  ): Term {
    const [reader, given] = [this.#reader, [...args]];
    let context: Context = { now, next, instances, bound: new Map(), rigid: [] };
    let e = this.#modules.provedBodyOf(name);
    const bounds: (readonly [string, Expression])[] = [];
    const claim = (label: string, formula: () => Term): void =>
      this.show(`${name}: ${label}`, this.within(formula));
    for (; e.kind === "forall"; e = e.body) {
      for (const [parameter, set] of namesOf(e.bounds)) {
        const value = given.length > 0 ? given.shift() : refuse(`${name} with more parameters`);
        claim(`${parameter} has its type`, () => reader.isIn(value, set, context));
        bounds.push([parameter, set]);
        context = rigidBinding(context, parameter, value);
      }
    }
    if (e.kind === "apply" && e.name === "=>") {
      const [guard, rest] = e.arguments as readonly [Expression, Expression];
      claim("its guard", () => reader.formula(guard, context, -1));
      e = rest;
    }
    const step = e.kind === "enabled" && e.operand.kind === "and" ? e.operand.operands : [];
    const [action, ...effects] = step;
    if (given.length > 0 || action === undefined) return refuse(`${name} in another form`);
    this.#modules.assertIsStep(bounds, action);
    return this.within(() => and(...effects.map((it) => reader.formula(it, context, 1))));
  }

  /**
   * Claims `goal` of an arbitrary name, for which `recall` may assume lemmas. Then it holds of all.
   */
  establishForAll(label: string, goal: (name: Term) => Term, recall: (name: Term) => void): void {
    const name = this.run.fresh("Str", "any");
    recall(name);
    this.run.require(goal(name), label);
    this.run.assume(forAllNames(goal), label);
  }

  /** Makes a condition of each conjunct of `goal`: the solver is steadier with small ones. */
  show(label: string, goal: Term, premise: Term = TRUE): void {
    for (const part of goal.op === "and" ? goal.args : [goal])
      this.run.require(implies(premise, part), label);
  }
}

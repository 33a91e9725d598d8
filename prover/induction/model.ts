/**
 * The tactics for the TLA+ modules. Each value of the kind `Model` is a reachable state of
 * `RaftHosts.tla`, so the invariants and lemmas that the modules prove hold of all of them.
 */
import type { View } from "../../spec/cluster/core.ts";
import type { Model } from "../../spec/induction/tactics.ts";
import { builtIn, type Sentence, sentence } from "../argument/argument.ts";
import { byRule, DEFINITION, proved } from "../argument/grounds.ts";
import type { Reading } from "../cluster/link.ts";
import { type Cluster, inKernel, STORED_IS_A_NUMBER } from "../cluster/states.ts";
import type { Instances, TlaState } from "../cluster/tla-reader.ts";
import { listOf, recordOf, termOf, unknown } from "../cluster/values.ts";
import { and, app, eq, implies, or, type Term } from "../smt/terms.ts";
import { rec, refuse, type Value } from "../symbolic/values.ts";
import { type Kind, textOf, wordsIn } from "./kinds.ts";
import type { Exports, Reasoning } from "./reasoning.ts";

const VIEW: Record<keyof View, Kind> = {
  term: "Int",
  hasVoted: "Bool",
  vote: "Name",
  last: "Int",
  lastTerm: "Int",
  commit: "Int",
  promise: "Name",
  upTo: "Int",
  upToTerm: "Int",
};

const MODEL: Record<keyof Model, Kind> = {
  last: ["Int", "Int"],
  entry: ["Int Int", "Entry"],
  hasLeader: ["Int", "Bool"],
  isCommitted: ["Int Int", "Bool"],
  requested: ["Name Int Int Int", "Bool"],
  voted: ["Name Int Name", "Bool"],
  stored: ["Name Int", "Int"],
  termOnDisk: ["Name", "Int"],
  hasLed: ["Name Int", "Bool"],
  committed: ["Int", "Entry"],
  lastCommitted: "Int",
  coversUpTo: ["Int Int", "Bool"],
  view: ["Name Int", VIEW],
  done: ["Name", "Int"],
  now: ["Name", "Int"],
  role: ["Name", "Name"],
};

/** The kind of the elements of each set of the modules. */
const ELEMENTS = new Map<string, Kind>([
  ["Server", "Name"],
  ["Role", "Name"],
  ["Term", "Int"],
  ["Index", "Int"],
  ["Nat", "Int"],
  ["Config", "Int"],
  ["View", VIEW],
]);

const coversUpTo = (model: Term): ((...args: Value[]) => Term) =>
  unknown("coversUpTo", "Bool", model);

/** An action whose guard was shown on `path`, in the state `now`. */
interface Taken {
  readonly path: Term;
  readonly now: Cluster;
  readonly effect: (instances: Instances) => Sentence;
}

export class Models {
  readonly #reasoning: Reasoning;
  /** By the number of the state after the action. */
  readonly #taken = new Map<Term, Taken>();

  constructor(reasoning: Reasoning) {
    this.#reasoning = reasoning;
    reasoning.grant(builtIn(STORED_IS_A_NUMBER), proved());
    reasoning.kinds.add("Model", (number) => {
      const state = reasoning.link.numbered(number);
      const fields = rec({
        ...Object.fromEntries(state.core.keys.map((key) => [key, state.core.raw(key)])),
        coversUpTo: coversUpTo(number),
        view: (id, position) => state.view(termOf(id), termOf(position)),
        done: (id) => state.position("done", id),
        now: (id) => state.position("now", id),
        role: (id) => state.role(id),
      });
      return reasoning.kinds.cast(MODEL, fields);
    });
  }

  get tactics(): Exports {
    const reasoning = this.#reasoning;
    return {
      firstModel: reasoning.tactic((instances) => {
        const model = reasoning.kinds.any("Model", "first model");
        const init = reasoning.link.definition("HostInit", this.#reading(model, instances));
        reasoning.grant(init, byRule("the model has a first state"));
        return model;
      }),
      recall: reasoning.tactic((names, model, instances) =>
        this.#recall(names, "states", this.#reading(model, instances)),
      ),
      recallSince: reasoning.tactic((names, then, model, given) => {
        const { now, instances } = this.#reading(model, given);
        reasoning.show(sentence("the read came first", this.#precedes(then, model)));
        this.#recall(names, "reads", { now: this.#since(then, now), instances });
      }),
      precedes: (...models) => this.#precedes(...models),
      byTransitivity: reasoning.tactic((f, g, h) => {
        const both = and(this.#precedes(f, g), this.#precedes(g, h));
        reasoning.grant(sentence("precedes", implies(both, this.#precedes(f, h))), DEFINITION);
      }),
      take: reasoning.tactic((name, model, ...args) => this.#take(textOf(name), model, args)),
      effect: reasoning.tactic((next, names, instances) => this.#effect(next, names, instances)),
    };
  }

  #stateOf(model: Value): Cluster {
    return this.#reasoning.link.numbered(this.#reasoning.kinds.termOf("Model", model));
  }

  #reading(model: Value, instances: Value): { now: Cluster; instances: Instances } {
    const bySet = recordOf(instances);
    const entries = bySet.keys.map((set) => {
      const items = listOf(bySet.raw(set)).items ?? refuse("any number of instances");
      return [set, items.map((it) => this.#elementOf(set, it))];
    });
    return { now: this.#stateOf(model), instances: Object.fromEntries(entries) };
  }

  /** Checks the type of a value that the proof hands to the reader of TLA+. */
  #elementOf(set: string, value: Value): Value {
    const { run, kinds } = this.#reasoning;
    // The reader itself asks whether such a record is a payload.
    if (set === "Value") return run.expect(value, "Rec");
    if (set === "Quorum") return kinds.setOf("Name", value);
    return kinds.cast(ELEMENTS.get(set) ?? refuse(`the set ${set}`), value);
  }

  /** Whether some number of steps, perhaps none, lead from the one state to the other. */
  #precedes(...models: Value[]): Term {
    const [earlier, later] = this.#reasoning.kinds.termsOf("Model Model", models) as [Term, Term];
    return or(eq(earlier, later), app("precedes", "Bool", [earlier, later]));
  }

  /**
   * The state of `RaftReads.tla` after a behaviour of `ReadNext` that reaches `then`, takes `Ask`,
   * and goes on to `now`. Its history variables are copies of variables of `then`.
   */
  #since(then: Value, now: Cluster): TlaState {
    const number = this.#reasoning.kinds.termOf("Model", then);
    const copies = new Map([
      ["termsThen", this.#stateOf(then).valueOf("currentTerm")],
      ["committedThen", this.#stateOf(then).valueOf("committed")],
    ]);
    const operators = new Map<string, (...args: Term[]) => Term>([
      ["WasLatest", unknown("wasLatest", "Bool", number)],
      ["CoversUpTo", (term, index) => coversUpTo(number)(term, inKernel(index))],
    ]);
    return {
      valueOf: (name) => copies.get(name) ?? now.valueOf(name),
      operatorOf: (name) => operators.get(name) ?? now.operatorOf(name),
    };
  }

  #recall(names: Value, of: "states" | "steps" | "reads", reading: Reading<TlaState>): void {
    const { link, modules } = this.#reasoning;
    for (const name of wordsIn(textOf(names))) {
      modules.assertHoldsOfHosts(name, of);
      this.#reasoning.grant(link.definition(name, reading), proved());
    }
  }

  #take(name: string, model: Value, args: readonly Value[]): Value {
    const { run, kinds, link, modules } = this.#reasoning;
    modules.assertHoldsOfHosts(name, "states");
    const [next] = kinds.fresh("Model");
    const reading = { now: this.#stateOf(model), next: this.#stateOf(next) };
    const effect = link.enable(name, args, reading, (set, it) => this.#elementOf(set, it));
    this.#taken.set(kinds.termOf("Model", next), { path: run.path, now: reading.now, effect });
    this.#reasoning.grant(sentence("precedes", this.#precedes(model, next)), DEFINITION);
    return next;
  }

  #effect(model: Value, names: Value, given: Value): void {
    const reasoning = this.#reasoning;
    const taken = this.#taken.get(reasoning.kinds.termOf("Model", model));
    const { path, now, effect } = taken ?? refuse("a state that no action gave");
    const { now: next, instances } = this.#reading(model, given);
    reasoning.show(sentence("the action was taken", path));
    reasoning.grant(effect(instances), proved());
    this.#recall(names, "steps", { now, next, instances });
  }
}

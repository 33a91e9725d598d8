/**
 * The tactics for the TLA+ modules. Each value of the kind `Model` is a reachable state of
 * `RaftHosts.tla`, so the invariants and lemmas that the modules prove hold of all of them.
 */
import type { View } from "../../spec/cluster/core.ts";
import type { Model } from "../../spec/induction/tactics.ts";
import { builtIn, type Sentence, sentence } from "../argument/argument.ts";
import { byRule, proved } from "../argument/grounds.ts";
import type { Reading } from "../cluster/link.ts";
import { type Cluster, STORED_IS_A_NUMBER } from "../cluster/states.ts";
import type { Instances } from "../cluster/tla-reader.ts";
import { listOf, recordOf, termOf } from "../cluster/values.ts";
import { substitute, type Term, variable } from "../smt/terms.ts";
import { rec, refuse, type Value } from "../symbolic/values.ts";
import { call, type Kind, textOf, wordsIn } from "./kinds.ts";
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
        this.#recall(names, this.#reading(model, instances)),
      ),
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
    if (set !== "Quorum") return kinds.cast(ELEMENTS.get(set) ?? refuse(`the set ${set}`), value);
    // A set of names is evaluated once, so that a guard and an effect speak of the same set.
    const name = variable("Str");
    const isMember = this.#reasoning.defined(() => kinds.termOf("Bool", call(value, name)));
    return (it) => substitute(isMember as Term, name, kinds.termOf("Name", it));
  }

  #recall(names: Value, reading: Reading): void {
    const { link, modules } = this.#reasoning;
    for (const name of wordsIn(textOf(names))) {
      modules.assertHoldsOfHosts(name, reading.next === undefined ? "states" : "steps");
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
    return next;
  }

  #effect(model: Value, names: Value, given: Value): void {
    const reasoning = this.#reasoning;
    const taken = this.#taken.get(reasoning.kinds.termOf("Model", model));
    const { path, now, effect } = taken ?? refuse("a state that no action gave");
    const { now: next, instances } = this.#reading(model, given);
    reasoning.show(sentence("the action was taken", path));
    reasoning.grant(effect(instances), proved());
    this.#recall(names, { now, next, instances });
  }
}

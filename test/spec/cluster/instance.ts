/**
 * `tla/RaftHosts.tla`, with the module that it extends, over finite sets that are large enough for
 * one run. Every action and invariant is evaluated from the text of the modules.
 */
import { join } from "node:path";
import type { Configuration, Payload, ServerId } from "../../../kernel/index.ts";
import { isQuorum } from "../../../spec/contract/terms.ts";
import type { Core, CoreEntry, History, View } from "../../../spec/proof/model/core.ts";
import { type Voters, votersOf } from "../../../spec/statement/voters.ts";
import { newContext } from "../../../tla-checker/evaluator/compiler.ts";
import { bind, compile, compileAction } from "../../../tla-checker/evaluator/context.ts";
import { Machine, type TlaState } from "../../../tla-checker/evaluator/machine.ts";
import { readModules } from "../../../tla-checker/load.ts";
import { type Linked, link } from "../../../tla-checker/scopes/link.ts";
import { parseConfig } from "../../../tla-checker/syntax/config.ts";
import { loadParser } from "../../../tla-checker/syntax/parser.ts";
import type { Expression } from "../../../tla-checker/syntax/tree.ts";
import {
  asFunction,
  asSet,
  type TlaString,
  tuple,
  type Value,
} from "../../../tla-checker/values/index.ts";
import { type Plain, valueOfPlain } from "../../../tla-checker/values/plain.ts";

/** What occurs in a run. */
export interface Universe {
  readonly servers: readonly ServerId[];
  readonly founders: Configuration;
  readonly configurations: readonly Configuration[];
  readonly payloads: readonly Payload[];
  readonly maxTerm: number;
  readonly maxIndex: number;
  /** The most views that wait in one queue. */
  readonly maxPending: number;
}

const modules = await readModules(join(import.meta.dirname, "../../../tla/RaftHosts.tla"));
const parser = await loadParser();

const CONFIG = parseConfig(
  "Shadow.cfg",
  `CONSTANTS Nat <- Positions  Term <- Terms  Index <- Indexes  Server <- Servers  Value <- Values
    Config <- Configs  Quorum <- AnySet  Quorums <- Majorities  Near <- Meeting  Founding <- First`,
);

const setOf = (elements: readonly string[]): string => `{${elements.join(", ")}}`;
const namesOf = (ids: readonly ServerId[]): string => setOf(ids.map((id) => `"${id}"`));

/**
 * The constants mean what they mean to the prover. A value or a configuration is its position in a
 * list. `Renumber` is no step of the cluster: it drops views that have ended, so Nat stays small.
 */
function moduleOf(it: Universe, values: number, configurations: readonly Configuration[]): string {
  const sets = Array.from({ length: 2 ** it.servers.length }, (_, bits) =>
    it.servers.filter((_, k) => (bits >> k) & 1),
  );
  const quorumsOf = (members: Configuration): string =>
    setOf(sets.filter((set) => isQuorum(members, (id) => set.includes(id))).map(namesOf));
  return String.raw`---- MODULE Shadow ----
EXTENDS RaftHosts
Positions == 0..${it.maxPending + 1}
Terms == 0..${it.maxTerm}
Indexes == 0..${it.maxIndex + 1}
Servers == ${namesOf(it.servers)}
Values == 1..${values}
Configs == 1..${configurations.length}
AnySet == SUBSET Servers
Majorities == <<${configurations.map(quorumsOf).join(", ")}>>
Meeting == {p \in Configs \X Configs :
              \A P \in Majorities[p[1]], Q \in Majorities[p[2]] : P \cap Q # {}}
First == [term |-> 0, value |-> 1, config |-> 1]
CoreStays == UNCHANGED vars
Renumber(s) ==
    LET by == done[s] - 1
        Old(k) == IF by + k < now[s] THEN by + k ELSE now[s] IN
      /\ queue' = [queue EXCEPT ![s] = [k \in Nat |-> queue[s][Old(k)]]]
      /\ now' = [now EXCEPT ![s] = @ - by] /\ done' = [done EXCEPT ![s] = 1]
      /\ UNCHANGED <<role, vars>>
====`;
}

const at = (f: Value, ...path: readonly Plain[]): Value =>
  path.reduce<Value>((inner, key) => asFunction(inner, "a path").apply(valueOfPlain(key)), f);
const lengthOf = (sequence: Value): number => asFunction(sequence, "a log").size;
const textOf = (value: Value): string => (value as TlaString).text;

function remembered<A extends readonly (number | string)[], R>(f: (...args: A) => R) {
  const known = new Map<string, R>();
  return (...args: A): R => {
    const key = args.join();
    if (!known.has(key)) known.set(key, f(...args));
    return known.get(key) as R;
  };
}

type Compiled = (given: readonly Plain[]) => Value;

export class Instance {
  state: TlaState = [];
  readonly #universe: Universe;
  readonly #linked: Linked;
  readonly #machine: Machine;
  readonly #values: readonly string[];
  readonly #configs: readonly Voters[];
  readonly #payloads: readonly Payload[];
  readonly #compiled = remembered((name: string, as: "action" | "value") =>
    this.#compile(name, as),
  );
  /** By the value of `commits`, the only variable that it reads. */
  readonly #isCommitted = new Map<Value, Core["isCommitted"]>();
  #found: TlaState | null = null;

  constructor(universe: Universe) {
    this.#universe = universe;
    const { founders, configurations, payloads } = universe;
    const configs = new Map([founders, ...configurations].map((it) => [votersOf(it), it]));
    const values = new Map(
      [{ kind: "no-op" } as const, ...payloads].map((it) => [JSON.stringify(it), it]),
    );
    [this.#configs, this.#values] = [[...configs.keys()], [...values.keys()]];
    this.#payloads = [...values.values()];
    const text = moduleOf(universe, values.size, [...configs.values()]);
    const own = parser.parseModule("Shadow.tla", text, "Shadow");
    this.#linked = link("Shadow", (name) => (name === "Shadow" ? own : modules.find(name)), CONFIG);
    this.#machine = new Machine(this.#linked.linker.variables);
    this.#begin();
  }

  #begin(): void {
    this.#machine.current = this.#machine.variables.map(() => undefined);
    this.#compiled("HostInit", "action")([]);
    this.state = this.#found as TlaState;
  }

  #definitionOf(name: string) {
    const meaning = this.#linked.scope.lookup(name);
    if (meaning?.kind !== "definition") throw new Error(`the modules do not define ${name}`);
    return meaning.definition;
  }

  #compile(name: string, as: "action" | "value"): Compiled {
    const { parameters, body, scope } = this.#definitionOf(name);
    const machine = this.#machine;
    const isInit = name === "HostInit";
    const context = newContext(machine, this.#linked.linker, scope, { initial: isInit });
    const { inside, slots } = bind(
      context,
      parameters.map((it) => it.name),
    );
    const keep = (): boolean => {
      this.#found = [...(isInit ? machine.current : machine.next)] as Value[];
      return true;
    };
    const run = as === "value" ? compile(body, inside) : compileAction(body, inside, keep);
    const frame = context.routine.frame(null);
    return (given) => {
      for (const [k, slot] of slots.entries()) frame[slot] = valueOfPlain(given[k] as Plain);
      return run(frame);
    };
  }

  /** The definitions that `name` joins by conjunction or disjunction. */
  partsOf(name: string): readonly string[] {
    const namesIn = (e: Expression): readonly string[] => {
      if (e.kind === "and" || e.kind === "or") return e.operands.flatMap(namesIn);
      if (e.kind === "exists") return namesIn(e.body);
      if (e.kind !== "apply") throw new Error(`${name} has a part without a name`);
      return [e.name];
    };
    return namesIn(this.#definitionOf(name).body);
  }

  /** Takes the action if it is enabled. */
  take(action: string, ...given: readonly Plain[]): boolean {
    const before = this.state;
    this.#machine.current = [...before];
    this.#machine.clearNext();
    if (this.#compiled(action, "action")(given) !== true) return false;
    this.state = this.#machine.variables.map((name, k) => {
      const value = this.#found?.[k];
      if (value === undefined) throw new Error(`${action} gives ${name} no value`);
      return value;
    });
    return true;
  }

  /** The value of a definition in the state `from`. Its primes are about the present state. */
  #value(from: TlaState, name: string, ...given: readonly Plain[]): Value {
    Object.assign(this.#machine, { current: from, next: this.state, unassigned: 0 });
    return this.#compiled(name, "value")(given);
  }

  holds(name: string, from: TlaState = this.state): boolean {
    return this.#value(from, name) === true;
  }

  variable(name: string, state: TlaState = this.state): Value {
    return state[this.#machine.variables.indexOf(name)] as Value;
  }

  /** Makes room for one more view in the queue of `id`. */
  makeRoom(id: ServerId): void {
    if (this.position(id) > this.#universe.maxPending) this.take("Renumber", id);
  }

  /** Of the memory in its queue. */
  position(id: ServerId): number {
    return Number(at(this.variable("now"), id));
  }

  pending(id: ServerId): number {
    return Number(at(this.variable("now"), id)) - Number(at(this.variable("done"), id));
  }

  roleOf(id: ServerId): string {
    return textOf(at(this.variable("role"), id));
  }

  view(where: "Memory" | "Disk", id: ServerId): View {
    const view = asFunction(this.#value(this.state, where, id), where);
    const fields = view
      .domain()
      .elements()
      .map((key) => {
        const value = view.apply(key);
        return [textOf(key), typeof value === "object" ? textOf(value) : value];
      });
    return Object.fromEntries(fields) as View;
  }

  /** The value and the configuration of an entry, as arguments of an action. */
  argumentsOf({ value, config }: CoreEntry): readonly [value: number, config: number] {
    return [this.#values.indexOf(JSON.stringify(value)) + 1, this.#configs.indexOf(config) + 1];
  }

  #entryOf(log: Value, index: number): CoreEntry {
    const field = (name: string): number => Number(at(log, index + 1, name));
    return {
      term: field("term"),
      value: this.#payloads[field("value") - 1] as Payload,
      config: this.#configs[field("config") - 1] as Voters,
    };
  }

  /** The present state as `spec/cluster/` sees it. It does not change with later steps. */
  core(): Core & History {
    const { state } = this;
    const variable = (name: string): Value => this.variable(name, state);
    const has = (name: string, ...parts: readonly (number | string)[]): boolean =>
      asSet(variable(name), name).has(tuple(parts.map(valueOfPlain)));
    const last = (term: number): number => lengthOf(at(variable("leaderLog"), term)) - 1;
    const isCommitted =
      this.#isCommitted.get(variable("commits")) ??
      remembered(
        (t: number, index: number) => this.#value(state, "IsCommitted", t, index + 1) === true,
      );
    this.#isCommitted.set(variable("commits"), isCommitted);
    return {
      last,
      entry: remembered((term, index) => this.#entryOf(at(variable("leaderLog"), term), index)),
      hasLeader: (term) => this.#value(state, "HasLeader", term) === true,
      isCommitted,
      requested: (id, term, index, lastTerm) => has("requests", id, term, index + 1, lastTerm),
      voted: (id, term, candidate) => has("votes", id, term, candidate),
      stored: remembered((id, term) => {
        let index = this.#universe.maxIndex;
        while (index > 0 && !has("stored", id, term, index + 1)) index--;
        return index;
      }),
      termOnDisk: (id) => Number(at(variable("currentTerm"), id)),
      hasLed: (id, term) => has("leaders", term, id),
      committed: remembered((index) => this.#entryOf(variable("committed"), index)),
      lastCommitted: lengthOf(variable("committed")) - 1,
    };
  }
}

/** Runs the statement in Node, and notes what a run has reached. */
import { type Configuration, noConfiguration } from "../../../kernel/index.ts";
import { base, latest, leads } from "../../../spec/contract/terms.ts";
import {
  type Cluster,
  EVENTS,
  firstCluster,
  isFounded,
  properties,
  type Turn,
} from "../../../spec/statement/cluster.ts";

type Events = typeof EVENTS;
type Rest<Name extends keyof Events> =
  Parameters<Events[Name]> extends [Cluster, string, ...infer Args] ? Args : never;

export const votersNamed = (...voters: string[]): Configuration => ({ ...noConfiguration, voters });

export class Walk {
  cluster: Cluster;
  readonly reached = new Set<string>();
  /** The last state of each server in each role. New states are compared with these. */
  readonly #others = new Map<string, Turn>();
  readonly #isFounded: (id: string) => boolean;

  constructor(founders: Configuration, members: (id: string) => Configuration) {
    const founding = { founders, members, noTurn: null as never };
    this.cluster = firstCluster(founding);
    this.#isFounded = (id) => isFounded(founding, id);
  }

  lastOf(id: string) {
    return this.cluster.turn(id, this.cluster.lastTurn(id));
  }

  /** Whether the statement allows the event. */
  attempt<Name extends keyof Events>(name: Name, id: string, ...args: Rest<Name>): boolean {
    if (name === "start" && !this.#isFounded(id)) return false;
    const event = EVENTS[name] as (...args: unknown[]) => Cluster | null;
    const next = event(this.cluster, id, ...args);
    if (next === null) return false;
    this.cluster = next;
    this.reached.add(name);
    if (name === "start" || name === "step") this.#note(this.lastOf(id));
    return true;
  }

  demand<Name extends keyof Events>(name: Name, id: string, ...args: Rest<Name>): void {
    if (!this.attempt(name, id, ...args))
      throw new Error(`the statement forbids ${name} at ${id}: ${JSON.stringify(args)}`);
  }

  /** Throws if a property is false of the running server `id`. */
  judge(id: string): void {
    const turn = this.lastOf(id);
    const { state } = turn;
    this.#others.set(`${id} ${state.role.kind}`, turn);
    for (const other of this.#others.values()) {
      const clauses = properties(this.cluster, id, other.config, other.state);
      if (!("electionSafety" in clauses)) throw new Error("the properties skip a pair of states");
      for (const [name, holds] of Object.entries(clauses))
        if (!holds) throw new Error(`${name} is false at ${id}`);
    }
  }

  #note({ state, effects }: Turn): void {
    for (const { kind } of effects) this.reached.add(kind);
    if (leads(state) && state.currentTerm > 1) this.reached.add("a later leader");
    if (base(state) > 0) this.reached.add("a compacted log");
    if (latest(state).configuration.outgoingVoters.length > 0) this.reached.add("joint consensus");
  }
}

/** What a set of runs must reach, so that the theorem is about the runs that matter. */
export const MILESTONES = [
  ...["start", "step", "write", "send", "crash"],
  ...["a later leader", "apply", "a compacted log", "install-snapshot", "joint consensus"],
  "read-ready",
];

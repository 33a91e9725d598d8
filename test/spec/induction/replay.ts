/**
 * Turns what real servers do into events of the statement, and throws where there are none. A write
 * counts as durable once its server reports it, or recovers it. A message counts as sent as soon as
 * the statement and its rules for leases allow that, so a server that sends any sooner is caught.
 */
import {
  type Configuration,
  type Durable,
  type Effect,
  type Event,
  type KernelConfig,
  type Message,
  noConfiguration,
  type State,
} from "../../../kernel/index.ts";
import { hasLease } from "../../../spec/contract/reads.ts";
import { keepsRulesOfReads, writeOf } from "../../../spec/statement/cluster.ts";
import { sameData } from "../../../spec/statement/same-data.ts";
import { Walk } from "./walk.ts";

export class Replay {
  readonly walk: Walk;
  readonly #members = new Map<string, Configuration>();
  /** A server may try a change of members and drop the result. It counts once it has an effect. */
  readonly #tried = new Map<string, Event>();
  readonly #sent = new Set<Effect>();

  constructor(founders: Configuration) {
    this.walk = new Walk(founders, (id) => this.#members.get(id) ?? noConfiguration);
  }

  recovers(config: KernelConfig, disk: Durable): void {
    const { walk } = this;
    const { id } = config;
    if (!this.#members.has(id)) this.#members.set(id, disk.snapshot.configuration);
    this.#keepTried(id);
    if (walk.cluster.isUp(id)) walk.demand("crash", id);
    while (!sameData(walk.cluster.disk(id), disk)) walk.demand("write", id);
    walk.demand("start", id, config);
    this.#advance(id);
  }

  steps(config: KernelConfig, state: State, event: Event): void {
    const { walk } = this;
    const { id } = config;
    if (!sameData(walk.lastOf(id).state, state)) this.#keepTried(id);
    this.#tried.delete(id);
    const last = walk.lastOf(id);
    if (!sameData([last.config, last.state], [config, state]))
      throw new Error(`the statement forbids a step of ${id} from another state than its last`);
    if (event.kind === "propose-configuration") return void this.#tried.set(id, event);
    if (event.kind === "message") this.sends(event.message);
    if (event.kind === "persisted") this.#write(id);
    walk.demand("step", id, event, walk.cluster.lastDurable(id));
    if (!keepsRulesOfReads(walk.cluster))
      throw new Error(`${event.kind} at ${id} breaks a rule for reads`);
    if (hasLease(state) && walk.lastOf(id).effects.some(({ kind }) => kind === "read-ready"))
      walk.reached.add("a read under a lease");
    this.#advance(id);
  }

  /** The clock of `id` advances by `ms`. */
  ticks(id: string, ms: number): void {
    const { walk } = this;
    walk.demand("tick", id, walk.cluster.clocks.now(id) + ms);
    // Each tick adds a link to a chain of functions, which would overflow the stack.
    const { clocks } = walk.cluster;
    const timers = new Map([...this.#members.keys()].map((it) => [it, clocks.leaseTimer(it)]));
    const leaseTimer = (it: string) => timers.get(it) ?? "off";
    walk.cluster = { ...walk.cluster, clocks: { ...clocks, leaseTimer } };
  }

  sends(message: Message): void {
    if (!this.walk.cluster.wasSent(message)) this.#keepTried(message.from);
    if (!this.walk.cluster.wasSent(message))
      throw new Error(`the statement forbids to send ${JSON.stringify(message)}`);
  }

  #keepTried(id: string): void {
    const event = this.#tried.get(id);
    if (event === undefined) return;
    this.#tried.delete(id);
    this.walk.demand("step", id, event, 0);
    this.#advance(id);
  }

  /** A turn without a write is durable as soon as those before it are. */
  #advance(id: string): void {
    const { cluster } = this.walk;
    for (let turn = cluster.lastDurable(id) + 1; turn <= cluster.lastTurn(id); turn++) {
      if (writeOf(cluster.turn(id, turn)) !== null) return this.#sendAll(id, cluster.lastTurn(id));
      this.#write(id);
    }
  }

  #write(id: string): void {
    this.walk.demand("write", id);
    const { lastDurable, lastTurn } = this.walk.cluster;
    for (let turn = lastDurable(id); turn <= lastTurn(id); turn++) this.#sendAll(id, turn);
  }

  #sendAll(id: string, turn: number): void {
    const { walk } = this;
    for (const [position, effect] of walk.cluster.turn(id, turn).effects.entries()) {
      const before = walk.cluster;
      if (this.#sent.has(effect) || !walk.attempt("send", id, turn, position)) continue;
      if (walk.cluster.clocks.areRulesKept) this.#sent.add(effect);
      else walk.cluster = before;
    }
  }
}

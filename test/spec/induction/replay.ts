/**
 * Turns what real servers do into events of the statement, and throws where there are none. A write
 * counts as durable once its server reports it, or recovers it. A message counts as sent as soon as
 * the statement allows that, so a server that sends it any sooner is caught.
 */
import {
  type Configuration,
  type Durable,
  type Event,
  type KernelConfig,
  type Message,
  noConfiguration,
  type State,
} from "../../../kernel/index.ts";
import { writeOf } from "../../../spec/induction/cluster.ts";
import { sameData } from "../../../spec/same-data.ts";
import { Walk } from "./walk.ts";

export class Replay {
  readonly walk: Walk;
  readonly #members = new Map<string, Configuration>();
  /** A server may try a change of members and drop the result. It counts once it has an effect. */
  readonly #tried = new Map<string, Event>();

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
    this.#advance(id);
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
    this.#sendAll(id, this.walk.cluster.lastDurable(id));
  }

  #sendAll(id: string, turn: number): void {
    for (const position of this.walk.cluster.turn(id, turn).effects.keys())
      this.walk.attempt("send", id, turn, position);
  }
}

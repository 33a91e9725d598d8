/** Kernels on a network with delays, in ticks. Writes take no time, and timers fire by hand. */
import {
  type Durable,
  durableAfter,
  type Effect,
  type Event,
  initialDurable,
  type KernelConfig,
  kernelConfig,
  type Message,
  recover,
  type ServerId,
  type State,
  step,
} from "../../kernel/index.ts";

interface Server {
  readonly config: KernelConfig;
  durable: Durable;
  state: State;
}

/** A cluster that n1 leads. */
export class Wire {
  /** In the order of sending. */
  inFlight: { readonly at: number; readonly message: Message }[] = [];
  /** The ticks that messages from and to a server take, if not 1. `Infinity` loses them. */
  readonly delays = new Map<ServerId, number>();
  readonly #servers = new Map<ServerId, Server>();
  #now = 0;

  constructor(
    voters: readonly ServerId[],
    learners: readonly ServerId[] = [],
    options: Partial<KernelConfig> = {},
  ) {
    const durable = initialDurable({ voters, outgoingVoters: [], learners });
    for (const id of [...voters, ...learners]) {
      this.restart(id, options, durable);
      this.feed(id, { kind: "minimum-election-timeout" });
    }
    this.feed("n1", { kind: "election-timeout" });
  }

  /** Starts `id` again from its disk, with `options`. */
  restart(
    id: ServerId,
    options: Partial<KernelConfig>,
    durable = this.server(id).durable,
  ): readonly Effect[] {
    const config = kernelConfig(id, options);
    const { state, effects } = recover(config, durable);
    this.#servers.set(id, { config, durable, state });
    return effects;
  }

  server(id: ServerId): Server {
    return this.#servers.get(id) as Server;
  }

  feed(id: ServerId, event: Event): readonly Effect[] {
    const server = this.server(id);
    const { state, effects } = step(server.config, server.state, event);
    server.state = state;
    for (const effect of effects) if (effect.kind === "send") this.#send(effect.message);
    const [write] = effects;
    if (write?.kind === "persist") {
      server.durable = durableAfter(server.durable, write);
      this.feed(id, { ...write, kind: "persisted" });
    }
    return effects;
  }

  tick(times = 1): this {
    for (let i = 0; i < times; i++) {
      this.#now++;
      const due = this.inFlight.filter(({ at }) => at <= this.#now);
      this.inFlight = this.inFlight.filter(({ at }) => at > this.#now);
      for (const { message } of due) this.feed(message.to, { kind: "message", message });
    }
    return this;
  }

  #send(message: Message): void {
    const delay = Math.max(...[message.from, message.to].map((id) => this.delays.get(id) ?? 1));
    if (Number.isFinite(delay)) this.inFlight.push({ at: this.#now + delay, message });
  }
}

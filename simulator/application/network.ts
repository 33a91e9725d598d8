/** The network of an application's run: between servers, and between them and all others. */
import type { ServerId } from "../../kernel/index.ts";
import { type LocalMessage, LocalNetwork } from "../../shell/testing/local-network.ts";
import { Chance } from "./chance.ts";
import type { Recorder } from "./recorder.ts";
import type { Process } from "./scheduler.ts";

/** In milliseconds. */
const LATENCY = 4;
export const LONG_LATENCY = 300;
const MESSAGE_LOSS = 0.3;
/** A lost answer is the harder case for a client, because its request has taken effect. */
const CALL_LOSS = { request: 0.15, answer: 0.4 };

/** A fault of the network that is active. */
export type Disturbance =
  | { readonly kind: "message-loss" | "message-delay" | "broken-connection" }
  | { readonly kind: "partition"; readonly cuts: (message: LocalMessage) => boolean };

/** The messages of one kind from one server to another. */
interface Link {
  readonly name: string;
  readonly number: number;
  /** With a generator for each link, a shrunk run keeps more of its timing. */
  readonly chance: Chance;
}

export class SimulatedNetwork extends LocalNetwork {
  readonly disturbances: Set<Disturbance> = new Set();
  readonly #processOf: (id: ServerId) => Process;
  readonly #recorder: Recorder;
  /** By sender, receiver and kind. */
  readonly #links: Record<string, Record<string, Record<string, Link>>> = {};
  #linkCount = 0;
  readonly #seed: number;

  constructor(seed: number, recorder: Recorder, processOf: (id: ServerId) => Process) {
    super();
    this.#seed = seed;
    this.#recorder = recorder;
    this.#processOf = processOf;
    this.route = (message) => this.#route(message);
  }

  /** How long something travels. */
  latency(chance: Chance): number {
    return 1 + chance.below(this.#has("message-delay") ? LONG_LATENCY : LATENCY);
  }

  /** Whether a client's connection breaks while this part of its call travels. */
  loses(part: keyof typeof CALL_LOSS, chance: Chance): boolean {
    return chance.random() < CALL_LOSS[part] && this.#has("broken-connection");
  }

  protected override runAt(id: ServerId, act: () => void): void {
    const process = this.#processOf(id);
    process.whenRunning(() => process.run(act));
  }

  /** Not on a timer of the sender, because a message travels on while its sender is paused. */
  protected override runLater(id: ServerId, ms: number, act: () => void): void {
    this.#processOf(id).scheduler.after(ms, () => this.runAt(id, act));
  }

  #route(message: LocalMessage): number | "drop" {
    const { from, to, kind } = message;
    const { name, number, chance } = this.#linkOf(message);
    this.#recorder.witness(number);
    for (const it of this.disturbances) if ("cuts" in it && it.cuts(message)) return "drop";
    if (this.#has("message-loss") && chance.random() < MESSAGE_LOSS) return "drop";
    if (kind === "install-snapshot-request") {
      this.#recorder.reach("a server catches up by a snapshot");
      this.#recorder.traceChange(name, `${from} sends a snapshot to ${to}`);
    }
    return this.latency(chance);
  }

  #linkOf({ from, to, kind }: LocalMessage): Link {
    const known = this.#links[from]?.[to]?.[kind];
    if (known !== undefined) return known;
    const name = `${from} ${to} ${kind}`;
    const link = { name, number: ++this.#linkCount, chance: new Chance(`${this.#seed} ${name}`) };
    const ofSender = this.#links[from] ?? {};
    this.#links[from] = { ...ofSender, [to]: { ...ofSender[to], [kind]: link } };
    return link;
  }

  #has(kind: Disturbance["kind"]): boolean {
    for (const it of this.disturbances) if (it.kind === kind) return true;
    return false;
  }
}

/** Carries messages and snapshots between hosts, and notices a flood of snapshots. */
import type { Message } from "../../kernel/index.ts";
import type { HostContext } from "./context.ts";

/** In milliseconds. */
const DISTANCE = 40;
const SLOW_TRANSFER = { least: 500, most: 2000 };
const TIME_TO_FAIL = 50;
/** More snapshots for one follower are a flood. A host may give up a transfer, and try again. */
const MAX_SNAPSHOTS = 3;

/** Gives a message to its receiver. Returns false if that does not run. */
type Deliver = (message: Message, snapshot: string | undefined) => boolean;

export class Network {
  readonly #context: HostContext;
  readonly #deliver: Deliver;
  /** When the slow transfers end, for each term and receiver. */
  readonly #ends = new Map<string, readonly number[]>();
  #sentToDistant = 0;

  constructor(context: HostContext, deliver: Deliver) {
    this.#context = context;
    this.#deliver = deliver;
  }

  readonly transmit: HostContext["transmit"] = (message, snapshot, done) => {
    const { events } = this.#context;
    const delay = message.kind === "install-snapshot-request" ? this.#beginTransfer(message) : 0;
    const arrivals = this.arrivals(message);
    if (arrivals.length === 0 && done) events.after(delay + TIME_TO_FAIL, () => done(false));
    for (const [copy, time] of arrivals.entries()) {
      events.after(delay + time, () => {
        const hasArrived = this.#deliver(message, snapshot);
        if (copy === 0) done?.(hasArrived);
      });
    }
  };

  /** The delay of each copy that arrives. */
  arrivals({ from, to }: Pick<Message, "from" | "to">): readonly number[] {
    const { injector } = this.#context;
    const distant = injector.find("distant-follower")?.server;
    if (distant === undefined) return injector.arrivals(from, to);
    // Constant times keep messages in order, as a healthy connection does.
    return [from === distant || to === distant ? DISTANCE : 1];
  }

  /** Returns how many milliseconds longer than a message the snapshot travels. */
  #beginTransfer({ from, to, term }: Message): number {
    const { injector, events, count, report } = this.#context;
    if (injector.find("distant-follower", to) && ++this.#sentToDistant > MAX_SNAPSHOTS) {
      const what = `${to} is healthy and ${DISTANCE} ms away, and gets ${this.#sentToDistant}`;
      report("No Flood Of Snapshots", `${what} snapshots`, [
        "Delay snapshot-taken until each follower has that entry, or at least 8 more are applied.",
      ]);
    }
    if (!injector.find("slow-snapshot")) return 0;
    count("slow transfers");
    const { least, most } = SLOW_TRANSFER;
    const delay = least + injector.prng(`snapshots of ${from}`)() * (most - least);
    const key = `${term} ${to}`;
    const running = (this.#ends.get(key) ?? []).filter((end) => end > events.now);
    this.#ends.set(key, [...running, events.now + delay]);
    if (running.length >= MAX_SNAPSHOTS) {
      const what = `${from} sends ${to} a snapshot while ${running.length} are on their way`;
      report("No Flood Of Snapshots", what, [
        "Report snapshot-sent only when the transfer has ended: environment.sendSnapshot tells.",
      ]);
    }
    return delay;
  }
}

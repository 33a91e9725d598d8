/** Three kernels in memory: the entries that the leader commits in a second of CPU time. */
import {
  type Event,
  initialDurable,
  type KernelConfig,
  kernelConfig,
  recover,
  type State,
  step,
} from "../../kernel/index.ts";

const COMMAND = "0123456789abcdef";
const COMPACT_EVERY = 10_000;

interface Server {
  readonly config: KernelConfig;
  state: State;
  inbox: Event[];
  applied: number;
}

/** Of all threads, the garbage collector's included. */
function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

export class Cluster {
  readonly #servers = new Map<string, Server>();
  readonly #leader: Server;

  constructor() {
    const voters = ["n1", "n2", "n3"];
    const durable = initialDurable({ voters, outgoingVoters: [], learners: [] });
    for (const id of voters) {
      const config = kernelConfig(id);
      this.#servers.set(id, {
        config,
        state: recover(config, durable).state,
        inbox: [],
        applied: 0,
      });
    }
    this.#leader = this.#servers.get("n1") as Server;
    this.#leader.inbox.push({ kind: "election-timeout" });
    this.#stabilize();
  }

  /** Proposes `size` commands at a time, for at least `seconds`. Each batch commits before the next. */
  rate(size: number, seconds: number): number {
    const leader = this.#leader;
    const [start, before] = [cpuSeconds(), leader.applied];
    do {
      for (let proposed = 0; proposed < COMPACT_EVERY; proposed += size) {
        const expected = leader.applied + size;
        leader.inbox.push({
          kind: "propose-batch",
          commands: new Array<string>(size).fill(COMMAND),
        });
        this.#stabilize();
        if (leader.applied !== expected) throw new Error("the leader did not commit the batch");
      }
      for (const { inbox, applied } of this.#servers.values()) {
        inbox.push({ kind: "snapshot-taken", lastIndex: applied });
      }
    } while (cpuSeconds() - start < seconds);
    return (leader.applied - before) / (cpuSeconds() - start);
  }

  #stabilize(): void {
    for (let isBusy = true; isBusy;) {
      isBusy = false;
      for (const server of this.#servers.values()) {
        const { inbox } = server;
        if (inbox.length === 0) continue;
        isBusy = true;
        server.inbox = [];
        for (const event of inbox) this.#step(server, event);
      }
    }
  }

  /** A write takes no time, so nothing waits behind it. */
  #step(server: Server, event: Event): void {
    const { state, effects } = step(server.config, server.state, event);
    server.state = state;
    for (const effect of effects) {
      if (effect.kind === "persist") {
        const { currentTerm, lastIndex, lastTerm } = effect;
        server.inbox.push({ kind: "persisted", currentTerm, lastIndex, lastTerm });
      } else if (effect.kind === "send") {
        const { message } = effect;
        this.#servers.get(message.to)?.inbox.push({ kind: "message", message });
      } else if (effect.kind === "apply") server.applied += effect.entries.length;
    }
  }
}

/** The computers of one cluster, as its operator has them. */
import type { ServerId } from "../../kernel/index.ts";
import { Cluster, type ClusterOptions } from "./cluster.ts";
import { Computer, type Mistake } from "./computer.ts";
import type { ServerRun } from "./server-run.ts";
import type { Script } from "./stage.ts";
import { copyOfVolume } from "./volume.ts";

export class Site extends Cluster {
  /** Those that the operator has not retired. */
  computers: readonly Computer[];
  /** When each kind was last present. Healthy servers may have had to refuse a peer for it. */
  readonly mistakes: Map<Mistake["kind"] | "stray", number> = new Map();
  /** When a new server was last started without `join`. */
  forgotJoinAt = Number.NEGATIVE_INFINITY;
  #isBusy = false;

  constructor(options: ClusterOptions) {
    super(options);
    this.computers = options.founders.map((id) => new Computer(this, id));
    if (!options.replicatesAddresses) return;
    for (const computer of this.computers) computer.firstPeers = this.addresses(options.founders);
  }

  get ids(): readonly ServerId[] {
    return this.computers.map(({ id }) => id);
  }

  /** The servers that have started. */
  get runs(): readonly ServerRun[] {
    return this.computers.flatMap(({ run }) => (run?.server ? run : []));
  }

  /** The server that leads in the highest term. */
  get leader(): Computer | undefined {
    const termOf = ({ run }: Computer): number =>
      run?.kernel.state?.role.kind === "leader" ? run.kernel.state.currentTerm : 0;
    return this.computers.filter(termOf).sort((a, b) => termOf(b) - termOf(a))[0];
  }

  /** Which server lacks a connection to a peer; null if none does. */
  get unconnected(): string | null {
    for (const { id, run } of this.computers) {
      const peer = this.ids.find((it) => it !== id && !run?.reaches.has(it));
      if (peer !== undefined) return `${id} does not reach ${peer}`;
    }
    return null;
  }

  /** Copies of all disks, on a network of their own. */
  fork(): Site {
    const copy = new Site({ ...this.options, hasUpgrade: false });
    copy.log.adopt(this.log);
    copy.machines.adopt(this.machines);
    copy.computers = this.computers.map(({ id, volume }) => {
      const computer = new Computer(copy, id);
      computer.volume = copyOfVolume(volume, null);
      return computer;
    });
    return copy;
  }

  blame(computer: Computer, mistake: Mistake): void {
    computer.mistake = mistake;
    this.mistakes.set(mistake.kind, this.stage.now);
  }

  named(id: ServerId): Computer | undefined {
    return this.computers.find((it) => it.id === id);
  }

  /** Half of the picks hit the leader, which has most to lose. */
  target(pick: number): Computer {
    const leader = pick % 2 === 0 ? this.leader : undefined;
    return leader ?? (this.computers[(pick >> 1) % this.computers.length] as Computer);
  }

  /** A computer with a new name, which is not started yet. */
  add(): Computer {
    const computer = new Computer(this, `n${this.names.length + 1}`);
    this.names.push(computer.id);
    this.#setComputers([...this.computers, computer]);
    return computer;
  }

  retire(computer: Computer): void {
    computer.holds++;
    computer.end("kill");
    this.#setComputers(this.computers.filter((it) => it !== computer));
  }

  /** The operator changes the members in one procedure at a time. */
  *exclusively(procedure: Script): Script {
    while (this.#isBusy) yield 50;
    this.#isBusy = true;
    yield* procedure;
    this.#isBusy = false;
  }

  #setComputers(computers: readonly Computer[]): void {
    this.computers = computers;
    if (this.options.replicatesAddresses) return;
    for (const { process, server } of this.runs) {
      process.after(0, () => server?.setPeers(this.addresses(this.ids)));
    }
  }
}

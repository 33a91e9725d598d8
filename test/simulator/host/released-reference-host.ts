/** The reference host of release 0.5.0, with its three faults. Only its imports are changed. */
import * as core from "../../../host/index.ts";
import * as kernel from "../../../kernel/index.ts";
import type { CachedDisk as Disk } from "../../../simulator/index.ts";

/** The world outside, from `server.ts` or from `simulateHost`, which also observes the kernel. */
export interface Io extends Pick<typeof kernel, "recover" | "step"> {
  readonly id: string;
  readonly bootstrap: kernel.Configuration;
  readonly run: string;
  readonly disk: Disk;
  send(message: kernel.Message, snapshot?: string): void;
  after(milliseconds: number, callback: () => void): void;
  now(): number;
  random(): number;
}

/** A `refused` command never takes effect. An `unknown` one may have, or may still. */
export type Outcome = { kind: "ok"; value: number } | { kind: "refused" | "unknown" };
type Ticket = (answer: core.Answer<Ticket, number>) => void;

/** Its first line holds a `Durable` with its snapshot, and each further line a `persist`. */
const FILE = "log";

export class Host {
  readonly #io: Io;
  readonly #snapshotEvery: number;
  readonly #settings: core.HostSettings;
  readonly #answers: core.Answer<Ticket, number>[] = [];
  /** The bytes of snapshots, by their last index. */
  readonly #snapshots = new Map<number, string>([[0, "[]"]]);
  #core: core.HostState<Ticket>;
  /** What the file holds, once the write in flight is done. */
  #durable: kernel.Durable;
  #commands: string[] = [];
  #appliedIndex = 0;

  constructor(io: Io, snapshotEvery: number) {
    this.#io = io;
    this.#snapshotEvery = snapshotEvery;
    const settings = core.hostSettings(kernel.kernelConfig(io.id), io.run);
    this.#settings = { ...settings, recover: io.recover, step: io.step };
    this.#durable = this.#load();
    this.#restore(this.#durable.snapshot);
    this.#core = core.startHost(this.#settings, this.#durable, this.#clock());
    this.#tick();
  }

  /** The state machine now. It may be stale: clients use `read`. */
  commands(): readonly string[] {
    return [...this.#commands];
  }

  receive(message: kernel.Message, snapshot?: string): void {
    if (message.kind === "install-snapshot-request") {
      if (snapshot === undefined) return;
      this.#snapshots.set(message.snapshot.lastIndex, snapshot);
    }
    this.#handle({ kind: "event", event: { kind: "message", message } });
  }

  proposeWithOutcome(command: string, reply: (outcome: Outcome) => void): void {
    const ticket: Ticket = (answer) => {
      if (answer.kind === "applied") return reply({ kind: "ok", value: answer.response });
      const isRefused = answer.kind === "rejected" || answer.kind === "displaced";
      reply({ kind: isRefused ? "refused" : "unknown" });
    };
    this.#handle({ kind: "propose", proposals: [{ ticket, command }] });
  }

  /** A linearizable read, on the leader or a follower. */
  read(reply: (commands: readonly string[]) => void, refuse?: () => void): void {
    const ticket: Ticket = (it) => (it.kind === "readable" ? reply(this.commands()) : refuse?.());
    this.#handle({ kind: "read", tickets: [ticket] });
  }

  #tick(): void {
    if (this.#core.kernel.leaderId === null) {
      // A server that is cut off would keep its clients waiting for ever.
      this.#step({ kind: "abandon" });
      this.#step({ kind: "abandon-reads", count: Infinity });
    }
    this.#handle({ kind: "tick" });
    const now = this.#io.now();
    this.#io.after(core.nextTick(this.#settings, this.#core, now) - now, () => this.#tick());
  }

  /** The loop. Clients are answered last, so that they may call again at once. */
  #handle(input: core.HostInput<Ticket, number>): void {
    this.#step(input);
    while (core.needsFlush(this.#core)) {
      for (const action of this.#step({ kind: "flush" })) this.#perform(action);
    }
    this.#step({ kind: "serve-reads", appliedIndex: this.#appliedIndex });
    for (const answer of this.#answers.splice(0)) answer.ticket(answer);
  }

  #step(input: core.HostInput<Ticket, number>): readonly core.Action[] {
    const result = core.stepHost(this.#settings, this.#core, input, this.#clock());
    this.#core = result.host;
    for (const answer of result.answers) this.#answers.push(answer);
    return result.actions;
  }

  /** Only leases need a real wall clock, and this host does not use them. */
  #clock(): core.Clock {
    const now = this.#io.now();
    return { now, wall: now, jitterMs: this.#io.random() * this.#settings.timing.electionTimeout };
  }

  #perform(action: core.Action): void {
    if (action.kind === "persist") this.#persist(action);
    if (action.kind === "send") this.#io.send(action.message);
    if (action.kind === "apply") for (const entry of action.entries) this.#apply(entry);
    if (action.kind === "install-snapshot") {
      this.#restore(action.snapshot);
      this.#step({ kind: "installed", ...action.snapshot });
    }
    if (action.kind === "send-snapshot") {
      this.#io.send(action.message, this.#bytesOf(action.message.snapshot));
      const transfer = kernel.transferOf(action.message);
      this.#step({ kind: "event", event: { kind: "snapshot-sent", ...transfer } });
    }
  }

  /** The response to a command is its position in the list. */
  #apply({ index, term, payload }: kernel.Entry): void {
    const response = this.#commands.length;
    if (payload.kind === "command") this.#commands.push(payload.command);
    this.#appliedIndex = index;
    this.#step({ kind: "applied", entries: [{ index, term, response }] });
    if (index % this.#snapshotEvery !== 0) return;
    this.#snapshots.set(index, JSON.stringify(this.#commands));
    this.#step({ kind: "event", event: { kind: "snapshot-taken", lastIndex: index } });
  }

  #restore(snapshot: kernel.Snapshot): void {
    this.#commands = JSON.parse(this.#bytesOf(snapshot));
    this.#appliedIndex = snapshot.lastIndex;
  }

  #bytesOf({ lastIndex }: kernel.Snapshot): string {
    const bytes = this.#snapshots.get(lastIndex);
    if (bytes === undefined) throw new Error(`the snapshot of entry ${lastIndex} is missing`);
    return bytes;
  }

  #persist(write: kernel.PersistEffect): void {
    const { id, disk } = this.#io;
    const done = (): void => this.#handle({ kind: "written" });
    // The first write stores the founding voters too, and one with a snapshot its bytes.
    const isNewFile = this.#durable.currentTerm === 0 || write.snapshot !== null;
    this.#durable = kernel.durableAfter(this.#durable, write);
    if (!isNewFile) return disk.append(FILE, `${JSON.stringify(write)}\n`, done);
    const bytes = this.#bytesOf(this.#durable.snapshot);
    disk.write(FILE, `${JSON.stringify({ id, durable: this.#durable, bytes })}\n`, done);
    // A snapshot that is ahead of the state machine may still wait to be installed.
    const oldest = Math.min(this.#durable.snapshot.lastIndex, this.#appliedIndex);
    for (const index of this.#snapshots.keys()) if (index < oldest) this.#snapshots.delete(index);
  }

  #load(): kernel.Durable {
    const { id, disk, bootstrap } = this.#io;
    const lines = disk.read(FILE)?.trimEnd().split("\n");
    if (lines === undefined) return kernel.initialDurable(bootstrap);
    // A killed process leaves writes that can be read, and are not durable.
    disk.sync(FILE);
    const [first, ...writes] = lines.map((line) => JSON.parse(line));
    if (first.id !== id) throw new Error(`this is the disk of ${first.id}, not of ${id}`);
    this.#snapshots.set(first.durable.snapshot.lastIndex, first.bytes);
    return writes.reduce(kernel.durableAfter, first.durable);
  }
}

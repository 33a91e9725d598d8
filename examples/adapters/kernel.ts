/** An adapter for quorate's own kernel: quorate check --adapter 'node kernel.ts' */
import { hash } from "node:crypto";
import { createInterface } from "node:readline";
import * as real from "quorate/kernel";

type Kernel = Pick<typeof real, "step" | "recover" | "initialDurable" | "durableAfter">;

/** A snapshot travels with its state machine. Sets of names travel as objects: see `packed`. */
type Message = { kind: string; commands?: readonly string[] };

type Event =
  | { kind: "timeout" | "heartbeat" | "snapshot" }
  | { kind: "message"; message: Message }
  | { kind: "propose"; command: string }
  | { kind: "read"; read: string }
  | { kind: "configure"; voters: string[]; learners: string[] }
  | { kind: "disconnect"; peer: string }
  | { kind: "crash"; at: "now" | "before-write" | "after-write" };

interface Request {
  id: number;
  server: string;
  start?: { voters: string[]; preVote: boolean };
  events: Event[];
  digest: boolean;
}

interface Outputs {
  sent: { to: string; message: Message }[];
  reads: string[];
  restarted: boolean;
}

const SETS = ["voters", "outgoingVoters", "learners"];

/** A copy of `value`, with `change` made to each set of names. */
function withSets(value: unknown, change: (set: never) => unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map((it) => withSets(it, change));
  const copy: Record<string, unknown> = {};
  for (const [key, it] of Object.entries(value)) {
    if (it !== undefined)
      copy[key] = SETS.includes(key) ? change(it as never) : withSets(it, change);
  }
  return copy;
}

/** Symmetry renames strings and keys, but cannot sort a list of names again. */
function packed(message: object): Message {
  const asObject = (names: string[]): object => Object.fromEntries(names.map((it) => [it, true]));
  return withSets(message, asObject) as Message;
}

function unpacked(message: object): real.Message {
  return withSets(message, (set: object) => Object.keys(set).sort()) as real.Message;
}

/** JSON with sorted keys, so that equal states have equal digests. */
function canonical(value: unknown): string {
  return JSON.stringify(value, (_, it) =>
    typeof it === "object" && it !== null && !Array.isArray(it)
      ? Object.fromEntries(Object.entries(it).sort(([a], [b]) => (a < b ? -1 : 1)))
      : it,
  );
}

/** An exception of the library. Any other is the adapter's own, and must not count against it. */
class Panic extends Error {}

function inLibrary<T>(call: () => T): T {
  try {
    return call();
  } catch (error) {
    throw new Panic((error as Error).message);
  }
}

/** A host. Its public fields are all of its state, and the digest covers them. */
class Server {
  readonly #kernel: Kernel;
  #outputs: Outputs = { sent: [], reads: [], restarted: false };
  readonly config: real.KernelConfig;
  disk: real.Durable;
  /** The state machines of stored snapshots, by their last index. */
  snapshots: Record<number, readonly string[]> = {};
  state!: real.State;
  machine = { index: 0, commands: [] as readonly string[] };
  reads: { read: string; index: number }[] = [];
  crashPoint: string | null = null;

  constructor(kernel: Kernel, id: string, { voters, preVote }: NonNullable<Request["start"]>) {
    this.#kernel = kernel;
    this.config = real.kernelConfig(id, { preVote, checkQuorum: false, maxEntriesPerMessage: 1 });
    this.disk = kernel.initialDurable({ voters, outgoingVoters: [], learners: [] });
    this.recover();
  }

  take(event: Event): Outputs {
    this.#outputs = { sent: [], reads: [], restarted: false };
    // The shorter timer fires first. Else a server that may not campaign would refuse for ever.
    if (event.kind === "timeout") this.perform(this.step({ kind: "minimum-election-timeout" }));
    if (event.kind !== "crash") this.perform(this.step(this.translate(event)));
    else if (event.at === "now") this.crash();
    else this.crashPoint = event.at;
    const due = this.reads.filter(({ index }) => index <= this.machine.index);
    this.reads = this.reads.filter((it) => !due.includes(it));
    return { ...this.#outputs, reads: due.map(({ read }) => read) };
  }

  private translate(event: Exclude<Event, { kind: "crash" }>): real.Event {
    switch (event.kind) {
      case "timeout":
        return { kind: "election-timeout" };
      case "heartbeat":
        return { kind: "heartbeat-timeout" };
      case "disconnect":
        return { kind: "peer-unreachable", peer: event.peer };
      case "configure":
        return { ...event, kind: "propose-configuration", force: true };
      case "snapshot":
        this.snapshots[this.machine.index] = this.machine.commands;
        return { kind: "snapshot-taken", lastIndex: this.machine.index };
      case "message": {
        const { commands = [], ...rest } = event.message;
        const message = unpacked(rest);
        if ("snapshot" in message) this.snapshots[message.snapshot.lastIndex] = commands;
        return { kind: "message", message };
      }
      default:
        return event;
    }
  }

  private step(event: real.Event): readonly real.Effect[] {
    const { state, effects } = inLibrary(() => this.#kernel.step(this.config, this.state, event));
    this.state = state;
    return effects;
  }

  /** Early messages leave first. The other effects wait for the write before them. */
  private perform(effects: readonly real.Effect[]): void {
    const queue: real.Effect[] = [];
    const enqueue = (more: readonly real.Effect[]): void => {
      for (const effect of more) {
        if (effect.kind === "send" && effect.early) this.send(effect.message);
        else queue.push(effect);
      }
    };
    enqueue(effects);
    for (const effect of queue) {
      if (effect.kind === "persist") {
        if (this.crashPoint !== "before-write") {
          this.disk = this.#kernel.durableAfter(this.disk, effect);
        }
        if (this.crashPoint !== null) return this.crash();
        const { currentTerm, lastIndex, lastTerm } = effect;
        enqueue(this.step({ kind: "persisted", currentTerm, lastIndex, lastTerm }));
      } else if (effect.kind === "send-snapshot") {
        const { message } = effect;
        this.send(message, { commands: this.snapshots[message.snapshot.lastIndex] ?? [] });
        enqueue(this.step({ kind: "snapshot-sent", ...real.transferOf(message) }));
      } else this.apply(effect);
    }
  }

  private apply(effect: real.Effect): void {
    if (effect.kind === "send") this.send(effect.message);
    if (effect.kind === "read-ready") this.reads.push({ read: effect.read, index: effect.index });
    if (effect.kind === "install-snapshot") {
      const index = effect.snapshot.lastIndex;
      this.machine = { index, commands: this.snapshots[index] ?? [] };
    }
    for (const { index, payload } of effect.kind === "apply" ? effect.entries : []) {
      const added = payload.kind === "command" ? [payload.command] : [];
      this.machine = { index, commands: [...this.machine.commands, ...added] };
    }
  }

  private send(message: real.Message, extra = {}): void {
    this.#outputs.sent.push({ to: message.to, message: packed({ ...message, ...extra }) });
  }

  private crash(): void {
    this.#outputs.restarted = true;
    this.recover();
  }

  private recover(): void {
    const { state, effects } = inLibrary(() => this.#kernel.recover(this.config, this.disk));
    Object.assign(this, {
      state,
      machine: { index: 0, commands: [] },
      reads: [],
      crashPoint: null,
    });
    this.perform(effects);
  }

  view(): object {
    const { currentTerm, votedFor, role, log, commitIndex, configurations } = this.state;
    const base = real.baseIndex(log);
    const committed = configurations.findLast(
      ({ index, configuration }) => index <= commitIndex && !real.isJoint(configuration),
    );
    return {
      term: currentTerm,
      vote: votedFor,
      role: role.kind,
      snapshot: { index: base, term: log.baseTerm },
      log: real.entriesBetween(log, base + 1, real.lastIndex(log)).map(({ term, payload }) => {
        return { term, command: payload.kind === "command" ? payload.command : null };
      }),
      commit: commitIndex,
      applied: this.machine.commands,
      voters: committed?.configuration.voters ?? [],
    };
  }
}

export const greeting = {
  protocol: 1,
  name: `quorate's kernel, revision ${real.KERNEL_REVISION}`,
  network: "unordered",
  supports: [
    ...["digest", "symmetry", "heartbeat", "crash", "crash-before-write", "crash-after-write"],
    ...["disconnect", "pre-vote", "snapshot", "read", "configure"],
  ],
};

/** The function from a request to its reply. */
export function adapterOf(kernel: Kernel): (request: Request) => object {
  const servers = new Map<string, Server>();
  return ({ id, server: name, start, events, digest }) => {
    if (start !== undefined) servers.set(name, new Server(kernel, name, start));
    const server = servers.get(name) as Server;
    try {
      const outputs = events.map((event) => server.take(event)).at(-1) ?? { sent: [] };
      const hashed = digest ? { digest: hash("sha1", canonical(server)) } : {};
      return { id, ...outputs, view: server.view(), ...hashed };
    } catch (error) {
      if (!(error instanceof Panic) && (error as Error).name !== "InvariantError") throw error;
      return { id, panic: (error as Error).message };
    }
  };
}

/** Answers the requests on the standard input. */
export function serve(kernel: Kernel): void {
  const answer = adapterOf(kernel);
  const say = (line: object): unknown => process.stdout.write(`${JSON.stringify(line)}\n`);
  say(greeting);
  createInterface({ input: process.stdin }).on("line", (line) => say(answer(JSON.parse(line))));
}

if (import.meta.main) serve(real);

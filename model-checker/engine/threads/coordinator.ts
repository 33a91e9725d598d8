/** The coordinator of a parallel search. It splits each depth into batches, and is a worker too. */
import type { MessagePort, Worker } from "node:worker_threads";
import type { Block } from "../../search/spill-store.ts";
import type { Findings, Loop } from "../loop.ts";
import type { Search } from "../search.ts";
import type { Task } from "../task.ts";
import { Channel, type KeyExchange, type Result, type Start } from "./channel.ts";
import { DeltaTracker, dataOf } from "./table-replica.ts";
import { ROUNDS, SearchWorker } from "./worker.ts";

/** The largest batch, in numbers: some milliseconds of work. */
const MAX_BATCH = 1 << 17;
/** If states have more steps than this, batches are smaller: all successors wait in memory. */
const MANY_STEPS = 16;

/** Undefined in a browser, where a search has one thread. */
const threading = globalThis.process?.getBuiltinModule?.("node:worker_threads");

/** How many threads there can be. */
export function mostThreads(): number {
  return globalThis.process?.getBuiltinModule?.("node:os").availableParallelism() ?? 1;
}

/** The coordinator's handle on a worker thread. */
class RemoteWorker {
  readonly channel: Channel;
  readonly tracker: DeltaTracker;
  readonly started: Promise<void>;
  readonly ended: Promise<void>;

  constructor(task: Task, start: Start) {
    const { Worker } = threading as NonNullable<typeof threading>;
    // The file has another extension in the package.
    const [ending] = /\.\w+$/.exec(import.meta.url) as RegExpExecArray;
    const worker: Worker = new Worker(new URL(`./search-thread${ending}`, import.meta.url), {
      workerData: start,
    });
    this.channel = new Channel(worker);
    this.tracker = new DeltaTracker(task.transitions);
    this.started = new Promise((resolve) => worker.once("online", resolve));
    this.ended = new Promise((resolve) => worker.once("exit", () => resolve()));
    worker.once("error", (error: Error) => this.channel.fail(error));
    worker.once("exit", () => this.channel.fail(new Error("a thread of the search ended early")));
  }
}

/** All threads of a search. */
export class Coordinator {
  /** Whether all worker threads are online. */
  isReady = false;
  readonly started: Promise<void>;
  /** Bytes that are needed before the next round. */
  bytesToGrow = 0;
  private readonly task: Task;
  private readonly threads: number;
  private readonly remotes: readonly RemoteWorker[];
  private readonly worker: SearchWorker;

  private search: Search | null = null;
  /** This thread's dispatched batches, and how many rounds since had nothing to dispatch. */
  private readonly own: (readonly Block[])[] = [];
  private idle = 0;
  private isEnding = false;
  private received: readonly KeyExchange[] = [];

  constructor(task: Task, threads: number) {
    this.task = task;
    this.threads = threads;
    this.worker = new SearchWorker(task, threads);
    const plan = dataOf(task);
    this.remotes = Array.from(
      { length: threads - 1 },
      (_, i) => new RemoteWorker(task, { plan, index: i + 1, threads }),
    );
    this.started = Promise.all(this.remotes.map(({ started }) => started)).then(() => {
      this.isReady = true;
    });
  }

  get isWorking(): boolean {
    return this.search !== null;
  }

  /** Continues `search` in parallel. `keys` are its visited states. */
  adoptKeys(search: Search, keys: Iterable<Block>): void {
    const { threads, worker, remotes } = this;
    this.search = search;
    const states = Math.ceil(search.distinct / threads);
    worker.visited.reserve(states);
    const allPorts = this.connect();
    remotes.forEach(({ channel }, i) => {
      const ports = allPorts[i + 1] as readonly (MessagePort | null)[];
      channel.send(
        { kind: "ports", ports, states },
        ports.filter((port) => port !== null),
      );
    });
    for (const block of keys) {
      const [own, ...others] = keysByOwner(block, worker.loop, threads);
      worker.visited.addBlock(own as Int32Array);
      remotes.forEach(({ channel }, i) => {
        const part = others[i] as Block;
        channel.send({ kind: "visited-keys", keys: part }, [part.buffer]);
      });
    }
  }

  /** Finishes the dispatched batches, and returns all keys. Only `end` may follow. */
  async releaseKeys(): Promise<AsyncIterable<Block>> {
    this.isEnding = true;
    while (this.own.length > 0 && (await this.round()));
    return this.keys();
  }

  /** The keys of all threads. */
  private async *keys(): AsyncGenerator<Block> {
    yield* this.worker.visited.blocks();
    for (const { channel } of this.remotes) {
      for (;;) {
        channel.send({ kind: "keys-request" });
        const { keys } = await channel.next("visited-keys");
        if (keys.length === 0) break;
        yield keys;
      }
    }
  }

  /** Ports between every two worker threads, by both indexes. */
  private connect(): readonly (readonly (MessagePort | null)[])[] {
    const { threads } = this;
    const ports = Array.from({ length: threads }, () =>
      Array<MessagePort | null>(threads).fill(null),
    );
    for (let a = 1; a < threads; a++) {
      for (let b = a + 1; b < threads; b++) {
        const { port1, port2 } = new (threading as NonNullable<typeof threading>).MessageChannel();
        (ports[a] as (MessagePort | null)[])[b] = port1;
        (ports[b] as (MessagePort | null)[])[a] = port2;
      }
    }
    return ports;
  }

  /** How many numbers of this depth are still to be dispatched. */
  private get remaining(): number {
    return this.isEnding ? 0 : (this.search as Search).frontier.remaining;
  }

  /** One round of all threads; false when the search is over. */
  async round(): Promise<boolean> {
    const { worker, remotes, received } = this;
    if (this.own.length === 0) this.dispatch();
    if (this.idle < ROUNDS - 1) this.dispatch();
    const exchanges = worker.answer(received, worker.loop.expand(this.own.shift() ?? []));
    remotes.forEach(({ channel }, i) => {
      const exchange = exchanges[i + 1] as KeyExchange;
      channel.send(exchange, [exchange.keys.buffer, exchange.answers.buffer]);
    });
    const found = worker.keep(received);
    const results: Result[] = [];
    const next = [exchanges[0] as KeyExchange];
    for (const remote of remotes) {
      next.push(await this.receive(remote));
      results.push(await remote.channel.next("result"));
    }
    this.received = next;
    this.bytesToGrow = results.reduce((sum, it) => sum + it.bytesToGrow, worker.bytesToGrow);
    return this.commit([found, ...results]);
  }

  /** Serves the table requests of a worker until it has finished the round. */
  private async receive({ channel, tracker }: RemoteWorker): Promise<KeyExchange> {
    const { auxiliary } = this.task.transitions;
    for (;;) {
      const message = await channel.next("exchange", "table-request");
      if (message.kind === "exchange") return message;
      const { missing } = message;
      for (let i = 0; i < missing.length; i += 2) {
        auxiliary.after(missing[i] as number, missing[i + 1] as number);
      }
      channel.send({ kind: "delta", ...tracker.delta() });
      channel.send({ kind: "table-reply" });
    }
  }

  /** Sends each thread its next batch of this depth. */
  private dispatch(): void {
    const { frontier, generated, distinct, queue } = this.search as Search;
    const share = Math.min(1, (MANY_STEPS * (distinct - queue + 1)) / generated);
    const size = Math.ceil(Math.min(MAX_BATCH * share, this.remaining / this.threads));
    if (this.remaining === 0) this.idle += 1;
    this.own.push(frontier.take(size));
    for (const { channel, tracker } of this.remotes) {
      const pieces = frontier.take(size);
      channel.send({ kind: "delta", ...tracker.delta() });
      channel.send(
        { kind: "batch", pieces },
        pieces.map(({ buffer }) => buffer),
      );
    }
  }

  /** Commits the findings of all threads; false when the search is over. */
  private commit(found: readonly Findings[]): boolean {
    const search = this.search as Search;
    for (const findings of found) {
      search.commit(findings);
      if (search.isViolated) return false;
    }
    if (this.own.length > 0 || this.isEnding) return true;
    this.idle = 0;
    return search.deepen();
  }

  /** Ends the other threads. */
  async end(): Promise<void> {
    for (const { channel } of this.remotes) channel.send({ kind: "end" });
    await Promise.all(this.remotes.map(({ ended }) => ended));
  }
}

/** The keys of `block` by owner. */
function keysByOwner(block: Int32Array, loop: Loop, threads: number): readonly Block[] {
  const parts = Array.from({ length: threads }, () => new Int32Array(block.length));
  const ends = new Int32Array(threads);
  for (let at = 0; at < block.length; at += 2) {
    const owner = loop.ownerOf(block[at] as number);
    const part = parts[owner] as Int32Array;
    part[ends[owner]!++] = block[at] as number;
    part[ends[owner]!++] = block[at + 1] as number;
  }
  return parts.map((part, owner) => part.slice(0, ends[owner]));
}

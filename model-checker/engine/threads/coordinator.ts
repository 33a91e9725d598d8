/** A search by several threads, of which this is the first: it gives out portions of each level. */
import type { MessagePort, Worker } from "node:worker_threads";
import type { Block } from "../../search/spill-store.ts";
import type { Findings, Loop } from "../loop.ts";
import type { Search } from "../search.ts";
import type { Task } from "../task.ts";
import { Channel, type Exchange, type Result, type Start } from "./channel.ts";
import { dataOf, Reporter } from "./facts.ts";
import { SearchWorker, TURNS } from "./worker.ts";

/** Numbers in a portion at most: enough for some milliseconds. */
const PORTION = 1 << 17;
/** If states have more steps than this, portions are smaller: all successors wait in memory. */
const MANY_STEPS = 16;

/** Of Node. A browser has one thread for a search. */
const threading = globalThis.process?.getBuiltinModule?.("node:worker_threads");

/** How many threads there can be. */
export function mostThreads(): number {
  return globalThis.process?.getBuiltinModule?.("node:os").availableParallelism() ?? 1;
}

/** The other threads, as the first one sees them. */
class Colleague {
  readonly line: Channel;
  readonly reporter: Reporter;
  readonly started: Promise<void>;
  readonly ended: Promise<void>;

  constructor(task: Task, start: Start) {
    const { Worker } = threading as NonNullable<typeof threading>;
    // The file has another ending in the package.
    const [ending] = /\.\w+$/.exec(import.meta.url) as RegExpExecArray;
    const worker: Worker = new Worker(new URL(`./search-thread${ending}`, import.meta.url), {
      workerData: start,
    });
    this.line = new Channel(worker);
    this.reporter = new Reporter(task.behaviour);
    this.started = new Promise((resolve) => worker.once("online", resolve));
    this.ended = new Promise((resolve) => worker.once("exit", () => resolve()));
    worker.once("error", (error: Error) => this.line.fail(error));
    worker.once("exit", () => this.line.fail(new Error("a thread of the search ended early")));
  }
}

/** All threads of a search. */
export class Coordinator {
  /** Whether the others can begin, and when. */
  isReady = false;
  readonly started: Promise<void>;
  /** Bytes that are needed before the next turn. */
  bytesToGrow = 0;
  private readonly task: Task;
  private readonly threads: number;
  private readonly colleagues: readonly Colleague[];
  private readonly member: SearchWorker;

  private search: Search | null = null;
  /** Portions of this thread that are given out, and how many turns since got nothing. */
  private readonly own: (readonly Int32Array[])[] = [];
  private idle = 0;
  private isEnding = false;
  private received: readonly Exchange[] = [];

  constructor(task: Task, threads: number) {
    this.task = task;
    this.threads = threads;
    this.member = new SearchWorker(task, threads);
    const plan = dataOf(task);
    this.colleagues = Array.from(
      { length: threads - 1 },
      (_, i) => new Colleague(task, { plan, index: i + 1, threads }),
    );
    this.started = Promise.all(this.colleagues.map(({ started }) => started)).then(() => {
      this.isReady = true;
    });
  }

  get isWorking(): boolean {
    return this.search !== null;
  }

  /** Does what is left of `search`, which has found the states of `keys`. */
  takeOver(search: Search, keys: Iterable<Block>): void {
    const { threads, member, colleagues } = this;
    this.search = search;
    const states = Math.ceil(search.distinct / threads);
    member.visited.reserve(states);
    const allPorts = this.connect();
    colleagues.forEach(({ line }, i) => {
      const ports = allPorts[i + 1] as readonly (MessagePort | null)[];
      line.send(
        { kind: "ports", ports, states },
        ports.filter((port) => port !== null),
      );
    });
    for (const block of keys) {
      const [own, ...others] = divided(block, member.loop, threads);
      member.visited.addBlock(own as Int32Array);
      colleagues.forEach(({ line }, i) => {
        const part = others[i] as Block;
        line.send({ kind: "known", keys: part }, [part.buffer]);
      });
    }
  }

  /** Finishes what is given out, and hands over all keys. Then only `end` may follow. */
  async handOver(): Promise<AsyncIterable<Block>> {
    this.isEnding = true;
    while (this.own.length > 0 && (await this.turn()));
    return this.keys();
  }

  /** The keys of all threads. */
  private async *keys(): AsyncGenerator<Block> {
    yield* this.member.visited.blocks();
    for (const { line } of this.colleagues) {
      for (;;) {
        line.send({ kind: "tell" });
        const { keys } = await line.next("known");
        if (keys.length === 0) break;
        yield keys;
      }
    }
  }

  /** Ports between every two of the others, by both indexes. */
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

  /** How many numbers of this depth are still to be given out. */
  private get remaining(): number {
    return this.isEnding ? 0 : (this.search as Search).frontier.remaining;
  }

  /** One turn of everybody; false when the search is over. */
  async turn(): Promise<boolean> {
    const { member, colleagues, received } = this;
    if (this.own.length === 0) this.giveOut();
    if (this.idle < TURNS - 1) this.giveOut();
    const exchanges = member.answer(received, member.loop.expand(this.own.shift() ?? []));
    colleagues.forEach(({ line }, i) => {
      const exchange = exchanges[i + 1] as Exchange;
      line.send(exchange, [exchange.keys.buffer, exchange.answers.buffer]);
    });
    const found = member.keep(received);
    const results: Result[] = [];
    const next = [exchanges[0] as Exchange];
    for (const colleague of colleagues) {
      next.push(await this.hear(colleague));
      results.push(await colleague.line.next("result"));
    }
    this.received = next;
    this.bytesToGrow = results.reduce((sum, it) => sum + it.bytesToGrow, member.bytesToGrow);
    return this.settle([found, ...results]);
  }

  /** Answers the questions of a thread until it is done with the turn. */
  private async hear({ line, reporter }: Colleague): Promise<Exchange> {
    const { surroundings } = this.task.behaviour;
    for (;;) {
      const parcel = await line.next("exchange", "question");
      if (parcel.kind === "exchange") return parcel;
      const { asked } = parcel;
      for (let i = 0; i < asked.length; i += 2) {
        surroundings.after(asked[i] as number, asked[i + 1] as number);
      }
      line.send({ kind: "news", ...reporter.news() });
      line.send({ kind: "reply" });
    }
  }

  /** Gives everybody the next portion of the level. */
  private giveOut(): void {
    const { frontier, generated, distinct, queue } = this.search as Search;
    const share = Math.min(1, (MANY_STEPS * (distinct - queue + 1)) / generated);
    const size = Math.ceil(Math.min(PORTION * share, this.remaining / this.threads));
    if (this.remaining === 0) this.idle += 1;
    this.own.push(frontier.take(size));
    for (const { line, reporter } of this.colleagues) {
      const pieces = frontier.take(size);
      line.send({ kind: "news", ...reporter.news() });
      line.send(
        { kind: "portion", pieces },
        pieces.map(({ buffer }) => buffer),
      );
    }
  }

  /** Takes over what everybody found; false when the search is over. */
  private settle(found: readonly Findings[]): boolean {
    const search = this.search as Search;
    for (const findings of found) {
      search.settle(findings);
      if (search.isViolated) return false;
    }
    if (this.own.length > 0 || this.isEnding) return true;
    this.idle = 0;
    return search.deepen();
  }

  /** Ends the other threads. */
  async end(): Promise<void> {
    for (const { line } of this.colleagues) line.send({ kind: "end" });
    await Promise.all(this.colleagues.map(({ ended }) => ended));
  }
}

/** The keys of `block` by owner. */
function divided(block: Int32Array, loop: Loop, threads: number): readonly Block[] {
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

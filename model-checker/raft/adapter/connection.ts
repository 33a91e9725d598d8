/** A synchronous connection to an adapter's process, which validates every line. */
import { once } from "node:events";
import { extname } from "node:path";
import { MessageChannel, receiveMessageOnPort, Worker } from "node:worker_threads";
import { encode } from "../../search/canonical.ts";
import type { RelayData, Relayed } from "./adapter-thread.ts";
import {
  type Adapter,
  AdapterEnded,
  AdapterError,
  decoderOf,
  excerpt,
  Greeting,
  Outcome,
  Panic,
  PROTOCOL_VERSION,
  parseObject,
  type Reply,
  type Request,
} from "./wire.ts";

export const DEFAULT_TIMEOUT_SECONDS = 30;

const decodeGreeting = decoderOf(Greeting);
const decodeOutcome = decoderOf(Outcome);
const decodePanic = decoderOf(Panic);

/** Starts `command` in a shell, does `work` with it, and ends it. */
export async function withAdapter<T>(
  command: string,
  timeoutSeconds: number,
  work: (adapter: Adapter) => T | Promise<T>,
): Promise<T> {
  const { port1: port, port2 } = new MessageChannel();
  const counter = new Int32Array(new SharedArrayBuffer(4));
  const workerData: RelayData = { command, port: port2, counter };
  const file = new URL(`./adapter-thread${extname(import.meta.url)}`, import.meta.url);
  const worker = new Worker(file, { workerData, transferList: [port2] });
  await once(worker, "online");
  const exited = once(worker, "exit");
  try {
    return await work(new Connection({ command, port, counter }, timeoutSeconds));
  } finally {
    port.postMessage(null);
    await exited;
  }
}

class Connection implements Adapter {
  readonly greeting: Greeting;
  private readonly relay: RelayData;
  private readonly timeoutSeconds: number;
  private id = 0;
  private failure: unknown = null;

  constructor(relay: RelayData, timeoutSeconds: number) {
    this.relay = relay;
    this.timeoutSeconds = timeoutSeconds;
    const greeting = parseObject(this.nextLine("its greeting"), "the greeting");
    const { protocol } = greeting;
    if (typeof protocol === "number" && protocol !== PROTOCOL_VERSION) {
      throw new AdapterError(`it speaks protocol ${protocol}, and quorate ${PROTOCOL_VERSION}`);
    }
    this.greeting = decodeGreeting(greeting, "the greeting");
  }

  ask(request: Request): Reply {
    if (this.failure !== null) throw this.failure;
    const line = encode({ id: ++this.id, ...request });
    this.relay.port.postMessage(line);
    try {
      return this.replyTo(request);
    } catch (error) {
      if (error instanceof AdapterError) error.message += `\nThe request: ${line}`;
      this.failure = error;
      throw error;
    }
  }

  private replyTo(request: Request): Reply {
    const line = this.nextLine("its reply");
    const { id, ...reply } = parseObject(line, "a line on its standard output");
    if (id !== this.id) {
      throw new AdapterError(`expected the reply with "id":${this.id}, found ${excerpt(line)}`);
    }
    if ("panic" in reply) return decodePanic(reply, "the reply");
    const outcome = decodeOutcome(reply, "the reply");
    if (request.digest && outcome.digest === undefined) {
      throw new AdapterError('the reply has no "digest"');
    }
    assertExactNumbers(outcome.sent);
    // Only the order on each link matters. Libraries often iterate over a hash table of peers.
    const sent = outcome.sent.toSorted((a, b) => (a.to < b.to ? -1 : a.to > b.to ? 1 : 0));
    return { ...outcome, sent };
  }

  private nextLine(awaited: string): string {
    const { port, counter } = this.relay;
    for (;;) {
      const count = Atomics.load(counter, 0);
      const relayed = receiveMessageOnPort(port)?.message as Relayed | undefined;
      if (typeof relayed === "string") return relayed;
      if (relayed !== undefined) throw new AdapterEnded(`it ${relayed.ended} before ${awaited}`);
      if (Atomics.wait(counter, 0, count, this.timeoutSeconds * 1000) !== "timed-out") continue;
      throw new AdapterEnded(
        `${awaited} did not come within ${this.timeoutSeconds} s (--adapter-timeout). ` +
          "Does it end each line, and flush its output?",
      );
    }
  }
}

/** A 64-bit integer would come back rounded, and the library would get another message. */
function assertExactNumbers(value: unknown): void {
  if (typeof value === "number" && Math.abs(value) > Number.MAX_SAFE_INTEGER) {
    throw new AdapterError(`a message has the number ${value}, beyond 2^53: send it as a string`);
  }
  if (typeof value !== "object" || value === null) return;
  for (const part of Object.values(value)) assertExactNumbers(part);
}

/** The entry point of a worker thread. It runs until the coordinator sends `end`. */
import { isMainThread, type MessagePort, parentPort, workerData } from "node:worker_threads";
import { Channel, type KeyExchange, type Kind, type Of, type Start } from "./channel.ts";
import { planFrom } from "./table-replica.ts";
import { SearchWorker } from "./worker.ts";

async function work(port: MessagePort, { plan: data, index, threads }: Start): Promise<never> {
  const plan = planFrom(data);
  const { auxiliary } = plan.transitions;
  const worker = new SearchWorker(plan, threads);
  const coordinator = new Channel(port);
  void coordinator.next("end").then(() => process.exit());
  const { ports, states } = await coordinator.next("ports");
  const channels = ports.map((it) => it && new Channel(it));
  channels[0] = coordinator;
  const { visited } = worker;
  visited.reserve(states);
  const blocks = visited.blocks();
  let received: readonly KeyExchange[] = [];
  /** The next message of these kinds, after applying the deltas that precede it. */
  const receive = async <K extends Kind>(...kinds: readonly K[]): Promise<Of<K>> => {
    for (;;) {
      const message = await coordinator.next<Kind>("delta", ...kinds);
      if (message.kind !== "delta") return message as Of<K>;
      auxiliary.apply(message);
    }
  };
  for (;;) {
    const message = await receive("visited-keys", "keys-request", "batch");
    if (message.kind === "visited-keys") {
      visited.addBlock(message.keys);
      continue;
    }
    if (message.kind === "keys-request") {
      coordinator.send({ kind: "visited-keys", keys: blocks.next().value ?? new Int32Array(0) });
      continue;
    }
    let keys = worker.loop.expand(message.pieces);
    const missing = auxiliary.missing.splice(0);
    if (missing.length > 0) {
      coordinator.send({ kind: "table-request", missing });
      await receive("table-reply");
      keys = worker.loop.expandAgain();
      if (auxiliary.missing.length > 0)
        throw new Error("a worker's table request was not answered");
    }
    const exchanges = exchangeKeys(channels, worker.answer(received, keys), index);
    const found = worker.keep(received);
    const buffers = [found.parents, found.ordinals, ...found.pieces].map(({ buffer }) => buffer);
    coordinator.send({ kind: "result", ...found, bytesToGrow: worker.bytesToGrow }, buffers);
    received = await exchanges;
  }
}

/** Sends each thread its exchange, and returns all that are for this one, by sender. */
async function exchangeKeys(
  channels: readonly (Channel | null)[],
  own: readonly KeyExchange[],
  index: number,
): Promise<readonly KeyExchange[]> {
  own.forEach((it, other) => {
    if (other !== index) channels[other]?.send(it, [it.keys.buffer, it.answers.buffer]);
  });
  const received: KeyExchange[] = [];
  for (const [other, channel] of channels.entries()) {
    received.push(
      other === index ? (own[index] as KeyExchange) : await (channel as Channel).next("exchange"),
    );
  }
  return received;
}

if (!isMainThread && parentPort !== null) await work(parentPort, workerData as Start);

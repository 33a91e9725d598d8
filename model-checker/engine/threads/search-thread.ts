/** A thread of a search, but for the first. It ends when it is told so. */
import { isMainThread, type MessagePort, parentPort, workerData } from "node:worker_threads";
import { Channel, type Exchange, type Kind, type Of, type Start } from "./channel.ts";
import { planFrom } from "./facts.ts";
import { SearchWorker } from "./worker.ts";

async function work(port: MessagePort, { plan: data, index, threads }: Start): Promise<never> {
  const plan = planFrom(data);
  const { surroundings } = plan.behaviour;
  const member = new SearchWorker(plan, threads);
  const first = new Channel(port);
  void first.next("end").then(() => process.exit());
  const { ports, states } = await first.next("ports");
  const lines = ports.map((it) => it && new Channel(it));
  lines[0] = first;
  const { visited } = member;
  visited.reserve(states);
  const blocks = visited.blocks();
  let received: readonly Exchange[] = [];
  /** The next parcel of these kinds, once all news that came before it are known. */
  const hear = async <K extends Kind>(...kinds: readonly K[]): Promise<Of<K>> => {
    for (;;) {
      const parcel = await first.next<Kind>("news", ...kinds);
      if (parcel.kind !== "news") return parcel as Of<K>;
      surroundings.learn(parcel);
    }
  };
  for (;;) {
    const parcel = await hear("known", "tell", "portion");
    if (parcel.kind === "known") {
      visited.addBlock(parcel.keys);
      continue;
    }
    if (parcel.kind === "tell") {
      first.send({ kind: "known", keys: blocks.next().value ?? new Int32Array(0) });
      continue;
    }
    let keys = member.loop.expand(parcel.pieces);
    const asked = surroundings.asked.splice(0);
    if (asked.length > 0) {
      first.send({ kind: "question", asked });
      await hear("reply");
      keys = member.loop.expandAgain();
      if (surroundings.asked.length > 0) throw new Error("a thread's question has no answer");
    }
    const exchanges = exchanged(lines, member.answer(received, keys), index);
    const found = member.keep(received);
    const buffers = [found.parents, found.ordinals, ...found.pieces].map(({ buffer }) => buffer);
    first.send({ kind: "result", ...found, bytesToGrow: member.bytesToGrow }, buffers);
    received = await exchanges;
  }
}

/** Sends what is for others, and waits for what is from them: by index, with one's own part. */
async function exchanged(
  lines: readonly (Channel | null)[],
  own: readonly Exchange[],
  index: number,
): Promise<readonly Exchange[]> {
  own.forEach((it, other) => {
    if (other !== index) lines[other]?.send(it, [it.keys.buffer, it.answers.buffer]);
  });
  const received: Exchange[] = [];
  for (const [other, line] of lines.entries()) {
    received.push(
      other === index ? (own[index] as Exchange) : await (line as Channel).next("exchange"),
    );
  }
  return received;
}

if (!isMainThread && parentPort !== null) await work(parentPort, workerData as Start);

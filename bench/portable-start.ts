/** `node bench/portable-start.ts`: how the start of a portable server grows with its log. */
import { initialDurable, noConfiguration } from "../kernel/index.ts";
import { type ServerOptions, startServer } from "../portable/index.ts";
import { settingsOf } from "../portable/settings.ts";
import { StoredLog } from "../portable/stored-log.ts";
import { median } from "./measure.ts";

/** Of a store with one write for each entry. A running server would have compacted so many. */
async function millisecondsToOpen(count: number): Promise<number> {
  const texts: string[] = [];
  const append = (more: readonly string[]): number => texts.push(...more);
  const options: ServerOptions<number, null> = {
    id: "a",
    cluster: "bench",
    machine: {
      initial: 0,
      apply: (state) => ({ state, response: null }),
      snapshot: String,
      restore: Number,
    },
    store: { load: () => texts, append() {}, replace() {} },
    send() {},
  };
  const log = new StoredLog(settingsOf(options), { ...options.store, append, replace: append });
  await log.rewrite(initialDurable({ ...noConfiguration, voters: ["a"] }), null);
  const write = {
    kind: "persist",
    currentTerm: 1,
    votedFor: "a",
    snapshot: null,
    lastTerm: 1,
  } as const;
  const payload = { kind: "command", command: "x".repeat(100) } as const;
  for (let index = 1; index <= count; index++) {
    const entries = [{ index, term: 1, payload }];
    await log.persist({ ...write, replaceFrom: index, lastIndex: index, entries }, null);
  }
  const times: number[] = [];
  while (times.length < 5) {
    const before = performance.now();
    const server = await startServer(options);
    times.push(performance.now() - before);
    if (server.status().lastIndex !== count) throw new Error("the log has not opened whole");
    await server.stop();
  }
  return median(times);
}

const [short, long] = [await millisecondsToOpen(20_000), await millisecondsToOpen(200_000)];
console.log(`20,000 writes: ${short.toFixed(0)} ms; 200,000 writes: ${long.toFixed(0)} ms`);
console.log(`ratio: ${(long / short).toFixed(1)}`);

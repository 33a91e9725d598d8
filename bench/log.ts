/**
 * `npm run bench -- log [CHECKOUT]`: the disk space of a log, and the time to open it, at two
 * lengths. CHECKOUT is a built clone to compare with.
 */
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { Entry } from "../kernel/index.ts";

/** A snapshot removes two thirds of each. */
const LENGTHS = [15_000, 150_000];
const [COMMAND_CHARS, BATCH, STARTS] = [100, 20, 9];

async function measure(root: string, length: number): Promise<object> {
  const storage = (name: string): string => join(root, "shell/storage", name);
  const { DiskStore }: typeof import("../shell/storage/store.ts") = await import(
    storage("store.ts")
  );
  const { diskUsage }: typeof import("../shell/storage/inspect.ts") = await import(
    storage("inspect.ts")
  );
  using folder = mkdtempDisposableSync(join(tmpdir(), "quorate-"));
  const founding = { voters: ["n1"], outgoingVoters: [], learners: [] };
  const options = { directory: folder.path, cluster: "bench", server: "n1", founding };
  const store = DiskStore.open(options);
  const payload = { kind: "command", command: "x".repeat(COMMAND_CHARS) } as const;
  let [base, mostBytes] = [0, 0];
  // Five times the length is written, and the log ends at its longest.
  for (let last = 0; last < 5 * length; last += BATCH) {
    const isFull = last - base >= length;
    if (isFull) base += (2 * length) / 3;
    const snapshot = isFull ? { lastIndex: base, lastTerm: 1, configuration: founding } : null;
    if (snapshot !== null) await store.saveSnapshot(snapshot, [], new AbortController().signal);
    const entryAt = (at: number): Entry => ({ index: last + 1 + at, term: 1, payload });
    const entries = Array.from({ length: BATCH }, (_, at) => entryAt(at));
    const ends = { replaceFrom: last + 1, lastIndex: last + BATCH, lastTerm: 1 };
    await store.write({
      kind: "persist",
      currentTerm: 1,
      votedFor: null,
      snapshot,
      entries,
      ...ends,
    });
    if (last % 500 === 0) mostBytes = Math.max(mostBytes, diskUsage(folder.path)?.log ?? 0);
  }
  store.close();
  const times = Array.from({ length: STARTS }, () => {
    const began = performance.now();
    const again = DiskStore.open(options);
    const found = again.load().entries.length;
    const ms = performance.now() - began;
    again.close();
    if (found !== length) throw new Error(`${found} entries were found, not ${length}`);
    return ms;
  });
  const median = times.sort((a, b) => a - b)[STARTS >> 1] as number;
  return { root, length, "most MB": +(mostBytes / 1e6).toFixed(1), "start ms": Math.round(median) };
}

const rows: object[] = [];
for (const root of [join(import.meta.dirname, ".."), ...process.argv.slice(2)]) {
  for (const length of LENGTHS) rows.push(await measure(resolve(root), length));
}
console.table(rows);

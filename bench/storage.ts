/**
 * Storage throughput, for single entries and for full messages, and the cost of keeping snapshots
 * in the database.
 */
import { createHash } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { open } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import type { Entry, PersistEffect } from "../kernel/index.ts";
import { chunksOfBytes } from "../shell/interfaces/snapshot-source.ts";
import { readSnapshotFile, writeSnapshotFile } from "../shell/storage/snapshot-file.ts";
import { Store } from "../shell/storage/store.ts";
import { median } from "./measure.ts";

/** Writes of one size: how many a second, and how many entries that is. */
export interface StorageFigures {
  readonly entriesPerWrite: number;
  readonly writesPerSecond: number;
  readonly entriesPerSecond: number;
}

const ROUNDS = 5;
const COMMAND = "x".repeat(100);

function append(from: number, count: number): PersistEffect {
  const entries: readonly Entry[] = Array.from({ length: count }, (_, i) => {
    return { index: from + i, term: 1, payload: { kind: "command", command: COMMAND } };
  });
  const hard = { kind: "persist", currentTerm: 1, votedFor: null, snapshot: null } as const;
  return { ...hard, replaceFrom: from, entries, lastIndex: from + count - 1, lastTerm: 1 };
}

/** Seconds of each of several rounds of `writes` writes, on one log that grows. */
async function rounds(directory: string, writes: number, size: number): Promise<readonly number[]> {
  const bootstrap = { voters: ["n1"], outgoingVoters: [], learners: [] };
  const store = Store.open({ directory, cluster: "bench", server: "n1", founding: bootstrap });
  try {
    let next = 1;
    const seconds: number[] = [];
    while (seconds.length < ROUNDS) {
      const started = performance.now();
      for (let i = 0; i < writes; i++) {
        await store.write(append(next, size));
        next += size;
      }
      seconds.push((performance.now() - started) / 1000);
    }
    return seconds;
  } finally {
    store.close();
  }
}

/** The figures for commands of 100 characters, on the disk of the folder for temporary files. */
export async function storageFigures(): Promise<readonly StorageFigures[]> {
  const figures: StorageFigures[] = [];
  for (const { entriesPerWrite, writes } of [
    { entriesPerWrite: 1, writes: 2000 },
    { entriesPerWrite: 1024, writes: 40 },
  ]) {
    const folder = mkdtempSync(join(tmpdir(), "quorate-bench-"));
    try {
      const seconds = median(await rounds(join(folder, "n1"), writes, entriesPerWrite));
      const writesPerSecond = writes / seconds;
      const entriesPerSecond = writesPerSecond * entriesPerWrite;
      figures.push({ entriesPerWrite, writesPerSecond, entriesPerSecond });
    } finally {
      rmSync(folder, { recursive: true });
    }
  }
  return figures;
}

/** What rows of the database take, as multiples of what a file takes. */
export interface RowsAgainstFile {
  readonly snapshotBytes: number;
  /** Processor time of the thread that runs the server. */
  readonly writingThreadTime: number;
  readonly writingLongestPause: number;
  readonly readingThreadTime: number;
  readonly readingLongestPause: number;
}

interface Cost {
  readonly threadTime: number;
  readonly longestPause: number;
}

/** What `work` costs the thread, in milliseconds, while the event loop goes on. */
async function costOf(work: () => Promise<unknown>): Promise<Cost> {
  const before = process.threadCpuUsage();
  let last = performance.now();
  let longestPause = 0;
  const look = (): void => {
    const now = performance.now();
    longestPause = Math.max(longestPause, now - last);
    last = now;
  };
  const timer = setInterval(look, 1);
  await work();
  look();
  clearInterval(timer);
  const { user, system } = process.threadCpuUsage(before);
  return { threadTime: (user + system) / 1000, longestPause };
}

interface Place {
  readonly write: (data: Uint8Array) => Promise<void>;
  readonly read: () => Promise<unknown>;
}

function inFile(path: string): Place {
  const configuration = { voters: ["n1"], outgoingVoters: [], learners: [] };
  const snapshot = { lastIndex: 1, lastTerm: 1, configuration };
  const owner = { cluster: "bench", server: "n1" };
  return {
    write: (data) => writeSnapshotFile(path, owner, snapshot, chunksOfBytes(data)),
    read: () => readSnapshotFile(path, ""),
  };
}

/** Rows as `Store` would write them: synced beside the thread, checkpoints as for entries. */
function inRows(path: string): Place {
  const database = new DatabaseSync(path);
  database.exec(`
    PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = WAL; PRAGMA wal_autocheckpoint = 0;
    CREATE TABLE chunks (id INTEGER PRIMARY KEY, data BLOB NOT NULL) STRICT;
  `);
  const insert = database.prepare("INSERT INTO chunks (data) VALUES (?)");
  const checkpoint = database.prepare("PRAGMA wal_checkpoint(PASSIVE)");
  const turn = () => new Promise((resolve) => setImmediate(resolve));
  let size = 0;
  return {
    write: async (data) => {
      size = data.length;
      const hash = createHash("sha256");
      await using log = await open(`${path}-wal`, "r");
      let chunks = 0;
      for (const chunk of chunksOfBytes(data)) {
        hash.update(chunk);
        // Not synced by SQLite, which would hold up the thread.
        database.exec("PRAGMA synchronous = NORMAL");
        insert.run(chunk);
        database.exec("PRAGMA synchronous = FULL");
        await log.datasync();
        if (++chunks % 16 === 0) checkpoint.get();
      }
    },
    read: async () => {
      const hash = createHash("sha256");
      const all = Buffer.allocUnsafeSlow(size);
      let at = 0;
      for (const { data } of database.prepare("SELECT data FROM chunks ORDER BY id").iterate()) {
        hash.update(data as Uint8Array);
        all.set(data as Uint8Array, at);
        at += (data as Uint8Array).length;
        await turn();
      }
      return all;
    },
  };
}

/**
 * What it would cost to keep snapshots as rows beside the log, and not in files: the least of
 * several rounds, which take turns.
 */
export async function rowsAgainstFile(snapshotBytes: number): Promise<RowsAgainstFile> {
  const data = Buffer.alloc(snapshotBytes, "a snapshot");
  const costs: Record<"file" | "rows", Cost[][]> = { file: [], rows: [] };
  for (let round = 0; round < ROUNDS; round++) {
    const folder = mkdtempSync(join(tmpdir(), "quorate-bench-"));
    const backends = { file: inFile(join(folder, "file")), rows: inRows(join(folder, "rows")) };
    for (const name of ["file", "rows"] as const) {
      const { write, read } = backends[name];
      costs[name].push([await costOf(() => write(data)), await costOf(read)]);
    }
    rmSync(folder, { recursive: true });
  }
  const ratio = (of: 0 | 1, what: keyof Cost): number => {
    const least = (all: Cost[][]) => Math.min(...all.map((it) => it[of]?.[what] ?? Number.NaN));
    return Math.round((100 * least(costs.rows)) / least(costs.file)) / 100;
  };
  return {
    snapshotBytes,
    writingThreadTime: ratio(0, "threadTime"),
    writingLongestPause: ratio(0, "longestPause"),
    readingThreadTime: ratio(1, "threadTime"),
    readingLongestPause: ratio(1, "longestPause"),
  };
}

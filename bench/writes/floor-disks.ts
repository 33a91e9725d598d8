/** What a server of the floor stores its bytes in. */
import { fdatasync, openSync, writeSync } from "node:fs";
import { join } from "node:path";
import { Store } from "../../shell/storage/store.ts";

/** Calls `done` when `bytes` are durable. Calls may overlap. */
type Disk = (bytes: Buffer, done: () => void) => void;

const FILE_BYTES = 1 << 21;

/** A preallocated file. The fsync is in the thread pool, as in a server that notices a hanging disk. */
export function fileIn(directory: string): Disk {
  const file = openSync(join(directory, "log"), "w");
  // Page by page: one large write makes large folios, and each later write would dirty a whole one.
  for (let at = 0; at < FILE_BYTES; at += 4096) writeSync(file, Buffer.alloc(4096));
  let position = 0;
  return (bytes, done) => {
    writeSync(file, bytes, 0, bytes.length, position);
    position = (position + bytes.length) % FILE_BYTES;
    fdatasync(file, (error) => {
      if (error !== null) throw error;
      done();
    });
  };
}

/** The shell's log: SQLite, checksums and the mark. */
export function logIn(directory: string): Disk {
  const founding = { voters: ["n1"], outgoingVoters: [], learners: [] };
  const store = Store.open({ directory, cluster: "floor", server: "n1", founding });
  let lastIndex = 0;
  const append = (command: string): Promise<void> => {
    lastIndex++;
    return store.write({
      kind: "persist",
      currentTerm: 1,
      votedFor: null,
      snapshot: null,
      replaceFrom: lastIndex,
      entries: [{ index: lastIndex, term: 1, payload: { kind: "command", command } }],
      lastIndex,
      lastTerm: 1,
    });
  };
  let written = Promise.resolve();
  return (bytes, done) => {
    written = written.then(() => append(bytes.toString("latin1"))).then(done);
  };
}

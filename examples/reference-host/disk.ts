/** Files of lines with checksums. No error is caught: a failed write or fsync ends the process. */
import fs from "node:fs";
import { dirname, join } from "node:path";
import { crc32 } from "node:zlib";

/** A write is one line. It is atomic, and calls `done` once it is durable. */
export interface Disk {
  read(name: string): string | undefined;
  sync(name: string): void;
  write(name: string, line: string, done: () => void): void;
  append(name: string, line: string, done: () => void): void;
}

export function diskIn(directory: string): Disk {
  if (!fs.existsSync(directory)) fs.mkdirSync(directory);
  // The names of the directory and of its files must be durable too.
  sync(dirname(directory));
  sync(directory);
  return {
    read: (name) => load(join(directory, name)),
    sync: (name) => sync(join(directory, name)),
    append: (name, line, done) => store(join(directory, name), "a", line).then(done),
    write: async (name, line, done) => {
      const path = join(directory, name);
      await store(`${path}.new`, "w", line);
      fs.renameSync(`${path}.new`, path);
      sync(directory);
      done();
    },
  };
}

const checksum = (line: string): string => crc32(line).toString(16).padStart(8, "0");

async function store(path: string, flags: "a" | "w", line: string): Promise<void> {
  const file = await fs.promises.open(path, flags);
  await file.writeFile(checksum(line) + line);
  await file.sync();
  await file.close();
}

/** Cuts off an append that lacks its end, on which nothing has depended. Refuses other damage. */
function load(path: string): string | undefined {
  if (fs.statSync(path, { throwIfNoEntry: false }) === undefined) return undefined;
  const bytes = fs.readFileSync(path);
  const end = bytes.lastIndexOf("\n") + 1;
  const records = bytes.toString("utf8", 0, end).split(/(?<=\n)/);
  const damaged = records.findIndex((it) => it.slice(0, 8) !== checksum(it.slice(8)));
  if (damaged >= 0) throw new Error(`line ${damaged + 1} of ${path} is damaged`);
  fs.truncateSync(path, end);
  return records.map((it) => it.slice(8)).join("");
}

function sync(path: string): void {
  const descriptor = fs.openSync(path, "r");
  fs.fsyncSync(descriptor);
  fs.closeSync(descriptor);
}

/**
 * Stands between a storage and `node:fs`. The real files are the page cache; this knows what has
 * reached the disk. It can fail any call, and say what a power cut may leave: any subset of the
 * sectors and names that were not synced. As on Linux, a failed fsync leaves its data in the cache
 * and never writes it, and as on ext4 its new sectors lose all later writes until they are cut off.
 * SQLite is trusted: a commit is durable unless it fails.
 */
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { dirname, relative } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { type Image, imageOf } from "./images.ts";

/** Smaller than a real one, so that small records tear too. */
const SECTOR = 128;
const endOfSector = (at: number) => Math.ceil(at / SECTOR) * SECTOR;
const real = { ...fs };
const isTrusted = (name: string) => /^(?:log\.sqlite|snapshots)/.test(name);

type Change = { at: number; bytes: Buffer } | { length: number };
interface File {
  durable: Buffer;
  pending: Change[];
  /** The range that reads as zeros after a power cut. */
  unwritten?: [from: number, to: number];
}
/** Names that change at once. Null deletes one. */
type Link = [name: string, File | "folder" | null][];

function changed(bytes: Buffer, change: Change): Buffer {
  if ("length" in change) return Buffer.concat([bytes], change.length);
  const result = Buffer.concat([bytes], Math.max(bytes.length, change.at + change.bytes.length));
  result.set(change.bytes, change.at);
  return result;
}

function* sectorsOf(change: Change): Generator<Change> {
  if ("length" in change) return yield change;
  for (let from = 0, to = 0; from < change.bytes.length; from = to) {
    to = from + SECTOR - ((change.at + from) % SECTOR);
    yield { at: change.at + from, bytes: change.bytes.subarray(from, to) };
  }
}

function carryOut(link: Link, names: Map<string, File | "folder">): void {
  for (const [name, file] of link) {
    if (file === null) names.delete(name);
    else names.set(name, file);
  }
}

export class FaultyDisk {
  /** The calls so far. */
  readonly calls: string[] = [];
  /** The code with which a call fails, if it does. */
  fault: (call: string, count: number) => string | null = () => null;
  afterCall = (): void => {};
  readonly #root: string;
  readonly #names = new Map<string, File | "folder">();
  readonly #durable = new Map<string, File | "folder">();
  #links: Link[] = [];
  readonly #open = new Map<number, { name: string; file: File | "folder" | undefined }>();
  /** The database before a commit that failed, and can be read nevertheless. */
  #doubted: Image | null = null;
  #isOff = false;
  readonly #undo: (() => void)[] = [];

  /** What `root` holds now counts as durable. */
  constructor(root: string) {
    this.#root = root;
    for (const [name, durable] of Object.entries(imageOf(root))) {
      if (isTrusted(name)) continue;
      this.#link([[name, { durable, pending: [] }]]);
      if (dirname(name) !== ".") this.#link([[dirname(name), "folder"]]);
    }
    for (const link of this.#links.splice(0)) carryOut(link, this.#durable);
    this.#watchNames();
    this.#watchBytes();
    this.#watchDatabase();
    syncBuiltinESMExports();
  }

  get openFiles(): string[] {
    return [...this.#open.values()].map((it) => it.name);
  }

  [Symbol.dispose](): void {
    for (const undo of this.#undo) undo();
    syncBuiltinESMExports();
  }

  /** Runs `work` on the real file system. */
  aside<A>(work: () => A): A {
    const was = this.#isOff;
    this.#isOff = true;
    try {
      return work();
    } finally {
      this.#isOff = was;
    }
  }

  /** What a power cut leaves now, if `keeps` says which unsynced sectors and names are kept. */
  afterPowerCut(keeps: () => boolean): Image {
    const names = new Map(this.#durable);
    for (const link of this.#links) if (keeps()) carryOut(link, names);
    const cached = Object.entries(this.aside(() => imageOf(this.#root)));
    const image = Object.fromEntries(cached.filter(([name]) => isTrusted(name)));
    if (this.#doubted !== null && !keeps()) Object.assign(image, this.#doubted);
    for (const [name, file] of names) {
      if (file === "folder" || (dirname(name) !== "." && !names.has(dirname(name)))) continue;
      const kept = file.pending.flatMap((it) => [...sectorsOf(it)].filter(keeps));
      const bytes = Buffer.from(kept.reduce(changed, file.durable));
      if (file.unwritten) bytes.subarray(...file.unwritten).fill(0);
      image[name] = bytes;
    }
    return image;
  }

  #link(link: Link): void {
    carryOut(link, this.#names);
    this.#links.push(link);
  }

  #nameOf(path: unknown): string {
    return relative(this.#root, String(path)) || ".";
  }

  /** `failed` does what is left of a call that fails. */
  #call<A>(call: string, work: () => A, failed = (): void => {}): A {
    if (call.includes("..")) return this.aside(work);
    const code = this.fault(call, this.calls.push(call));
    try {
      if (code === null) return this.aside(work);
      this.aside(failed);
      throw Object.assign(new Error(`${code}: ${call}`), { code });
    } finally {
      this.aside(this.afterCall);
    }
  }

  #replace(owner: object, name: string, by: (...given: never[]) => unknown): void {
    const original = Reflect.get(owner, name);
    const isOff = () => this.#isOff;
    Reflect.set(owner, name, function (this: unknown, ...given: never[]) {
      return (isOff() ? original : by).apply(this, given);
    });
    this.#undo.push(() => Reflect.set(owner, name, original));
  }

  #watchNames(): void {
    this.#replace(fs, "openSync", (path: string, flags: string, mode?: number) => {
      const name = this.#nameOf(path);
      return this.#call(`open ${name}`, () => {
        const descriptor = real.openSync(path, flags, mode);
        const isKnown = this.#names.has(name) || isTrusted(name) || name.startsWith(".");
        if (!isKnown) this.#link([[name, { durable: Buffer.alloc(0), pending: [] }]]);
        const file = name === "." ? "folder" : this.#names.get(name);
        if (flags === "w") (file as File).pending.push({ length: 0 });
        this.#open.set(descriptor, { name, file });
        return descriptor;
      });
    });
    this.#replace(fs, "closeSync", (descriptor: number) => {
      if (!this.#open.delete(descriptor)) throw new Error("a descriptor is closed twice");
      real.closeSync(descriptor);
    });
    this.#replace(fs, "mkdirSync", (path: string) =>
      this.#call(`mkdir ${this.#nameOf(path)}`, () => {
        real.mkdirSync(path);
        this.#link([[this.#nameOf(path), "folder"]]);
      }),
    );
    this.#replace(fs, "renameSync", (from: string, to: string) =>
      this.#call(`rename ${this.#nameOf(to)}`, () => {
        real.renameSync(from, to);
        const file = this.#names.get(this.#nameOf(from)) as File;
        this.#link([
          [this.#nameOf(to), file],
          [this.#nameOf(from), null],
        ]);
      }),
    );
    this.#replace(fs, "rmSync", (path: string, options?: object) =>
      this.#call(`unlink ${this.#nameOf(path)}`, () => {
        real.rmSync(path, options);
        this.#link([[this.#nameOf(path), null]]);
      }),
    );
  }

  #watchBytes(): void {
    const write = (descriptor: number, bytes: Buffer, at: number): number => {
      const { name, file } = this.#open.get(descriptor)!;
      const put = (part: Buffer): number => {
        (file as File | undefined)?.pending.push({ at, bytes: Buffer.from(part) });
        return real.writeSync(descriptor, part, 0, part.length, at);
      };
      const half = () => void put(bytes.subarray(0, bytes.length >> 1));
      return this.#call(`write ${name}`, () => put(bytes), half);
    };
    /** It covers what was written before it began. Returns its completion. */
    const beginSync = (descriptor: number): (() => void) => {
      const { name, file } = this.#open.get(descriptor)!;
      const links = this.#links.filter((it) => dirname(it[0]![0]) === name);
      const changes = typeof file === "object" ? [...file.pending] : [];
      const forget = (): void => {
        if (typeof file === "object") file.pending.splice(0, changes.length);
      };
      const complete = (): void => {
        if (typeof file === "object") file.durable = changes.reduce(changed, file.durable);
        forget();
        for (const it of links) if (this.#links.includes(it)) carryOut(it, this.#durable);
        this.#links = this.#links.filter((it) => !links.includes(it));
      };
      const failed = (): void => {
        forget();
        if (typeof file !== "object") return;
        const { length } = changes.reduce(changed, file.durable);
        file.unwritten ??= [endOfSector(file.durable.length), endOfSector(length)];
      };
      return () => this.#call(`sync ${name}`, complete, failed);
    };
    const later = (work: () => unknown, done: (error: unknown) => void): void =>
      void new Promise(setImmediate).then(work).then(() => done(null), done);
    type Range = [offset: number, length: number, at: number];
    this.#replace(fs, "writeSync", (file: number, data: string | Buffer, ...[a, b, c]: Range) =>
      typeof data === "string"
        ? write(file, Buffer.from(data), a)
        : // The system may write less than it is given.
          write(file, data.subarray(a, a + Math.min(b, 3000)), c),
    );
    this.#replace(
      fs,
      "write",
      (file: number, data: Buffer, ...[a, b, c, done]: [...Range, never]) =>
        later(() => write(file, data.subarray(a, a + b), c), done),
    );
    this.#replace(
      fs,
      "writeFileSync",
      (path: string, data: string, options?: { flush: boolean }) => {
        const file = fs.openSync(path, "w");
        try {
          write(file, Buffer.from(data), 0);
          if (options?.flush) fs.fsyncSync(file);
        } finally {
          fs.closeSync(file);
        }
      },
    );
    this.#replace(fs, "readFileSync", (path: string, encoding: "utf8") =>
      this.#call(`read ${this.#nameOf(path)}`, () => real.readFileSync(path, encoding)),
    );
    this.#replace(fs, "ftruncateSync", (descriptor: number, length: number) => {
      const { name, file } = this.#open.get(descriptor)!;
      this.#call(`truncate ${name}`, () => {
        (file as File | undefined)?.pending.push({ length });
        const unwritten = (file as File | undefined)?.unwritten;
        if (unwritten) unwritten[1] = Math.min(unwritten[1], endOfSector(length));
        real.ftruncateSync(descriptor, length);
      });
    });
    this.#replace(fs, "fsyncSync", (file: number) => beginSync(file)());
    this.#replace(fs, "fdatasync", (file: number, done: never) => later(beginSync(file), done));
    this.#replace(fs.promises, "open", async (path: string) => {
      const file = fs.openSync(path, "r");
      const sync = () => new Promise(setImmediate).then(beginSync(file));
      return { sync, [Symbol.asyncDispose]: async () => fs.closeSync(file) };
    });
  }

  #watchDatabase(): void {
    const { exec, prepare } = DatabaseSync.prototype;
    const disk = this;
    this.#replace(DatabaseSync.prototype, "exec", function (this: DatabaseSync, sql: string) {
      const run = () => exec.call(this, sql);
      disk.#call(`sql ${sql.trim().split(/[;\n]/)[0]}`, run, () => {
        if (sql !== "COMMIT") return;
        const files = Object.entries(imageOf(disk.#root));
        disk.#doubted = Object.fromEntries(files.filter(([name]) => name.startsWith("log.sqlite")));
        run();
      });
    });
    this.#replace(DatabaseSync.prototype, "prepare", function (this: DatabaseSync, sql: string) {
      if (!sql.includes("wal_checkpoint")) return prepare.call(this, sql);
      const get = () => {
        disk.#doubted = null;
        return prepare.call(this, sql).get();
      };
      return { get: () => disk.#call("sql checkpoint", get) };
    });
  }
}

/**
 * The file `peers.json`: the incarnation of a data directory, its cluster's identity, the peer
 * registry, and its seal. Each format only adds fields to the one before. The first had no number.
 */

import { randomUUID } from "node:crypto";
import {
  closeSync,
  existsSync,
  fsync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import type { ServerId } from "../../kernel/index.ts";
import { checksumOf } from "../base/checksum.ts";
import { unlessThrows } from "../base/error-message.ts";
import { prunedRuns } from "../identity/lineage.ts";
import type { RunStart, StoredIdentity } from "../interfaces/identity.ts";
import type { IdentityStore, PeerRegistry } from "../interfaces/store.ts";
import { replaceAdvice } from "../participation/messages.ts";
import { advise, fail, OTHER_RELEASE, withErrorContext } from "./errors.ts";
import { openNew, replaceFile, syncPath } from "./files.ts";

const FORMAT = 3;
/** High-water marks rise with every write of a peer. They are stored this often, in ms. */
const FLUSH_INTERVAL_MS = 500;

interface Contents extends StoredIdentity {
  readonly format?: number;
  /** The incarnation. */
  readonly directory: string;
  /** The servers whose removal from the cluster was committed. */
  readonly removed: readonly ServerId[];
  /** The latest runs on this directory, oldest first. Files may lack it, or some runs. */
  readonly runs?: readonly RunStart[];
  /** It has a format of its own, because a release without seals must still read this file. */
  readonly seal?: unknown;
}

function fileOf(directory: string): string {
  return join(directory, "peers.json");
}

/** What the file of `directory` holds; null if there is none. Throws StorageError if it is bad. */
export function readIdentityFile(directory: string): Contents | null {
  const path = fileOf(directory);
  if (!existsSync(path)) return null;
  const line = withErrorContext(path, () => readFileSync(path, "utf8")).trimEnd();
  const text = line.slice(line.indexOf(" ") + 1);
  if (line !== `${checksumOf(text)} ${text}`) {
    // Without it this server would have another identity, and its peers would refuse it.
    fail(path, "the checksum does not match", advise("damaged-data", replaceAdvice("this server")));
  }
  const contents = JSON.parse(text) as Contents;
  const { format = 1 } = contents;
  if (format <= FORMAT) return contents;
  return fail(path, `its format is ${format}, not ${FORMAT}`, OTHER_RELEASE);
}

/** Some errors are ignored: a full or broken disk also fails the next write of the log. */
class IdentityFile {
  readonly #directory: string;
  readonly #path: string;
  readonly isNew: boolean;
  contents: Contents;
  /** Counts the writes, so that one in the background never replaces a later one. */
  #version = 0;
  #isDirty = false;
  #isBusy = false;

  constructor(directory: string) {
    this.#directory = directory;
    this.#path = fileOf(directory);
    const found = readIdentityFile(directory);
    this.contents = found ?? { directory: randomUUID(), peers: {}, removed: [] };
    this.isNew = found === null;
  }

  /** Returns when `contents` is durable. Throws StorageError. */
  write(contents: Contents): void {
    this.#version++;
    withErrorContext(this.#path, () => {
      replaceFile(this.#path, [Buffer.from(lineOf(contents))]);
      syncPath(this.#directory);
    });
    this.contents = contents;
    this.#isDirty = false;
  }

  /** Stores `contents` in the background, at most once per flush interval. */
  writeSoon(contents: Contents): void {
    this.contents = contents;
    this.#isDirty = true;
    if (this.#isBusy) return;
    this.#isBusy = true;
    this.#isDirty = false;
    const [version, temporary] = [++this.#version, `${this.#path}.next`];
    const scheduleNext = (): void => {
      setTimeout(() => {
        this.#isBusy = false;
        if (this.#isDirty) this.writeSoon(this.contents);
      }, FLUSH_INTERVAL_MS).unref();
    };
    const file = unlessThrows(() => openNew(temporary));
    if (file === undefined) return scheduleNext();
    const isWritten = unlessThrows(() => writeFileSync(file, lineOf(contents)) ?? true);
    fsync(file, (error) => {
      unlessThrows(() => closeSync(file));
      const isGood = isWritten && error === null && version === this.#version;
      if (isGood) unlessThrows(() => renameSync(temporary, this.#path));
      scheduleNext();
    });
  }

  /** Flushes pending contents. Nothing is written afterwards. */
  close(): void {
    if (this.#isBusy) unlessThrows(() => this.write(this.contents));
    this.#isDirty = false;
    if (this.#version > 0) unlessThrows(() => rmSync(`${this.#path}.next`, { force: true }));
  }
}

/** Names the incarnation of a closed directory that no server has run on. */
export function setIncarnation(directory: string, incarnation: string): void {
  new IdentityFile(directory).write({ directory: incarnation, peers: {}, removed: [] });
}

/** Gives a closed directory a new incarnation at its next start. */
export function removeIdentityFile(directory: string): void {
  rmSync(fileOf(directory), { force: true });
  syncPath(directory);
}

function lineOf(contents: Contents): string {
  const text = JSON.stringify({ ...contents, format: FORMAT });
  return `${checksumOf(text)} ${text}\n`;
}

/**
 * The peer registry of `directory`. `writes` returns the number of its durable writes. Nothing is
 * stored until `whenRecovered` calls back.
 */
export function openPeerRegistry(
  directory: string,
  writes: () => number,
  whenRecovered = (record: () => void): void => record(),
): PeerRegistry & { readonly close: () => void } {
  const file = new IdentityFile(directory);
  const [run, found] = [randomUUID(), writes()];
  const earlier = prunedRuns(file.contents.runs ?? [], found);
  // A run that could not be recorded has no lineage.
  let lineage: { readonly earlier: typeof earlier } | undefined;
  const recordRun = (): void => {
    file.write({ ...file.contents, runs: [...earlier, { run, found }] });
    lineage = { earlier };
  };
  whenRecovered(() => {
    if (file.isNew) file.write(file.contents);
    unlessThrows(recordRun);
  });
  const identity: IdentityStore = {
    read: () => {
      const { format, directory, removed, runs, seal, ...stored } = file.contents;
      return stored;
    },
    write: (stored, mustBeDurable) => {
      const { directory, runs, seal } = file.contents;
      const contents = { ...stored, directory, removed: removed(), seal, ...(runs && { runs }) };
      if (mustBeDurable) file.write(contents);
      else file.writeSoon(contents);
    },
  };
  const removed = (): readonly ServerId[] => file.contents.removed;
  const change = (next: Partial<Contents>): void => {
    file.contents = { ...file.contents, ...next };
    unlessThrows(() => file.write(file.contents));
  };
  return {
    identity,
    seal: {
      read: () => file.contents.seal,
      write: (seal, mustBeDurable) => {
        if (mustBeDurable) change({ seal });
        else file.writeSoon({ ...file.contents, seal });
      },
    },
    own: () => ({ directory: file.contents.directory, run, found, writes: writes(), ...lineage }),
    removed,
    isRemoved: (id) => removed().includes(id),
    remove: (ids) => {
      const others = ids.filter((id) => !removed().includes(id));
      if (others.length > 0) change({ removed: [...removed(), ...others] });
    },
    forgetRemoval: (ids) => {
      const rest = removed().filter((id) => !ids.includes(id));
      if (rest.length < removed().length) change({ removed: rest });
    },
    close: () => file.close(),
  };
}

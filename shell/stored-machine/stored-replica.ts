/** A machine on disk as a replica sees it: where it resumes, and the bytes of its snapshots. */

import { randomUUID } from "node:crypto";
import type { Durable, Entry, LogIndex, Snapshot } from "../../kernel/index.ts";
import {
  type RangeDigests,
  SnapshotError,
  type StateMachine,
  type StoredMachine,
} from "../../state-machine/index.ts";
import { inheritSource } from "../../state-machine/source.ts";
import { versionOf } from "../../state-machine/version.ts";
import { CodedError } from "../base/codes.ts";
import type { Status } from "../base/status.ts";
import { isNameBeforeImport } from "../interfaces/owner-name.ts";
import { applyEntry, haltText, type Restored } from "../machine/apply-entry.ts";
import { emptyLedger, type Ledger, outcomeRecordOf } from "../machine/ledger.ts";
import {
  assertVersion,
  type ImageInfo,
  preambleOf,
  splitPreamble,
} from "../snapshots/snapshot-contents.ts";

/** A snapshot of a stored machine, of which only the first line was read. */
export interface OpenedImage {
  readonly ledger: Ledger;
  readonly image: ImageInfo;
  readonly preamble: Uint8Array;
  /** The machine's bytes. */
  readonly rest: AsyncIterable<Uint8Array>;
}

/** A bound on the bytes of a snapshot's first line. Even a full table of sessions fits. */
const MAX_PREAMBLE = 1 << 20;

const opened = new WeakMap<object, StoredReplica<unknown, unknown>>();

/** The replica that has last opened `machine`, if one has. */
export function replicaOf(machine: object): StoredReplica<unknown, unknown> | undefined {
  return opened.get(machine);
}

export class StoredReplica<V, R> {
  readonly #own: StoredMachine<R, V>;
  /**
   * The last entry that has changed the machine. The replica may be further on, because the machine
   * sees only commands and `afterRestore`, and no other entries.
   */
  #lastCommand: LogIndex = 0;
  #isOpen = false;
  /** The machine for a `Replica`. Its state is the view. */
  readonly machine: StateMachine<V, R>;
  /** The status of the server that runs this machine. */
  readonly status: (() => Status) | undefined;

  constructor(own: StoredMachine<R, V>, status?: () => Status) {
    this.status = status;
    this.#own = own;
    const inMemory = (): never => {
      throw new SnapshotError("a stored machine has no snapshot in memory");
    };
    this.machine = {
      initial: null as V,
      version: own.version,
      hasSessions: own.hasSessions,
      ...(own.check && { check: own.check.bind(own) }),
      apply: (state, command, index, version = 0) => {
        const response = own.apply(command, index, version);
        this.#lastCommand = index;
        return { state, response };
      },
      ...(own.afterRestore && {
        afterRestore: (state: V, floor: number, index: LogIndex = 0) => {
          own.afterRestore?.(floor, index);
          this.#lastCommand = index;
          return state;
        },
      }),
      snapshot: inMemory,
      restore: inMemory,
    };
    inheritSource(this.machine, own);
  }

  get view(): V {
    return this.#own.view?.() ?? (null as V);
  }

  get rangeDigests(): RangeDigests | undefined {
    return this.#own.rangeDigests;
  }

  /**
   * Opens the machine, and returns where it stands in `durable`. `base` is the snapshot at which
   * the log begins: it is installed only if the machine is behind it. Throws if they do not match.
   */
  async resume(
    owner: string,
    durable: Pick<Durable, "snapshot" | "entries">,
    base: OpenedImage | null,
    beforeInstall?: () => void,
  ): Promise<Restored<V>> {
    const { snapshot, entries } = durable;
    const index = this.#isOpen ? this.#lastCommand : await this.open(owner);
    const last = entries.at(-1)?.index ?? snapshot.lastIndex;
    const own = entries[index - snapshot.lastIndex - 1];
    const start = base?.image.ahead?.index ?? snapshot.lastIndex;
    if (index > start && own?.payload.kind !== "command") {
      const log = index > last ? `ends at entry ${last}` : "has no command there";
      const what = `the stored machine has applied entry ${index}, but the log of ${owner} ${log}`;
      throw new CodedError(
        "wrong-directory",
        `${what}: give it the machine's files and the data directory that belong together`,
      );
    }
    // A database that was written without the rules of `strictness.ts` may have a refused command.
    // A command that has used up its number has stored its index, although it has failed.
    const failure = entries
      .map(outcomeRecordOf)
      .find((it) => it?.upTo === index && it.failure)?.failure;
    if (failure?.isStrict && !failure.usesNumber) {
      const what = `entry ${index} has succeeded here, but a later leader has recorded its failure`;
      throw new CodedError("revoked-success", `${what}: its SQL is refused; replace this server`);
    }
    if (base !== null && index < base.image.lastCommand) {
      if (base.image.hasBytes) {
        beforeInstall?.();
        return this.install(snapshot, base);
      }
      const lost = `it had made entry ${base.image.lastCommand} durable`;
      const what = `the stored machine is at entry ${index}, but ${lost}`;
      const otherwise = "replace this server by one with empty directories";
      throw new CodedError(
        "wrong-directory",
        `${what}: give it the machine's latest files; if they are lost, ${otherwise}`,
      );
    }
    const applied = entries.filter((it) => start < it.index && it.index <= index);
    return this.#skip(this.#at(snapshot, base), applied);
  }

  /**
   * Goes through `entries` only to bring the ledger up to date. The machine has applied them
   * already, and does not get them again.
   */
  #skip(from: Restored<V>, entries: readonly Entry[]): Restored<V> {
    const { afterRestore: _, ...machine } = this.machine;
    const skipping = { ...machine, apply: (state: V) => ({ state, response: null }) };
    let at = from;
    for (const entry of entries) {
      const step = applyEntry(skipping, at, entry);
      if (step.halt !== undefined)
        throw new CodedError(step.halt.code ?? "wrong-machine", haltText(step.halt));
      at = step.at;
    }
    return at;
  }

  async install(snapshot: Snapshot, source: OpenedImage): Promise<Restored<V>> {
    const { image, rest } = source;
    let isWhole = false;
    const bytes = async function* (): AsyncGenerator<Uint8Array> {
      yield* rest;
      isWhole = true;
    };
    await this.#own.install(bytes());
    // Damage shows only at the end of the bytes, so a machine that stopped reading early may have
    // installed a damaged image.
    if (!isWhole) throw new Error("`install` has ended before the end of its bytes");
    this.#lastCommand = image.lastCommand;
    return this.#at(snapshot, source);
  }

  /** The snapshot of this moment. The capture begins at once. */
  capture(ledger: Ledger, ahead?: ImageInfo["ahead"]): AsyncIterableIterator<Uint8Array> {
    const preamble = preambleOf(ledger, {
      lastCommand: this.#lastCommand,
      hasBytes: true,
      id: randomUUID(),
      ahead,
      isChecked: this.#own.checkImage && true,
    });
    const iterator = this.#own.capture()[Symbol.asyncIterator]();
    // Ask for the first chunk now: the body of a generator does not run before that, and would
    // capture a later state.
    const first = iterator.next();
    first.catch(() => {});
    const waiting = [Promise.resolve({ value: preamble }), first];
    const image: AsyncIterableIterator<Uint8Array> = {
      [Symbol.asyncIterator]: () => image,
      next: async () => {
        const next: IteratorResult<unknown> = await (waiting.shift() ?? iterator.next());
        if (next.done || next.value instanceof Uint8Array)
          return next as IteratorResult<Uint8Array>;
        throw new TypeError(`\`capture\` gave ${typeof next.value}: yield Uint8Array`);
      },
      return: async () => (await iterator.return?.()) ?? { done: true, value: undefined },
    };
    return image;
  }

  /** A snapshot without an image: it says only that the machine has this moment on its disk. */
  async synced(ledger: Ledger): Promise<Uint8Array> {
    const image = { lastCommand: this.#lastCommand, hasBytes: false, id: "" };
    await this.#own.sync?.();
    return preambleOf(ledger, image);
  }

  /** Reads the first line of a snapshot. Throws `SnapshotError` if this machine cannot take it. */
  async opened(chunks: AsyncIterable<Uint8Array>): Promise<OpenedImage> {
    const iterator = chunks[Symbol.asyncIterator]();
    let head: Buffer = Buffer.alloc(0);
    while (!head.includes("\n") && head.length < MAX_PREAMBLE) {
      const next = await iterator.next();
      if (next.done) break;
      head = Buffer.concat([head, next.value]);
    }
    const { ledger, image, start } = splitPreamble(head);
    if (image === undefined)
      throw new SnapshotError("the snapshot is of a machine in memory, not a stored one");
    assertVersion(versionOf(this.#own), ledger);
    const rest = async function* (): AsyncGenerator<Uint8Array> {
      if (start < head.length) yield head.subarray(start);
      yield* { [Symbol.asyncIterator]: () => iterator };
    };
    return { ledger, image, preamble: head.subarray(0, start), rest: rest() };
  }

  /**
   * Closes the machine only if its `open` has succeeded here. One that has refused to open may be
   * in use by another server.
   */
  async close(): Promise<void> {
    if (this.#isOpen) await this.#own.close?.();
  }

  /**
   * Opens the machine, and returns the last entry that it has applied. Throws if the machine names
   * an owner that `isOwn` rejects.
   */
  async open(
    owner: string,
    isOwn = (known: string): boolean => known === owner,
  ): Promise<LogIndex> {
    const given: unknown = await this.#own.open(owner);
    this.#isOpen = true;
    const found = typeof given === "object" ? given : { index: given, owner };
    const { index, owner: known = owner } = Object(found) as { index?: number; owner?: string };
    if (!Number.isSafeInteger(index) || (index as number) < 0) {
      throw new Error(
        `\`open\` gave ${String(index)}: return the last index that was applied, or 0`,
      );
    }
    if (isOwn(known) || isNameBeforeImport(known, owner)) {
      this.#lastCommand = index as LogIndex;
      opened.set(this.#own, this as StoredReplica<unknown, unknown>);
      return this.#lastCommand;
    }
    throw new CodedError(
      "wrong-directory",
      `the stored machine belongs to ${known}, not to ${owner}: give it its own files`,
    );
  }

  #at({ lastIndex, lastTerm }: Snapshot, source: OpenedImage | null): Restored<V> {
    const place = source?.image.ahead ?? { index: lastIndex, term: lastTerm };
    return { ...place, state: this.view, ledger: source?.ledger ?? emptyLedger };
  }
}

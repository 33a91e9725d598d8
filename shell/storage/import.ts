/** Moves a server from a storage that its program has brought to a data directory. */
import { mkdirSync, readdirSync, renameSync, rmdirSync } from "node:fs";
import { basename, join } from "node:path";
import * as Effect from "effect/Effect";
import type * as Scope from "effect/Scope";
import {
  type Durable,
  promiseOf,
  type ServerId,
  type Snapshot,
  validateDurable,
} from "../../kernel/index.ts";
import { messageOf } from "../base/error-message.ts";
import { importedIncarnation } from "../interfaces/owner-name.ts";
import { databasePath } from "./database.ts";
import { firstDataEntry } from "./empty-directory.ts";
import { fail, withErrorContext } from "./errors.ts";
import { makeDirectory, syncPath } from "./files.ts";
import { absolutePath, realDirectory } from "./paths.ts";
import { setIncarnation } from "./peer-registry.ts";
import { partsOf } from "./records.ts";
import { DiskStore } from "./store.ts";

/** The part of a program's own storage that `importStorage` calls. */
export interface ImportSource {
  readonly load: Effect.Effect<Durable, unknown>;
  /** The bytes of the snapshot at which the log begins. */
  readonly readSnapshot: (snapshot: Snapshot) => Effect.Effect<Uint8Array, unknown>;
}

/** The options with which `startServer` will run the server. */
export interface ImportOptions {
  /** It must be empty, or not exist. */
  readonly dataDir: string;
  readonly cluster: string;
  /** The server that has written the storage. */
  readonly id: ServerId;
}

interface Contents {
  readonly durable: Durable;
  /** Null if the log begins at its first entry. */
  readonly data: Uint8Array | null;
}

const SOURCE = "the storage to import";
const WRAPPER =
  "if it wraps `sqliteStorage`, give that directory to `startServer`, " +
  "or restore a backup if the wrapper changes what is stored";

/**
 * Copies the term, vote, snapshot and log of a stopped server into a new data directory. `old` is
 * the server's storage, or an Effect that opens it. Import each member from its own storage, and
 * never start a server on that storage again: it lacks the later votes.
 *
 * Rejects with StorageError if `dataDir` is not empty, or if `old` is unreadable, inconsistent or
 * unused. If an import ends half-way, no server starts from its directory: delete it, and repeat.
 */
export async function importStorage(
  old: ImportSource | Effect.Effect<ImportSource, unknown, Scope.Scope>,
  options: ImportOptions,
): Promise<void> {
  for (const name of ["dataDir", "cluster", "id"] as const) {
    const value: unknown = options?.[name];
    if (typeof value !== "string" || value === "") throw new TypeError(`${name}: expected a text`);
  }
  const path = absolutePath(options.dataDir);
  const opened = Effect.isEffect(old) ? old : Effect.succeed(old);
  const contents = await Effect.runPromise(Effect.scoped(Effect.flatMap(opened, read))).catch(
    (error: unknown) => fail(SOURCE, messageOf(error), "nothing was imported"),
  );
  const { directory, draft } = makeDraft(path);
  await write(draft, options, contents);
  setIncarnation(draft, importedIncarnation());
  publish(draft, directory);
}

function read(old: ImportSource): Effect.Effect<Contents, unknown> {
  return Effect.gen(function* () {
    if (!Effect.isEffect(old?.load))
      return yield* Effect.fail(new Error("expected the storage itself, and not a layer"));
    const durable = yield* old.load;
    const refusal = whyRefused(old, durable);
    if (refusal !== null) return yield* Effect.fail(new Error(refusal));
    const { snapshot } = durable;
    if (snapshot.lastIndex === 0) return { durable, data: null };
    const data = yield* old.readSnapshot(snapshot);
    if (data instanceof Uint8Array) return { durable, data };
    return yield* Effect.fail(new Error(`it lacks the snapshot at ${snapshot.lastIndex}`));
  });
}

function whyRefused(old: ImportSource, durable: Durable): string | null {
  // Its cluster may have bound the server to that identity, and would keep a new directory out.
  if (Object(old).peerRegistry?.identity !== undefined) return `it has an identity: ${WRAPPER}`;
  const error = validateDurable(durable);
  if (error !== null) return `it is damaged (${error})`;
  if (durable.currentTerm > 0) return null;
  // A lost disk looks the same. Its import would pass for a member that remembers its votes.
  const unused = "remove it from the cluster, and add a server with another name";
  return `it is empty: check its path, or if the server has never taken part, ${unused}`;
}

/**
 * The import is written in a folder inside the data directory, which may be the root of a volume.
 * A server refuses a directory that has files but no database.
 */
function makeDraft(path: string): { directory: string; draft: string } {
  return withErrorContext(path, () => {
    makeDirectory(path, 0o700);
    const existing = firstDataEntry(path);
    if (existing !== undefined)
      fail(path, `it is not empty: it holds "${existing}"`, "give a new directory");
    const directory = realDirectory(path);
    const draft = join(directory, "unfinished-import");
    // Not recursive, so that the second of two concurrent imports fails.
    mkdirSync(draft, 0o700);
    syncPath(directory);
    return { directory, draft };
  });
}

/**
 * Stores the contents by ordinary writes, at least one. A directory without a write would count as
 * blank or as restored from a backup, and not as a member with data.
 */
async function write(directory: string, options: ImportOptions, contents: Contents): Promise<void> {
  const { durable, data } = contents;
  const { currentTerm, votedFor, snapshot } = durable;
  const founding = snapshot.configuration;
  const store = DiskStore.open({
    directory,
    cluster: options.cluster,
    server: options.id,
    founding,
  });
  try {
    if (data !== null) await store.saveSnapshot(snapshot, [data], new AbortController().signal);
    let { lastIndex, lastTerm } = snapshot;
    for (const entries of [[], ...partsOf(durable.entries)]) {
      const replaceFrom = lastIndex + 1;
      lastIndex += entries.length;
      lastTerm = entries.at(-1)?.term ?? lastTerm;
      await store.write({
        kind: "persist",
        currentTerm,
        votedFor,
        ...promiseOf(durable),
        snapshot: data !== null && entries.length === 0 ? snapshot : null,
        replaceFrom,
        entries,
        lastIndex,
        lastTerm,
      });
    }
  } finally {
    store.close();
  }
}

/** Moves the database last, because that lets a server start. */
function publish(draft: string, directory: string): void {
  const database = basename(databasePath(draft));
  const move = (name: string): void => renameSync(join(draft, name), join(directory, name));
  withErrorContext(directory, () => {
    for (const name of readdirSync(draft)) if (name !== database) move(name);
    syncPath(directory);
    move(database);
    rmdirSync(draft);
    syncPath(directory);
  });
}

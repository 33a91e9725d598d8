/**
 * Tells of each write that this process makes by `node:fs` or `node:sqlite`. So a machine needs no
 * change to be crashed between two of its writes.
 */
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";

/** `torn` is a file that the call has filled from byte `from` on, in more than one step. */
export type WriteListener = (call: string, torn?: { path: string; from: number }) => void;

type Methods = Record<string, unknown>;

const WRITES = [
  ...["write", "writev", "writeFile", "appendFile", "copyFile", "truncate", "ftruncate", "open"],
  ...["rename", "unlink", "rm", "rmdir", "mkdir", "link", "cp", "fsync", "fdatasync", "sync"],
];
const listeners = new Set<WriteListener>();
let restore: (() => void)[] = [];
/** Calls that have not ended. Beside one, the files may be in a state that no crash leaves. */
let inFlight = 0;
let isTelling = false;

/** Runs `work`, during which `listener` is called after each write. */
export async function watchingWrites<A>(
  listener: WriteListener,
  work: () => Promise<A>,
): Promise<A> {
  const handle = await fs.promises.open(process.execPath, "r");
  await handle.close();
  if (listeners.size === 0) patch(Object.getPrototypeOf(handle) as Methods);
  listeners.add(listener);
  try {
    return await work();
  } finally {
    listeners.delete(listener);
    if (listeners.size === 0) for (const undo of restore) undo();
    syncBuiltinESMExports();
  }
}

function patch(fileHandle: Methods): void {
  const sqlite = process.getBuiltinModule("node:sqlite");
  const all: readonly (readonly [object, readonly string[]])[] = [
    [fs, WRITES.flatMap((name) => [name, `${name}Sync`])],
    [fs.promises, WRITES],
    [fileHandle, WRITES],
    [sqlite, ["backup"]],
    [sqlite.DatabaseSync.prototype, ["exec", "close"]],
    [sqlite.StatementSync.prototype, ["run", "get", "all"]],
  ];
  restore = all.flatMap(([owner, names]) =>
    names.flatMap((name) => {
      const [methods, original] = [owner as Methods, (owner as Methods)[name]];
      if (typeof original !== "function") return [];
      methods[name] = watched(name, original as (...given: unknown[]) => unknown);
      return () => {
        methods[name] = original;
      };
    }),
  );
  syncBuiltinESMExports();
}

function watched(name: string, original: (...given: unknown[]) => unknown) {
  const wrapper = function (this: unknown, ...given: unknown[]): unknown {
    if (isTelling) return original.apply(this, given);
    const torn = tornBy(name, given);
    const ended = (): void => {
      if (--inFlight === 0) tell(name, torn);
    };
    const callback = given.at(-1);
    const hasCallback = typeof callback === "function" && !name.endsWith("Sync");
    if (hasCallback) {
      given[given.length - 1] = (...results: unknown[]): unknown => {
        ended();
        return callback(...results);
      };
    }
    inFlight++;
    let isOver = true;
    try {
      const result = original.apply(this, given);
      isOver = !hasCallback && !(result instanceof Promise);
      return result instanceof Promise ? result.finally(ended) : result;
    } finally {
      if (isOver) ended();
    }
  };
  // With what `promisify` looks for.
  return Object.setPrototypeOf(wrapper, original) as unknown;
}

function tornBy(name: string, [first, second]: unknown[]): Parameters<WriteListener>[1] {
  const path = name.startsWith("copyFile") ? second : first;
  if (typeof path !== "string" || !/^(writeFile|appendFile|copyFile)/.test(name)) return undefined;
  const isAppend = name.startsWith("append");
  return { path, from: isAppend ? (fs.statSync(path, { throwIfNoEntry: false })?.size ?? 0) : 0 };
}

function tell(...given: Parameters<WriteListener>): void {
  isTelling = true;
  try {
    for (const listener of listeners) listener(...given);
  } finally {
    isTelling = false;
  }
}

/**
 * Fixes the meaning of a path. A program may change its working directory, and a deployment may
 * delete or switch a link. A path that is looked up anew could then lead to another server's files.
 */
import { existsSync, realpathSync } from "node:fs";
import { isAbsolute, resolve, sep } from "node:path";
import { unlessThrows } from "../base/error-message.ts";

/** `path`, from the present working directory. A bad path stays, for the caller to refuse. */
export function absolutePath(path: string): string {
  const absolute = (): string => {
    if (path === "" || isAbsolute(path)) return path;
    // `resolve` would remove ".." without regard to links.
    return path.includes("..") ? process.cwd() + sep + path : resolve(path);
  };
  return unlessThrows(absolute) ?? path;
}

/**
 * Gives the absolute path, as of the first call. A layer needs this: a program may define it at the
 * top of a module, and enter its working directory before it starts the server.
 */
export function absoluteFromFirstUse(path: string): () => string {
  let absolute: string | undefined;
  return () => (absolute ??= absolutePath(path));
}

/**
 * The path without links of a directory that exists. The links stay if the system gives no usable
 * path, as when a name in it is not UTF-8.
 */
export function realDirectory(path: string): string {
  // The paths of its files are made by `join`, which removes ".." in the same way.
  const absolute = resolve(path);
  const usable = (real: string): string => (existsSync(real) ? real : absolute);
  return unlessThrows(() => usable(realpathSync.native(absolute))) ?? absolute;
}

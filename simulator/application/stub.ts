/** The object through which one process calls the methods of another. */
import { copyOfResponse } from "../../shell/machine/apply-entry.ts";

/** The names that lead to a method, such as `charges` and `create`. None for a bare function. */
export type Path = readonly string[];

function memberAt(target: unknown, path: Path): unknown {
  return path.reduce((it, name) => Object(it)[name], target);
}

/** Can be called, as can each member at any depth. `peek` gives an object like the called one. */
export function stub<T>(
  peek: () => unknown,
  call: (path: Path, given: unknown[]) => Promise<unknown>,
  path: Path = [],
): T {
  // Data is copied, as a network would. Otherwise both ends could change the same object.
  const method = (...given: unknown[]): Promise<unknown> => call(path, given.map(copyOfResponse));
  const get = (_: unknown, name: string | symbol): unknown => {
    // Without `then`, a stub is not mistaken for a promise.
    if (typeof name === "symbol" || name === "then") return undefined;
    const isOfFunction = name in method && typeof memberAt(peek(), path) === "function";
    return isOfFunction ? Reflect.get(method, name) : stub(peek, call, [...path, name]);
  };
  return new Proxy(method, { get }) as T;
}

/** Calls the method of `target`. To call what it lacks is a mistake, unless it `mayLack` some. */
export function invoke(
  target: unknown,
  path: Path,
  given: readonly unknown[],
  mayLack = false,
): unknown {
  const method = memberAt(target, path);
  if (typeof method === "function") return method.apply(memberAt(target, path.slice(0, -1)), given);
  const name = path.join(".") || "it";
  throw mayLack
    ? new Error(`this release has no ${name}`)
    : new TypeError(`${name} is not a function`);
}

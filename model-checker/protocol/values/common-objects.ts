/**
 * Finds the objects that belong to no single process, such as a database that two constructors got,
 * or a disk that `restart` passes in again. A change of one copy would not reach the others.
 */
import type { Protocol } from "../protocol.ts";
import { type Codec, objectsIn, pack } from "./pack.ts";
import { Unpacker } from "./unpack.ts";

type Any = Protocol<unknown, unknown, unknown, unknown, unknown, unknown>;

/** Adds them to `codec.common`. */
export function markCommonObjects(codec: Codec, protocol: Any): void {
  const states = Object.entries(protocol.processes);
  const partsByRoot = new Map<unknown, readonly object[]>();
  const add = (root: unknown, where: string): void => {
    partsByRoot.set(root, [...objectsIn(codec, root, where).keys()]);
  };
  // In `{ a: initial, b: initial }` the whole state is a template, of which each gets a copy.
  const templates = new Set<object>();
  for (const [name, state] of states) {
    for (const part of partsByRoot.get(state) ?? []) templates.add(part);
    add(state, `protocol.processes.${name}`);
  }
  add(protocol.history?.initial, "protocol.history.initial");
  for (const [name, state] of states) {
    try {
      add(protocol.restart?.(name, new Unpacker(codec).unpack(pack(codec, state, name))), name);
    } catch {
      // The search reports this, if its bounds allow a crash.
    }
  }
  const met = new Set<object>();
  for (const part of [...partsByRoot.values()].flat()) {
    if (met.has(part) && !templates.has(part)) codec.common.add(part);
    met.add(part);
  }
}

/**
 * Chooses how a search holds the values of a protocol. It begins with the cheapest way, and begins
 * again with a more exact one when the contract checks find that the protocol needs it.
 */
import type { AnyProtocol } from "../engine/auxiliary-state.ts";
import {
  AsymmetryError,
  isCausedBy,
  KeyOrderError,
  NotPlainError,
} from "../protocol/plain-data.ts";
import { mapSteps } from "../protocol/values/map-values.ts";
import { PackedProtocol } from "../protocol/values/packed-protocol.ts";
import type { AnyViolation } from "./result.ts";

/**
 * - `plain`: the protocol's own data, frozen. Nothing is copied.
 * - `packed`: each call gets copies, which may hold Sets and classes.
 * - `ordered`: the order of an object's keys is a part of the state, too.
 */
export type Representation = "plain" | "packed" | "ordered";

/** A protocol as pure functions over plain data. */
export interface Represented {
  readonly representation: Representation;
  readonly protocol: AnyProtocol;
  /** Null for `plain`. */
  readonly packed: PackedProtocol | null;
}

export function represent(given: AnyProtocol, representation: Representation): Represented {
  if (representation === "plain") return { representation, protocol: given, packed: null };
  const packed = new PackedProtocol(given, representation === "ordered");
  return { representation, protocol: packed.protocol, packed };
}

export function withoutSymmetry({ symmetry: _, rename: __, ...rest }: AnyProtocol): AnyProtocol {
  return rest;
}

interface Result {
  readonly violation: AnyViolation | null;
  readonly notes: readonly string[];
}

/**
 * The result of `search`, with the user's own kinds of values. A search with a checkpoint may have
 * saved it before it learns that the order of keys or names matters, so it cannot begin again then.
 */
export async function searchRepresented<R extends Result>(
  given: AnyProtocol,
  search: (represented: Represented) => Promise<R>,
  hasCheckpoint = false,
): Promise<R> {
  let representation: Representation = "plain";
  const notes: string[] = [];
  for (let isSymmetric = true; ; ) {
    const { protocol: whole, packed } = represent(given, representation);
    try {
      const protocol = isSymmetric ? whole : withoutSymmetry(whole);
      const result = await search({ representation, protocol, packed });
      const { violation } = result;
      if (violation === null) return { ...result, notes: [...result.notes, ...notes] };
      const steps = packed === null ? violation.steps : mapSteps(violation.steps, packed.unpack);
      return { ...result, violation: { ...violation, steps } };
    } catch (error) {
      if (representation === "plain" && isCausedBy(error, NotPlainError)) {
        representation = "packed";
      } else if (hasCheckpoint) {
        throw error;
      } else if (representation !== "ordered" && isCausedBy(error, KeyOrderError)) {
        representation = "ordered";
      } else if (representation !== "plain" && isSymmetric && isCausedBy(error, AsymmetryError)) {
        // Even `new Set(names)` tells the names apart, by their order.
        isSymmetric = false;
        notes.push(`Symmetry is off: ${(error as Error).message}`);
      } else throw error;
    }
  }
}

/**
 * Chooses how a search holds the values of a protocol. It begins with the cheapest way, and begins
 * again with a more exact one when the contract checks find that the protocol needs it.
 */
import type { AnyProtocol } from "../engine/auxiliary-state.ts";
import {
  AsymmetryError,
  isCausedBy,
  KeyOrderError,
  MemberOrderError,
  NotPlainError,
  RenameError,
} from "../protocol/plain-data.ts";
import { mapSteps } from "../protocol/values/map-values.ts";
import { OrderCensus } from "../protocol/values/members.ts";
import { Codec, type MemberOrder } from "../protocol/values/pack.ts";
import { PackedProtocol } from "../protocol/values/packed-protocol.ts";
import type { AnyViolation } from "./result.ts";
import { SYMMETRY_OFF } from "./symmetry-use.ts";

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

/** `memberOrder` applies only to `packed`. */
export function represent(
  given: AnyProtocol,
  representation: Representation,
  memberOrder: MemberOrder = "kept",
): Represented {
  if (representation === "plain") return { representation, protocol: given, packed: null };
  const isOrdered = representation === "ordered";
  const codec = new Codec(false, isOrdered ? "kept" : memberOrder);
  const packed = new PackedProtocol(given, isOrdered, codec);
  return { representation, protocol: packed.protocol, packed };
}

export function withoutSymmetry({ symmetry: _, rename: __, ...rest }: AnyProtocol): AnyProtocol {
  return rest;
}

interface Result {
  readonly violation: AnyViolation | null;
  readonly notes: readonly string[];
}

export interface RepresentationOptions {
  /**
   * A search with a checkpoint may have saved it before it learns that the order of keys or names
   * matters, so it cannot begin again then.
   */
  readonly hasCheckpoint?: boolean;
  /**
   * With a census, the search merges the orders of Sets and Maps once that is worth it, and keeps
   * them again if a function depends on them.
   */
  readonly memberOrder?: "kept" | OrderCensus;
}

/** The result of `search`, with the user's own kinds of values. */
export async function searchRepresented<R extends Result>(
  given: AnyProtocol,
  search: (represented: Represented) => Promise<R>,
  options: RepresentationOptions = {},
): Promise<R> {
  let representation: Representation = "plain";
  let memberOrder: MemberOrder = options.memberOrder ?? "kept";
  const notes: string[] = [];
  for (let isSymmetric = true; ; ) {
    const { protocol: whole, packed } = represent(given, representation, memberOrder);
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
      } else if (options.hasCheckpoint) {
        if (!isCausedBy(error, RenameError)) throw error;
        const why = `${(error as Error).message}. Fix that, or check without symmetry`;
        throw new RenameError(why, { cause: error });
      } else if (memberOrder instanceof OrderCensus && isCausedBy(error, MemberOrderError)) {
        memberOrder = "merged";
      } else if (memberOrder === "merged" && isCausedBy(error, MemberOrderError)) {
        memberOrder = "kept";
        notes.push(`Each order of a Set or Map is a state: ${(error as Error).message}`);
      } else if (representation !== "ordered" && isCausedBy(error, KeyOrderError)) {
        representation = "ordered";
      } else if (isSymmetric && rulesOutSymmetry(error, representation)) {
        isSymmetric = false;
        notes.push(`${SYMMETRY_OFF}: ${(error as Error).message}`);
      } else throw error;
    }
  }
}

function rulesOutSymmetry(error: unknown, representation: Representation): boolean {
  if (isCausedBy(error, RenameError)) return true;
  // Where orders are kept, even `new Set(names)` tells the names apart.
  return representation !== "plain" && isCausedBy(error, AsymmetryError);
}

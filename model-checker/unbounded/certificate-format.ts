/** An inductive invariant as JSON: see `README.md`. Numbers are places in its lists. */
import type { Packet } from "../protocol/protocol.ts";

/**
 * The global states with this auxiliary state, one local state from each of `states`, and only
 * packets of `inboxes` in flight.
 */
export interface CertificateBox {
  readonly auxiliary: number;
  /** A set of local states for each correct process, in the order of the protocol. */
  readonly states: readonly number[];
  /** A set of packets for each correct process, and one for all Byzantine processes. */
  readonly inboxes: readonly number[];
  /** Pairs of a box and a permutation, end to end: where steps out of this box end. Only a hint. */
  readonly successors: readonly number[];
}

/** The invariant is the union of all boxes under all permutations. */
export interface Certificate {
  readonly format: "quorate-certificate";
  readonly version: 1;
  /** How Sets, classes and the like are written. Absent for a protocol over plain data. */
  readonly representation?: "packed" | "ordered";
  /** Each as pairs of a name and its image. */
  readonly permutations: readonly (readonly (readonly [string, string])[])[];
  /** The box that holds the initial state, and under which permutation. */
  readonly initial: readonly [box: number, permutation: number];
  readonly boxes: readonly CertificateBox[];
  readonly stateSets: readonly (readonly number[])[];
  readonly packetSets: readonly (readonly number[])[];
  readonly auxiliaries: readonly {
    readonly history: unknown;
    readonly spent: Readonly<Record<string, number>>;
  }[];
  readonly states: readonly unknown[];
  readonly packets: readonly Packet<unknown>[];
}

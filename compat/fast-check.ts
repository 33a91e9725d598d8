/** The package entry `quorate/simulator/fast-check`: its exports, and their deprecated names. */

export type {
  /** @deprecated Use `ClientOperation`. */
  ClientOperation as Order,
} from "../simulator/fast-check.ts";
export * from "../simulator/fast-check.ts";

/** The package entry `quorate/simulator`: its exports, and their deprecated names. */

export type {
  /** @deprecated Use `ClientOperation`. */
  ClientOperation as Order,
} from "../simulator/index.ts";
export * from "../simulator/index.ts";

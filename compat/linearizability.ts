/** The package entry `quorate/linearizability`: its exports, and their deprecated names. */
export * from "../linearizability/index.ts";
export {
  /** @deprecated Use `DeadState`. */
  type DeadState as Hopeless,
  /** @deprecated Use `deadState`. */
  deadState as hopeless,
  /** @deprecated Use `HistoryError`. */
  type HistoryError as Fault,
  /** @deprecated Use `isHistoryError`. */
  isHistoryError as isFault,
  /** @deprecated Use `ParsedCall`. */
  type ParsedCall as Reading,
} from "../linearizability/index.ts";

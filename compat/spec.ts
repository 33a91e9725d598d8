/** The package entry `quorate/spec`: its exports, and their deprecated names. */
export * from "../spec/index.ts";
export {
  /** @deprecated Use `emptyHostRecord`. */
  emptyHostRecord as nothingKnown,
  /** @deprecated Use `exactlyOnceViolation`. */
  exactlyOnceViolation as exactlyOnceFault,
  /** @deprecated Use `Fail`. */
  type Fail as Fault,
  /** @deprecated Use `invariant`. */
  invariant as must,
  /** @deprecated Use `PastAction`. */
  type PastAction as Deed,
  /** @deprecated Use `quiescence`. */
  quiescence as atRest,
} from "../spec/index.ts";
export {
  /** @deprecated Import it from `quorate/state-machine`. */
  checkDeterminism,
  /** @deprecated Import it from `quorate/state-machine`. */
  type DeterminismOptions,
} from "../state-machine/index.ts";
/** @deprecated Import `quorate/linearizability`. */
export * as linearizability from "./linearizability.ts";

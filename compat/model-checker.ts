/** The package entry `quorate/model-checker`: its exports, and their deprecated names. */

export * from "../model-checker/index.ts";
export {
  /** @deprecated Use `bootstrapConfiguration`. */
  bootstrapConfiguration as foundingConfiguration,
  /** @deprecated Use `bootstrapDurable`. */
  bootstrapDurable as foundingDurable,
  /** @deprecated Use `ConformanceViolation`. */
  type ConformanceViolation as ConformanceFault,
  /** @deprecated Use `environmentStep`. */
  environmentStep as quietly,
  /** @deprecated Use `firstNonconformance`. */
  firstNonconformance as firstFault,
  /** @deprecated Use `Lasso`. */
  type Lasso as EndlessRun,
  /** @deprecated Use `nonconformanceLines`. */
  nonconformanceLines as faultLines,
  /** @deprecated Use `ProgressStatistics`. */
  type ProgressStatistics as RecoveryFigures,
  /** @deprecated Use `ScheduleSyntaxError`. */
  type ScheduleSyntaxError as ScheduleFault,
  /** @deprecated Use `TraceSyntaxError`. */
  type TraceSyntaxError as TraceFault,
  /** @deprecated Use `validateBounds`. */
  validateBounds as boundsFault,
  /** @deprecated Use `validateChange`. */
  validateChange as changeFault,
} from "../model-checker/index.ts";
export * from "./protocol.ts";

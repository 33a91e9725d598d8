/** The package entry `quorate/model-checker`: its exports, and their deprecated names. */

import type { CheckResult } from "../model-checker/index.ts";

export * from "../model-checker/index.ts";
export {
  /** @deprecated Use `bootstrapConfiguration`. */
  bootstrapConfiguration as foundingConfiguration,
  /** @deprecated Use `bootstrapDurable`. */
  bootstrapDurable as foundingDurable,
  /** @deprecated Use `CheckStatus`. */
  type CheckStatus as CheckProgress,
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
  /** @deprecated Use `ServerAction`. */
  type ServerAction as LocalAction,
  /** @deprecated Use `ServerEvent`. */
  type ServerEvent as LocalInput,
  /** @deprecated Use `ServerStep`. */
  type ServerStep as Move,
  /** @deprecated Use `serverActionOf`. */
  serverActionOf as localActionOf,
  /** @deprecated Use `serverEventOf`. */
  serverEventOf as localInputOf,
  /** @deprecated Use `TraceSyntaxError`. */
  type TraceSyntaxError as TraceFault,
  /** @deprecated Use `validateBounds`. */
  validateBounds as boundsFault,
  /** @deprecated Use `validateChange`. */
  validateChange as changeFault,
} from "../model-checker/index.ts";
export { explore } from "./explore.ts";
export * from "./protocol.ts";

/** @deprecated Use `result.unreached`. */
export function unreached(result: CheckResult): readonly string[] {
  return result.unreached;
}

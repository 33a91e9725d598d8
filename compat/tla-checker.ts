/** The package entry `quorate/tla-checker`: its exports, and their deprecated names. */

export type {
  /** @deprecated Use `MonitoredGoal`. */
  MonitoredGoal as LastingGoal,
  /** @deprecated Use `SafetyFormula`. */
  SafetyFormula as Demand,
} from "../tla-checker/index.ts";
export * from "../tla-checker/index.ts";

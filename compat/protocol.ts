/** The part of `quorate/model-checker` that runs in a browser, with its deprecated names. */
export * from "../model-checker/protocol-check/index.ts";
export {
  /** @deprecated Use `ByzantineMessage`. */
  type ByzantineMessage as Lie,
  /** @deprecated Use `formatCounterexample`. */
  formatCounterexample as storyOf,
  /** @deprecated Use `referenceModel`. */
  referenceModel as plainModel,
} from "../model-checker/protocol-check/index.ts";
export * from "../model-checker/with-linearizability.ts";

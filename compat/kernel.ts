/** The package entry `quorate/kernel`: its exports, and their deprecated names. */
export * from "../kernel/index.ts";
export {
  /** @deprecated Use `validateConfiguration`. */
  validateConfiguration as configurationFault,
  /** @deprecated Use `validateDurable`. */
  validateDurable as durableFault,
  /** @deprecated Use `validateMessage`. */
  validateMessage as messageFault,
} from "../kernel/index.ts";

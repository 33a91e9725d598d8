/** The package entry `quorate/service`: its exports, and their deprecated names. */
export * from "../service/index.ts";
export {
  /** @deprecated Use `validateAddress`. */
  validateAddress as addressFault,
  /** @deprecated Use `validateCommand`. */
  validateCommand as commandFault,
} from "../service/index.ts";

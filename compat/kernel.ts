/** The package entry `quorate/kernel`: its exports, and their deprecated names. */
import { logAfter } from "../kernel/log.ts";

export type {
  /** @deprecated Use `Peer`. */
  Peer as Progress,
} from "../kernel/index.ts";
export * from "../kernel/index.ts";
export {
  /** @deprecated Use `validateConfiguration`. */
  validateConfiguration as configurationFault,
  /** @deprecated Use `validateDurable`. */
  validateDurable as durableFault,
  /** @deprecated Use `validateMessage`. */
  validateMessage as messageFault,
} from "../kernel/index.ts";
export {
  /** @deprecated Internal to the kernel. */
  firstIndexOfTerm,
  /** @deprecated Internal to the kernel. */
  hasMatchingPrevious,
  /** @deprecated Internal to the kernel. */
  lastIndexOfTerm,
  /** @deprecated Internal to the kernel. */
  replaceSuffix,
} from "../kernel/log.ts";
export {
  /** @deprecated Use `isQuorum`. */
  isMajority,
  /** @deprecated Use `otherMembers`. */
  otherMembers as peersOf,
  /** @deprecated Internal to the kernel. */
  quorumMatchIndex,
} from "../kernel/quorum.ts";
export {
  /** @deprecated Import it from `quorate/state-machine`. */
  type Applied,
  /** @deprecated Import it from `quorate/state-machine`. */
  differsAt,
  /** @deprecated Import it from `quorate/state-machine`. */
  endOfCharacter,
  /** @deprecated Import it from `quorate/state-machine`. */
  type Json,
  /** @deprecated Import it from `quorate/state-machine`. */
  openSession,
  /** @deprecated Import it from `quorate/state-machine`. */
  parseSessionCommand,
  /** @deprecated Import it from `quorate/state-machine`. */
  type Refusal,
  /** @deprecated Import it from `quorate/state-machine`. */
  type SessionCommand,
  /** @deprecated Import it from `quorate/state-machine`. */
  type SessionOptions,
  /** @deprecated Import it from `quorate/state-machine`. */
  type SessionResponse,
  /** @deprecated Import it from `quorate/state-machine`. */
  type Sessions,
  /** @deprecated Import it from `quorate/state-machine`. */
  SnapshotError,
  /** @deprecated Import it from `quorate/state-machine`. */
  type StateMachine,
  /** @deprecated Import it from `quorate/state-machine`. */
  sessionCommand,
  /** @deprecated Import it from `quorate/state-machine`. */
  snapshotParts,
  /** @deprecated Import it from `quorate/state-machine`. */
  withSessions,
} from "../state-machine/index.ts";

/** @deprecated Use `logAfter(0, 0)`. */
export const emptyLog = /* @__PURE__ */ logAfter(0, 0);

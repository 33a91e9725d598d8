/**
 * The package entry `quorate`: the same as `quorate/kernel`. Editors offer the shortest
 * specifier of a name, so a name that has only moved must not be deprecated here.
 */
export {
  type Applied,
  differsAt,
  endOfCharacter,
  type Json,
  openSession,
  parseSessionCommand,
  type Refusal,
  type SessionCommand,
  type SessionOptions,
  type SessionResponse,
  type Sessions,
  SnapshotError,
  type StateMachine,
  sessionCommand,
  snapshotParts,
  withSessions,
} from "../state-machine/index.ts";
export * from "./kernel.ts";

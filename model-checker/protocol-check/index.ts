/** The public interface for protocols other than Raft. It also runs in a browser. */

export type { ProtocolState, Visit } from "../protocol/evaluate-properties.ts";
export {
  describeAction,
  formatCounterexample,
  type ProtocolSteps,
} from "../protocol/format-counterexample.ts";
export { ProtocolError } from "../protocol/plain-data.ts";
export * from "../protocol/protocol.ts";
export type * from "../unbounded/certificate-format.ts";
export type { UnboundedOutcome, UnboundedVerdict } from "../unbounded/decide.ts";
export type { Partitioning } from "../unbounded/partitioning.ts";
export type { CertificateResult } from "../unbounded/run-verification.ts";
export { assertProtocol } from "./assert-protocol.ts";
export * from "./check-protocol.ts";
export * from "./check-unbounded.ts";
export type { ProtocolOptions, ProtocolStatus } from "./options.ts";
export { referenceModel } from "./ordinary-reference-model.ts";
export { replayProtocol } from "./replay-protocol.ts";
export type { MergingOptions, Strength } from "./strength.ts";
export { ProtocolViolation } from "./violation.ts";

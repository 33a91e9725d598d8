/**
 * The properties of a Raft cluster.
 * @module quorate/spec
 */
import { oneChangeAtATime } from "./properties/changes.ts";
import { committedEntriesAreDurable } from "./properties/durability.ts";
import { flowInvariants } from "./properties/flow-invariants.ts";
import { hostInvariants } from "./properties/host-invariants.ts";
import { membershipInvariants } from "./properties/membership-invariants.ts";
import { messageInvariants } from "./properties/message-invariants.ts";
import { peerInvariants } from "./properties/peer-invariants.ts";
import type { Always } from "./properties/property.ts";
import { readsAreLinearizable } from "./properties/reads.ts";
import { readsInvariants } from "./properties/reads-invariants.ts";
import { requestsKeepTheContract } from "./properties/request-invariants.ts";
import {
  electionSafety,
  leaderAppendOnly,
  leaderCompleteness,
  logMatching,
  stateMachineSafety,
} from "./properties/safety.ts";
import { exactlyOnce } from "./properties/sessions.ts";
import { snapshotInvariants } from "./properties/snapshot-invariants.ts";
import { snapshotsAreCommitted } from "./properties/snapshots.ts";
import { staleMessagesChangeNothing } from "./properties/stale-messages.ts";
import { stateInvariants } from "./properties/state-invariants.ts";
import { stepInvariants } from "./properties/step-invariants.ts";
import { transferInvariants } from "./properties/transfer-invariants.ts";

export type { Watch } from "./progress/terms.ts";
export * from "./properties/abstraction.ts";
export {
  type ContractCall,
  type ContractKernel,
  type Judgement,
  judgeCall,
  type PlainState,
} from "./properties/calls.ts";
export * from "./properties/changes.ts";
export * from "./properties/durability.ts";
export * from "./properties/end-to-end.ts";
export * from "./properties/host.ts";
export * from "./properties/logs.ts";
export { membershipInvariants } from "./properties/membership-invariants.ts";
export * from "./properties/memoise.ts";
export { messageInvariants } from "./properties/message-invariants.ts";
export * from "./properties/progress.ts";
export * from "./properties/property.ts";
export * from "./properties/reads.ts";
export * from "./properties/safety.ts";
export * from "./properties/sessions.ts";
export * from "./properties/situations.ts";
export * from "./properties/snapshots.ts";
export { sometimes } from "./properties/sometimes.ts";
export { stateInvariants } from "./properties/state-invariants.ts";
export { stepInvariants } from "./properties/step-invariants.ts";
export * from "./properties/violation-message.ts";
export * from "./properties/witness.ts";

/** Everything that must always hold, the five safety properties first. */
export const always: readonly Always[] = [
  electionSafety,
  leaderAppendOnly,
  logMatching,
  leaderCompleteness,
  stateMachineSafety,
  committedEntriesAreDurable,
  oneChangeAtATime,
  snapshotsAreCommitted,
  readsAreLinearizable,
  exactlyOnce,
  ...stateInvariants,
  ...stepInvariants,
  staleMessagesChangeNothing,
  ...snapshotInvariants,
  ...flowInvariants,
  ...messageInvariants,
  ...readsInvariants,
  ...transferInvariants,
  ...membershipInvariants,
  ...hostInvariants,
  ...peerInvariants,
  // Last, because the others explain a violation with its values.
  requestsKeepTheContract,
];

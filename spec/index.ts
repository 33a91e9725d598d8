/**
 * The properties of a Raft cluster.
 * @module quorate/spec
 */
import { oneChangeAtATime } from "./changes.ts";
import { committedEntriesAreDurable } from "./durability.ts";
import { flowInvariants } from "./flow-invariants.ts";
import { hostInvariants } from "./host-invariants.ts";
import { membershipInvariants } from "./membership-invariants.ts";
import { messageInvariants } from "./message-invariants.ts";
import { peerInvariants } from "./peer-invariants.ts";
import type { Always } from "./property.ts";
import { readsAreLinearizable } from "./reads.ts";
import { readsInvariants } from "./reads-invariants.ts";
import { requestsKeepTheContract } from "./request-invariants.ts";
import {
  electionSafety,
  leaderAppendOnly,
  leaderCompleteness,
  logMatching,
  stateMachineSafety,
} from "./safety.ts";
import { exactlyOnce } from "./sessions.ts";
import { snapshotInvariants } from "./snapshot-invariants.ts";
import { snapshotsAreCommitted } from "./snapshots.ts";
import { staleMessagesChangeNothing } from "./stale-messages.ts";
import { stateInvariants } from "./state-invariants.ts";
import { stepInvariants } from "./step-invariants.ts";
import { transferInvariants } from "./transfer-invariants.ts";

export * from "./abstraction.ts";
export {
  type ContractCall,
  type ContractKernel,
  type Judgement,
  judgeCall,
  type PlainState,
} from "./calls.ts";
export * from "./changes.ts";
export * from "./durability.ts";
export * from "./end-to-end.ts";
export * from "./host.ts";
export type { Watch } from "./liveness/terms.ts";
export * from "./logs.ts";
export { membershipInvariants } from "./membership-invariants.ts";
export * from "./memoise.ts";
export { messageInvariants } from "./message-invariants.ts";
export * from "./progress.ts";
export * from "./property.ts";
export * from "./reads.ts";
export * from "./safety.ts";
export * from "./sessions.ts";
export * from "./situations.ts";
export * from "./snapshots.ts";
export { sometimes } from "./sometimes.ts";
export { stateInvariants } from "./state-invariants.ts";
export { stepInvariants } from "./step-invariants.ts";
export * from "./violation-message.ts";
export * from "./witness.ts";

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

/**
 * Protocols with published bugs that need many steps. A language model wrote the five of this
 * folder, without sight of the schedulers, and cited their sources from memory. Each is simplified,
 * as its header says. With `FIXED=1` in the environment, those five have the corrected rule.
 */
import { abd } from "../protocols/abd.ts";
import { CHAIN_BOUNDS, chain } from "../protocols/chain.ts";
import { VIEWSTAMPED_BOUNDS, viewstamped } from "../protocols/viewstamped.ts";
import * as zab from "../protocols/zab.ts";
import * as epaxosBallot from "./epaxos-ballot.ts";
import * as kafkaTruncation from "./kafka-truncation.ts";
import * as raftMembership from "./raft-membership.ts";
import * as vrStateTransfer from "./vr-state-transfer.ts";
import * as zyzzyvaViewChange from "./zyzzyva-view-change.ts";

export const BUGS = {
  "epaxos-ballot": epaxosBallot,
  "kafka-truncation": kafkaTruncation,
  "raft-membership": raftMembership,
  "vr-state-transfer": vrStateTransfer,
  "zyzzyva-view-change": zyzzyvaViewChange,
  abd: { protocol: abd(5), bounds: {} },
  chain: { protocol: chain, bounds: CHAIN_BOUNDS },
  viewstamped: { protocol: viewstamped, bounds: VIEWSTAMPED_BOUNDS },
  zab,
} as const;

export type BugName = keyof typeof BUGS;

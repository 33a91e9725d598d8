----------------------------- MODULE RaftFeatures -----------------------------
(* The features of Raft.tla, and witnesses in which several are at work in the same step. That two
   are switched on does not show that they meet. A test reads the sets of this module, and demands
   that each pair is in a witness of some instance. *)
EXTENDS Raft

Features == {"pre-vote", "check quorum", "snapshots", "changes", "learners", "transfers",
             "batches", "reads", "leases", "crashes", "slow disks"}

IsAtWork(feature, s) ==
    CASE feature = "pre-vote" -> role[s] = "pre-candidate"
      [] feature = "check quorum" -> CheckQuorum(s)
      [] feature = "snapshots" -> role[s] = "leader" /\ BaseIndex(log[s]) > 0
      [] feature = "changes" -> IsJoint(ConfigurationOf(log'[s]))
      [] feature = "learners" -> s \in ConfigurationOf(log[s]).learners /\ commitIndex[s] > 0
      [] feature = "transfers" -> transferTo[s] # Nil \/ transferTo'[s] # Nil
      [] feature = "batches" -> /\ role[s] = "leader" /\ pending[s] # <<>>
                                /\ LastIndex(Head(pending[s]).log) > LastIndex(durable[s].log) + 1
      [] feature = "reads" -> OwnReads(s, reading[s]) # {}
      [] feature = "leases" -> reading[s].lease
      [] feature = "crashes" -> ~IsUp(s)
      [] feature = "slow disks" -> pending[s] # <<>> /\ durable'[s] = durable[s]

Meet(features) == \A feature \in features : \E s \in Server : IsAtWork(feature, s)

ChangeEndsLease ==
    Meet({"leases", "changes", "pre-vote", "snapshots", "learners", "batches", "reads", "crashes",
          "slow disks"})

TransferEndsLease == Meet({"leases", "transfers"})

StepDownEndsLease == Meet({"leases", "check quorum"})

StepDownEndsTransfer ==
    Meet({"transfers", "check quorum", "changes", "pre-vote", "snapshots", "learners", "batches",
          "reads", "crashes", "slow disks"})
===============================================================================

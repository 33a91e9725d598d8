-------------------------- MODULE RaftLivenessHistory --------------------------
(* RaftLiveness.tla refines Raft.tla, whose `messages` are all that were ever sent. That history
   multiplies the states, so only one small instance keeps it. *)
EXTENDS MCRaftLiveness

VARIABLE sent

Original == INSTANCE Raft WITH messages <- sent

HistorySpec ==
    /\ Settled /\ InitSchedule /\ sent = {}
    /\ [][LiveNext /\ sent' = sent \cup messages']_<<liveVars, sent>>

RefinesRaftProp == [][Original!Next]_<<clusterVars, sent>>
===============================================================================

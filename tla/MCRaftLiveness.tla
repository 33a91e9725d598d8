---------------------------- MODULE MCRaftLiveness ----------------------------
(* Bounded instances of RaftLiveness.tla: the RaftLiveness*.cfg files beside this one. Every bound
   is a guard of an action. No instance has a CONSTRAINT, a SYMMETRY or a VIEW. *)
EXTENDS RaftLiveness, RaftWitnesses

CONSTANT FirstLeader

(* FirstLeader leads term 1 by the votes of all. All have heard it, and know that its no-op is
   committed. RaftLivenessBootstrap.cfg has it as a witness: Init leads here. *)
Settled ==
    LET noOp == [term |-> 1, kind |-> "no-op"]
    IN  /\ currentTerm = [s \in Server |-> 1]
        /\ role = [s \in Server |-> IF s = FirstLeader THEN "leader" ELSE "follower"]
        /\ votedFor = [s \in Server |-> FirstLeader]
        /\ log = [s \in Server |-> AppendTo(EmptyLog(s), noOp)]
        /\ commitIndex = [s \in Server |-> 1]
        /\ votesGranted = [s \in Server |-> {}]
        /\ matchIndex = [s \in Server |-> [t \in Server |-> IF s = FirstLeader THEN 1 ELSE 0]]
        /\ transferTo = [s \in Server |-> Nil]
        /\ yielded = [s \in Server |-> FALSE]
        /\ leaderContact = [s \in Server |-> s # FirstLeader]
        /\ blocksCandidate = [s \in Server |-> FALSE]
        /\ bound = {}
        /\ reading = [s \in Server |-> NoReads]
        /\ durable = [s \in Server |-> [currentTerm |-> 1, votedFor |-> FirstLeader,
                                        promised |-> FALSE, log |-> AppendTo(EmptyLog(s), noOp)]]
        /\ pending = [s \in Server |-> <<>>]
        /\ messages = {}
        /\ leaders = {[term |-> 1, server |-> FirstLeader]}
        /\ committed = <<[entry |-> noOp, term |-> 1]>>
        /\ reads = {}

SettledSpec == Settled /\ InitSchedule /\ [][LiveNext]_liveVars /\ Fairness

(* For Targets. *)
WithoutFirstLeader == {[voters |-> Server \ {FirstLeader}, learners |-> {}]}

AllVote == {[voters |-> Server, learners |-> {}]}

AllJoin == AllVote \cup {[voters |-> Voters, learners |-> Server \ Voters]}

-------------------------------------------------------------------------------
(* Witnesses, beside those of RaftWitnesses.tla. *)

(* A leader that was cut off still leads when another is elected. *)
HasTwoLeaders == Cardinality({s \in Server : role[s] = "leader"}) > 1

SplitsVote == ~DebugNoSplitVoteInv

ElectsWithoutAServer == \E s, t \in Server : Wins(s) /\ IsGone(t)

AppliesInheritedCommand ==
    \E a \in accepted : IsApplied(a) /\ committed[a.index].term > a.entry.term

SupersedesCommand == \E a \in accepted : IsSuperseded(a)

(* All is quiet and no fault is left, and yet work is open: only a timer can help. *)
IsStalled == IsQuiet /\ budget.faults = 0 /\ isolated = {} /\ \A s \in Members : IsUp(s)

CommandWaitsForTimer == IsStalled /\ \E a \in accepted : ~IsCommitted(a) /\ ~IsSuperseded(a)

ForwardedReadWaitsForTimer == IsStalled /\ \E s \in Server : reading[s].forwarded # {}

RoundWaitsForTimer == IsStalled /\ \E s \in Server : reading[s].round # Nil

AnswersInSecondTerm ==
    \E s \in Server :
      currentTerm[s] > 1 /\ OwnReads(s, reading[s]) \cap ReadsThatAre("answered")' # {}

ReadWaitsForFirstCommit == ~DebugNoReadBeforeCommitInv

RejectsRead == ReadsThatAre("rejected") # {}

LacksCommittedEntry ==
    IsStalled /\ \E s \in Members : LastIndex(log[s]) < Len(committed)

LacksCompactedEntry ==
    IsStalled /\ \E s \in Members, l \in Server : LastIndex(log[s]) < BaseIndex(log[l])

RejectsEntries == ~DebugNoRejectionInv

HandsOver == ~DebugNoHandOverInv

(* A quorum keeps a leader in office while one of its peers is in a higher term. *)
LeadsBesideHigherTerm ==
    \E l \in Server : /\ IsStalled /\ role[l] = "leader" /\ IsInContact(l)
                      /\ \E t \in PeersOf(l) : currentTerm[t] > currentTerm[l]

(* The winner is no voter of its own configuration, which it has yet to commit [4.2.2]. *)
ElectsRemovedServer == \E s \in Server : Wins(s) /\ s \notin VotersOf(ConfigurationOf(log[s]))

(* A server that waits to be added, and knows no configuration, grants a vote [4.1]. *)
VotesBeforeJoining ==
    \E s \in Server : votedFor[s] # Nil /\ ConfigurationOf(log[s]) = NoConfiguration

===============================================================================

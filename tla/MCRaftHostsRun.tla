---------------------------- MODULE MCRaftHostsRun ----------------------------
(* One run that takes every action of RaftHosts.tla, and Ask of RaftReads.tla. The first server
   hands the cluster over to the second, and a read is asked under each leader. The invariants and
   lemmas hold all along, so none of them is true only because nothing happens. Leases have
   MCRaftHostsLease.tla. *)
EXTENDS MCRaftHosts, RaftReads

CONSTANTS n1, n2, x

VARIABLE step

RunInit == LeaseInit /\ step = 0

At(n) == step = n /\ step' = n + 1

Campaigns(s, t) ==
    Step(s, [Memory(s) EXCEPT !.term = t, !.hasVoted = TRUE, !.vote = s, !.promise = "ask"],
         "candidate")
Hears(s, t) ==
    Step(s, [Memory(s) EXCEPT !.term = t, !.hasVoted = FALSE, !.promise = "none"], "follower")
Grants(s, c) ==
    Step(s, [Memory(s) EXCEPT !.hasVoted = TRUE, !.vote = c, !.promise = "grant",
                              !.upTo = Memory(c).last, !.upToTerm = Memory(c).lastTerm], "follower")
Takes(s, t, last, commit) ==
    Step(s, [Memory(s) EXCEPT !.term = t, !.last = last, !.lastTerm = t, !.commit = commit,
                              !.promise = "take", !.upTo = last], "follower")

HostsRun ==
    \/ At(0) /\ Campaigns(n1, 1)
    \/ At(1) /\ EndAsk(n1)
    \/ At(2) /\ Elect(n1, {n1}, x)
    \/ At(3) /\ EndTake(n1)
    \/ At(4) /\ Commit(n1, 2, {n1})
    \* n2 joins.
    \/ At(5) /\ Change(n1, x, {n1, n2})
    \/ At(6) /\ Takes(n2, 1, 3, 2)
    \/ At(7) /\ EndNothing(n1)
    \/ At(8) /\ EndTake(n1)
    \/ At(9) /\ EndTake(n2)
    \/ At(10) /\ Commit(n1, 3, {n1, n2})
    \* n1 leaves. It commits that before its own write ends, and loses the entry in a crash.
    \/ At(12) /\ Change(n1, x, {n2})
    \/ At(13) /\ Takes(n2, 1, 4, 3)
    \/ At(14) /\ EndTake(n2)
    \/ At(15) /\ Commit(n1, 4, {n2})
    \/ At(16) /\ Crash(n1)
    \* n2 leads.
    \/ At(17) /\ Campaigns(n2, 2)
    \/ At(18) /\ EndAsk(n2)
    \/ At(19) /\ Hears(n1, 2)
    \/ At(20) /\ Grants(n1, n2)
    \/ At(21) /\ EndTerm(n1)
    \/ At(22) /\ EndGrant(n1)
    \/ At(23) /\ Elect(n2, {n2}, x)
    \/ At(24) /\ Submit(n2, x)
    \/ At(25) /\ EndTake(n2)
    \/ At(26) /\ Commit(n2, 5, {n2})

RunNext ==
    /\ (HostsRun /\ UNCHANGED readVars) \/ ((At(11) \/ At(27)) /\ Ask)
    /\ UNCHANGED leaseVars

RunStepsProp == [][HostSteps]_<<allVars, readVars, step>>

(* A witness: what the last lemmas ask of a read can be true, where something is committed. *)
ReadMayBeAnswered ==
    \E s \in Server :
      /\ role[s] = "leader" /\ Memory(s).term = 2 /\ Len(committedThen) = 5
      /\ WasLatest(2) /\ CoversUpTo(2, Memory(s).commit) /\ ~WasLatest(1)
================================================================================

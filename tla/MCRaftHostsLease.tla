--------------------------- MODULE MCRaftHostsLease ---------------------------
(* A small instance of the leases of RaftReads.tla. n1 leads term 1, and n3 campaigns in term 2.
   Then n1 asks n2 for a promise, and n3 asks it for a vote, in any order. *)
EXTENDS MCRaftHosts, RaftReads

CONSTANTS n1, n2, n3, x

VARIABLE step

RunInit == LeaseInit /\ step = 0

At(n) == step = n /\ step' = n + 1

Own(s) == promise[s][now[s]]

Campaigns(s, t) ==
    Follows(s, [Memory(s) EXCEPT !.term = t, !.hasVoted = TRUE, !.vote = s, !.promise = "ask"],
            "candidate", 0, FALSE, 0, TRUE)
Grants(s, c) ==
    Follows(s, [Memory(s) EXCEPT !.term = Memory(c).term, !.hasVoted = TRUE, !.vote = c,
                                 !.promise = "grant", !.upTo = 1, !.upToTerm = 0],
            "follower", Own(s), bound[s], 0, FALSE)
Stays(s, q, isBound, atLeast, timesOut) ==
    Follows(s, [Memory(s) EXCEPT !.promise = "none"], "follower", q, isBound, atLeast, timesOut)
Stores(s) == EndWrite(s) /\ UNCHANGED leaseVars

Prefix ==
    \/ At(0) /\ Campaigns(n1, 1)
    \/ At(1) /\ Stores(n1)
    \/ At(2) /\ Grants(n2, n1)
    \/ At(3) /\ Stores(n2)
    \/ At(4) /\ Succeeds(n1, {n1, n2}, x)
    \/ At(5) /\ Campaigns(n3, 2)
    \/ At(6) /\ Stores(n3)

Race ==
    \/ \E starts, givesUp \in BOOLEAN : HoldsOn(n1, starts, 1, givesUp)
    \/ /\ now[n2] < 3
       /\ \E q, atLeast \in {0, 1}, isBound, timesOut \in BOOLEAN :
            Stays(n2, q, isBound, atLeast, timesOut)
    \/ Memory(n2).term = 1 /\ Grants(n2, n3)
    \/ Stores(n2)
    \/ \E isBound \in BOOLEAN, atLeast \in {0, 1} : Recovers(n2, isBound, atLeast)
    \/ Succeeds(n3, {n2, n3}, x)

RunNext == (Prefix \/ (step = 7 /\ Race /\ UNCHANGED step)) /\ UNCHANGED readVars

(* Witnesses. *)
LeaseIsHeld == HasLease(n1, {n1, n2})
LeaseOutlivesACrash == LeaseIsHeld /\ Recovers(n2, TRUE, 1) /\ LeaseIsHeld'
LeaseRunsOut == due[n1] /\ ~gaveUp[n1] /\ 0 < answer[n2][n1] /\ role[n3] = "leader"
LeaderHandsOver == ~due[n1] /\ 0 < answer[n2][n1] /\ role[n3] = "leader"
================================================================================

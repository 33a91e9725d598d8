------------------------------ MODULE Fairness ------------------------------
(* Weak and strong fairness, stuttering, and refinement with fairness. *)
EXTENDS Naturals

------------------------------- MODULE Laps ---------------------------------
VARIABLE lap
Spec == lap = 0 /\ [][lap' = (lap + 1) % 2]_lap /\ WF_lap(lap' = (lap + 1) % 2)
=============================================================================

\* Two runners share a baton. The one who holds it may run a lap, or put it down.
VARIABLES holder, laps
vars == <<holder, laps>>
Runner == {1, 2}

Take(r) == holder = 0 /\ holder' = r /\ UNCHANGED laps
Drop == holder # 0 /\ holder' = 0 /\ UNCHANGED laps
Run == holder # 0 /\ holder' = 0 /\ laps' = (laps + 1) % 2
Wait == UNCHANGED vars
Next == (\E r \in Runner : Take(r)) \/ Drop \/ Run \/ Wait

Unfair == holder = 0 /\ laps = 0 /\ [][Next]_vars
Busy == Unfair /\ WF_vars(Next)
WeakEach == Busy /\ \A r \in Runner : WF_vars(Take(r))
StrongEach == Busy /\ \A r \in Runner : SF_vars(Take(r))
StrongAny == Busy /\ SF_vars(\E r \in Runner : Take(r))
WeakRun == Busy /\ WF_vars(Run)
StrongRun == Busy /\ SF_vars(Run)
\* Drop changes no lap, so it does not satisfy this fairness.
OnLaps == Busy /\ SF_laps(Drop \/ Run)
Retires == Busy /\ <>[](holder # 2)

Starts == <>(holder # 0)
AllRun == \A r \in Runner : []<>(holder = r)
Returns == \A r \in Runner : holder = r ~> holder = 0
KeepsRunning == []<><<Run>>_vars
SomeoneStays == \E r \in Runner : <>[](holder \in {0, r})
Counted == INSTANCE Laps WITH lap <- laps
Refines == Counted!Spec
=============================================================================

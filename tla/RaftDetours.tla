----------------------------- MODULE RaftDetours -----------------------------
(* A search that starts deep. A behaviour follows a prefix of Script from Init, so the state that
   it gets to is reachable. Then it takes a detour: any event at any server, and a causal chain
   after it. Three events hold a round trip: a request, its receipt, and the receipt of the answer.
   All detours from all prefixes are visited. *)
EXTENDS RaftScripts

(* A configuration replaces these. *)
Script == <<>>
MaxDetour == 3            \* the events of a detour; writes do not count
SlowDisks == {}           \* the other servers complete a write before anything else happens

VARIABLE schedule         \* [script: the events that are still to come; none on a detour,
                          \*  detour: the events of the detour so far,
                          \*  turn: the servers that may take its next event]

InitSchedule == schedule = [script |-> Script, detour |-> 0, turn |-> Server]

NewMessages == messages' \ messages

LocalState(s) ==
    <<role[s], pending[s], commitIndex[s], votesGranted[s], matchIndex[s], transferTo[s],
      leaderContact[s], blocksCandidate[s], reading[s]>>

Acts(s) == LocalState(s)' # LocalState(s) \/ \E m \in NewMessages : m.from = s

(* The chain goes on where messages were sent to. Without any, it stays. *)
TurnAfter(s) == IF NewMessages = {} THEN {s} ELSE {m.to : m \in NewMessages}

FollowScript ==
    /\ schedule.script # <<>>
    /\ \E event \in {Head(schedule.script)} : Next /\ IsEvent(event) = TRUE
    /\ schedule' = [schedule EXCEPT !.script = Tail(@)]

(* A leader has dozens of requests to choose from. Only the first event of a detour sends one. *)
SendsAsLeader ==
    \E m \in NewMessages :
      m.kind \in {"append-entries-request", "heartbeat-request", "install-snapshot-request"}

TakeDetour ==
    /\ schedule.detour < MaxDetour
    /\ Next
    /\ schedule.detour > 0 => ~SendsAsLeader
    /\ \E s \in {t \in schedule.turn : Acts(t)} :
         schedule' = [script |-> <<>>, detour |-> schedule.detour + 1, turn |-> TurnAfter(s)]

CompleteWrite(s) ==
    /\ Persisted(s)
    /\ schedule' = IF schedule.detour = 0 THEN schedule
                   ELSE [schedule EXCEPT !.turn = TurnAfter(s)]

ScheduledNext ==
    IF \E s \in Server \ SlowDisks : pending[s] # <<>>
    THEN \E s \in Server \ SlowDisks : CompleteWrite(s)
    ELSE \/ FollowScript
         \/ TakeDetour
         \/ schedule.detour > 0 /\ \E s \in SlowDisks \cap schedule.turn : CompleteWrite(s)

(* A witness: Next permits every event of the script. *)
ScriptEnds == schedule.script = <<>> /\ schedule.detour = 0
===============================================================================

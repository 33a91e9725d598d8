------------------------------ MODULE MCRaftHosts ------------------------------
(* Bounded instances of RaftHosts.tla. The model checker evaluates what is proved for any size, and
   what that proof assumes of the core. Witnesses show that no action is vacuous. *)
EXTENDS RaftHosts, MCRaftCore

CONSTANT MaxWrites        \* no more writes than this, of any two servers together

(* In the place of Nat, so that a queue is finite. One more write must fit than FewWrites allows. *)
Positions == 0..(MaxWrites + 1)

(* In the place of View: without the views that ViewsArePlaces excludes anyway. *)
OrderedViews ==
    {v \in [term : Term, hasVoted : BOOLEAN, vote : Server, last : Index, lastTerm : Term,
            commit : Index, promise : {"none", "ask", "grant", "take"}, upTo : Index,
            upToTerm : Term] :
       /\ 1 <= v.commit /\ v.commit <= v.last /\ v.upTo <= v.last
       /\ v.lastTerm <= v.term /\ (v.upToTerm = 0 \/ v.upToTerm < v.term)}

FewWrites == \A s, p \in Server : now[s] + (IF p = s THEN 0 ELSE now[p]) <= MaxWrites

(* A step changes no field that its promise does not speak of, so that there are fewer states. *)
StepsAreTidy ==
    \A s \in Server : now'[s] > now[s] /\ role'[s] # "leader" =>
      LET a == Memory(s)
          b == Memory(s)' IN
        /\ b.promise \in {"none", "take"} => b.hasVoted = a.hasVoted /\ b.vote = a.vote
        /\ b.promise \in {"none", "ask"} => b.upTo = 0
        /\ b.promise = "none" => b.term > a.term \/ b.commit > a.commit
        /\ b.promise = "ask" => role'[s] = "candidate" /\ s \in ConfigIn(a)
        /\ b.promise = "grant" => ~a.hasVoted \/ b.term > a.term
        /\ b.promise = "take" => b.upTo > a.last

allVars == <<vars, hostVars>>

(* Not constraints: TLC evaluates all invariants in each state that a constraint excludes. *)
BoundedNext == HostNext /\ FewWrites' /\ StepsAreTidy
HostSpec == HostInit /\ [][BoundedNext]_allVars
HostStepsProp == [][HostSteps]_allVars

-------------------------------------------------------------------------------
(* Witnesses: each action, and the situations that the queue exists for. *)

Steps == \E s \in Server : now'[s] > now[s] /\ Step(s, Memory(s)', role'[s])
Elects == \E s \in Server, Q \in Quorum, v \in Value : Elect(s, Q, v)
Submits == \E s \in Server, v \in Value : Submit(s, v)
ChangesMembers == \E s \in Server, v \in Value, c \in Config : Change(s, v, c)
CommitsEntry == \E s \in Server, n \in Index, Q \in Quorum : Commit(s, n, Q)
EndsNothing == \E s \in Server : EndNothing(s)
EndsTerm == \E s \in Server : EndTerm(s)
EndsAsk == \E s \in Server : EndAsk(s)
EndsGrant == \E s \in Server : EndGrant(s)
EndsTake == \E s \in Server : EndTake(s)

QueuesThreeWrites == \E s \in Server : done[s] + 3 <= now[s]
CrashLosesEntry == \E s \in Server : Crash(s) /\ Disk(s).last < Memory(s).last
FollowerCommitsBeforeItsWrite ==
    \E s \in Server : role[s] = "follower" /\ Disk(s).last < Memory(s).commit
LeaderCommitsBeforeItsWrite ==
    \E s \in Server, n \in Index, Q \in Quorum : Commit(s, n, Q) /\ Disk(s).last < n
================================================================================

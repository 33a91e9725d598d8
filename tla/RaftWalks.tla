------------------------------ MODULE RaftWalks ------------------------------
(* Random walks that check RaftImplementsCore.tla on instances too large to exhaust: the
   RaftWalks*.cfg files, for `quorate tla check --simulate`.

   An unguided walk spends its terms on timeouts, and rarely commits. So each new term draws a
   duration, and a set of servers that make progress in it. Every third event is any step of Next,
   at any server. This only selects among the behaviours of Raft.tla. *)
EXTENDS RaftImplementsCore

VARIABLES
    remaining,            \* the events until a new term may begin
    active                \* the servers that make progress in the latest term

Durations == {n * Cardinality(Server) : n \in {4, 6, 10, 16, 22}}

LatestTerm ==
    LET terms == {currentTerm[s] : s \in Server} IN CHOOSE t \in terms : \A u \in terms : u <= t

CouldWin(s, voters) ==
    IsQuorum(ConfigurationOf(log[s]),
             {t \in voters : LogUpToDate(log[t], LastIndex(log[s]), LastTerm(log[s]))})

(* A leader sends entries that t has not acknowledged, if no such request is in flight. *)
SendsMissingEntries(s, t) ==
    /\ role[s] = "leader" /\ currentTerm[s] >= currentTerm[t]
    /\ ~\E m \in messages :
          /\ m.kind = "append-entries-request" /\ m.to = t /\ m.term = currentTerm[s]
          /\ m.prevLogIndex = matchIndex[s][t] /\ m.entries # <<>>
    /\ \E last \in (matchIndex[s][t] + 1)..LastIndex(log[s]) :
         \/ AppendEntries(s, t, matchIndex[s][t], last, commitIndex[s])
         \/ matchIndex[s][t] < BaseIndex(log[s]) /\ SendInstallSnapshot(s, t)

(* Proposals leave room in the log for the leaders of later terms. *)
HasRoom(s) == LastIndex(log[s]) + MaxTerm - currentTerm[s] < MaxLog

Progress ==
    \/ \E s \in active : Persisted(s) \/ Restart(s)
    \/ \E s, t \in active : SendsMissingEntries(s, t)
    \* A late command is left for the next leader to inherit or overwrite.
    \/ remaining < 9 /\ \E s \in active, v \in Value : HasRoom(s) /\ ClientRequest(s, v)
    \/ \E s \in active, to \in Targets :
         HasRoom(s) /\ ProposeConfiguration(s, to.voters, to.learners)
    \/ /\ \/ HandleRequestVoteRequest \/ HandleRequestVoteResponse
          \/ HandleAppendEntriesRequest \/ HandleAppendEntriesAccepted
          \/ HandleInstallSnapshotRequest
       /\ vars' # vars
       /\ {s \in active : Acts(s)} # {}

TowardsElection ==
    \/ \E s \in Server : CouldWin(s, Server) /\ (Timeout(s) \/ PreVoteTimeout(s))
    \/ \E s \in Server : MinimumElectionTimeout(s) \/ CheckQuorum(s) \/ Restart(s)
    \/ \E s, t \in Server : SendPreVoteRequest(s, t)
    \/ HandlePreVoteRequest \/ HandlePreVoteResponse \/ HandleTimeoutNowRequest

(* Crashes and timeouts are always enabled, so they are rationed. So are commands. *)
IsRationed ==
    \A s \in Server :
      /\ (role[s] \in {"candidate", "leader"} /\ role'[s] \notin {"candidate", "leader"}) =>
           currentTerm[s] < LatestTerm \/ remaining <= 6
      /\ (IsUp(s) /\ role'[s] = "down") => remaining % 6 = 0
      /\ (\E v \in Value : ClientRequest(s, v)) =>
           HasRoom(s) /\ LastIndex(log[s]) <= commitIndex[s] + 1

WalkEvent ==
    /\ remaining = 0 => LatestTerm < MaxTerm
    /\ IF remaining = 0 THEN TowardsElection
       ELSE IF remaining % 3 # 0 /\ ENABLED (Progress /\ vars' # vars /\ Bound') THEN Progress
       ELSE Next /\ IsRationed = TRUE
    /\ vars' # vars
    /\ IF LatestTerm' > LatestTerm
       THEN /\ remaining = 0
            /\ remaining' \in Durations
            /\ \E s \in {t \in Server : currentTerm'[t] > LatestTerm} :
                 active' \in {Server} \cup {Q \in SUBSET Server : s \in Q /\ CouldWin(s, Q)}
       ELSE remaining' = Max(remaining, 1) - 1 /\ UNCHANGED active

(* For a term in which everything has happened early. *)
SkipEvent ==
    /\ remaining > 0 /\ remaining' = remaining - 1
    /\ UNCHANGED <<vars, active>>

InitWalk == InitBoth /\ remaining = 0 /\ active = Server

NextWalk ==
    IF ahead # <<>> THEN CatchUp /\ UNCHANGED <<remaining, active>>
    ELSE /\ IF ENABLED (WalkEvent /\ Bound') THEN WalkEvent ELSE SkipEvent
         /\ UNCHANGED schedule
         /\ TakeSteps

SpecWalk == InitWalk /\ [][NextWalk]_<<vars, schedule, core, ahead, remaining, active>>
===============================================================================

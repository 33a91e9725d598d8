----------------------------- MODULE RaftLiveness -----------------------------
(* Raft.tla permits a cluster to do nothing. This module schedules its actions as a host and a
   network do, and states that the cluster then makes progress. The assumptions:

   1. Faults stop. There are finitely many, and crashes and partitions are repaired.
   2. Messages arrive, unless a fault loses them.
   3. Writes complete, and a server finishes a step that it has begun.
   4. Timers fire, but only when no message is in flight and no write is in progress [3.9].
   5. A server does not time out while it hears a leader, nor a leader while a quorum answers.
   6. A server sends what SendsAfter says: Raft.tla only permits these messages.

   A timer that fires against 4 or 5 is a fault. README.md says what is left out, and
   model-checker/raft/liveness/README.md what follows for the kernel. *)
EXTENDS Raft

CONSTANTS
    Faults,               \* of {"crash", "partition", "loss", "duplicate", "timeout"}
    MaxFaults,            \* how many happen at most
    Faulty,               \* the servers that may crash, be isolated or time out early
    MaxChanges,           \* membership changes that operators ask for
    MaxSnapshots,         \* snapshots that hosts take
    Compacting,           \*   and the servers that take them
    TermLimit,            \* no election timer fires in this term: see TermsSufficeInv
    InOrder,              \* whether a link delivers in order, like TCP; else in any order
    SlowDisks,            \* the other servers complete a write as part of its step
    NeverRestarted        \* servers that a crash ends for good; every quorum can do without them

ASSUME Faults \subseteq {"crash", "partition", "loss", "duplicate", "timeout"}
ASSUME (Faulty \cup Compacting \cup SlowDisks \cup NeverRestarted) \subseteq Server
ASSUME ~LeaseReads /\ Requests \subseteq {"snapshot"}

(* Raft.tla keeps every message for ever, so it cannot tell whether one is in flight. Here
   `messages` holds only what the acting server receives and sends in its step. *)
VARIABLES
    network,              \* the messages in flight
    ahead,                \* <<m, n>>: m arrives before n, or is lost
    inbox,                \* the message of the current step, as a set; else {}
    todo,                 \* the rest of that step: a sequence of [kind, from, to, ...]
    isolated,             \* the servers that a partition cuts off from the others
    budget                \* what may still happen: [faults, changes, snapshots]

(* History: read by the properties, and so that each command is proposed once. *)
VARIABLES
    accepted,             \* the commands that a leader appended: [index, entry]
    orphans               \* the reads whose server crashed before it answered

liveVars == <<vars, network, ahead, inbox, todo, isolated, budget, accepted, orphans>>

(* The variables of Raft.tla but `messages`. *)
clusterVars == <<serverVars, logVars, candidateVars, leaderVars, contactVars, readVars,
                 durableVars, historyVars>>

InitSchedule ==
    /\ network = {} /\ ahead = {} /\ inbox = {} /\ todo = <<>> /\ isolated = {}
    /\ budget = [faults |-> MaxFaults, changes |-> MaxChanges, snapshots |-> MaxSnapshots]
    /\ accepted = {} /\ orphans = {}

-------------------------------------------------------------------------------
(* What a server must send (assumption 6). *)

RECURSIVE Listed(_)
Listed(set) ==
    IF set = {} THEN <<>>
    ELSE LET first == CHOOSE x \in set : TRUE IN <<first>> \o Listed(set \ {first})

ForEach(set, task(_)) == LET list == Listed(set) IN [i \in 1..Len(list) |-> task(list[i])]

When(condition, tasks) == IF condition THEN tasks ELSE <<>>

Task(kind, s, t) == [kind |-> kind, from |-> s, to |-> t]

Replication(s, t, prev) == [kind |-> "entries", from |-> s, to |-> t, prev |-> prev]

PeersOf(s) == MembersOf(ConfigurationOf(log[s])) \ {s}

Heartbeats(s, peers) == ForEach(peers, LAMBDA t : Task("heartbeat", s, t))

(* The leader of the term of s, if there has been one. The kernel keeps its name. *)
KnownLeaders(s) == {e.server : e \in {it \in leaders : it.term = currentTerm[s]}} \ {s}

Forwards(s, queries) ==
    ForEach(queries, LAMBDA q : [kind |-> "read", from |-> s, read |-> q,
                                 to |-> CHOOSE t \in KnownLeaders(s) : TRUE])

(* A leader goes back by one entry after a rejection. It sends again to a peer that answers a
   heartbeat and lags [3.5]. Kernel: handleAppendEntriesRejected, handleHeartbeatResponse. *)
Retries(s, m) ==
    LET match == matchIndex[s][m.from]
        last == LastIndex(log[s])
    IN  CASE m.kind = "append-entries-rejected" /\ m.prevLogIndex > match ->
               <<Replication(s, m.from, m.prevLogIndex - 1)>>
          [] m.kind = "heartbeat-response" /\ match < last -> <<Replication(s, m.from, last)>>
          [] OTHER -> <<>>

(* Of s after a step in which it received `received`, a set of at most one message. A leader
   sends new entries, the heartbeats of a new round of reads, retries and TimeoutNow. *)
SendsAfter(s, received) ==
    LET peers == PeersOf(s)'
        last == LastIndex(log[s])
        answers == {m \in received : m.term = currentTerm[s] /\ m.from \in peers}
        target == transferTo'[s]
    IN  When(role'[s] = "leader",
             When(LastIndex(log'[s]) > last, ForEach(peers, LAMBDA t : Replication(s, t, last)))
             \o When(RunningContext(s)' \notin {<<>>, RunningContext(s)}, Heartbeats(s, peers))
             \o When(answers # {}, Retries(s, CHOOSE m \in answers : TRUE))
             \o When(/\ \E m \in answers : m.from = target
                     /\ matchIndex'[s][target] = LastIndex(log'[s]),
                     <<Task("timeout-now", s, target)>>))

(* Entries that were compacted go as a snapshot [5.1]. *)
Replicate(s, t, prev) ==
    IF prev < BaseIndex(log[s]) THEN SendInstallSnapshot(s, t)
    ELSE \E commit \in CommitsToSend(s) : AppendEntries(s, t, prev, LastIndex(log[s]), commit)

Send(task) ==
    CASE task.kind = "entries" -> Replicate(task.from, task.to, task.prev)
      [] task.kind = "heartbeat" -> Heartbeat(task.from, task.to)
      [] task.kind = "pre-vote" -> SendPreVoteRequest(task.from, task.to)
      [] task.kind = "timeout-now" -> SendTimeoutNow(task.from, task.to)
      [] task.kind = "read" -> SendReadIndexRequest(task.from, task.to, task.read)

-------------------------------------------------------------------------------
(* A step of a server is its event, then its sends, then its write if the disk is fast. At the
   end its messages enter the network. Nothing else happens in between. *)

Receive ==
    \/ DropStaleMessage \/ RefuseRemoved
    \/ HandlePreVoteRequest \/ HandlePreVoteResponse
    \/ HandleRequestVoteRequest \/ HandleRequestVoteResponse
    \/ HandleAppendEntriesRequest \/ HandleAppendEntriesAccepted \/ HandleAppendEntriesRejected
    \/ HandleHeartbeatRequest \/ HandleHeartbeatResponse
    \/ HandleInstallSnapshotRequest \/ HandleTimeoutNowRequest
    \/ HandleReadIndexRequest \/ HandleReadIndexResponse

(* A message for which Raft.tla has no action is ignored. *)
Handle(m) ==
    IF ENABLED Receive THEN Receive /\ todo' = SendsAfter(m.to, {m})
    ELSE UNCHANGED vars /\ todo' = <<>>

FinishWrite(s) == Persisted(s) /\ todo' = SendsAfter(s, {})

FastWrites == {s \in Server \ SlowDisks : pending[s] # <<>>}

SameSide(s, t) == (s \in isolated) = (t \in isolated)

Deliverable(set) == {m \in set : IsUp(m.to) /\ SameSide(m.from, m.to)}

KeepsOrder(m, n) == InOrder /\ m.from = n.from /\ m.to = n.to

Arriving == network \ {p[2] : p \in ahead}

Remove(set) ==
    /\ network' = network \ set
    /\ ahead' = {p \in ahead : p[1] \notin set /\ p[2] \notin set}

IsIdle == todo = <<>> /\ messages = {} /\ FastWrites = {}

Continue ==
    /\ ~IsIdle
    /\ UNCHANGED <<isolated, budget, accepted, orphans>>
    /\ IF todo # <<>>
       THEN /\ UNCHANGED <<network, ahead, inbox>>
            /\ IF Head(todo).kind = "receive" THEN \E m \in inbox : Handle(m)
               ELSE Send(Head(todo)) /\ todo' = Tail(todo)
       ELSE IF FastWrites # {}
       THEN (\E s \in FastWrites : FinishWrite(s)) /\ UNCHANGED <<network, ahead, inbox>>
       ELSE /\ network' = network \cup Deliverable(messages \ inbox)
            /\ ahead' = ahead \cup {p \in network \X (network' \ network) : KeepsOrder(p[1], p[2])}
            /\ messages' = {} /\ inbox' = {}
            /\ UNCHANGED <<clusterVars, todo>>

Arrives(m) ==
    /\ messages' = {m} /\ inbox' = {m} /\ todo' = <<Task("receive", m.from, m.to)>>
    /\ UNCHANGED <<clusterVars, isolated, accepted, orphans>>

Deliver(s) ==
    /\ IsIdle
    /\ \E m \in Arriving : m.to = s /\ Arrives(m) /\ Remove({m})
    /\ UNCHANGED budget

CompleteWrite(s) ==
    /\ IsIdle
    /\ FinishWrite(s)
    /\ UNCHANGED <<network, ahead, inbox, isolated, budget, accepted, orphans>>

-------------------------------------------------------------------------------
(* Timers (assumptions 4 and 5). *)

IsQuiet == network = {} /\ IsIdle /\ \A s \in Server : pending[s] = <<>>

Reachable(s) == {t \in Server : IsUp(t) /\ SameSide(s, t)}

(* The servers that accept the heartbeats of l. *)
Accepting(l) == {t \in Reachable(l) : currentTerm[t] <= currentTerm[l]}

(* The heartbeats of a leader keep the election timer of s from firing; or s is that leader, and
   the answers of a quorum keep it in office. No timer knows that another server has a higher
   term: only a message can tell the leader. *)
IsInContact(s) ==
    \E l \in Server :
      /\ role[l] = "leader" /\ s \in Accepting(l)
      /\ IF l = s THEN IsQuorum(ConfigurationOf(log[s]), Accepting(s)) ELSE s \in PeersOf(l)

(* Without PreVote, each lost election takes a term. So that terms stay finite, a candidate does
   not try again before a follower. This is a bound: with PreVote there is none. *)
HasItsTurn(s) ==
    \/ PreVoteEnabled \/ role[s] # "candidate"
    \/ \A t \in Reachable(s) : role[t] = "follower" => ~MayCampaign(t)

ElectionTimeout(s) ==
    /\ currentTerm[s] < TermLimit
    /\ Timeout(s) \/ PreVoteTimeout(s) \/ CheckQuorum(s) \/ GiveUpReads(s)
    /\ todo' = When(role'[s] = "pre-candidate",
                    ForEach(VotersOf(ConfigurationOf(log[s])) \ {s},
                            LAMBDA t : Task("pre-vote", s, t)))

(* The minimum election timeout passes before the election timeout. *)
ElectionTimer(s) ==
    /\ IsQuiet
    /\ IF transferTo[s] # Nil THEN GiveUpTransfer(s) /\ UNCHANGED todo
       ELSE /\ ~IsInContact(s)
            /\ IF leaderContact[s] THEN MinimumElectionTimeout(s) /\ UNCHANGED todo
               ELSE HasItsTurn(s) /\ ElectionTimeout(s)
    /\ UNCHANGED <<network, ahead, inbox, isolated, budget, accepted, orphans>>

(* Kernel: onHeartbeatTimeout, forwardReadsAgain. *)
HeartbeatTimer(s) ==
    /\ IsQuiet
    /\ todo' = IF role[s] = "leader" THEN Heartbeats(s, PeersOf(s))
               ELSE Forwards(s, reading[s].forwarded)
    /\ todo' # <<>>
    /\ UNCHANGED <<vars, network, ahead, inbox, isolated, budget, accepted, orphans>>

-------------------------------------------------------------------------------
(* Requests. They come at any time, and need not come at all. *)

Spend(what) == budget[what] > 0 /\ budget' = [budget EXCEPT ![what] = @ - 1]

Propose(s, v) ==
    /\ \A a \in accepted : a.entry.command # v
    /\ ClientRequest(s, v)
    /\ LET index == LastIndex(log'[s])
       IN  accepted' = accepted \cup {[index |-> index, entry |-> EntryAt(log'[s], index)]}

Request(s) ==
    /\ IsIdle
    /\ \/ /\ \/ \E v \in Value : Propose(s, v) /\ UNCHANGED budget
             \/ \E q \in Query : Read(s, q) /\ UNCHANGED <<budget, accepted>>
             \/ \E to \in Targets : /\ Spend("changes") /\ UNCHANGED accepted
                                    /\ ProposeConfiguration(s, to.voters, to.learners)
             \/ /\ s \in Compacting /\ Spend("snapshots") /\ UNCHANGED accepted
                /\ SnapshotTaken(s, commitIndex[s])
          /\ todo' = SendsAfter(s, {})
       \/ \E q \in Query : /\ KnownLeaders(s) # {} /\ ReadAtFollower(s, q)
                           /\ todo' = Forwards(s, {q}) /\ UNCHANGED <<budget, accepted>>
    /\ UNCHANGED <<network, ahead, inbox, isolated, orphans>>

-------------------------------------------------------------------------------
(* Faults and their repair (assumption 1). A crash or a partition loses the messages from
   and to its server. *)

Disconnect(s) == Remove({m \in network : s \in {m.from, m.to}})

IsFault(kind) == kind \in Faults /\ IsIdle /\ Spend("faults")

CrashServer(s) ==
    /\ IsFault("crash")
    /\ Crash(s)
    /\ Disconnect(s)
    /\ orphans' = orphans \cup OwnReads(s, reading[s])
    /\ UNCHANGED <<inbox, todo, isolated, accepted>>

Isolate(s) ==
    /\ IsFault("partition") /\ isolated = {}
    /\ isolated' = {s}
    /\ Disconnect(s)
    /\ UNCHANGED <<vars, inbox, todo, accepted, orphans>>

Lose ==
    /\ IsFault("loss")
    /\ \E m \in network : Remove({m})
    /\ UNCHANGED <<vars, inbox, todo, isolated, accepted, orphans>>

Duplicate ==
    /\ IsFault("duplicate")
    /\ \E m \in Arriving : Arrives(m)
    /\ UNCHANGED <<network, ahead>>

TimeOutEarly(s) ==
    /\ IsFault("timeout")
    /\ ElectionTimeout(s)
    /\ UNCHANGED <<network, ahead, inbox, isolated, accepted, orphans>>

Repair ==
    /\ IsIdle
    /\ \/ \E s \in Server \ NeverRestarted : Restart(s) /\ UNCHANGED isolated
       \/ isolated # {} /\ isolated' = {} /\ UNCHANGED vars
    /\ UNCHANGED <<network, ahead, inbox, todo, budget, accepted, orphans>>

-------------------------------------------------------------------------------
LiveNext ==
    \/ Continue
    \/ \E s \in Server : Deliver(s)
    \/ \E s \in Server : CompleteWrite(s)
    \/ \E s \in Server : ElectionTimer(s)
    \/ \E s \in Server : HeartbeatTimer(s)
    \/ \E s \in Server : Request(s)
    \/ \E s \in Faulty : CrashServer(s)
    \/ \E s \in Faulty : Isolate(s)
    \/ \E s \in Faulty : TimeOutEarly(s)
    \/ Lose
    \/ Duplicate
    \/ Repair

(* Each fair action is a disjunct of LiveNext, so the specification is machine-closed. Timers and
   repairs need strong fairness, because every heartbeat disables them for a while. *)
Fairness ==
    /\ WF_liveVars(Continue)
    /\ \A s \in Server : WF_liveVars(Deliver(s))
    /\ \A s \in SlowDisks : WF_liveVars(CompleteWrite(s))
    /\ \A s \in Server : SF_liveVars(ElectionTimer(s))
    /\ \A s \in Server : SF_liveVars(HeartbeatTimer(s))
    /\ SF_liveVars(Repair)

LiveSpec == Init /\ InitSchedule /\ [][LiveNext]_liveVars /\ Fairness

-------------------------------------------------------------------------------
(* The five properties. *)

IsGone(s) == s \in NeverRestarted /\ ~IsUp(s)

(* Those that the committed configuration names, but for the servers that are gone for good. *)
Members == {s \in MembersOf(CommittedConfiguration(Len(committed))) : ~IsGone(s)}

IsFollowed(l) ==
    /\ role[l] = "leader"
    /\ \A s \in Members \ {l} : role[s] = "follower" /\ currentTerm[s] = currentTerm[l]

(* From some time on, one server leads, and every member follows in its term. *)
LeaderElectedProp == \E l \in Server : <>[]IsFollowed(l)

IsCommitted(a) == a.index <= Len(committed) /\ committed[a.index].entry = a.entry

IsApplied(a) == IsCommitted(a) /\ \A s \in Members : commitIndex[s] >= a.index

(* Another entry is committed in its place, or one of a later term before its place. *)
IsSuperseded(a) ==
    IF a.index <= Len(committed) THEN committed[a.index].entry # a.entry
    ELSE \E i \in DOMAIN committed : committed[i].entry.term > a.entry.term

AcceptedAs(v) == {a \in accepted : a.entry.command = v}

CommandDecidedProp ==
    \A v \in Value :
      (AcceptedAs(v) # {}) ~> (\E a \in AcceptedAs(v) : IsApplied(a) \/ IsSuperseded(a))

ReadsThatAre(outcome) == {r.read : r \in {it \in reads : it.outcome = outcome}}

(* A read is answered, unless its server crashes, or rejects it for a reason: see below. *)
ReadAnsweredProp ==
    \A q \in Query :
      (q \in ReadsThatAre("pending"))
        ~> (q \in ReadsThatAre("answered") \cup ReadsThatAre("rejected") \cup orphans)

(* Only a server that changes its term or role rejects a read, or one that may not campaign and
   times out. So under the lasting leader of LeaderElectedProp, a member's read is answered. *)
RejectsForAReasonProp ==
    [][\A s \in Server : OwnReads(s, reading[s]) \cap ReadsThatAre("rejected")' # {} =>
         currentTerm'[s] > currentTerm[s] \/ role'[s] # role[s] \/ GiveUpReads(s)]_liveVars

LeadsHighestTerm(l, servers) ==
    role[l] = "leader" /\ \A t \in servers : currentTerm[t] <= currentTerm[l]

(* It has stored the whole log of the leader, and knows that all of it is committed. *)
IsCaughtUp(s) ==
    \E l \in Server :
      /\ LeadsHighestTerm(l, Members)
      /\ LastIndex(durable[s].log) = LastIndex(log[l])
      /\ LastTerm(durable[s].log) = LastTerm(log[l])
      /\ commitIndex[s] = LastIndex(log[l])

Lagging == {s \in Members : ~IsCaughtUp(s)}

FollowerCatchesUpProp == (Lagging # {}) ~> (Lagging = {})

(* The members whose latest configuration is joint, or the latest they know to be committed. *)
InJoint ==
    {s \in Members : \/ IsJoint(ConfigurationOf(log[s]))
                     \/ IsJoint(ConfigurationAt(log[s], commitIndex[s]))}

JointLeftProp == (InJoint # {}) ~> (InJoint = {})

-------------------------------------------------------------------------------
(* Checks of this module. *)

(* The guard on terms never disables an action, so it excuses and causes nothing. *)
TermsSufficeInv == \A s \in Server : currentTerm[s] < TermLimit

(* A step is one of Raft.tla, or only moves or drops messages that were sent. *)
StepsAreRaftProp ==
    [][\/ UNCHANGED clusterVars /\ (network' \cup messages') \subseteq (network \cup messages)
       \/ network' \subseteq network /\ Next]_liveVars
===============================================================================

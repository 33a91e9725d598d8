----------------------------- MODULE RaftScripts -----------------------------
(* Long runs of Raft.tla, as sequences of events. RaftDetours.tla follows one from Init, and
   searches from every state on the way. A script only selects among the steps of Next. *)
EXTENDS MCRaft

Outbox(s) == UNION {pending[s][i].messages : i \in DOMAIN pending[s]}

Acknowledges(s, leader, index) ==
    LET m == [kind |-> "append-entries-accepted", from |-> s, to |-> leader,
              term |-> currentTerm[leader], matchIndex |-> index]
    IN  m \notin messages \cup Outbox(s) /\ m \in (messages \cup Outbox(s))'

Replies(s, kind) ==
    \E m \in (messages \cup Outbox(s))' \ (messages \cup Outbox(s)) : m.from = s /\ m.kind = kind

(* Whether a step of Next is the event e: <<kind, server, arguments...>>. *)
IsEvent(e) ==
    LET s == e[2] IN
    CASE e[1] = "campaign" -> Timeout(s)
      [] e[1] = "pre-campaign" -> PreVoteTimeout(s)
      [] e[1] = "ask" -> SendPreVoteRequest(s, e[3])
      [] e[1] = "reply" -> Replies(s, e[3])
      [] e[1] = "count pre-vote" -> role[s] = "pre-candidate" /\ role'[s] = "candidate"
      [] e[1] = "lose contact" -> MinimumElectionTimeout(s)
      [] e[1] = "vote" -> /\ votedFor'[s] = e[3] /\ currentTerm'[s] = currentTerm[e[3]]
                          /\ (votedFor[s] # e[3] \/ currentTerm[s] # currentTerm[e[3]])
                          /\ HandleRequestVoteRequest
      [] e[1] = "learn term" -> /\ currentTerm[s] < e[3] /\ currentTerm'[s] = e[3]
                                /\ HandleRequestVoteRequest
      [] e[1] = "count" -> /\ votesGranted'[s] # votesGranted[s] /\ role'[s] # "follower"
                           /\ HandleRequestVoteResponse
      [] e[1] = "command" -> ClientRequest(s, CHOOSE v \in Value : TRUE)
      [] e[1] = "batch" -> \E vs \in Batches : ClientBatch(s, vs)
      [] e[1] = "read" -> LET q == CHOOSE it \in Query : IsNew(it)
                          IN  Read(s, q) \/ ReadAtFollower(s, q)
      [] e[1] = "heartbeat" -> Heartbeat(s, e[3])
      [] e[1] = "confirm" -> /\ reading'[s] # reading[s] /\ role'[s] = "leader"
                             /\ HandleHeartbeatResponse
      [] e[1] = "transfer" -> TransferLeadership(s, e[3])
      [] e[1] = "change" -> ProposeConfiguration(s, e[3], {})
      [] e[1] = "send" -> AppendEntries(s, e[3], e[4], e[5], commitIndex[s])
      [] e[1] = "accept" -> Acknowledges(s, e[3], e[4])
      [] e[1] = "match" -> matchIndex'[s][e[3]] > matchIndex[s][e[3]]
      [] e[1] = "commit" -> commitIndex'[s] = LastIndex(log[s]) /\ commitIndex'[s] > commitIndex[s]
      [] e[1] = "snapshot" -> SnapshotTaken(s, e[3])
      [] e[1] = "send snapshot" -> SendInstallSnapshot(s, e[3])
      [] e[1] = "write" -> Persisted(s)
      [] e[1] = "crash" -> Crash(s)
      [] e[1] = "restart" -> Restart(s)

Does(s, kind) == << <<kind, s>> >>

DoesWith(s, kind, argument) == << <<kind, s, argument>> >>

GetsVote(s, voter) == DoesWith(voter, "vote", s) \o Does(s, "count")

Campaigns(s, voter) == Does(s, "campaign") \o GetsVote(s, voter)

(* The follower t takes the entries after prev up to last. Its answer is still in flight. *)
Delivers(s, t, prev, last) == << <<"send", s, t, prev, last>>, <<"accept", t, s, last>> >>

Replicates(s, t, prev, last) == Delivers(s, t, prev, last) \o DoesWith(s, "match", t)

Installs(s, t, index) == DoesWith(s, "send snapshot", t) \o << <<"accept", t, s, index>> >>

GetsPreVote(s, voter) ==
    Does(s, "pre-campaign") \o DoesWith(s, "ask", voter)
    \o DoesWith(voter, "reply", "pre-vote-response") \o Does(s, "count pre-vote")

(* A leader takes a read, and t acknowledges its round. *)
ReadsWith(s, t) ==
    Does(s, "read") \o DoesWith(s, "heartbeat", t)
    \o DoesWith(t, "reply", "heartbeat-response") \o Does(s, "confirm")

S1 == FirstLeader
S2 == CHOOSE s \in Server \ {S1} : TRUE
S3 == CHOOSE s \in Server \ {S1, S2} : TRUE
S4 == CHOOSE s \in Server \ {S1, S2, S3} : TRUE
S5 == CHOOSE s \in Server \ {S1, S2, S3, S4} : TRUE

-------------------------------------------------------------------------------
(* Figure 8 of the Raft paper, with three servers. In term 3 a quorum has the command of term 1.
   The leader of term 4 still overwrites it. Term 1 has two candidates. *)
Figure8Script ==
    Campaigns(S1, S2) \o Does(S1, "command")
    \o Does(S3, "campaign") \o Campaigns(S3, S2)
    \o DoesWith(S1, "learn term", 2) \o Campaigns(S1, S2) \o Replicates(S1, S2, 0, 2)
    \o DoesWith(S3, "learn term", 3) \o Campaigns(S3, S2) \o Replicates(S3, S2, 0, 2)

(* Three terms commit. S2 inherits one command and overwrites another. Then S1 leads again, while
   the messages of its first term are still in flight. *)
FailoverScript ==
    Campaigns(S1, S2) \o Replicates(S1, S3, 0, 1)
    \o Does(S1, "command") \o Delivers(S1, S2, 0, 2) \o Does(S1, "command")
    \o Campaigns(S2, S3) \o Replicates(S2, S3, 1, 3) \o Delivers(S2, S1, 2, 3)
    \o Campaigns(S1, S3) \o Replicates(S1, S3, 3, 4)

(* S2 learns of term 2 from a candidate that it refuses. Its later vote in that term changes nothing
   but the vote, and must survive a crash: S4 asks for it, too. *)
LateVoteScript ==
    Campaigns(S1, S2) \o GetsVote(S1, S3) \o Delivers(S1, S2, 0, 1) \o Delivers(S1, S4, 0, 1)
    \o Does(S1, "crash") \o Does(S1, "restart")
    \o Does(S3, "campaign") \o DoesWith(S2, "learn term", 2) \o Does(S4, "campaign")
    \o Campaigns(S1, S2) \o Does(S2, "crash") \o Does(S2, "restart")

(* Two of five servers store a command, and S1 loses it again. S1 then leads with another entry at
   that index, while the old acknowledgement is still in flight. *)
MinorityScript ==
    Campaigns(S1, S2) \o GetsVote(S1, S3) \o Does(S1, "command") \o Delivers(S1, S2, 0, 2)
    \o Campaigns(S3, S4) \o GetsVote(S3, S5) \o Delivers(S3, S1, 0, 1)
    \o Campaigns(S1, S4) \o GetsVote(S1, S5) \o Replicates(S1, S4, 0, 2)

(* The voters change from {S1, S2, S3} to {S2, S3, S4}. S2 is elected in the joint configuration
   and completes the change. Then the new server leads. *)
MembershipScript ==
    Campaigns(S1, S2) \o Replicates(S1, S2, 0, 1)
    \o DoesWith(S1, "change", {S2, S3, S4}) \o Replicates(S1, S2, 1, 2)
    \o Campaigns(S2, S4) \o GetsVote(S2, S1)
    \o Replicates(S2, S4, 0, 3) \o Replicates(S2, S3, 0, 3) \o Replicates(S2, S4, 3, 4)
    \o Campaigns(S4, S3)

(* S1 has a slow disk. It commits what only its followers have stored, and votes and takes entries
   in term 2 while writes of term 1 are queued. A crash loses the last write. *)
SlowDiskScript ==
    Does(S1, "campaign") \o Does(S1, "write") \o GetsVote(S1, S2) \o Does(S1, "command")
    \o Replicates(S1, S2, 0, 2) \o Replicates(S1, S3, 0, 1) \o Does(S1, "write")
    \o Campaigns(S2, S3) \o DoesWith(S1, "vote", S2) \o Delivers(S2, S1, 2, 3)
    \o Does(S1, "write") \o Does(S1, "write") \o Does(S1, "crash") \o Does(S1, "restart")

FirstDisk == {S1}

(* A snapshot of term 2 replaces the conflicting log of S1, which then leads term 3. *)
CompactionScript ==
    Campaigns(S1, S2) \o Does(S1, "command")
    \o Campaigns(S2, S3) \o Does(S2, "command") \o Replicates(S2, S3, 0, 2)
    \o DoesWith(S2, "snapshot", 1) \o Installs(S2, S1, 1) \o Delivers(S2, S1, 1, 2)
    \o Campaigns(S1, S3) \o Replicates(S1, S3, 2, 3)

(* S1 adds two servers. Its snapshots bring S2 the founding configuration, and S3 the joint one,
   with which S3 restarts. S2 compacts the final one, is elected by it, and sends it to S3. *)
JoinScript ==
    Does(S1, "campaign") \o DoesWith(S1, "change", Server)
    \o DoesWith(S1, "snapshot", 1) \o Installs(S1, S2, 1) \o Replicates(S1, S2, 1, 2)
    \o DoesWith(S1, "snapshot", 2) \o Installs(S1, S3, 2)
    \o Does(S3, "crash") \o Does(S3, "restart")
    \o Replicates(S1, S2, 2, 3) \o << <<"send", S1, S2, 3, 3>>, <<"commit", S2>> >>
    \o DoesWith(S2, "snapshot", 3) \o Campaigns(S2, S3) \o Installs(S2, S3, 3)

(* For Targets. *)
AllServers == {[voters |-> Server, learners |-> {}]}

FirstAndFourth == {[voters |-> {S1, S4}, learners |-> {}]}

(* S1 has a slow disk, sends its learner S4 a snapshot, and gets a lease. While S2 is down, S3 is a
   pre-candidate, a read waits at S4 and a batch waits for the disk, S1 starts to replace S2 and S3
   by S4, and to hand over. S2 then commits in term 2, and only S4 acknowledges a read of S1. *)
AllFeaturesScript ==
    GetsPreVote(S1, S2) \o Does(S1, "write") \o GetsVote(S1, S2) \o Does(S1, "write")
    \o Replicates(S1, S2, 0, 1) \o DoesWith(S1, "snapshot", 1) \o Does(S1, "write")
    \o Installs(S1, S4, 1) \o ReadsWith(S1, S2)
    \o Does(S2, "crash") \o Does(S3, "pre-campaign") \o Does(S4, "read") \o Does(S1, "batch")
    \o DoesWith(S1, "change", {S1, S4}) \o DoesWith(S1, "transfer", S4)
    \o Does(S2, "restart") \o Does(S2, "lose contact")
    \o GetsPreVote(S2, S3) \o GetsVote(S2, S3) \o Replicates(S2, S3, 0, 2)
    \o ReadsWith(S1, S4)
===============================================================================

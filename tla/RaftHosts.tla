------------------------------- MODULE RaftHosts -------------------------------
(* Servers with a memory, a queue of writes and crashes refine RaftCore, which sees only the disks.

   A log is a place in the tree of all entries: the first `last` entries of leaderLog[lastTerm].
   So a server's state is a few numbers, its view, and a snapshot changes nothing in it.
   queue[s] holds the views of s from the one on its disk, at done[s], to the one in its memory,
   at now[s]. What a step promises joins the sets of the core when its write ends.

   `quorate tla prove RaftHosts.tla` proves HostInv, HostLemmas and HostSteps. It assumes what is
   proved of RaftCore, and checks that RaftCore allows every step. *)
EXTENDS RaftCore

VARIABLES queue, done, now, role
hostVars == <<queue, done, now, role>>

(* promise: what the messages behind this write say.
     "ask"    the server asks for votes
     "grant"  it votes for `vote`, whose log ends in (upTo, upToTerm)
     "take"   it has the log of the leader of `term` up to upTo *)
View == [term : Term, hasVoted : BOOLEAN, vote : Server, last : Index, lastTerm : Term,
         commit : Index, promise : {"none", "ask", "grant", "take"}, upTo : Index, upToTerm : Term]
Role == {"follower", "candidate", "leader"}

HostTypeOK ==
    /\ queue \in [Server -> [Nat -> View]]
    /\ done \in [Server -> Nat]
    /\ now \in [Server -> Nat]
    /\ role \in [Server -> Role]

Memory(s) == queue[s][now[s]]
Disk(s) == queue[s][done[s]]
Oldest(s) == queue[s][done[s] + 1]
Pending(s, k) == done[s] <= k /\ k <= now[s]

-------------------------------------------------------------------------------
(* What a server may do. Tests map runs of the kernel to these definitions, and check that it
   does nothing else. Always a is the view before a step and b the view after it, and
   `was` and `is` are the roles. *)

(* The log of v is that of the leader of t, up to i. *)
Holds(v, t, i) ==
    /\ 1 <= i /\ i <= v.last /\ i <= Len(leaderLog[v.lastTerm]) /\ i <= Len(leaderLog[t])
    /\ leaderLog[v.lastTerm][i].term = leaderLog[t][i].term

(* A leader of t, or an earlier one, committed up to i. *)
IsCommitted(t, i) ==
    \/ i <= 1
    \/ \E u \in Term : \E n \in Index : \E d \in Config :
         <<u, n, d>> \in commits /\ u <= t /\ i <= n

SameLog(a, b) == b.last = a.last /\ b.lastTerm = a.lastTerm

(* What may lie between two neighbours in a queue. A server votes once in a term, and only for an
   up-to-date log. It changes its log only to that of its term's leader, and never cuts a log that
   has the entry already. *)
Move(s, a, b) ==
    /\ b.term >= a.term
    /\ b.term = a.term /\ a.hasVoted => b.hasVoted /\ b.vote = a.vote
    /\ b.promise # "take" => SameLog(a, b)
    /\ b.promise = "ask" => b.term > a.term /\ b.hasVoted /\ b.vote = s
    /\ b.promise = "grant" =>
         /\ b.hasVoted /\ <<b.vote, b.term, b.upTo, b.upToTerm>> \in requests
         /\ b.upToTerm > a.lastTerm \/ (b.upToTerm = a.lastTerm /\ b.upTo >= a.last)
    /\ b.promise = "take" =>
         /\ HasLeader(b.term) /\ 1 <= b.upTo /\ b.upTo <= Len(leaderLog[b.term])
         /\ IF Holds(a, b.term, b.upTo) THEN SameLog(a, b)
            ELSE b.last = b.upTo /\ b.lastTerm = leaderLog[b.term][b.upTo].term

(* A step that does not end as a leader. The commit index rises only to an entry that a leader
   committed, and that the server has. It may fall, as it does at a restart. *)
MayStep(s, a, was, b, is) ==
    /\ Move(s, a, b)
    /\ 1 <= b.commit
    /\ \/ b.commit <= a.commit
       \/ HasLeader(b.term) /\ IsCommitted(b.term, b.commit) /\ Holds(b, b.term, b.commit)
    /\ is # "leader"
    /\ is = "candidate" =>
         b.promise = "ask" \/ (was = "candidate" /\ b.term = a.term /\ SameLog(a, b))

ConfigIn(v) == leaderLog[v.lastTerm][v.last].config

(* Only votes on disk count, also the candidate's own. *)
MayElect(s, a, was, Q) ==
    /\ was = "candidate" /\ Place(a.lastTerm, a.last)
    /\ Q \in Quorums[ConfigIn(a)]
    /\ \A p \in Q : <<p, a.term, s>> \in votes

(* The leader has committed an entry of its term, and no change follows that entry. *)
MayChange(a, was, c) ==
    /\ was = "leader" /\ Place(a.lastTerm, a.last)
    /\ <<ConfigIn(a), c>> \in Near /\ c # ConfigIn(a)
    /\ Place(a.term, a.commit)
    /\ \A j \in a.commit..Len(leaderLog[a.term]) : leaderLog[a.term][j].config = ConfigIn(a)

(* The entry is of the leader's term. Only entries on disk count, also the leader's own. *)
MayCommit(a, was, n, Q) ==
    /\ was = "leader" /\ Place(a.lastTerm, a.last)
    /\ Place(a.term, n) /\ a.commit < n
    /\ Q \in Quorums[ConfigIn(a)]
    /\ \A p \in Q : <<p, a.term, n>> \in stored

(* A leader's view after it appends an entry, and after it commits up to n. *)
Appended(a) ==
    [a EXCEPT !.last = a.last + 1, !.lastTerm = a.term, !.promise = "take", !.upTo = a.last + 1]
Committed(a, n) == [a EXCEPT !.commit = n, !.promise = "none"]

-------------------------------------------------------------------------------
(* Actions. Each is an action of the core, or leaves its variables unchanged. *)

HostInit ==
    /\ Init
    /\ \E any \in Server :
         queue = [s \in Server |-> [k \in Nat |->
                   [term |-> 0, hasVoted |-> FALSE, vote |-> any, last |-> 1, lastTerm |-> 0,
                    commit |-> 1, promise |-> "none", upTo |-> 0, upToTerm |-> 0]]]
    /\ done = [s \in Server |-> 0]
    /\ now = [s \in Server |-> 0]
    /\ role = [s \in Server |-> "follower"]

(* The memory of s becomes b, and a write of b joins the queue. *)
Push(s, b, is) ==
    /\ queue' = [queue EXCEPT ![s][now[s] + 1] = b]
    /\ now' = [now EXCEPT ![s] = @ + 1]
    /\ role' = [role EXCEPT ![s] = is]
    /\ UNCHANGED done

Step(s, b, is) == MayStep(s, Memory(s), role[s], b, is) /\ Push(s, b, is) /\ UNCHANGED vars

(* A leader acts at once, before its disk knows. *)
Elect(s, Q, v) ==
    /\ MayElect(s, Memory(s), role[s], Q)
    /\ BecomeLeader(s, Q, v)
    /\ Push(s, Appended(Memory(s)), "leader")
Submit(s, v) ==
    /\ role[s] = "leader"
    /\ ClientRequest(Memory(s).term, v)
    /\ Push(s, Appended(Memory(s)), "leader")
Change(s, v, c) ==
    /\ MayChange(Memory(s), role[s], c)
    /\ \E n \in Index : ProposeConfiguration(Memory(s).term, v, c, n)
    /\ Push(s, Appended(Memory(s)), "leader")
Commit(s, n, Q) ==
    /\ MayCommit(Memory(s), role[s], n, Q) /\ AdvanceCommitIndex(s, Memory(s).term, n, Q)
    /\ Push(s, Committed(Memory(s), n), "leader")

(* The oldest write ends. Only now does the core take the step that the server promised. *)
Ends(s, promise) == done[s] < now[s] /\ Oldest(s).promise = promise
Pop(s) == done' = [done EXCEPT ![s] = @ + 1] /\ UNCHANGED <<queue, now, role>>
EndNothing(s) == Ends(s, "none") /\ Oldest(s).term = Disk(s).term /\ UNCHANGED vars /\ Pop(s)
EndTerm(s) ==
    Ends(s, "none") /\ Oldest(s).term # Disk(s).term /\ UpdateTerm(s, Oldest(s).term) /\ Pop(s)
EndAsk(s) == Ends(s, "ask") /\ Timeout(s, Oldest(s).term) /\ Pop(s)
EndGrant(s) ==
    /\ Ends(s, "grant")
    /\ GrantVote(s, Oldest(s).vote, Oldest(s).term, Oldest(s).upTo, Oldest(s).upToTerm)
    /\ Pop(s)
EndTake(s) ==
    Ends(s, "take") /\ AppendEntries(s, Oldest(s).term, 0, Oldest(s).upTo, Oldest(s).upTo) /\ Pop(s)

(* The writes that have not ended are lost, and the memory is read from the disk. *)
Crash(s) ==
    /\ now' = [now EXCEPT ![s] = done[s]]
    /\ role' = [role EXCEPT ![s] = "follower"]
    /\ UNCHANGED <<queue, done, vars>>

HostNext ==
    \/ \E s \in Server, b \in View, is \in Role : Step(s, b, is)
    \/ \E s \in Server, Q \in Quorum, v \in Value : Elect(s, Q, v)
    \/ \E s \in Server, v \in Value : Submit(s, v)
    \/ \E s \in Server, v \in Value, c \in Config : Change(s, v, c)
    \/ \E s \in Server, n \in Index, Q \in Quorum : Commit(s, n, Q)
    \/ \E s \in Server : EndNothing(s)
    \/ \E s \in Server : EndTerm(s)
    \/ \E s \in Server : EndAsk(s)
    \/ \E s \in Server : EndGrant(s)
    \/ \E s \in Server : EndTake(s)
    \/ \E s \in Server : Crash(s)

-------------------------------------------------------------------------------
(* The invariant. *)

QueuesAreOrdered == \A s \in Server : done[s] <= now[s]

(* Every log begins with the founding entry. *)
FoundingStays ==
    /\ Len(leaderLog[0]) = 1 /\ leaderLog[0][1].term = 0
    /\ \A t \in Term : 1 <= Len(leaderLog[t]) => leaderLog[t][1] = Founding

(* The refinement mapping: the core's term and log are those of the oldest view. *)
TheCoreSeesTheDisk ==
    \A s \in Server :
      /\ currentTerm[s] = Disk(s).term
      /\ Len(log[s]) = Disk(s).last
      /\ Has(log[s], Disk(s).lastTerm, Disk(s).last)

(* So a server that restarts does not vote again in its term. *)
VotesAreOnDisk ==
    \A s, c \in Server : <<s, Disk(s).term, c>> \in votes => Disk(s).hasVoted /\ Disk(s).vote = c

(* The guard of a step still holds when its write ends, because the core's sets only grow. *)
WritesAreMoves ==
    \A s \in Server : \A j, k \in Nat :
      done[s] <= j /\ k = j + 1 /\ k <= now[s] => Move(s, queue[s][j], queue[s][k])

TermsGrowAlongQueues ==
    \A s \in Server : \A j, k \in Nat :
      done[s] <= j /\ j <= k /\ k <= now[s] => queue[s][j].term <= queue[s][k].term

(* Each view names an entry that exists, and has what it calls committed. *)
ViewsArePlaces ==
    \A s \in Server : \A k \in Nat : Pending(s, k) =>
      LET v == queue[s][k] IN
        Place(v.lastTerm, v.last) /\ v.lastTerm <= v.term /\ 1 <= v.commit /\ v.commit <= v.last

CommitIndexesAreCommitted ==
    \A s \in Server : \A k \in Nat : Pending(s, k) =>
      IsCommitted(queue[s][k].term, queue[s][k].commit)

(* The entry at a view's commit index is the one that was committed there. *)
CommittedEntriesAreInViews ==
    \A s \in Server : \A k \in Nat : Pending(s, k) /\ 1 < queue[s][k].commit =>
      LET v == queue[s][k] IN
        v.commit <= Len(committed) /\ Has(leaderLog[v.lastTerm], committed[v.commit].term, v.commit)

(* Within a term, no later view drops what was acknowledged, or what will be. *)
AcknowledgedStays ==
    \A s \in Server : \A k \in Nat : \A i \in Index :
      Pending(s, k) /\ <<s, queue[s][k].term, i>> \in stored =>
        Holds(queue[s][k], queue[s][k].term, i)

TakenStays ==
    \A s \in Server : \A j, k \in Nat :
      /\ done[s] < j /\ j <= k /\ k <= now[s]
      /\ queue[s][j].promise = "take" /\ queue[s][j].term = queue[s][k].term
      => Holds(queue[s][k], queue[s][k].term, queue[s][j].upTo)

(* The entry of term t at index i is in the log of v. *)
HasEntry(v, t, i) == i <= v.last /\ Has(leaderLog[v.lastTerm], t, i)

(* Across terms, only a later leader without an entry makes a later view drop it. *)
ViewsKeepEntriesUnlessALeaderLacksThem ==
    \A s \in Server : \A j, k \in Nat : \A t \in Term : \A i \in Index :
      done[s] <= j /\ j <= k /\ k <= now[s] /\ HasEntry(queue[s][j], t, i) =>
        HasEntry(queue[s][k], t, i) \/ SomeLeaderLacks(t, i, queue[s][k].term)

(* So a leader may count itself when it hears that a write is done. *)
OwnTermOnDiskIsStored ==
    \A s \in Server : 1 <= Disk(s).term /\ Disk(s).lastTerm = Disk(s).term =>
      <<s, Disk(s).term, Disk(s).last>> \in stored

(* So a new campaign is in a term that the server has not led. *)
LeadersHaveTheirTermOnDisk ==
    \A s \in Server : \A t \in Term : <<t, s>> \in leaders => t <= currentTerm[s]

(* A candidate leads with the log that it asked with. Its request is queued, or has left. *)
CandidatesKeepTheirLog ==
    \A s \in Server : \A k \in Nat :
      role[s] = "candidate" /\ Pending(s, k) /\ queue[s][k].term = Memory(s).term =>
        SameLog(queue[s][k], Memory(s))

CandidatesWillAsk ==
    \A s \in Server : \A j, k \in Nat :
      /\ role[s] = "candidate" /\ done[s] <= j /\ k = j + 1 /\ k <= now[s]
      /\ queue[s][j].term < Memory(s).term /\ queue[s][k].term = Memory(s).term
      => queue[s][k].promise = "ask"

CandidatesHaveAsked ==
    \A s \in Server : role[s] = "candidate" =>
      /\ <<Memory(s).term, s>> \notin leaders
      /\ currentTerm[s] = Memory(s).term =>
           /\ <<s, Memory(s).term, Memory(s).last, Memory(s).lastTerm>> \in requests
           /\ <<s, Memory(s).term, s>> \in votes

(* A leader's memory is the whole log of its term. *)
LeadersAreAtTheirEnd ==
    \A s \in Server : role[s] = "leader" =>
      /\ <<Memory(s).term, s>> \in leaders
      /\ Memory(s).lastTerm = Memory(s).term /\ Memory(s).last = Len(leaderLog[Memory(s).term])

(* An acknowledgement covers all entries before it. *)
StoredHasNoGaps ==
    \A s \in Server : \A t \in Term : \A i, j \in Index :
      <<s, t, i>> \in stored /\ 1 <= j /\ j <= i => <<s, t, j>> \in stored

(* So the messages that waited for a write are true when they leave. *)
IsKept(s, v) ==
    /\ v.promise = "ask" => <<s, v.term, v.last, v.lastTerm>> \in requests
    /\ v.promise = "grant" => <<s, v.term, v.vote>> \in votes
    /\ v.promise = "take" => <<s, v.term, v.upTo>> \in stored
EndedWritesKeepTheirPromise ==
    \A s \in Server : \A k \in Nat : k <= done[s] => IsKept(s, queue[s][k])

HostInv ==
    /\ HostTypeOK
    /\ EndedWritesKeepTheirPromise
    /\ StoredHasNoGaps
    /\ QueuesAreOrdered
    /\ FoundingStays
    /\ TheCoreSeesTheDisk
    /\ VotesAreOnDisk
    /\ ViewsArePlaces
    /\ WritesAreMoves
    /\ TermsGrowAlongQueues
    /\ CommitIndexesAreCommitted
    /\ CommittedEntriesAreInViews
    /\ AcknowledgedStays
    /\ TakenStays
    /\ OwnTermOnDiskIsStored
    /\ LeadersHaveTheirTermOnDisk
    /\ CandidatesKeepTheirLog
    /\ CandidatesWillAsk
    /\ CandidatesHaveAsked
    /\ LeadersAreAtTheirEnd
    /\ ViewsKeepEntriesUnlessALeaderLacksThem

-------------------------------------------------------------------------------
(* Lemmas: each follows from the invariant and the lemmas before it, in any state. *)

(* Two numbers tell the whole log on a disk. *)
DisksArePlaces ==
    \A s \in Server : \A i \in 1..Len(log[s]) :
      i <= Len(leaderLog[Disk(s).lastTerm]) /\ log[s][i] = leaderLog[Disk(s).lastTerm][i]

OldestIsAMove == \A s \in Server : done[s] < now[s] => Move(s, Disk(s), Oldest(s))

LeadersHaveTheCommitted ==
    \A t, u \in Term : \A i \in Index : IsCommitted(t, i) /\ 1 < i /\ t <= u /\ HasLeader(u) =>
      i <= Len(committed) /\ Has(leaderLog[u], committed[i].term, i)

(* The same for t = u. Above, no term gives a solver a value to try for t. *)
LeadersHaveAllCommitsSoFar ==
    \A u \in Term : \A i \in Index : IsCommitted(u, i) /\ 1 < i /\ HasLeader(u) =>
      i <= Len(committed) /\ Has(leaderLog[u], committed[i].term, i)

LeadersHaveWhatViewsCommitted ==
    \A s \in Server : \A t \in Term :
      HasLeader(t) /\ Memory(s).term <= t => Holds(Memory(s), t, Memory(s).commit)

(* What a leader's actions do to the core. *)
KeepsPromises == UNCHANGED <<currentTerm, requests, votes, stored>>

Appends(s, v, c) ==
    LET a == Memory(s) IN
      /\ Push(s, Appended(a), "leader")
      /\ KeepsPromises
      /\ Len(leaderLog'[a.term]) = a.last + 1
      /\ \A i \in 1..a.last : leaderLog'[a.term][i] = leaderLog[a.lastTerm][i]
      /\ leaderLog'[a.term][a.last + 1] = [term |-> a.term, value |-> v, config |-> c]
      /\ \A t \in Term : t # a.term => leaderLog'[t] = leaderLog[t]
      /\ \A t \in Term : HasLeader(t)' <=> (HasLeader(t) \/ t = a.term)
      /\ \A t \in Term : \A i \in Index : IsCommitted(t, i)' <=> IsCommitted(t, i)

Commits(s, n) ==
    LET a == Memory(s) IN
      /\ Push(s, Committed(a, n), "leader")
      /\ KeepsPromises
      /\ UNCHANGED leaderLog
      /\ \A t \in Term : HasLeader(t)' <=> HasLeader(t)
      /\ \A t \in Term : \A i \in Index :
           IsCommitted(t, i)' <=> (IsCommitted(t, i) \/ (a.term <= t /\ i <= n))

(* Each action conjoins one of the core, whose guard could forbid what a real server does. It never
   does: where a server's own rule allows a step, the action is enabled, and has this effect. *)
ServersCanStep ==
    \A s \in Server : \A b \in View : \A is \in Role : MayStep(s, Memory(s), role[s], b, is) =>
      ENABLED (Step(s, b, is) /\ Push(s, b, is) /\ UNCHANGED leaderLog)
CandidatesCanLead ==
    \A s \in Server : \A Q \in Quorum : \A v \in Value : MayElect(s, Memory(s), role[s], Q) =>
      ENABLED (Elect(s, Q, v) /\ Appends(s, v, ConfigIn(Memory(s))))
LeadersCanAppend ==
    \A s \in Server : \A v \in Value : role[s] = "leader" =>
      ENABLED (Submit(s, v) /\ Appends(s, v, ConfigIn(Memory(s))))
LeadersCanChange ==
    \A s \in Server : \A v \in Value : \A c \in Config : MayChange(Memory(s), role[s], c) =>
      ENABLED (Change(s, v, c) /\ Appends(s, v, c))
LeadersCanCommit ==
    \A s \in Server : \A n \in Index : \A Q \in Quorum : MayCommit(Memory(s), role[s], n, Q) =>
      ENABLED (Commit(s, n, Q) /\ Commits(s, n))
EndWrite(s) == EndNothing(s) \/ EndTerm(s) \/ EndAsk(s) \/ EndGrant(s) \/ EndTake(s)
WritesCanEnd ==
    \A s \in Server : done[s] < now[s] => ENABLED (EndWrite(s) /\ Pop(s) /\ UNCHANGED leaderLog)
ServersCanCrash ==
    \A s \in Server :
      ENABLED (/\ Crash(s)
               /\ now' = [now EXCEPT ![s] = done[s]] /\ role' = [role EXCEPT ![s] = "follower"]
               /\ UNCHANGED <<queue, done, leaderLog>>)

(* Step properties. What is true of the core stays true, so a message may arrive at any time. *)
CoreGrows ==
    /\ \A t \in Term : Len(leaderLog[t]) <= Len(leaderLog'[t])
    /\ \A t \in Term : \A i \in 1..Len(leaderLog[t]) : leaderLog'[t][i] = leaderLog[t][i]
    /\ \A t \in Term : HasLeader(t) => HasLeader(t)'
    /\ \A t \in Term : \A i \in Index : IsCommitted(t, i) => IsCommitted(t, i)'
    /\ \A p \in Server : currentTerm[p] <= currentTerm'[p]
    /\ leaders \subseteq leaders'
    /\ requests \subseteq requests'
    /\ votes \subseteq votes'
    /\ stored \subseteq stored'

(* So State Machine Safety holds across time. *)
CommittedOnlyGrows ==
    Len(committed) <= Len(committed') /\ \A i \in 1..Len(committed) : committed'[i] = committed[i]

(* Leader Append-Only. *)
LeadersOnlyAppend ==
    \A s \in Server : role[s] = "leader" /\ role'[s] = "leader" =>
      LET a == Memory(s)
          b == Memory(s)' IN
        /\ b.term = a.term /\ a.last <= b.last
        /\ \A i \in 1..a.last : leaderLog'[b.lastTerm][i] = leaderLog[a.lastTerm][i]

(* So no index is filled twice in one term. *)
NewLeadersBeginALog ==
    \A s \in Server :
      role[s] # "leader" /\ role'[s] = "leader" => Len(leaderLog[Memory(s).term]) = 0

(* So a server that writes no vote gives none, which is what a lease relies on. *)
VotesComeWithWrites ==
    /\ \A p \in Server : done'[p] = done[p] => currentTerm'[p] = currentTerm[p]
    /\ \A p, c \in Server : \A t \in Term :
         <<p, t, c>> \in votes' /\ <<p, t, c>> \notin votes =>
           done'[p] = done[p] + 1 /\ t = currentTerm'[p]

HostSteps ==
    /\ CoreGrows
    /\ CommittedOnlyGrows
    /\ LeadersOnlyAppend
    /\ NewLeadersBeginALog
    /\ VotesComeWithWrites

(* Nobody votes before the candidate's write has ended. *)
ElectedHaveTheirTermOnDisk ==
    \A s \in Server : \A Q \in Quorum : MayElect(s, Memory(s), role[s], Q) =>
      currentTerm[s] = Memory(s).term /\ SameLog(Disk(s), Memory(s))

(* Only the leader of a term commits an entry of that term first. *)
LeadersKnowTheirCommits ==
    \A s \in Server : role[s] = "leader" /\ Place(Memory(s).term, Memory(s).commit) =>
      \E n \in Index : \E d \in Config :
        <<Memory(s).term, n, d>> \in commits /\ Memory(s).commit <= n

(* The properties of the Raft paper, of the servers' memories. First Election Safety. *)
OneLeaderInMemory ==
    \A a, b \in Server :
      role[a] = "leader" /\ role[b] = "leader" /\ Memory(a).term = Memory(b).term => a = b

(* Log Matching. *)
MemoriesMatch ==
    \A a, b \in Server : \A i \in 1..Memory(a).last : \A j \in 1..i :
      Holds(Memory(b), Memory(a).lastTerm, i) =>
        leaderLog[Memory(a).lastTerm][j] = leaderLog[Memory(b).lastTerm][j]

(* Leader Completeness. *)
LeadersInMemoryAreComplete ==
    \A a, b \in Server : role[b] = "leader" /\ Memory(a).term <= Memory(b).term =>
      Holds(Memory(a), Memory(b).lastTerm, Memory(a).commit) /\ Memory(a).commit <= Memory(b).last

CommittedIsALeadersLog ==
    \A t \in Term : \A i \in 1..Len(committed) : \A j \in 1..i :
      Has(leaderLog[t], committed[i].term, i) => leaderLog[t][j] = committed[j]

(* State Machine Safety, also for entries whose write is still queued. *)
MemoriesCommitOneSequence ==
    \A s \in Server : \A i \in 2..Memory(s).commit :
      i <= Len(committed) /\ leaderLog[Memory(s).lastTerm][i] = committed[i]

(* Consequences of the invariant. They say what holds of a server s in the role `was` with the
   view a in memory, of a view on disk, and of the core. *)
Knows(s, a, was) ==
    /\ Place(a.lastTerm, a.last) /\ IsCommitted(a.term, a.commit) /\ currentTerm[s] <= a.term
    /\ \A t \in Term : HasLeader(t) /\ a.term <= t => Holds(a, t, a.commit)
    /\ \A i \in Index : <<s, a.term, i>> \in stored => Holds(a, a.term, i)
    /\ was = "leader" => HasLeader(a.term) /\ a.last = Len(leaderLog[a.term])
    /\ was = "candidate" /\ currentTerm[s] = a.term => <<s, a.term, s>> \in votes
ServersKnow == \A s \in Server : Knows(s, Memory(s), role[s])

IsOnDisk(s, a) ==
    /\ currentTerm[s] = a.term
    /\ 1 <= a.term /\ a.lastTerm = a.term => <<s, a.term, a.last>> \in stored
DisksKnow == \A s \in Server : IsOnDisk(s, Disk(s))

CommittedIsMonotone ==
    \A t, u \in Term : \A i, j \in Index :
      IsCommitted(t, i) /\ t <= u /\ j <= i => IsCommitted(u, j)

RequestsAreOfLaterTerms ==
    \A c \in Server : \A t, u \in Term : \A i \in Index :
      <<c, t, i, u>> \in requests => t <= currentTerm[c] /\ u < t

(* Each committed entry is in the log of the leader of its term. *)
CommittedEntriesArePlaces ==
    \A i \in 1..Len(committed) : 0 <= committed[i].term /\ Place(committed[i].term, i)

CommittedTermsGrow ==
    \A i \in 1..Len(committed) : \A j \in 1..i : committed[j].term <= committed[i].term

(* What a live quorum needs to elect a leader. The founding entry counts as committed. *)
LastCommitIndex == IF Len(committed) = 0 THEN 1 ELSE Len(committed)
LastCommitEntry == IF Len(committed) = 0 THEN Founding ELSE committed[Len(committed)]

(* A log that ends with the entry of t at i is as up-to-date as the committed sequence. *)
IsCurrent(t, i) == ~Before(t, i, LastCommitEntry.term, LastCommitIndex)

TheFoundingEntryIsCommitted ==
    1 <= LastCommitIndex /\ 0 <= LastCommitEntry.term /\ leaderLog[0][1] = Founding

CommitsEndWithTheCommitted ==
    \A t \in Term : \A i \in Index : IsCommitted(t, i) => i <= LastCommitIndex

EntriesAreThoseOfTheirLeader ==
    \A t, u \in Term : \A i \in Index :
      Has(leaderLog[t], u, i) => Place(u, i) /\ leaderLog[t][i] = leaderLog[u][i]

CurrentLogsHaveTheCommitted ==
    \A t \in Term : \A i \in Index : Place(t, i) /\ IsCurrent(t, i) =>
      LastCommitIndex <= i /\ leaderLog[t][LastCommitIndex] = LastCommitEntry

MemoriesKeepWhatWasCommitted ==
    \A s \in Server : \A t \in Term : \A n \in Index : \A d \in Config :
      <<t, n, d>> \in commits /\ <<s, t, n>> \in stored => HasEntry(Memory(s), t, n)

(* The last commit may have counted a later configuration, but not one that is further away. *)
TheLastCommitWasNear ==
    \A t \in Term : \A n \in Index : \A d \in Config :
      <<t, n, d>> \in commits /\ n = Len(committed) => <<leaderLog[t][n].config, d>> \in Near

(* So each quorum of the last committed configuration has a server with all that is committed. *)
QuorumsHaveACurrentLog ==
    \A Q \in Quorum : Q \in Quorums[LastCommitEntry.config] =>
      ~ \A s \in Q : ~IsCurrent(Memory(s).lastTerm, Memory(s).last)

HostLemmas ==
    /\ Lemmas
    /\ DisksArePlaces
    /\ OldestIsAMove
    /\ LeadersHaveTheCommitted
    /\ LeadersHaveAllCommitsSoFar
    /\ LeadersHaveWhatViewsCommitted
    /\ ServersCanStep
    /\ ServersCanCrash
    /\ WritesCanEnd
    /\ ElectedHaveTheirTermOnDisk
    /\ CandidatesCanLead
    /\ LeadersCanAppend
    /\ LeadersKnowTheirCommits
    /\ LeadersCanChange
    /\ LeadersCanCommit
    /\ OneLeaderInMemory
    /\ MemoriesMatch
    /\ LeadersInMemoryAreComplete
    /\ CommittedIsALeadersLog
    /\ MemoriesCommitOneSequence
    /\ ServersKnow
    /\ DisksKnow
    /\ CommittedIsMonotone
    /\ RequestsAreOfLaterTerms
    /\ CommittedEntriesArePlaces
    /\ CommittedTermsGrow
    /\ TheFoundingEntryIsCommitted
    /\ CommitsEndWithTheCommitted
    /\ EntriesAreThoseOfTheirLeader
    /\ CurrentLogsHaveTheCommitted
    /\ MemoriesKeepWhatWasCommitted
    /\ TheLastCommitWasNear
    /\ QuorumsHaveACurrentLog

(* A new leader begins its term's log with the log in its memory. *)
ElectLemma(s, Q, v) ==
    /\ Len(log[s]) = Memory(s).last /\ currentTerm[s] = Memory(s).term
    /\ \A t \in Term : \A i \in Index : HasEntry(Memory(s), t, i) => Has(log[s], t, i)

(* A step keeps what the server has of the log of its new term. *)
StepLemma(s, b, is) ==
    /\ \A i \in Index : <<s, b.term, i>> \in stored =>
         b.term = Memory(s).term /\ Holds(Memory(s), b.term, i)
    /\ \A i \in Index : Holds(Memory(s), b.term, i) => Holds(b, b.term, i)
    /\ \A t \in Term : \A i \in Index : HasEntry(Memory(s), t, i) =>
         HasEntry(b, t, i) \/ (t < b.term /\ HasLeader(b.term) /\ ~Has(leaderLog[b.term], t, i))
================================================================================

------------------------------- MODULE RaftCore -------------------------------
(* Why Raft is safe, for any number of servers, terms, entries and changes of members.

   This is the essence of Raft.tla, with its names: no messages in flight, no disk, no roles.
   What was ever said is kept as sets that only grow, and a step may rest on any of it. So late,
   lost and repeated messages need no actions of their own.

   The proof is the invariant Inv below, and the command `quorate tla prove RaftCore.tla` checks
   that it holds at first and that every action keeps it. README.md in this folder says how. *)
EXTENDS Naturals, Sequences

CONSTANTS
    Server,
    Value,                \* what clients may ask to be appended
    Config,               \* configurations: who the members are
    Quorum,               \* the sets of servers that are a quorum of some configuration
    Quorums,              \* by configuration, its quorums
    Near,                 \* pairs of configurations: the second may follow the first
    Founding              \* the first entry of every log, with the founding configuration

(* A bounded instance replaces both by a beginning of Nat. *)
Term == Nat
Index == Nat

(* Each entry names the configuration in force after it. So the last entry of a log tells the
   configuration in force, committed or not [4.1]. *)
Entry == [term : Term, value : Value, config : Config]

ASSUME Server # {} /\ Value # {} /\ Config # {} /\ Quorum # {}
ASSUME Quorum \subseteq SUBSET Server
ASSUME Quorums \in [Config -> SUBSET Quorum]
ASSUME Near \subseteq Config \X Config
ASSUME Founding \in Entry

ASSUME FoundingHasTermZero == Founding.term = 0

ASSUME NearIsReflexive == \A c \in Config : <<c, c>> \in Near

ASSUME NearIsSymmetric == \A c, d \in Config : <<c, d>> \in Near => <<d, c>> \in Near

(* All that safety asks of configurations. Adding or removing one server satisfies it [4.2], and
   so does each of the two steps of joint consensus [4.3]. *)
ASSUME QuorumsOfNearConfigurationsMeet ==
    \A c, d \in Config : <<c, d>> \in Near =>
      \A P, Q \in Quorum : P \in Quorums[c] /\ Q \in Quorums[d] =>
        \E s \in Server : s \in P /\ s \in Q

VARIABLES
    currentTerm           \* the latest term that a server has on disk

VARIABLES
    votes,                \* every vote given: <<voter, term, candidate>>
    requests,             \* every vote asked for: <<candidate, term, last index, last term>>
    leaders,              \* every election won: <<term, leader>>
    elections             \* the same with <<term, quorum, length of the leader's log before>>
electionVars == <<votes, requests, leaders, elections>>

VARIABLES
    log,                  \* the entries that a server has on disk
    leaderLog,            \* by term, the log of its leader, which only grows
    stored,               \* every acknowledgement: <<server, term, index>>
    changes               \* every change proposed: <<term, index, configuration before>>
logVars == <<log, leaderLog, stored, changes>>

VARIABLES
    commits,              \* every commit: <<term, index, configuration that counted>>
    committed,            \* the longest sequence committed by anybody
    applied               \* what a server has given to its state machine
commitVars == <<commits, committed, applied>>

vars == <<currentTerm, electionVars, logVars, commitVars>>

TypeOK ==
    /\ currentTerm \in [Server -> Term]
    /\ votes \subseteq Server \X Term \X Server
    /\ requests \subseteq Server \X Term \X Index \X Term
    /\ leaders \subseteq Term \X Server
    /\ elections \subseteq Term \X Quorum \X Index
    /\ log \in [Server -> Seq(Entry)]
    /\ leaderLog \in [Term -> Seq(Entry)]
    /\ stored \subseteq Server \X Term \X Index
    /\ changes \subseteq Term \X Index \X Config
    /\ commits \subseteq Term \X Index \X Config
    /\ committed \in Seq(Entry)
    /\ applied \in [Server -> Seq(Entry)]

-------------------------------------------------------------------------------
(* Logs. An entry is known by its term and index. *)

LastTerm(xlog) == xlog[Len(xlog)].term
ConfigOf(xlog) == xlog[Len(xlog)].config

(* The entry of term t at index i is in xlog. *)
Has(xlog, t, i) == 1 <= i /\ i <= Len(xlog) /\ xlog[i].term = t

(* Whether a log that ends in (index, lastTerm) is at least as up-to-date as xlog [3.6.1]. *)
LogUpToDate(xlog, index, lastTerm) ==
    \/ lastTerm > LastTerm(xlog)
    \/ lastTerm = LastTerm(xlog) /\ index >= Len(xlog)

HasLeader(t) == \E s \in Server : <<t, s>> \in leaders

-------------------------------------------------------------------------------
(* Actions. *)

Init ==
    /\ currentTerm = [s \in Server |-> 0]
    /\ votes = {}
    /\ requests = {}
    /\ leaders = {}
    /\ elections = {}
    /\ log = [s \in Server |-> <<Founding>>]
    /\ leaderLog = [t \in Term |-> IF t = 0 THEN <<Founding>> ELSE <<>>]
    /\ stored = {}
    /\ changes = {}
    /\ commits = {}
    /\ committed = <<>>
    /\ applied = [s \in Server |-> <<>>]

(* A server hears of a later term [3.3]. *)
UpdateTerm(s, t) ==
    /\ t > currentTerm[s]
    /\ currentTerm' = [currentTerm EXCEPT ![s] = t]
    /\ UNCHANGED <<electionVars, logVars, commitVars>>

(* A server campaigns in a new term, and votes for itself [3.4]. *)
Timeout(s, t) ==
    /\ t > currentTerm[s]
    /\ currentTerm' = [currentTerm EXCEPT ![s] = t]
    /\ votes' = votes \cup {<<s, t, s>>}
    /\ requests' = requests \cup {<<s, t, Len(log[s]), LastTerm(log[s])>>}
    /\ UNCHANGED <<leaders, elections, logVars, commitVars>>

(* A server votes for one candidate in a term, if that has an up-to-date log [3.4, 3.6.1]. *)
GrantVote(s, c, t, lastIndex, lastTerm) ==
    /\ <<c, t, lastIndex, lastTerm>> \in requests
    /\ t >= currentTerm[s]
    /\ \A d \in Server : <<s, t, d>> \in votes => d = c
    /\ LogUpToDate(log[s], lastIndex, lastTerm)
    /\ currentTerm' = [currentTerm EXCEPT ![s] = t]
    /\ votes' = votes \cup {<<s, t, c>>}
    /\ UNCHANGED <<requests, leaders, elections, logVars, commitVars>>

(* A candidate leads when a quorum of its own configuration voted for it. It appends a first
   entry of its term to the log that it asked with [3.4, 6.4]. *)
BecomeLeader(s, Q, v) ==
    /\ <<s, currentTerm[s], Len(log[s]), LastTerm(log[s])>> \in requests
    /\ Q \in Quorums[ConfigOf(log[s])]
    /\ \A p \in Q : <<p, currentTerm[s], s>> \in votes
    /\ <<currentTerm[s], s>> \notin leaders
    /\ leaders' = leaders \cup {<<currentTerm[s], s>>}
    /\ elections' = elections \cup {<<currentTerm[s], Q, Len(log[s])>>}
    /\ leaderLog' = [leaderLog EXCEPT ![currentTerm[s]] =
                       Append(log[s], [term |-> currentTerm[s], value |-> v,
                                       config |-> ConfigOf(log[s])])]
    /\ UNCHANGED <<currentTerm, votes, requests, log, stored, changes, commitVars>>

(* The leader of t appends a command [3.5]. *)
ClientRequest(t, v) ==
    /\ HasLeader(t)
    /\ leaderLog' = [leaderLog EXCEPT ![t] =
                       Append(@, [term |-> t, value |-> v, config |-> ConfigOf(@)])]
    /\ UNCHANGED <<currentTerm, electionVars, log, stored, changes, commitVars>>

(* The leader of t changes the configuration to c. First it must have committed an entry of its
   own term, at n, that no change follows [4.1, and the bug of 2015]. *)
ProposeConfiguration(t, v, c, n) ==
    /\ HasLeader(t)
    /\ <<ConfigOf(leaderLog[t]), c>> \in Near /\ c # ConfigOf(leaderLog[t])
    /\ \E d \in Config : <<t, n, d>> \in commits
    /\ \A j \in n..Len(leaderLog[t]) : leaderLog[t][j].config = ConfigOf(leaderLog[t])
    /\ leaderLog' = [leaderLog EXCEPT ![t] = Append(@, [term |-> t, value |-> v, config |-> c])]
    /\ changes' = changes \cup {<<t, Len(leaderLog[t]) + 1, ConfigOf(leaderLog[t])>>}
    /\ UNCHANGED <<currentTerm, electionVars, log, stored, commitVars>>

(* A server takes the entries after prev up to last from the leader of t, if the logs agree at
   prev. It acknowledges those up to told: fewer where the term ended meanwhile [3.5]. *)
AppendEntries(s, t, prev, last, told) ==
    /\ told <= last
    /\ HasLeader(t)
    /\ t >= currentTerm[s]
    /\ prev <= last /\ last <= Len(leaderLog[t])
    /\ \/ prev = 0
       \/ 1 <= prev /\ prev <= Len(log[s]) /\ log[s][prev].term = leaderLog[t][prev].term
    /\ LET hasAll == \A i \in (prev + 1)..last :
                       i <= Len(log[s]) /\ log[s][i].term = leaderLog[t][i].term
       IN  log' = [log EXCEPT ![s] =
                     IF hasAll THEN @
                     ELSE SubSeq(@, 1, prev) \o SubSeq(leaderLog[t], prev + 1, last)]
    /\ currentTerm' = [currentTerm EXCEPT ![s] = t]
    /\ stored' = stored \cup {<<s, t, i>> : i \in 1..told}
    /\ UNCHANGED <<electionVars, leaderLog, changes, commitVars>>

(* The leader s of t commits its log up to n. A quorum of its configuration has stored that, and
   the entry at n is of its own term [3.6.2]. *)
AdvanceCommitIndex(s, t, n, Q) ==
    /\ <<t, s>> \in leaders
    /\ 1 <= n /\ n <= Len(leaderLog[t])
    /\ leaderLog[t][n].term = t
    /\ Q \in Quorums[ConfigOf(leaderLog[t])]
    /\ \A p \in Q : <<p, t, n>> \in stored
    /\ commits' = commits \cup {<<t, n, ConfigOf(leaderLog[t])>>}
    /\ committed' = IF n > Len(committed)
                    THEN committed \o SubSeq(leaderLog[t], Len(committed) + 1, n)
                    ELSE committed
    /\ applied' = [applied EXCEPT ![s] = SubSeq(leaderLog[t], 1, n)]
    /\ UNCHANGED <<currentTerm, electionVars, logVars>>

(* The leader's own write can complete the quorum [10.2.1]. Then both happen in one step. *)
StoreAndCommit(s, t, prev, last, n, Q) ==
    /\ <<t, s>> \in leaders
    /\ t = currentTerm[s]
    /\ prev <= last /\ last <= Len(leaderLog[t])
    /\ \/ prev = 0
       \/ 1 <= prev /\ prev <= Len(log[s]) /\ log[s][prev].term = leaderLog[t][prev].term
    /\ log' = [log EXCEPT ![s] = SubSeq(leaderLog[t], 1, last)]
    /\ \A i \in 1..Len(log[s]) : i <= last /\ log[s][i].term = leaderLog[t][i].term
    /\ stored' = stored \cup {<<s, t, i>> : i \in 1..last}
    /\ 1 <= n /\ n <= last
    /\ leaderLog[t][n].term = t
    /\ Q \in Quorums[ConfigOf(leaderLog[t])]
    /\ \A p \in Q : <<p, t, n>> \in stored \/ p = s
    /\ commits' = commits \cup {<<t, n, ConfigOf(leaderLog[t])>>}
    /\ committed' = IF n > Len(committed)
                    THEN committed \o SubSeq(leaderLog[t], Len(committed) + 1, n)
                    ELSE committed
    /\ applied' = [applied EXCEPT ![s] = SubSeq(leaderLog[t], 1, n)]
    /\ UNCHANGED <<currentTerm, electionVars, leaderLog, changes>>

(* A server learns that the leader of t committed up to n. It applies entries up to m, which need
   not be on its disk yet [3.5]. *)
Apply(s, t, n, m) ==
    /\ \E d \in Config : <<t, n, d>> \in commits
    /\ m <= n
    /\ applied' = [applied EXCEPT ![s] = SubSeq(leaderLog[t], 1, m)]
    /\ UNCHANGED <<currentTerm, electionVars, logVars, commits, committed>>

(* A server restarts with what is on its disk [3.8]. *)
Restart(s) ==
    /\ applied' = [applied EXCEPT ![s] = <<>>]
    /\ UNCHANGED <<currentTerm, electionVars, logVars, commits, committed>>

Next ==
    \/ \E s \in Server, t \in Term : UpdateTerm(s, t)
    \/ \E s \in Server, t \in Term : Timeout(s, t)
    \/ \E s, c \in Server, t, u \in Term, i \in Index : GrantVote(s, c, t, i, u)
    \/ \E s \in Server, Q \in Quorum, v \in Value : BecomeLeader(s, Q, v)
    \/ \E t \in Term, v \in Value : ClientRequest(t, v)
    \/ \E t \in Term, v \in Value, c \in Config, n \in Index : ProposeConfiguration(t, v, c, n)
    \/ \E s \in Server, t \in Term, i, j, k \in Index : AppendEntries(s, t, i, j, k)
    \/ \E s \in Server, t \in Term, n \in Index, Q \in Quorum : AdvanceCommitIndex(s, t, n, Q)
    \/ \E s \in Server, t \in Term, n, m \in Index : Apply(s, t, n, m)
    \/ \E s \in Server : Restart(s)
    \/ \E s \in Server, t \in Term, i, j, n \in Index, Q \in Quorum :
         StoreAndCommit(s, t, i, j, n, Q)

Spec == Init /\ [][Next]_vars

-------------------------------------------------------------------------------
(* The properties of the Raft paper: what all this is for. *)

(* A term has at most one leader. *)
ElectionSafety ==
    \A t \in Term : \A a, b \in Server :
      <<t, a>> \in leaders /\ <<t, b>> \in leaders => a = b

(* Two logs with the same entry at an index agree in all entries up to there. *)
LogMatching ==
    \A a, b \in Server : \A i \in 1..Len(log[a]) : \A j \in 1..i :
      i <= Len(log[b]) /\ log[a][i].term = log[b][i].term => log[a][j] = log[b][j]

(* A committed entry is in the log of every later leader. *)
LeaderCompleteness ==
    \A t, u \in Term : \A n \in Index : \A d \in Config :
      <<t, n, d>> \in commits /\ t < u /\ HasLeader(u) => Has(leaderLog[u], t, n)

(* All state machines apply the same sequence. *)
StateMachineSafety ==
    \A s \in Server : \A i \in 1..Len(applied[s]) :
      i <= Len(committed) /\ applied[s][i] = committed[i]

-------------------------------------------------------------------------------
(* The invariant, first what does not depend on the members. *)

(* A server refuses a second candidate of the same term. *)
OneVotePerTerm ==
    \A s, a, b \in Server : \A t \in Term :
      <<s, t, a>> \in votes /\ <<s, t, b>> \in votes => a = b

(* Voter and candidate store the term before they speak of it. *)
VotesAreOfKnownTerms ==
    \A s, c \in Server : \A t \in Term :
      <<s, t, c>> \in votes => 1 <= t /\ t <= currentTerm[s] /\ t <= currentTerm[c]

(* Each campaign has a new term, so a candidate names one log for a term. *)
OneCampaignPerTerm ==
    \A c \in Server : \A t, u, v \in Term : \A i, j \in Index :
      <<c, t, i, u>> \in requests /\ <<c, t, j, v>> \in requests => i = j /\ u = v

(* Index i holds an entry that the leader of t itself appended. *)
Place(t, i) == Has(leaderLog[t], t, i)

Before(t, i, u, j) == t < u \/ (t = u /\ i < j)

(* A candidate names the last entry of its log, and all entries come from leaders. *)
RequestsNameAnEntry ==
    \A c \in Server : \A t, u \in Term : \A i \in Index :
      <<c, t, i, u>> \in requests => t <= currentTerm[c] /\ u < t /\ Place(u, i)

(* Only a leader makes entries. *)
NoEntriesWithoutALeader ==
    \A t \in Term : 1 <= t /\ ~HasLeader(t) => Len(leaderLog[t]) = 0

(* No server ever drops the founding entry. *)
LogsAreNotEmpty == \A s \in Server : 1 <= Len(log[s])

(* A leader appends an entry when it is elected, and appends only entries of its term. *)
LeaderLogsEndInTheirTerm ==
    \A t \in Term : HasLeader(t) => 1 <= t /\ Has(leaderLog[t], t, Len(leaderLog[t]))

(* A server takes an entry only where its log agrees with the leader's up to there. *)
LogsComeFromLeaders ==
    \A s \in Server : \A i \in 1..Len(log[s]) : \A j \in 1..i :
      LET t == log[s][i].term IN
        t <= currentTerm[s] /\ i <= Len(leaderLog[t]) /\ log[s][j] = leaderLog[t][j]

(* The same holds for leaders, because each begins with the log that it had as a follower. *)
LeaderLogsComeFromLeaders ==
    \A u \in Term : \A i \in 1..Len(leaderLog[u]) : \A j \in 1..i :
      LET t == leaderLog[u][i].term IN
        t <= u /\ i <= Len(leaderLog[t]) /\ leaderLog[u][j] = leaderLog[t][j]

(* A server acknowledges only entries that the leader sent. *)
StoredEntriesWereSent ==
    \A s \in Server : \A t \in Term : \A i \in Index :
      <<s, t, i>> \in stored => t <= currentTerm[s] /\ 1 <= i /\ i <= Len(leaderLog[t])

(* Within a term no message makes a server drop what it acknowledged, not even a late one. *)
StoredEntriesStayForTheTerm ==
    \A s \in Server : \A t \in Term : \A i \in Index : \A j \in 1..i :
      <<s, t, i>> \in stored /\ currentTerm[s] = t =>
        j <= Len(log[s]) /\ log[s][j] = leaderLog[t][j]

(* A leader of a term after t, up to last, lacks the entry of t at i. *)
SomeLeaderLacks(t, i, last) ==
    \E w \in Term : t < w /\ w <= last /\ HasLeader(w) /\ ~Has(leaderLog[w], t, i)

(* Only a later leader without an entry makes a server drop it. *)
StoredEntriesStayUnlessALeaderLacksThem ==
    \A s \in Server : \A t \in Term : \A i \in Index :
      <<s, t, i>> \in stored /\ Has(leaderLog[t], t, i) =>
        Has(log[s], t, i) \/ SomeLeaderLacks(t, i, currentTerm[s])

(* A voter compares logs, so it does not elect a candidate that lacks what it has. *)
CandidatesHaveWhatVotersStored ==
    \A s, c \in Server : \A t, u, v \in Term : \A i, k \in Index :
      /\ <<s, t, i>> \in stored /\ Has(leaderLog[t], t, i)
      /\ <<s, u, c>> \in votes /\ <<c, u, k, v>> \in requests /\ t < u
      => (i <= k /\ Has(leaderLog[v], t, i)) \/ SomeLeaderLacks(t, i, u)

(* A candidate counts its votes before it leads. *)
LeadersWereElected ==
    \A t \in Term : \A c \in Server : <<t, c>> \in leaders =>
      \E Q \in Quorum : \E k \in Index :
        <<t, Q, k>> \in elections /\ \A s \in Server : s \in Q => <<s, t, c>> \in votes

(* The leader's own entries begin right after the log that it was elected with. *)
ElectionsBeginATerm ==
    \A t \in Term : \A Q \in Quorum : \A k \in Index : <<t, Q, k>> \in elections =>
      HasLeader(t) /\ 1 <= k /\ Has(leaderLog[t], t, k + 1) /\ leaderLog[t][k].term < t

(* The configuration that counts the votes is the last one in the candidate's log. *)
ElectionsHadQuorums ==
    \A t \in Term : \A Q \in Quorum : \A k \in Index : <<t, Q, k>> \in elections =>
      /\ Q \in Quorums[leaderLog[t][k].config]
      /\ \A s \in Server : s \in Q => t <= currentTerm[s]

(* After any term, the first leader to follow was elected with a log that has nothing later. *)
SomeLeaderFollowsDirectly ==
    \A t, u \in Term : 0 <= Len(leaderLog[t]) /\ t < u /\ HasLeader(u) =>
      \E w \in Term : \E Q \in Quorum : \E k \in Index :
        t < w /\ w <= u /\ <<w, Q, k>> \in elections /\ leaderLog[w][k].term <= t

(* The heart of the proof. If a later leader lacks an entry, then the first one that lacked it
   was elected by servers that had never stored it. Had one of them stored it, it would have
   refused its vote. *)
LostEntriesWereUnknownToAQuorum ==
    \A t, u \in Term : \A i \in Index :
      /\ t < u /\ HasLeader(t) /\ HasLeader(u)
      /\ Has(leaderLog[t], t, i) /\ ~Has(leaderLog[u], t, i)
      => \E w \in Term : \E Q \in Quorum : \E k \in Index :
           /\ t < w /\ w <= u /\ <<w, Q, k>> \in elections
           /\ ~Has(leaderLog[w], t, i) /\ leaderLog[w][k].term <= t
           /\ \A s \in Server : s \in Q => <<s, t, i>> \notin stored

-------------------------------------------------------------------------------
(* The invariant, now what depends on the members. *)

(* A leader counts acknowledgements before it commits. *)
CommitsHadQuorums ==
    \A t \in Term : \A n \in Index : \A d \in Config : <<t, n, d>> \in commits =>
      \E Q \in Quorum : Q \in Quorums[d] /\ \A s \in Server : s \in Q => <<s, t, n>> \in stored

(* A leader never commits by counting an entry of an earlier term: the trap of Figure 8. *)
CommitsAreOfTheirTerm ==
    \A t \in Term : \A n \in Index : \A d \in Config : <<t, n, d>> \in commits =>
      HasLeader(t) /\ Has(leaderLog[t], t, n)

(* The configuration that counts was then the last in the leader's log. *)
CommitsHadTheConfiguration ==
    \A t \in Term : \A n \in Index : \A d \in Config : <<t, n, d>> \in commits =>
      \E j \in Index : n <= j /\ Has(leaderLog[t], t, j) /\ leaderLog[t][j].config = d

(* Configurations that are far apart have a commit between them: a leader must commit under one
   configuration before it proposes the next. Every other pair of them is near, so that their
   quorums meet. *)
FarConfigurationsHaveACommitBetween ==
    \A t, u \in Term : \A i, j \in Index :
      /\ Place(t, i) /\ Place(u, j) /\ Before(t, i, u, j)
      => \/ <<leaderLog[t][i].config, leaderLog[u][j].config>> \in Near
         \/ \E w \in Term : \E n \in Index : \E d \in Config :
              /\ <<w, n, d>> \in commits /\ Before(t, i, w, n) /\ w <= u
              /\ <<d, leaderLog[t][i].config>> \in Near

(* A leader commits under a configuration before it changes it. *)
ChangesFollowCommits ==
    \A t \in Term : \A m \in Index : \A d \in Config : <<t, m, d>> \in changes =>
      /\ Has(leaderLog[t], t, m) /\ leaderLog[t][m].config # d
      /\ \E n \in Index : <<t, n, d>> \in commits

(* Configurations differ along a log only because a leader proposed a change in between. *)
ConfigurationsDifferByChanges ==
    \A t \in Term : \A i, j \in Index :
      /\ 1 <= i /\ i < j /\ j <= Len(leaderLog[t])
      /\ leaderLog[t][i].config # leaderLog[t][j].config
      => \E w \in Term : \E m \in Index :
           /\ <<w, m, leaderLog[t][i].config>> \in changes /\ i < m
           /\ leaderLog[t][i].term <= w /\ w <= leaderLog[t][j].term

(* All leaders commit the same sequence, because later leaders have what earlier ones committed. *)
CommitsAgree ==
    \A t \in Term : \A n \in Index : \A d \in Config : <<t, n, d>> \in commits =>
      n <= Len(committed) /\ \A i \in 1..n : committed[i] = leaderLog[t][i]

(* The committed sequence grows by commits only. *)
CommittedEndsWithACommit ==
    Len(committed) > 0 => \E t \in Term : \E d \in Config : <<t, Len(committed), d>> \in commits

Inv ==
    /\ ElectionSafety
    /\ OneVotePerTerm
    /\ VotesAreOfKnownTerms
    /\ OneCampaignPerTerm
    /\ RequestsNameAnEntry
    /\ NoEntriesWithoutALeader
    /\ LogsAreNotEmpty
    /\ LeaderLogsEndInTheirTerm
    /\ LogsComeFromLeaders
    /\ LeaderLogsComeFromLeaders
    /\ StoredEntriesWereSent
    /\ StoredEntriesStayForTheTerm
    /\ StoredEntriesStayUnlessALeaderLacksThem
    /\ CandidatesHaveWhatVotersStored
    /\ LeadersWereElected
    /\ ElectionsBeginATerm
    /\ ElectionsHadQuorums
    /\ SomeLeaderFollowsDirectly
    /\ LostEntriesWereUnknownToAQuorum
    /\ CommitsHadQuorums
    /\ CommitsAreOfTheirTerm
    /\ CommitsHadTheConfiguration
    /\ LeaderCompleteness
    /\ FarConfigurationsHaveACommitBetween
    /\ ChangesFollowCommits
    /\ ConfigurationsDifferByChanges
    /\ CommitsAgree
    /\ CommittedEndsWithACommit
    /\ StateMachineSafety

-------------------------------------------------------------------------------
(* Lemmas: each follows from Inv and the lemmas before it, in any state. *)

LeaderLogsMatch ==
    \A t, u \in Term : \A i \in 1..Len(leaderLog[t]) : \A j \in 1..i :
      i <= Len(leaderLog[u]) /\ leaderLog[t][i].term = leaderLog[u][i].term =>
        leaderLog[t][j] = leaderLog[u][j]

LogsMatchLeaderLogs ==
    \A s \in Server : \A u \in Term : \A i \in 1..Len(log[s]) : \A j \in 1..i :
      i <= Len(leaderLog[u]) /\ log[s][i].term = leaderLog[u][i].term =>
        log[s][j] = leaderLog[u][j]

TermsGrowAlongLogs ==
    /\ \A s \in Server : \A i \in 1..Len(log[s]) : \A j \in 1..i :
         log[s][j].term <= log[s][i].term /\ log[s][i].term <= currentTerm[s]
    /\ \A t \in Term : \A i \in 1..Len(leaderLog[t]) : \A j \in 1..i :
         leaderLog[t][j].term <= leaderLog[t][i].term /\ leaderLog[t][i].term <= t

EntriesHaveLeaders ==
    /\ \A s \in Server : \A i \in 1..Len(log[s]) :
         log[s][i].term = 0 \/ HasLeader(log[s][i].term)
    /\ \A t \in Term : \A i \in 1..Len(leaderLog[t]) :
         leaderLog[t][i].term = 0 \/ HasLeader(leaderLog[t][i].term)

LogsEndWithALeadersEntry ==
    \A s \in Server :
      /\ Place(LastTerm(log[s]), Len(log[s]))
      /\ ConfigOf(log[s]) = leaderLog[LastTerm(log[s])][Len(log[s])].config

ElectedLogsEndWithALeadersEntry ==
    \A t \in Term : \A Q \in Quorum : \A k \in Index : <<t, Q, k>> \in elections =>
      LET u == leaderLog[t][k].term IN
        /\ k < Len(leaderLog[t]) /\ u < t /\ Place(u, k)
        /\ leaderLog[t][k].config = leaderLog[u][k].config
        /\ Q \in Quorums[leaderLog[u][k].config]

(* No commit of an earlier term lies after the end of the log that a leader was elected with. *)
ElectedLogsHaveTheCommitted ==
    \A t, u \in Term : \A Q \in Quorum : \A k, n \in Index : \A d \in Config :
      <<u, Q, k>> \in elections /\ <<t, n, d>> \in commits /\ t < u =>
        ~Before(leaderLog[u][k].term, k, t, n)

LogConfigurationsDifferByChanges ==
    \A s \in Server : \A i, j \in Index :
      1 <= i /\ i < j /\ j <= Len(log[s]) /\ log[s][i].config # log[s][j].config
      => \E w \in Term : \E m \in Index :
           /\ <<w, m, log[s][i].config>> \in changes /\ i < m
           /\ log[s][i].term <= w /\ w <= log[s][j].term

(* A log that ends with an entry of a later term has what was committed. *)
LaterLogsHaveTheCommitted ==
    \A s \in Server : \A t \in Term : \A n \in Index : \A d \in Config :
      <<t, n, d>> \in commits /\ t < LastTerm(log[s]) => Has(log[s], t, n)

CandidatesHaveTheCommitted ==
    \A s, c \in Server : \A t, u, v \in Term : \A n, k \in Index : \A d \in Config :
      /\ <<t, n, d>> \in commits /\ <<s, t, n>> \in stored
      /\ <<s, u, c>> \in votes /\ <<c, u, k, v>> \in requests /\ t < u
      => n <= k /\ Has(leaderLog[v], t, n)

(* A log at least as up-to-date as one that has a committed entry has this entry too. *)
UpToDateLogsHaveTheCommitted ==
    \A s, c \in Server : \A t \in Term : \A n \in Index : \A d \in Config :
      /\ <<t, n, d>> \in commits /\ Has(log[s], t, n)
      /\ LogUpToDate(log[s], Len(log[c]), LastTerm(log[c]))
      => Has(log[c], t, n)

Lemmas ==
    /\ LogMatching
    /\ LeaderLogsMatch
    /\ LogsMatchLeaderLogs
    /\ TermsGrowAlongLogs
    /\ EntriesHaveLeaders
    /\ LogsEndWithALeadersEntry
    /\ ElectedLogsEndWithALeadersEntry
    /\ ElectedLogsHaveTheCommitted
    /\ LogConfigurationsDifferByChanges
    /\ LaterLogsHaveTheCommitted
    /\ CandidatesHaveTheCommitted
    /\ UpToDateLogsHaveTheCommitted

-------------------------------------------------------------------------------
(* Lemmas of single actions: each conjunct of XLemma follows from Inv, from what the action X
   demands, and from the conjuncts before it. The solver proves them first and then uses them. *)

(* A candidate's log has what it acknowledged, unless a later leader lacked it. *)
TimeoutLemma(s, t) ==
    \A u \in Term : \A i \in Index : <<s, u, i>> \in stored /\ Has(leaderLog[u], u, i) =>
      \/ i <= Len(log[s]) /\ Has(leaderLog[LastTerm(log[s])], u, i)
      \/ SomeLeaderLacks(u, i, currentTerm[s])

(* A log at least as up-to-date as one with an entry has it too, or its last leader lacks it. *)
GrantVoteLemma(s, c, t, lastIndex, lastTerm) ==
    /\ \A u \in Term : \A i \in Index : Has(log[s], u, i) =>
         \/ i <= lastIndex /\ Has(leaderLog[lastTerm], u, i)
         \/ u < lastTerm /\ HasLeader(lastTerm) /\ ~Has(leaderLog[lastTerm], u, i)
    /\ \A u \in Term : \A i \in Index : <<s, u, i>> \in stored /\ Has(leaderLog[u], u, i) =>
         \/ i <= lastIndex /\ Has(leaderLog[lastTerm], u, i)
         \/ SomeLeaderLacks(u, i, t)

(* An election between t and u was won without the entry that the leader of t appends next. *)
SomeElectionWithoutNext(t, u) ==
    \E w \in Term : \E R \in Quorum : \E k \in Index :
      /\ t < w /\ w <= u /\ <<w, R, k>> \in elections /\ leaderLog[w][k].term <= t
      /\ ~Has(leaderLog[w], t, Len(leaderLog[t]) + 1)
      /\ \A p \in Server : p \in R => <<p, t, Len(leaderLog[t]) + 1>> \notin stored

ClientRequestLemma(t, v) ==
    \A u \in Term : t < u /\ HasLeader(u) => SomeElectionWithoutNext(t, u)

(* A leader committed under the configuration that it changes. Later leaders committed under it
   too, before any of them went on to another. *)
ProposeConfigurationLemma(t, v, c, n) ==
    /\ \A u \in Term : t < u /\ HasLeader(u) => SomeElectionWithoutNext(t, u)
    /\ <<t, n, ConfigOf(leaderLog[t])>> \in commits /\ Has(leaderLog[t], t, n)
    /\ \A u \in Term : t < u /\ HasLeader(u) =>
         Has(leaderLog[u], t, n) /\ leaderLog[u][n].config = ConfigOf(leaderLog[t])
    /\ \A u \in Term : \A j \in Index : t < u /\ HasLeader(u) /\ Place(u, j) =>
         \/ leaderLog[u][j].config = ConfigOf(leaderLog[t])
         \/ \E w \in Term : \E m \in Index :
              t < w /\ w <= u /\ <<w, m, ConfigOf(leaderLog[t])>> \in commits

(* A new leader has everything that was committed in earlier terms: first what was committed under
   a configuration near to its own, then all. And no other server led its term. *)
BecomeLeaderLemma(s, Q, v) ==
    /\ \A p \in Server : \A t \in Term : \A n \in Index : \A d \in Config :
         /\ <<t, n, d>> \in commits /\ t < currentTerm[s]
         /\ <<p, t, n>> \in stored /\ <<p, currentTerm[s], s>> \in votes
         => Has(log[s], t, n)
    /\ \A t \in Term : \A n \in Index : \A d \in Config :
         /\ <<t, n, d>> \in commits /\ t < currentTerm[s] /\ <<d, ConfigOf(log[s])>> \in Near
         => Has(log[s], t, n) /\ ~Before(LastTerm(log[s]), Len(log[s]), t, n)
    /\ \A t \in Term : \A i \in Index :
         /\ t < currentTerm[s] /\ Place(t, i) /\ Before(LastTerm(log[s]), Len(log[s]), t, i)
         => <<leaderLog[t][i].config, ConfigOf(log[s])>> \in Near
    /\ \A t \in Term : \A n \in Index : \A d \in Config :
         <<t, n, d>> \in commits /\ t < currentTerm[s] => Has(log[s], t, n)
    /\ \A R \in Quorum : \A k \in Index : <<currentTerm[s], R, k>> \in elections =>
         <<ConfigOf(log[s]), leaderLog[currentTerm[s]][k].config>> \in Near
    /\ ~HasLeader(currentTerm[s]) /\ Len(leaderLog[currentTerm[s]]) = 0 /\ 1 <= currentTerm[s]
    /\ \A R \in Quorum : \A k \in Index : <<currentTerm[s], R, k>> \notin elections
    /\ \A n \in Index : \A d \in Config : <<currentTerm[s], n, d>> \notin commits
    /\ \A t \in Term : \A i \in Index : t < currentTerm[s] /\ Place(t, i) =>
         \/ <<leaderLog[t][i].config, ConfigOf(log[s])>> \in Near
         \/ \E w \in Term : \E n \in Index : \E d \in Config :
              /\ <<w, n, d>> \in commits /\ Before(t, i, w, n) /\ w <= currentTerm[s]
              /\ <<d, leaderLog[t][i].config>> \in Near
    /\ \A t \in Term : \A i \in Index : currentTerm[s] < t /\ Place(t, i) =>
         \/ <<ConfigOf(log[s]), leaderLog[t][i].config>> \in Near
         \/ \E w \in Term : \E n \in Index : \E d \in Config :
              /\ <<w, n, d>> \in commits /\ currentTerm[s] < w /\ w <= t
              /\ <<d, ConfigOf(log[s])>> \in Near
    /\ \A p \in Server : \A t \in Term : \A i \in Index :
         /\ <<p, t, i>> \in stored /\ <<p, currentTerm[s], s>> \in votes
         /\ t < currentTerm[s] /\ Has(leaderLog[t], t, i)
         => Has(log[s], t, i) \/ SomeLeaderLacks(t, i, currentTerm[s])
    /\ \A t \in Term : \A i \in Index :
         t < LastTerm(log[s]) /\ Has(leaderLog[t], t, i) /\ ~Has(log[s], t, i) =>
           SomeLeaderLacks(t, i, currentTerm[s])
    /\ \A t \in Term : \A i \in Index :
         t < currentTerm[s] /\ Has(leaderLog[t], t, i) /\ ~Has(log[s], t, i) =>
           \/ LastTerm(log[s]) <= t /\ \A p \in Server : p \in Q => <<p, t, i>> \notin stored
           \/ SomeLeaderLacks(t, i, currentTerm[s])
    /\ \A t \in Term : \A i \in Index :
         /\ t < currentTerm[s] /\ HasLeader(t)
         /\ Has(leaderLog[t], t, i) /\ ~Has(log[s], t, i)
         => \/ LastTerm(log[s]) <= t /\ \A p \in Server : p \in Q => <<p, t, i>> \notin stored
            \/ \E w \in Term : \E R \in Quorum : \E k \in Index :
                 /\ t < w /\ w < currentTerm[s] /\ <<w, R, k>> \in elections
                 /\ ~Has(leaderLog[w], t, i) /\ leaderLog[w][k].term <= t
                 /\ \A p \in Server : p \in R => <<p, t, i>> \notin stored
    /\ \A u \in Term : currentTerm[s] < u /\ HasLeader(u) =>
         \E w \in Term : \E R \in Quorum : \E k \in Index :
           /\ currentTerm[s] < w /\ w <= u /\ <<w, R, k>> \in elections
           /\ leaderLog[w][k].term <= currentTerm[s]
    /\ \A t \in Term : \A i \in Index :
         ~Has(leaderLog[t], currentTerm[s], i) /\ ~Has(log[s], currentTerm[s], i)
    /\ \A p \in Server : \A i \in Index : <<p, currentTerm[s], i>> \notin stored

(* Later leaders have what is committed now, so it agrees with all earlier commits. *)
AdvanceCommitIndexLemma(s, t, n, Q) ==
    /\ \A u \in Term : \A R \in Quorum : \A k \in Index :
         <<u, R, k>> \in elections /\ t < u /\ leaderLog[u][k].term <= t =>
           <<leaderLog[u][k].config, ConfigOf(leaderLog[t])>> \in Near
    /\ \A u \in Term : t < u /\ HasLeader(u) => Has(leaderLog[u], t, n)
    /\ \A i \in 1..n : i <= Len(committed) => committed[i] = leaderLog[t][i]

StoreAndCommitLemma(s, t, prev, last, n, Q) == AdvanceCommitIndexLemma(s, t, n, Q)
================================================================================

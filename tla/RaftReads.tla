------------------------------- MODULE RaftReads -------------------------------
(* Why ReadIndex is linearizable, also while members change and writes wait. One read is watched:
   Ask notes how things stood when it was asked. It may happen at any time, so the read is any read.
   The last four lemmas are the argument.

   `quorate tla prove RaftReads.tla` proves ReadInv and ReadLemmas. It assumes what is proved of
   RaftHosts and RaftCore, and checks that both allow every step. *)
EXTENDS RaftHosts

(* History variables: no guard reads them. *)
VARIABLES termsThen, commitsThen, committedThen
readVars == <<termsThen, commitsThen, committedThen>>

ReadTypeOK ==
    /\ termsThen \in [Server -> Term]
    /\ commitsThen \subseteq Term \X Index \X Config
    /\ committedThen \in Seq(Entry)

ReadInit ==
    HostInit /\ termsThen = currentTerm /\ commitsThen = commits /\ committedThen = committed

Ask ==
    /\ termsThen' = currentTerm /\ commitsThen' = commits /\ committedThen' = committed
    /\ UNCHANGED <<vars, hostVars>>

ReadNext == Ask \/ (HostNext /\ UNCHANGED readVars)

-------------------------------------------------------------------------------
(* The invariant. *)

ThePastStays ==
    /\ \A p \in Server : termsThen[p] <= currentTerm[p]
    /\ \A t \in Term : \A n \in Index : \A d \in Config :
         <<t, n, d>> \in commitsThen => <<t, n, d>> \in commits

(* What was committed then ended with a commit. *)
CommittedThenEndsWithACommit ==
    Len(committedThen) > 0 =>
      \E t \in Term : \E d \in Config : <<t, Len(committedThen), d>> \in commitsThen

(* If a term after t had a commit, then a quorum had left t: the one that elected the first leader
   after t. `0 <= Len(..)` is always true: it gives the solver a term to match t with. *)
LaterCommitsHadElections ==
    \A t, u \in Term : \A n \in Index : \A d \in Config :
      <<u, n, d>> \in commitsThen /\ t < u /\ 0 <= Len(leaderLog[t]) =>
        \E w \in Term : \E R \in Quorum : \E k \in Index :
          /\ t < w /\ <<w, R, k>> \in elections /\ Has(leaderLog[w], w, k + 1)
          /\ 1 <= k /\ leaderLog[w][k].term <= t
          /\ \A p \in Server : p \in R => t < termsThen[p]

(* Only the leader commits in its term, and its commit index never falls. *)
LeadersKnowAllTheirCommits ==
    \A s \in Server : \A n \in Index : \A d \in Config :
      role[s] = "leader" /\ <<Memory(s).term, n, d>> \in commits => n <= Memory(s).commit

ReadInv ==
    /\ ReadTypeOK
    /\ ThePastStays
    /\ CommittedThenEndsWithACommit
    /\ LaterCommitsHadElections
    /\ LeadersKnowAllTheirCommits

-------------------------------------------------------------------------------
(* Lemmas. *)

(* So the quorum that elected the first leader after t meets each quorum of the leader of t. *)
NextElectionsAreNear ==
    \A t, w \in Term : \A R \in Quorum : \A k \in Index :
      HasLeader(t) /\ t < w /\ <<w, R, k>> \in elections /\ leaderLog[w][k].term <= t =>
        <<leaderLog[w][k].config, ConfigOf(leaderLog[t])>> \in Near

(* No leader of a term after t had committed when the read was asked. *)
WasLatest(t) ==
    \A u \in Term : \A n \in Index : \A d \in Config : <<u, n, d>> \in commitsThen => u <= t

(* No leader of t, or an earlier one, had committed beyond i. *)
CoversUpTo(t, i) ==
    \A u \in Term : \A n \in Index : \A d \in Config :
      <<u, n, d>> \in commitsThen /\ u <= t => n <= i

(* A state machine at i has everything that was committed when the read was asked. *)
Covers(i) == Len(committedThen) <= i

(* 1. A server that answers in term t, after the read was asked, was not beyond t then. *)
AnswersShowTheTermThen == \A s \in Server : termsThen[s] <= Memory(s).term

(* 2. If a quorum of the configuration now in force was not, no later leader had committed. *)
AQuorumRulesOutLaterCommits ==
    \A s \in Server : \A Q \in Quorum :
      /\ role[s] = "leader" /\ Q \in Quorums[ConfigIn(Memory(s))]
      /\ \A p \in Q : termsThen[p] <= Memory(s).term
      => WasLatest(Memory(s).term)

(* 3. An entry of a leader's term, not before its commit index, covers all other commits. *)
TheIndexCoversEarlierCommits ==
    \A s \in Server : \A i \in Index :
      role[s] = "leader" /\ Place(Memory(s).term, i) /\ Memory(s).commit <= i =>
        CoversUpTo(Memory(s).term, i)

(* 4. So a state machine at that index may answer. *)
ReadsAreFresh == \A t \in Term : \A i \in Index : WasLatest(t) /\ CoversUpTo(t, i) => Covers(i)

ReadLemmas ==
    /\ HostLemmas
    /\ NextElectionsAreNear
    /\ AnswersShowTheTermThen
    /\ AQuorumRulesOutLaterCommits
    /\ TheIndexCoversEarlierCommits
    /\ ReadsAreFresh
================================================================================

------------------------------- MODULE RaftReads -------------------------------
(* Why reads are linearizable, also while members change and writes wait. One read is watched: Ask
   notes how things stood when it was asked. It may happen at any time, so the read is any read.
   The first half is about ReadIndex [6.4], and the second about leases [6.4.1].

   `quorate tla prove RaftReads.tla` proves ReadInv, LeaseInv and LeaseLemmas. It assumes what is
   proved of RaftHosts and RaftCore, and checks that both allow every step. *)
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
(* Lemmas. The numbered ones are the argument. *)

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

(* 1. A server that answers in term t, after the read was asked, was not beyond t then. Nor was
   one that forwards this read in term t. *)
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

(* The next three are about a quorum that does not vote, as under a lease. *)
NextElectionsNeedEachQuorum ==
    \A t, w \in Term : \A Q, R \in Quorum : \A k \in Index :
      /\ HasLeader(t) /\ Q \in Quorums[ConfigOf(leaderLog[t])]
      /\ t < w /\ <<w, R, k>> \in elections /\ leaderLog[w][k].term <= t
      => \E p, c \in Server : p \in Q /\ <<p, w, c>> \in votes

LaterLeadersNeedEachQuorum ==
    \A t, u \in Term : \A Q \in Quorum :
      HasLeader(t) /\ Q \in Quorums[ConfigOf(leaderLog[t])] /\ t < u /\ HasLeader(u) =>
        \E p, c \in Server : \E w \in Term : p \in Q /\ t < w /\ w <= u /\ <<p, w, c>> \in votes

(* A quorum that has not voted since does for a read what a round of heartbeats does. Votes after
   the term w of some later leader d do not count, because no such leader can then exist. *)
AbstentionRulesOutLaterCommits ==
    \A s, d \in Server : \A Q \in Quorum : \A w \in Term :
      /\ role[s] = "leader" /\ Q \in Quorums[ConfigIn(Memory(s))]
      /\ w = 0 \/ (Memory(s).term < w /\ <<w, d>> \in leaders)
      /\ \A p \in Q : \A u \in (Memory(s).term + 1)..currentTerm[p] : \A c \in Server :
           <<p, u, c>> \in votes => 0 < w /\ w < u
      => WasLatest(Memory(s).term)

ReadLemmas ==
    /\ HostLemmas
    /\ NextElectionsAreNear
    /\ AnswersShowTheTermThen
    /\ AQuorumRulesOutLaterCommits
    /\ TheIndexCoversEarlierCommits
    /\ ReadsAreFresh
    /\ NextElectionsNeedEachQuorum
    /\ LaterLeadersNeedEachQuorum
    /\ AbstentionRulesOutLaterCommits

-------------------------------------------------------------------------------
(* Leases. A leader starts its lease timer, and asks for a promise of so many milliseconds. A server
   that answers has stored the promise, and holds both of its election timers back for that long.

   There are no clocks here, only the order that bounded drift gives to timers: election timers
   that start after a lease timer, and are held back for the time that its leader asks, run out
   after it. So their timeout makes that lease timer due. The leader's next event must then be
   lease-timeout.

   `quorate prove` leaves this half out: spec/proof/ proves leases of the kernel itself. *)

VARIABLES
    promise,              \* by position in a queue, the leasePromise of that view. 0: none
    bound,                \* the memory has a promise and leaderContact
    outlasts,             \* by leader: the server's election timers run out after its lease timer
    settled,              \* the position from which all views have the memory's term and promise
    answer                \* by leader: the position of the view that the answer waits for. 0: none
followerVars == <<promise, bound, outlasts, settled, answer>>

VARIABLES
    leaseTerm,            \* the term in which a server last started its lease timer as a leader
    asks,                 \* its minimumElectionTimeout then
    due,                  \* a timer that outlasts it has run out
    gaveUp,               \* the server leads, and takes no more leases in its term
    invites               \* by term: its leader has given up leases, so it may send TimeoutNow
leaderVars == <<leaseTerm, asks, due, gaveUp, invites>>

(* A history variable: by term, the least later one that has a leader. 0: none. *)
VARIABLE successor

leaseVars == <<followerVars, leaderVars, successor>>

LeaseTypeOK ==
    /\ promise \in [Server -> [Nat -> Nat]]
    /\ bound \in [Server -> BOOLEAN]
    /\ outlasts \in [Server -> [Server -> BOOLEAN]]
    /\ settled \in [Server -> Nat]
    /\ answer \in [Server -> [Server -> Nat]]
    /\ leaseTerm \in [Server -> Term]
    /\ asks \in [Server -> Nat]
    /\ due \in [Server -> BOOLEAN]
    /\ gaveUp \in [Server -> BOOLEAN]
    /\ invites \in [Term -> BOOLEAN]
    /\ successor \in [Term -> Term]

NoLeases ==
    /\ promise = [s \in Server |-> [k \in Nat |-> 0]]
    /\ bound = [s \in Server |-> FALSE]
    /\ outlasts = [s \in Server |-> [l \in Server |-> FALSE]]
    /\ settled = [s \in Server |-> 1]
    /\ answer = [s \in Server |-> [l \in Server |-> 0]]
    /\ leaseTerm = [s \in Server |-> 0]
    /\ asks = [s \in Server |-> 0]
    /\ due = [s \in Server |-> FALSE]
    /\ gaveUp = [s \in Server |-> FALSE]
    /\ invites = [t \in Term |-> FALSE]
    /\ successor = [t \in Term |-> 0]

LeaseInit == ReadInit /\ NoLeases

IsInvited(u) == 1 <= u /\ invites[u - 1]
IsNewVote(a, b) == b.hasVoted /\ ~(a.hasVoted /\ a.term = b.term)

(* Only the wish of a leader frees a server, and only for the next term [3.10]. *)
KeepsItsPromise(s, b, q, isBound) ==
    /\ promise[s][now[s]] <= q
    /\ bound[s] /\ ~isBound => Memory(s).term < b.term /\ IsInvited(b.term)
    /\ bound[s] /\ IsNewVote(Memory(s), b) => IsInvited(b.term)

(* The view at position k has the promise q. So has each later one, until the next Follow. *)
Promises(s, k, q) == [j \in Nat |-> IF j < k THEN promise[s][j] ELSE q]

(* An answer to a heartbeat waits only for the last view that has changed the term or the promise.
   So it may overtake writes that only append entries. *)
Settles(s, b, q) ==
    IF b.term = Memory(s).term /\ q = promise[s][now[s]] THEN settled[s] ELSE now[s] + 1

(* Goes with a Step to the view b, whose promise is q. The step holds both election timers back for
   atLeast. `timesOut`: its event is the timeout of one of them. *)
Follow(s, b, q, isBound, atLeast, timesOut) ==
    /\ timesOut \/ KeepsItsPromise(s, b, q, isBound)
    /\ promise' = [promise EXCEPT ![s] = Promises(s, now[s] + 1, q)]
    /\ bound' = [bound EXCEPT ![s] = isBound]
    /\ outlasts' = [outlasts EXCEPT ![s] = [l \in Server |-> outlasts[s][l] \/ asks[l] <= atLeast]]
    /\ settled' = [settled EXCEPT ![s] = Settles(s, b, q)]
    /\ answer' = [answer EXCEPT ![s] = [l \in Server |->
         IF /\ answer[s][l] = 0 /\ b.term = leaseTerm[l] /\ isBound
            /\ asks[l] <= q /\ asks[l] <= atLeast
         THEN Settles(s, b, q) ELSE answer[s][l]]]
    /\ due' = [l \in Server |-> due[l] \/ (timesOut /\ outlasts[s][l])]
    /\ gaveUp' = [gaveUp EXCEPT ![s] = FALSE]
    /\ UNCHANGED <<leaseTerm, asks, invites, successor>>

(* Ends each step of a leader. `starts`: it starts the lease timer, and asks for a promise of d.
   Once it `givesUp`, a TimeoutNow may arrive at any time. *)
Hold(s, starts, d, givesUp) ==
    /\ role[s] = "leader"
    /\ leaseTerm' = [leaseTerm EXCEPT ![s] = IF starts THEN Memory(s).term ELSE @]
    /\ asks' = [asks EXCEPT ![s] = IF starts THEN d ELSE @]
    /\ due' = [due EXCEPT ![s] = @ /\ ~starts]
    /\ outlasts' = [p \in Server |-> [outlasts[p] EXCEPT ![s] = @ /\ ~starts]]
    /\ answer' = [p \in Server |-> [answer[p] EXCEPT ![s] = IF starts THEN 0 ELSE @]]
    /\ gaveUp' = [gaveUp EXCEPT ![s] = @ \/ givesUp]
    /\ invites' = [invites EXCEPT ![Memory(s).term] = @ \/ givesUp]
    /\ UNCHANGED <<promise, bound, settled, successor>>

(* Goes with a Crash. The next process has new timers, so the whole promise on disk begins anew. *)
Recover(s, isBound, atLeast) ==
    /\ 0 < promise[s][done[s]] => isBound
    /\ promise[s][done[s]] <= atLeast
    /\ promise' = [promise EXCEPT ![s] = Promises(s, done[s], promise[s][done[s]])]
    /\ bound' = [bound EXCEPT ![s] = isBound]
    /\ outlasts' = [outlasts EXCEPT ![s] = [l \in Server |-> asks[l] <= atLeast]]
    /\ settled' = [settled EXCEPT ![s] = done[s] + 1]
    /\ answer' = [answer EXCEPT ![s] = [l \in Server |->
         IF answer[s][l] <= done[s] THEN answer[s][l] ELSE 0]]
    /\ gaveUp' = [gaveUp EXCEPT ![s] = FALSE]
    /\ UNCHANGED <<leaseTerm, asks, due, invites, successor>>

(* Goes with an Elect. *)
Succeed(s) ==
    /\ successor' = [t \in Term |->
         IF t < Memory(s).term /\ (successor[t] = 0 \/ Memory(s).term < successor[t])
         THEN Memory(s).term ELSE successor[t]]
    /\ UNCHANGED <<followerVars, leaderVars>>

Follows(s, b, is, q, isBound, atLeast, timesOut) ==
    Step(s, b, is) /\ Follow(s, b, q, isBound, atLeast, timesOut)
HoldsOn(s, starts, d, givesUp) == Hold(s, starts, d, givesUp) /\ UNCHANGED <<vars, hostVars>>
Recovers(s, isBound, atLeast) == Crash(s) /\ Recover(s, isBound, atLeast)
Succeeds(s, Q, v) == Elect(s, Q, v) /\ Succeed(s)

OtherMoves ==
    \/ \E s \in Server, v \in Value : Submit(s, v)
    \/ \E s \in Server, v \in Value, c \in Config : Change(s, v, c)
    \/ \E s \in Server, n \in Index, Q \in Quorum : Commit(s, n, Q)
    \/ \E s \in Server : EndWrite(s)

ServerNext ==
    \/ \E s \in Server, b \in View, is \in Role, q, atLeast \in Nat, isBound, timesOut \in BOOLEAN :
         Follows(s, b, is, q, isBound, atLeast, timesOut)
    \/ \E s \in Server, d \in Nat, starts, givesUp \in BOOLEAN : HoldsOn(s, starts, d, givesUp)
    \/ \E s \in Server, isBound \in BOOLEAN, atLeast \in Nat : Recovers(s, isBound, atLeast)
    \/ \E s \in Server, Q \in Quorum, v \in Value : Succeeds(s, Q, v)
    \/ OtherMoves /\ UNCHANGED leaseVars

LeaseNext == (Ask /\ UNCHANGED leaseVars) \/ (ServerNext /\ UNCHANGED readVars)

(* Every behaviour of RaftHosts, with a read at any time and without leases. `quorate prove` shows
   ReadInv and ReadLemmas of these. *)
ReadNext == (Ask \/ (HostNext /\ UNCHANGED readVars)) /\ UNCHANGED leaseVars

-------------------------------------------------------------------------------
(* The invariant of leases. It is about the followers: a leader may rely on whatever it says. *)

IsRunning(l) == 1 <= asks[l] /\ ~due[l] /\ ~invites[leaseTerm[l]]

(* The lease of l may rest on p, whose answer has left or still waits for a write. *)
RestsOn(l, p) == IsRunning(l) /\ 0 < answer[p][l]

(* A term between t and u has a leader. So the first leader after t owes nothing to a vote in u. *)
IsOvertaken(t, u) == 0 < successor[t] /\ successor[t] < u

SuccessorsLead ==
    \A t \in Term : 0 < successor[t] => t < successor[t] /\ HasLeader(successor[t])

SuccessorsComeFirst ==
    \A t, u \in Term : \A c \in Server :
      t < u /\ <<u, c>> \in leaders => 0 < successor[t] /\ successor[t] <= u

OnlyLeadersInvite == \A t \in Term : invites[t] => HasLeader(t)

LeadersKnowTheyInvite ==
    \A s \in Server : role[s] = "leader" /\ invites[Memory(s).term] => gaveUp[s]

PromisesLast == \A s \in Server : \A k \in Nat : now[s] <= k => promise[s][k] = promise[s][now[s]]

AnswersAreQueued == \A l, p \in Server : 0 <= answer[p][l] /\ answer[p][l] <= now[p]

SettledIsQueued == \A s \in Server : 1 <= settled[s] /\ settled[s] <= now[s] + 1

TermsAreSettled ==
    \A s \in Server : \A k \in Nat :
      settled[s] <= k /\ k <= now[s] => queue[s][k].term = Memory(s).term

PromisesAreSettled ==
    \A s \in Server : \A k \in Nat : settled[s] <= k => promise[s][k] = promise[s][now[s]]

AnswersAreSettled == \A l, p \in Server : answer[p][l] <= settled[p]

AnswerersHaveTheTerm ==
    \A l, p \in Server : \A k \in Nat :
      0 < answer[p][l] /\ answer[p][l] <= k /\ Pending(p, k) => leaseTerm[l] <= queue[p][k].term

TimersOutlastTheLease == \A l, p \in Server : RestsOn(l, p) => outlasts[p][l]

PromisesStayWritten ==
    \A l, p \in Server : \A k \in Nat :
      RestsOn(l, p) /\ answer[p][l] <= k => asks[l] <= promise[p][k]

AnswerersAreBound ==
    \A l, p \in Server : RestsOn(l, p) => bound[p] \/ IsOvertaken(leaseTerm[l], Memory(p).term)

AnswerersWriteNoVote ==
    \A l, p \in Server : \A k \in Nat :
      RestsOn(l, p) /\ Pending(p, k) /\ queue[p][k].hasVoted =>
        queue[p][k].term <= leaseTerm[l] \/ IsOvertaken(leaseTerm[l], queue[p][k].term)

AnswerersGaveNoVote ==
    \A l, p, c \in Server : \A u \in Term :
      RestsOn(l, p) /\ <<p, u, c>> \in votes => u <= leaseTerm[l] \/ IsOvertaken(leaseTerm[l], u)

LeaseInv ==
    /\ LeaseTypeOK
    /\ SuccessorsLead
    /\ SuccessorsComeFirst
    /\ OnlyLeadersInvite
    /\ LeadersKnowTheyInvite
    /\ PromisesLast
    /\ AnswersAreQueued
    /\ SettledIsQueued
    /\ TermsAreSettled
    /\ PromisesAreSettled
    /\ AnswersAreSettled
    /\ AnswerersHaveTheTerm
    /\ TimersOutlastTheLease
    /\ PromisesStayWritten
    /\ AnswerersAreBound
    /\ AnswerersWriteNoVote
    /\ AnswerersGaveNoVote

-------------------------------------------------------------------------------
(* Lemmas about leases. The last four are the argument. *)

(* So only a later leader can free a server. *)
InvitationsOvertake ==
    \A l \in Server : \A u \in Term :
      IsRunning(l) /\ leaseTerm[l] < u /\ IsInvited(u) => IsOvertaken(leaseTerm[l], u)

(* Q has answered. The leader needs no promise: it has not left its term. *)
HasLease(s, Q) ==
    /\ role[s] = "leader" /\ leaseTerm[s] = Memory(s).term /\ 1 <= asks[s] /\ ~due[s] /\ ~gaveUp[s]
    /\ Q \in Quorums[ConfigIn(Memory(s))]
    /\ \A p \in Q : p = s \/ 0 < answer[p][s]

(* 1. The first leader after t was elected with no entry of a later term. *)
SuccessorsHadNothingLater ==
    \A t \in Term : \A R \in Quorum : \A k \in Index :
      0 < successor[t] /\ <<successor[t], R, k>> \in elections =>
        leaderLog[successor[t]][k].term <= t

(* 2. So each quorum of the leader of t has a server that voted for it: see NextElectionsAreNear. *)
SuccessorsNeedEachQuorum ==
    \A t \in Term : \A Q \in Quorum :
      HasLeader(t) /\ 0 < successor[t] /\ Q \in Quorums[ConfigOf(leaderLog[t])] =>
        \E p, c \in Server : p \in Q /\ <<p, successor[t], c>> \in votes

(* 3. No server of a lease has. So while a lease runs, no later term has a leader. *)
LeasesAreExclusive ==
    \A s \in Server : \A Q \in Quorum : HasLease(s, Q) => successor[Memory(s).term] = 0

(* 4. So a lease does for any read what a round of heartbeats does. *)
ALeaseRulesOutLaterCommits ==
    \A s \in Server : \A Q \in Quorum : HasLease(s, Q) => WasLatest(Memory(s).term)

LeaseLemmas ==
    /\ ReadLemmas
    /\ InvitationsOvertake
    /\ SuccessorsHadNothingLater
    /\ SuccessorsNeedEachQuorum
    /\ LeasesAreExclusive
    /\ ALeaseRulesOutLaterCommits
================================================================================

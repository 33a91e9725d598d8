---------------------------- MODULE RaftWitnesses ----------------------------
(* Situations that an instance of Raft.tla promises to reach. A configuration lists them in
   comments that begin with `_POSSIBLE:`. TLC skips those. `quorate tla check` fails unless each
   is true of some step within the bounds. *)
EXTENDS Raft

Wins(s) == role[s] # "leader" /\ role'[s] = "leader"

Advances(s) == commitIndex'[s] > commitIndex[s]

NewCommits == {committed'[i] : i \in (Len(committed) + 1)..Len(committed')}

(* Elections. *)

ElectsSecondLeader == \E s \in Server : Wins(s) /\ \E e \in leaders : e.server # s

ElectsAfterCommit ==
    \E s \in Server : Wins(s) /\ \E i \in DOMAIN committed : committed[i].term < currentTerm[s]

ElectsInFourthTerm == \E s \in Server : Wins(s) /\ currentTerm[s] = 4

ElectsAfterPreVote == PreVoteEnabled /\ \E s \in Server : Wins(s)

(* The voter has not voted in this term, so the reason is the candidate's log. *)
RefusesStaleCandidate ==
    \E m \in messages' \ messages :
      /\ m.kind = "request-vote-response" /\ ~m.voteGranted
      /\ m.term = currentTerm[m.from] /\ votedFor[m.from] = Nil
      /\ m.term = currentTerm[m.to] /\ role[m.to] = "candidate"
      /\ ~LogUpToDate(log[m.from], LastIndex(log[m.to]), LastTerm(log[m.to]))

RefusesVote ==
    \E m \in messages' \ messages : m.kind = "request-vote-response" /\ ~m.voteGranted

(* Replication. *)

AppendsBatch ==
    \E s \in Server : role[s] = "leader" /\ LastIndex(log'[s]) > LastIndex(log[s]) + 1

CommitsEntry == NewCommits # {}

CommitsCommand == \E c \in NewCommits : c.entry.kind = "command"

CommitsInSecondTerm == \E c \in NewCommits : committed'[1].term < c.term

CommitsInheritedCommand == \E c \in NewCommits : c.entry.kind = "command" /\ c.entry.term < c.term

FollowerCommits == \E s \in Server : role'[s] = "follower" /\ Advances(s)

OverwritesStoredEntry ==
    \E s \in Server : LET old == durable[s].log
                          new == durable'[s].log
                      IN  ~Agree(old, new, Min(LastIndex(old), LastIndex(new)))

(* Figure 8 (c): a leader knows that a quorum has an entry of an earlier term, and must wait. *)
QuorumHasOldEntry ==
    \E s \in Server : role[s] = "leader" /\
      \E i \in (commitIndex[s] + 1)..LastIndex(log[s]) :
        /\ TermAt(log[s], i) < currentTerm[s]
        /\ IsQuorum(ConfigurationOf(log[s]), {t \in Server : matchIndex[s][t] >= i})

(* Membership changes. *)

CommitsChange ==
    \E c \in NewCommits : c.entry.kind = "configuration" /\ ~IsJoint(c.entry.configuration)

ElectsInJointConfiguration == \E s \in Server : Wins(s) /\ IsJoint(ConfigurationOf(log[s]))

ElectsAfterChange == \E s \in Server : Wins(s) /\ ConfigurationOf(log[s]).voters # Voters

(* One half of a joint configuration has a leader's last entry, and the leader must wait. *)
HalfHasEntry(half) ==
    \E s \in Server :
      /\ role[s] = "leader" /\ IsJoint(ConfigurationOf(log[s]))
      /\ commitIndex[s] < LastIndex(log[s])
      /\ IsMajority(ConfigurationOf(log[s])[half],
                    {t \in Server : matchIndex[s][t] = LastIndex(log[s])})

OnlyNewVotersHaveEntry == HalfHasEntry("voters")

OnlyOldVotersHaveEntry == HalfHasEntry("outgoingVoters")

(* Disks and snapshots. *)

QueuesWrites == \E s \in Server : Len(pending[s]) > 1

QueuesWritesOfTwoTerms ==
    \E s \in Server : \E i \in DOMAIN pending[s] : pending[s][i].currentTerm < currentTerm[s]

CrashLosesWrite == \E s \in Server : role'[s] = "down" /\ pending[s] # <<>>

CommitsAheadOfDisk ==
    \E s \in Server : role[s] = "leader" /\ commitIndex[s] > LastIndex(durable[s].log)

InstallsSnapshot == \E s \in Server : BaseIndex(log'[s]) > commitIndex[s]

(* Snapshots and membership changes. *)

Compacts(s) == BaseIndex(log[s]) < BaseIndex(log'[s]) /\ BaseIndex(log'[s]) <= commitIndex[s]

CompactsJointConfiguration == \E s \in Server : Compacts(s) /\ IsJoint(log'[s].base.configuration)

(* The snapshot must not carry the configuration that is in force. *)
CompactsBeforeChange ==
    \E s \in Server : Compacts(s) /\ log'[s].base.configuration # ConfigurationOf(log[s])

InstallsChange ==
    \E s \in Server : /\ BaseIndex(log'[s]) > commitIndex[s]
                      /\ ConfigurationOf(log'[s]) \notin {Founding, ConfigurationOf(log[s])}

(* Only its snapshot tells the server of a change. *)
HasCompactedChange(s) ==
    /\ ConfigurationIndex(log[s], LastIndex(log[s])) = BaseIndex(log[s])
    /\ ConfigurationOf(log[s]) \notin {Founding, NoConfiguration}

RestartsWithCompactedChange == \E s \in Server : ~IsUp(s) /\ IsUp(s)' /\ HasCompactedChange(s)

ElectsWithCompactedChange == \E s \in Server : Wins(s) /\ HasCompactedChange(s)

(* Votes. *)

VotesInKnownTerm ==
    \E s \in Server : currentTerm'[s] = currentTerm[s] /\ votedFor[s] = Nil /\ votedFor'[s] # Nil
===============================================================================

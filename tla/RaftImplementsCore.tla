-------------------------- MODULE RaftImplementsCore --------------------------
(* Raft.tla implements RaftCore.tla: its steps are steps of the core, so what is proved of the
   core for every size holds here too. The RaftImplementsCore*.cfg files check this on bounded
   instances, and RaftWalks.tla on random walks.

   The variable core holds the state of the core that a state of Raft.tla stands for. One event of
   a server can be several steps of the core. A leader that learns of an acknowledgement may
   commit, leave the joint configuration, and commit again. Then core takes these steps one by one
   before the next event: ahead holds those that are still to come. *)
EXTENDS RaftDetours, RaftFeatures, RaftWitnesses

VARIABLES core, ahead

-------------------------------------------------------------------------------
(* Logs of the core begin with a founding entry, so an index is greater by one there. *)

(* Learners have no say, so the core does not know them. *)
WithoutLearners(c) == [voters |-> c.voters, outgoingVoters |-> c.outgoingVoters]

FoundingEntry == [term |-> 0, value |-> Nil, config |-> WithoutLearners(Founding)]

ValueOf(entry) == IF entry.kind = "command" THEN entry.command ELSE Nil

ConfigUpTo(entries, index) ==
    LET at == {i \in 1..index : entries[i].kind = "configuration"}
    IN  IF at = {} THEN WithoutLearners(Founding)
        ELSE WithoutLearners(entries[CHOOSE i \in at : \A j \in at : j <= i].configuration)

CoreLog(entries) ==
    <<FoundingEntry>> \o
    [i \in 1..Len(entries) |->
       [term |-> entries[i].term, value |-> ValueOf(entries[i]), config |-> ConfigUpTo(entries, i)]]

(* All entries of a log up to last. What its snapshot stands for was committed. *)
EntriesUpTo(xlog, last, xcommitted) ==
    [i \in 1..last |-> IF i <= BaseIndex(xlog) THEN xcommitted[i].entry ELSE EntryAt(xlog, i)]

Whole(xlog, xcommitted) == CoreLog(EntriesUpTo(xlog, LastIndex(xlog), xcommitted))

-------------------------------------------------------------------------------
(* The steps of the core for one event. Each operator takes a state of the core and does its part:
   first what reaches the disk, then elections, then what a leader appends and commits. *)

Answers(kind) == {m \in messages' \ messages : m.kind = kind}

(* Who asks for votes has stored its own [3.8]. *)
Campaigning == {s \in Server : /\ durable'[s].votedFor = s
                               /\ durable'[s].currentTerm > durable[s].currentTerm}

Vote(c) ==
    [c EXCEPT
       !.currentTerm = [s \in Server |-> durable'[s].currentTerm],
       !.votes = @ \cup {<<s, durable'[s].currentTerm, s>> : s \in Campaigning}
                   \cup {<<m.from, m.term, m.to>> :
                           m \in {n \in Answers("request-vote-response") : n.voteGranted}},
       !.requests = @ \cup {<<s, durable'[s].currentTerm, LastIndex(durable'[s].log) + 1,
                              LastTerm(durable'[s].log)>> : s \in Campaigning}]

(* A leader counts its own entries once one of its term is on disk [10.2.1]. *)
CountingThemselves ==
    {s \in Server : /\ role[s] = "leader" /\ durable'[s] # durable[s]
                    /\ LastTerm(durable'[s].log) = currentTerm[s]}

Store(c) ==
    [c EXCEPT
       !.log = [s \in Server |-> IF durable'[s].log = durable[s].log THEN @[s]
                                 ELSE Whole(durable'[s].log, committed')],
       !.stored = @ \cup UNION {{<<m.from, m.term, i>> : i \in 1..(m.matchIndex + 1)} :
                                  m \in Answers("append-entries-accepted")}
                    \cup UNION {{<<s, currentTerm[s], i>> :
                                   i \in 1..(LastIndex(durable'[s].log) + 1)} :
                                  s \in CountingThemselves}]

(* Who leads, or led until this event: a leader may commit its own removal, and retire. *)
Leads(s) == \/ role'[s] = "leader"
            \/ role[s] = "leader" /\ role'[s] # "down" /\ currentTerm'[s] = currentTerm[s]

(* The logs of the leaders after the event, by term. *)
LeaderLogs ==
    [t \in DOMAIN core.leaderLog |->
       LET leading == {s \in Server : currentTerm'[s] = t /\ Leads(s) /\ log'[s] # log[s]}
       IN  IF leading = {} THEN core.leaderLog[t]
           ELSE Whole(log'[CHOOSE s \in leading : TRUE], committed')]

Elect(c, logs) ==
    IF leaders' = leaders THEN c
    ELSE LET s == CHOOSE l \in Server : role'[l] = "leader" /\ role[l] # "leader"
             t == currentTerm'[s]
         IN  [c EXCEPT !.leaders = @ \cup {<<t, s>>},
                       !.elections = @ \cup {<<t, {p \in Server : <<p, t, s>> \in c.votes},
                                               Len(c.log[s])>>},
                       !.leaderLog = logs]

(* The leader s commits up to n. *)
Commit(c, s, n) ==
    LET t == currentTerm'[s]
        xlog == c.leaderLog[t]
    IN  [c EXCEPT !.commits = @ \cup {<<t, n, xlog[Len(xlog)].config>>},
                  !.committed = IF n > Len(@) THEN SubSeq(xlog, 1, n) ELSE @,
                  !.applied[s] = SubSeq(xlog, 1, n)]

(* Before a leader leaves a joint configuration it commits that, with an entry of its term. *)
CommitJoint(c) ==
    LET leaving == {s \in Server : /\ role[s] = "leader" /\ Leads(s) /\ log'[s] # log[s]
                                   /\ IsJoint(ConfigurationOf(log[s]))}
        s == CHOOSE l \in leaving : TRUE
        from == Max(1, ConfigurationIndex(log[s], LastIndex(log[s])))
        own == {i \in from..LastIndex(log[s]) : TermAt(log[s], i) = currentTerm[s]}
    IN  IF leaving = {} \/ \A l \in leaving : IsJoint(ConfigurationOf(log'[l])) THEN c
        ELSE Commit(c, s, 1 + CHOOSE i \in own : \A j \in own : i <= j)

(* The core appends a batch entry by entry. These are the states before the last entry. *)
WithinBatch(c, logs) ==
    LET growing == {t \in DOMAIN logs : Len(logs[t]) > Len(c.leaderLog[t]) + 1}
        t == CHOOSE u \in growing : TRUE
        before == Len(c.leaderLog[t])
    IN  IF growing = {} THEN <<>>
        ELSE [i \in 1..(Len(logs[t]) - before - 1) |->
                [c EXCEPT !.leaderLog[t] = SubSeq(logs[t], 1, before + i)]]

(* A leader appends one entry, which may change the members. *)
Extend(c, logs) ==
    LET changing == {t \in DOMAIN logs :
                       /\ c.leaderLog[t] # logs[t]
                       /\ logs[t][Len(logs[t])].config # logs[t][Len(logs[t]) - 1].config}
    IN  [c EXCEPT !.leaderLog = logs,
                  !.changes = @ \cup {<<t, Len(logs[t]), logs[t][Len(logs[t]) - 1].config>> :
                                        t \in changing}]

(* A leader commits, or any server learns what is committed. *)
Apply(c) ==
    LET s == CHOOSE l \in Server : commitIndex'[l] # commitIndex[l]
        n == commitIndex'[s] + 1
    IN  IF commitIndex' = commitIndex THEN c
        ELSE IF Leads(s) THEN IF Len(c.applied[s]) = n THEN c ELSE Commit(c, s, n)
        ELSE [c EXCEPT !.applied[s] =
                IF n = 1 THEN <<>> ELSE CoreLog(EntriesUpTo(log'[s], n - 1, committed'))]

(* The states that differ from the one before. *)
RECURSIVE Steps(_, _)
Steps(from, states) ==
    IF states = <<>> THEN <<>>
    ELSE IF Head(states) = from THEN Steps(from, Tail(states))
    ELSE <<Head(states)>> \o Steps(Head(states), Tail(states))

(* Each state is bound by \E, so that it is evaluated once. *)
TakeSteps ==
    \E logs \in {LeaderLogs} :
    \E voted \in {Vote(core)} :
    \E stored \in {Store(voted)} :
    \E elected \in {Elect(stored, logs)} :
    \E joint \in {CommitJoint(elected)} :
    \E extended \in {Extend(joint, logs)} :
    \E steps \in {Steps(core, <<voted, stored, elected, joint>> \o WithinBatch(joint, logs)
                               \o <<extended, Apply(extended)>>)} :
      IF steps = <<>> THEN UNCHANGED <<core, ahead>>
      ELSE core' = Head(steps) /\ ahead' = Tail(steps)

InitCore ==
    [currentTerm |-> [s \in Server |-> 0],
     votes |-> {}, requests |-> {}, leaders |-> {}, elections |-> {},
     log |-> [s \in Server |-> <<FoundingEntry>>],
     leaderLog |-> [t \in 0..(MaxTerm + 1) |-> IF t = 0 THEN <<FoundingEntry>> ELSE <<>>],
     stored |-> {}, changes |-> {}, commits |-> {}, committed |-> <<>>,
     applied |-> [s \in Server |-> <<>>]]

InitBoth == Init /\ InitSchedule /\ core = InitCore /\ ahead = <<>>

CatchUp ==
    /\ ahead # <<>>
    /\ core' = Head(ahead)
    /\ ahead' = Tail(ahead)
    /\ UNCHANGED <<vars, schedule>>

NextBoth == (ahead = <<>> /\ Next /\ UNCHANGED schedule /\ TakeSteps) \/ CatchUp

(* As WriteAtOnce, of events only. *)
EventsWriteAtOnce == ahead = <<>> => WriteAtOnce

SpecBoth == InitBoth /\ [][NextBoth]_<<vars, schedule, core, ahead>>

(* Only the behaviours that RaftDetours.tla selects. *)
NextScripted == (ahead = <<>> /\ ScheduledNext /\ TakeSteps) \/ CatchUp

SpecScripted == InitBoth /\ [][NextScripted]_<<vars, schedule, core, ahead>>

-------------------------------------------------------------------------------
(* For Targets: all but the first leader, so that it removes itself. *)
TheOthers == {[voters |-> Server \ {FirstLeader}, learners |-> {}]}

(* The same, and back to the founding voters. *)
ThereAndBack == TheOthers \cup {[voters |-> Voters, learners |-> {}]}

(* The configurations that the targets of an instance lead to. *)
VoterSets == {Voters} \cup {to.voters : to \in Targets}

(* The same set. A checker computes its elements once, and not at each use. *)
Enumerated(set) == {element : element \in set}

Configurations ==
    Enumerated({c \in [voters : VoterSets, outgoingVoters : VoterSets \cup {{}, OutgoingVoters}] :
                  c.voters # c.outgoingVoters})

QuorumsOf(c) ==
    {Q \in SUBSET Server : IsMajority(c.voters, Q) /\ IsMajority(c.outgoingVoters, Q)}

AreNear(c, d) == \A P \in QuorumsOf(c) : \A Q \in QuorumsOf(d) : P \cap Q # {}

(* The configurations replace Term and Index of the core by these. *)
Terms == 0..(MaxTerm + 1)
Indices == 0..(MaxLog + 2)

Core == INSTANCE RaftCore WITH
    Value <- Value \cup {Nil},
    Config <- Configurations,
    Quorum <- Enumerated(SUBSET Server \ {{}}),
    Quorums <- [c \in Configurations |-> Enumerated(QuorumsOf(c))],
    Near <- Enumerated({p \in Configurations \X Configurations : AreNear(p[1], p[2])}),
    Founding <- FoundingEntry,
    currentTerm <- core.currentTerm,
    votes <- core.votes,
    requests <- core.requests,
    leaders <- core.leaders,
    elections <- core.elections,
    log <- core.log,
    leaderLog <- core.leaderLog,
    stored <- core.stored,
    changes <- core.changes,
    commits <- core.commits,
    committed <- core.committed,
    applied <- core.applied

CoreInv == Core!Inv

(* The properties of the Raft paper alone. Inv is slow to evaluate on long logs, and the proof
   derives it from CoreProp. *)
CoreSafetyInv ==
    Core!ElectionSafety /\ Core!LogMatching /\ Core!LeaderCompleteness /\ Core!StateMachineSafety

CoreInvOnScript == schedule.detour = 0 => CoreInv

(* Core!Spec, with stuttering tested first: most events change nothing in the core. *)
CoreProp == Core!Init /\ [][UNCHANGED core \/ Core!Next]_core
===============================================================================

/**
 * What the theorem of `docs/theorem.md` assumes of hosts. `quorate prove` prints it, and
 * `quorate audit` looks for it in journals.
 */
export const ASSUMPTIONS = {
  names:
    "Each server has a name of its own, and runs in one process at a time. Starting a copy of a " +
    "server while the original still runs would break this.",
  founders:
    "The founding voters are those of the cluster's first configuration. At its very first " +
    "start, a server has the stored state that `initialDurable` makes of these voters, in any " +
    "order, or of no voters at all. Founding one server with the voters a, b, c and another with " +
    "c, d, e would break this.",
  states:
    "The host starts the kernel with `recover`, and passes each event to `step`. Each call of " +
    "`step` gets the state that the previous call of either returned, and the settings that " +
    "`recover` got. The host changes no value that the kernel has taken or returned. Passing two " +
    "messages to the same old state would break this.",
  order:
    "The host performs the kernel's effects in order, and an effect waits until all earlier " +
    "writes are durable. These may overtake any write: restarting a timer (`reset-timer`), " +
    "sending a snapshot (`send-snapshot`) or a message that is marked `early`, and the kernel's " +
    "answer to a request (`read-ready`, `reject`). A heartbeat response, and an `apply` of " +
    "durable entries, may overtake a write that only appends: one that changes no term, vote, " +
    "lease promise or snapshot, and replaces no entry. The state machine still gets its entries " +
    "and snapshots in order. Sending a vote before it is on disk would break this.",
  writes:
    "Each write is atomic. Only when it is durable does the host report it, by the event " +
    "`persisted` with the fields of that write. At a restart, `recover` gets the result of all " +
    "durable writes, as `durableAfter` computes it: no disk is lost or rolled back. Reporting a " +
    "write before its fsync would break this.",
  messages:
    "Each message that arrives was sent by a server of this cluster, and is unchanged. A message " +
    "from a test cluster whose servers have the same names would break this.",
  snapshots:
    "A snapshot with index i holds the state of the state machine after exactly the entries up " +
    "to i, and takes their place. A snapshot that leaves out a part of that state would break " +
    "this.",
  reads:
    "For reads: the host gives each read a name, and no server uses a name twice, not even after " +
    "a restart. A counter that begins at 0 in each process would break this.",
  timers:
    "For leases: the host keeps three rules. (1) If it turns leases on (`leaseReads`), it sets " +
    "`minimumElectionTimeout`: the time for which followers are to refuse votes. (2) Once the " +
    "lease timer is due, the next event is `lease-timeout`. (3) The kernel may restart a timer " +
    "with a least duration, `atLeast`. The host passes no `election-timeout` until every such " +
    "duration of that timer is over, even after a further restart of the timer. While the server " +
    "has a promise in memory (`leasePromise`), even one whose write has not ended, the same " +
    "holds of `minimum-election-timeout`. Passing a queued read before an overdue " +
    "`lease-timeout` would break this.",
  drift:
    "For leases: count from the step in which a leader starts its lease timer. That timer is due " +
    "by the time that any server's clock has advanced by the leader's `minimumElectionTimeout`. " +
    "So if that is 400 ms and a lease lasts 300 ms, no clock may run more than 4/3 times as fast " +
    "as the leader's. A lease timer that stands still while the leader's machine is suspended " +
    "would break this.",
} as const;

export type Assumption = keyof typeof ASSUMPTIONS;

const { names, founders, messages, snapshots } = ASSUMPTIONS;

/**
 * What is assumed of a program that runs on `host/`. The proof shows that `host/` keeps the rest.
 */
export const ASSUMPTIONS_WITH_HOST = {
  names,
  founders,
  loop:
    "The program starts host/ with `startHost`, and passes each input to `stepHost`. Each call " +
    "of `stepHost` gets the state that the previous call of either returned, and the same " +
    "settings, as `hostSettings` made them. The setting `run` names one start: no two starts " +
    "that write to disk, or send or receive a message, have the same. The program changes no " +
    "value that host/ has taken or returned. Using the process id as `run`, in a container where " +
    "it is always 1, would break this.",
  disk:
    "Each write that host/ asks for (`persist`) is atomic, and is durable before the program " +
    "reports it (`written`). At a restart, `startHost` gets the result of all durable writes, " +
    "as `durableAfter` computes it: no disk is lost or rolled back. The program may leave out " +
    "only founding voters that no cluster ever had, as when a server was set up to found a " +
    "cluster but has joined another, and only if no start with those voters has written to " +
    "disk, or sent or received a message. Such a start does not count as the server's first. " +
    "Restarting a server from yesterday's copy of its disk would break this.",
  messages,
  actions:
    "The program sends only the messages that host/ hands out. At a start it restores its state " +
    "machine from the stored snapshot, if there is one. Then it gives the machine the entries of " +
    "each `apply`, and each `install-snapshot`, once and in order. Starting a database call for " +
    "each `apply`, without waiting for the one before, would break this.",
  machine:
    "The state machine is deterministic. Its `apply` returns, and does not throw. The program " +
    "reports as `applied` or `installed` only committed entries up to its kernel's commit index, " +
    "such as those that host/ told it to apply or to install, and reports the machine's own " +
    "responses. When host/ allows a read (`readable`), the program answers from the state after " +
    "the entries up to the `appliedIndex` that it has just reported. An `apply` that reads the " +
    "clock would break this.",
  snapshots,
  clocks:
    "With each input, the program passes a monotonic clock (`now`), a wall clock (`wall`), and " +
    "the random part of an election timeout (`jitterMs`), which is not negative. For leases: it " +
    "reads the clocks after the input has arrived, and for `startHost` after the server's " +
    "previous process has ended. Within one process, the monotonic clock never goes back. " +
    "Reading the clocks first and then waiting for a message would break this.",
  drift:
    "For leases: take any server that has them on, since it may lead. While any server's " +
    "monotonic clock advances by its `electionTimeout`, at least one of its two clocks advances " +
    "by its `leaseDuration`. By default these are 400 ms and 300 ms, so a clock may run up to " +
    "4/3 times as fast as the leader's. Each reading counts as rounded down to a whole " +
    "millisecond. A pause of the leader's virtual machine that stops both its clocks would break " +
    "this.",
  events:
    "For reads: the program asks for each read with the input `read`, so that host/ gives it a " +
    "unique name. Passing the kernel's own read event through the input `event` would break " +
    "this.",
  results:
    "For `withSessions`: the `apply` of the machine inside returns no promise. Its result may be " +
    "anything else, except where the full server keeps the JSON rule: in each term whose " +
    "leader has not recorded that any response is allowed, as in a log from before 0.9.0. Then " +
    "`apply` must return a state, and a response that is plain JSON. If `apply` throws, each " +
    "server reports that failure to the sessions before the next entry. A cluster with a member " +
    "of 0.10.0 would break this: there a retry runs again.",
  clients:
    "For `server.session()`: no two sessions draw the same number, which has 52 random bits. Two " +
    "clones of a virtual machine that draw the same random numbers would break this.",
  senders:
    "For `server.session()`: a session has one command at a time, and waits for one attempt at a " +
    "time. The server takes each attempt's header from the proved functions, and gives them " +
    "their previous result and a committed index. It tells them how each attempt has failed, " +
    "and says that a command did not happen only if they decide so. Two concurrent " +
    "commands in one session would break this.",
  forwarding:
    "For `server.session()`: forwarding hands an attempt to a leader unchanged and at most once. " +
    "An attempt counts as refused only if no leader took it, host/ answered that it did not " +
    "happen, or the table of sessions skipped it. Reporting a broken connection as a refusal " +
    "would break this.",
  tables:
    "For `server.session()`: each server passes every committed command of a session to the " +
    "proved table, in the order of the log and with the same limit on sessions. It runs the " +
    "command only if the table admits it. The table outlasts snapshots, and commands that throw. " +
    "A snapshot without the table would break this.",
  numbers:
    "These stay below 2^44 in absolute value: terms and indexes, the counts of one process's " +
    "requests and effects, each count or limit that the program passes, and clocks in " +
    "milliseconds. A limit may also be `Infinity`, and `maxCommandChars` any safe integer. " +
    "Timeouts are below 2^36 ms, which is two years. A configuration has fewer than 2^16 " +
    "voters. The strings of one log, message or request have fewer than 2^40 characters " +
    "together. For the restore of a backup, `floor` and the numbers of `withSessions` stay " +
    "below 2^52. A clock that counts nanoseconds would break this.",
} as const;

/** What only the statement of progress assumes. `progress/rounds.ts` has the rules on time. */
export const ASSUMPTIONS_OF_PROGRESS = {
  connected:
    "Within one round, each message between the leader or candidate and another live server " +
    "arrives, including any write that it waits for. So does the report of each write, and of " +
    "each transfer of a snapshot. A disk that hangs breaks this, and so does a failed transfer. " +
    "Our portable server breaks it at each snapshot that it sends: it reports the transfer only " +
    "after 4 rounds.",
  timeouts:
    "The heartbeat timer fires within one round. The election timers last at least 4 rounds, and " +
    "at most 8 with their random part and any promise for a lease. One that is running in round " +
    "0 counts from then. A heartbeat interval of 150 ms breaks this under the default timeout of " +
    "400 ms.",
  settings:
    "Each server has a name that is not empty, and settings within their documented ranges. " +
    "Among the members with which it first starts, no name is empty or listed twice. A " +
    "`maxInFlight` of 0 would break this.",
  newcomers:
    "If a live server first started without voters, to be added later, then it is no " +
    "founding voter, and no server first started with it as a member. Listing d as a learner " +
    "when a, b and c found the cluster, but starting d without voters, would break this.",
  campaigns:
    "The host passes each election timeout to the kernel. Our server breaks this, by " +
    "mayCampaign: false, while it has a blank disk, is excluded from its cluster, or waits for " +
    "its peers to confirm its disk.",
} as const;

/** Claims that a reader might expect, and that no condition shows. */
export const NOT_PROVED_OF_CODE = {
  undisturbed:
    "That a cluster elects a leader in the end. That needs an undisturbed campaign, and the " +
    "proof has no probabilities. So no bound covers the whole way from a crash to the next " +
    "commit. Without PreVote, a removed server may also raise the term again and again.",
  oldLeader:
    "That a leader of the past goes away, even a live one. If its heartbeats arrive and its " +
    "entries do not, it keeps its followers and commits nothing, even with CheckQuorum.",
  requests:
    "That a client gets an answer, that a read, a leadership transfer or a change of members " +
    "finishes, and that a candidate which is no voter wins. The bounds say nothing of host/ or " +
    "of real time.",
  load:
    "That the code leaves links, disks and processors fast enough. No condition counts its " +
    "messages, writes, ticks or bytes.",
  fairness:
    "That one client gets its turn while others keep the leader busy, and that a leader refuses " +
    "a membership change which would leave no live quorum.",
  cost:
    "That a call is fast, and stays within Node's limits on the stack, on memory, and on the " +
    "length of a string or an array. It is proved only that a call with valid arguments returns " +
    "after finitely many steps.",
  overflow:
    "That a few running totals of the host and of sessions stay small over many calls: the time " +
    "of the next early election, and the counters of sessions. The proof bounds only what one " +
    "call adds to them. Nor is it proved that no `atLeast` is far below zero, or that the " +
    "kernel's sums of sizes stay below 2^53, where JavaScript begins to round. Only one claim " +
    "needs those sums to be exact: that a leader accepts a command which fits its limits. Given " +
    "the rest, it is proved that no other calculation reaches 2^53. Terms and indexes do not " +
    "jump either: a step raises a term by at most one above those it has seen, and a leader " +
    "appends at most one entry, or one for each command.",
  fractions:
    "That host/ rounds clocks and timeouts to whole milliseconds, and that the kernel refuses " +
    "arguments of other types than the declared ones, such as an index of 1.5. Tests check " +
    "both.",
  roundNames:
    "That two rounds of reads get different names. host/ joins the setting `run` and a counter " +
    "with a dot, and the text of an integer has no dot. The prover knows nothing of texts, so it " +
    "takes this as given.",
  promotion:
    "That a learner which keeps pace with steady writes, but never has them all, can become a " +
    "voter without `force`.",
  restores:
    "That a snapshot of sessions reads back as the same state. It is proved that `withSessions` " +
    "reaches only states whose counters and table pass the checks of its `restore`, below 2^53. " +
    "Tests check the text, and the snapshots of `storedSessions` and `server.session()`.",
  abstention:
    "That a server never campaigns while its ticks have `mayCampaign: false`. It is proved that " +
    "host/ then begins no campaign. One that has begun goes on, and a leadership transfer or an " +
    "event of the caller can still begin one.",
  refusals:
    "That a refusal gives the true reason, that host/ passes on this reason and the leader's " +
    "name unchanged, and that the reads which `abandon-reads` ends are the oldest.",
} as const;

/** All that a case may take without a proof. The theorem is printed with each. */
export const ALL_ASSUMPTIONS = {
  ...ASSUMPTIONS,
  ...ASSUMPTIONS_WITH_HOST,
  ...ASSUMPTIONS_OF_PROGRESS,
  ...NOT_PROVED_OF_CODE,
} as const;

/**
 * Which lemmas of the modules the solver gets, for which terms and indexes, and when. The lemmas
 * hold of all, so a wrong choice here proves nothing false. An auditor may skip this file.
 */
import type { Topic } from "../discharge.ts";
import { eq, le, lt, or, type Term, ZERO } from "../smt/terms.ts";
import type { Callable, Rec, Value } from "../symbolic/values.ts";
import type { Link } from "./link.ts";
import type { Server } from "./premises.ts";
import { anyMoment, type Cluster } from "./states.ts";
import { anyInt, anyName, partOf, recordOf, termOf } from "./values.ts";

/** Which conditions get which costly facts at first. */
export const TOPICS: readonly Topic[] = [
  {
    facts: /^configurations(Ascend|Are)/,
    conditions: /invariant config|lists(Every|Sound)|isWellFormed changes|^join|^followsAChange/,
  },
  { facts: /^votersFollow/, conditions: /votersFollow/ },
  { facts: /InForce$/, conditions: /Can(?!Step)|Voters|snapshot|stage|quorum|^electable/ },
  { facts: /^(LeaderLogsMatch|entries|changesAreWrittenFirst)$/, conditions: /^(?!votersFollow)/ },
  { facts: /^termsAscend/, conditions: /CanChange|termsAscend|isSoundDisk/ },
  { facts: /^(peers|voters)Are/, conditions: /^invariant (peers|voters)/ },
];

/** These kinds of event get cases of their own. All others share theirs. */
export const APART = [
  "request-vote-request",
  "request-vote-response",
  "append-entries-request",
  "append-entries-accepted",
  "heartbeat-request",
  "install-snapshot-request",
  "persisted",
  "snapshot-taken",
];

interface Numbers {
  readonly terms?: readonly Value[];
  readonly indexes?: readonly Value[];
}

/** The terms and indexes that an event names. */
export function numbersIn(kind: string, event: Rec): Required<Numbers> {
  if (!APART.includes(kind)) return { terms: [], indexes: [] };
  const it = event.keys.includes("message") ? recordOf(event.raw("message")) : event;
  const fields = (from: Rec, ...keys: string[]): Value[] =>
    keys.filter((key) => from.keys.includes(key)).map((key) => from.raw(key));
  const snapshot = fields(it, "snapshot").flatMap((one) => fields(recordOf(one), "lastIndex"));
  return {
    terms: fields(it, "term"),
    indexes: [...fields(it, "leaderCommit", "lastLogIndex", "lastIndex"), ...snapshot],
  };
}

/** Of the server in memory. */
export function recallServer(link: Link, now: Cluster, s: Server, numbers: Numbers = {}): void {
  const { terms = [], indexes = [] } = numbers;
  const instances = {
    Term: [...new Set([s.lastTerm, s.term, ...terms])],
    Index: [...new Set([s.commit, ...indexes])],
  };
  const lemmas = ["ServersKnow", "LeaderLogsMatch", "StoredEntriesWereSent", "CommittedIsMonotone"];
  link.recall(lemmas, { now, instances });
}

export function recallRequest(link: Link, now: Cluster, request: Value): void {
  const said = (key: string): Term => link.field(request, key);
  const instances = {
    Server: [said("from")],
    Term: [said("term"), said("lastLogTerm")],
    Index: [said("lastLogIndex")],
  };
  link.recall(["RequestsAreOfLaterTerms"], { now, instances });
}

export function recallMessage(link: Link, now: Cluster, kind: string, event: Rec, n: Server): void {
  if (kind === "request-vote-request") recallRequest(link, now, event.raw("message"));
  if (kind !== "append-entries-request" && kind !== "install-snapshot-request") return;
  const instances = { Term: [n.lastTerm, link.field(event, "message", "term")] };
  link.recall(["LeaderLogsMatch", "LeaderLogsComeFromLeaders"], { now, instances });
}

/** The four lemmas of `RaftReads.tla`. */
export function recallReads(link: Link, now: Cluster, s: Server): void {
  const wasNotBeyond: Callable = (id) => le(partOf(anyMoment(), "termOnDisk", id), s.term);
  const Index = ["effect.index", "out.index", "n.role.reads.round.index"].map(anyInt);
  const instances = { Quorum: [wasNotBeyond], Term: [s.term], Index };
  link.recall(["AnswersShowTheTermThen", "AQuorumRulesOutLaterCommits"], { now, instances });
  link.recall(["TheIndexCoversEarlierCommits", "ReadsAreFresh"], { now, instances });
}

export function recallPromises(link: Link, now: Cluster, position: Term): void {
  const instances = { Server: [link.id, anyName("event.message.from")], Nat: [position] };
  link.recall(["PromisesLast", "AnswersAreQueued"], { now, instances });
  link.recall(["SettledIsQueued", "AnswersAreSettled"], { now, instances });
}

export function recallLease(link: Link, now: Cluster): void {
  const hasAnswered: Callable = (id) =>
    or(eq(termOf(id), link.id), lt(ZERO, partOf(now.leases(), "answer", id, link.id)));
  link.recall(["ALeaseRulesOutLaterCommits"], { now, instances: { Quorum: [hasAnswered] } });
}

/** Scopes in which every kind of message arrives in a later term, at a server in every role. */
import type { Message } from "../../../../kernel/index.ts";
import { messageKinds, staleInEveryRole } from "../../../../spec/properties/stale-messages.ts";
import { type Scope, shipped } from "./scope.ts";

/** n1 leads terms 1 and 2, and n2 term 3. One message of each kind stays in flight from before. */
const ONE_OF_EACH: readonly string[] = [
  // n2 is a learner, so n1 commits and compacts without it.
  "timeout n1",
  "drop n1 n2 append-entries",
  "snapshot n1",
  "heartbeat n1",
  "deliver n1 n2 heartbeat",
  "deliver n2 n1 heartbeat-response",
  "duplicate n1 n2 install-snapshot",
  "deliver n2 n1 append-entries-accepted",
  "configure n1 n1,n2!",
  ...[1, 2].flatMap(() => [
    "deliver n1 n2 append-entries",
    "deliver n2 n1 append-entries-accepted",
  ]),
  // n1 steps down, and is elected again.
  ...["timeout n1", "timeout n1", "timeout n1", "minimum-timeout n2"],
  "duplicate n1 n2 pre-vote",
  "duplicate n2 n1 pre-vote-response",
  "duplicate n1 n2 request-vote",
  "duplicate n2 n1 request-vote-response",
  "deliver n1 n2 append-entries",
  "deliver n2 n1 append-entries-accepted",
  // The second command overtakes the first.
  "propose n1 a",
  "propose n1 b",
  "deliver n1 n2 append-entries#2",
  "duplicate n2 n1 append-entries-rejected",
  "deliver n1 n2 append-entries#2",
  "duplicate n2 n1 append-entries-accepted",
  "read n2 r1",
  "duplicate n2 n1 read-index",
  "duplicate n1 n2 heartbeat",
  "duplicate n2 n1 heartbeat-response",
  "transfer n1 n2",
  "duplicate n1 n2 timeout-now",
  "deliver n2 n1 request-vote",
  "deliver n1 n2 request-vote-response",
  "deliver n2 n1 append-entries",
  "deliver n1 n2 append-entries-accepted",
];

/** The line that loses the stale message of this kind. */
function dropping(kind: Message["kind"]): string {
  const isOfN1 = kind.endsWith("-request") !== kind.startsWith("read-index");
  return `drop ${isOfN1 ? "n1 n2" : "n2 n1"} ${kind.replace(/-request$/, "")}`;
}

/** Each stale message doubles the states, so a scope keeps only some. */
function keeping(name: string, what: string, kinds: readonly Message["kind"][]): Scope {
  return {
    name,
    about: `${what} of earlier terms reach a server in every role, also after a crash`,
    bounds: {
      ...shipped,
      servers: 1,
      learners: 1,
      terms: 4,
      log: 8,
      proposals: 0,
      crashes: 1,
      messages: kinds.length + 1,
    },
    prefix: [...ONE_OF_EACH, ...messageKinds.filter((it) => !kinds.includes(it)).map(dropping)],
    witnesses: staleInEveryRole(kinds),
    canaries: ["restart-loads-no-snapshot"],
  };
}

export const staleMessageScopes: readonly Scope[] = [
  keeping("stale-elections", "votes, pre-votes and the requests for them", [
    "pre-vote-request",
    "pre-vote-response",
    "request-vote-request",
    "request-vote-response",
  ]),
  keeping("stale-requests", "entries, a heartbeat, a snapshot and TimeoutNow", [
    "append-entries-request",
    "heartbeat-request",
    "install-snapshot-request",
    "timeout-now-request",
  ]),
  keeping("stale-answers", "answers to a leader, and messages on reads", [
    "append-entries-accepted",
    "append-entries-rejected",
    "heartbeat-response",
    "read-index-request",
    "read-index-response",
  ]),
];

/** The cases of `state-machine/server-sessions.ts` and `state-machine/retry-rule.ts`. */
import {
  type Attempt,
  senderAttempts,
  senderBegins,
  senderGoesOn,
  tableAdmits,
  tableBegins,
  tableEvicts,
} from "../../spec/clients/server-session-lemmas.ts";
import type {
  PlainServerSessions,
  Sender,
  Tracked,
} from "../../spec/clients/server-session-rules.ts";
import type { Next } from "../../state-machine/retry-rule.ts";
import type { Header } from "../../state-machine/server-sessions.ts";
import { boolean, integer, literal, nullable, oneOf, record } from "../symbolic/shapes.ts";
import { ATTEMPTS, COMMANDS } from "./grounds.ts";
import type { Lemma } from "./lemma.ts";
import { PLAIN_TABLE, tableOf } from "./session-cases.ts";

const numbers = { client: integer, sequence: integer, since: integer };
const header = record<Header>(numbers);
const sender = record<Sender>({
  last: header,
  isInDoubt: boolean,
  committed: integer,
  running: nullable(header),
  other: nullable(header),
});
const attempt = record<Attempt>({
  applied: integer,
  ending: oneOf(literal("passing"), literal("final"), literal("unknown")),
  isIdempotent: boolean,
  hasTime: boolean,
  isRemoved: boolean,
  isRunning: boolean,
  isOther: boolean,
});
const next = record<Next>({
  action: oneOf(literal("retry"), literal("deny"), literal("doubt")),
  isInDoubt: boolean,
});
const sessions = record<PlainServerSessions>({ table: tableOf(integer), expiredUpTo: integer });
const tracked = record<Tracked>({ ...numbers, hasRun: boolean, applied: integer });

const LEMMAS: readonly Lemma[] = [
  {
    title: "a server's first command",
    proves: senderBegins,
    parameters: { client: integer },
    result: sender,
    baseOf: ATTEMPTS,
  },
  {
    title: "a server's next command",
    proves: senderGoesOn,
    parameters: { s: sender },
    result: sender,
  },
  {
    title: "a server's attempt",
    proves: senderAttempts,
    parameters: { s: sender, attempt },
    result: record<ReturnType<typeof senderAttempts>>({ sender, next }),
    situations: ["retry", "doubt", "deny"],
  },
  {
    title: "a server's table begins",
    proves: tableBegins,
    parameters: { command: header },
    result: sessions,
    baseOf: COMMANDS,
  },
  {
    title: "a server's table gets an entry",
    proves: tableAdmits,
    parameters: { s: sessions, w: tracked, header, index: integer },
    result: sessions,
    situations: ["runs", "repeated", "expired"],
  },
  {
    title: "a server's table makes room",
    proves: tableEvicts,
    parameters: { s: sessions, w: tracked, max: integer },
    result: sessions,
    situations: ["expiry"],
  },
];

export const SERVER_SESSION_LEMMAS: readonly Lemma[] = LEMMAS.map((it) => {
  return { ...it, standIns: PLAIN_TABLE };
});

/** The cases of `state-machine/server-sessions.ts` and `state-machine/retry-rule.ts`. */
import {
  type Attempt,
  senderAttempts,
  senderBegins,
  senderGoesOn,
  tableAdmits,
  tableEvicts,
} from "../../spec/contract/sessions/server-lemmas.ts";
import type { PlainServerSessions, Sender } from "../../spec/contract/sessions/server-rules.ts";
import type { Next } from "../../state-machine/retry-rule.ts";
import type { Header } from "../../state-machine/server-sessions.ts";
import { boolean, integer, literal, oneOf, record } from "../symbolic/shapes.ts";
import type { Lemma } from "./lemma.ts";
import { PLAIN_TABLE, tableOf } from "./session-cases.ts";

const header = record<Header>({ client: integer, sequence: integer, since: integer });
const sender = record<Sender>({ last: header, isInDoubt: boolean });
const attempt = record<Attempt>({
  applied: integer,
  ending: oneOf(literal("passing"), literal("final"), literal("unknown")),
  isIdempotent: boolean,
  hasTime: boolean,
  isRemoved: boolean,
});
const next = record<Next>({
  action: oneOf(literal("retry"), literal("deny"), literal("doubt")),
  isInDoubt: boolean,
});
const sessions = record<PlainServerSessions>({ table: tableOf(integer), expiredUpTo: integer });

const LEMMAS: readonly Lemma[] = [
  {
    title: "a server's first command",
    proves: senderBegins,
    parameters: { client: integer },
    result: sender,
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
    title: "a server's table gets an entry",
    proves: tableAdmits,
    parameters: { s: sessions, header, index: integer },
    result: sessions,
    situations: ["runs", "repeated", "expired"],
  },
  {
    title: "a server's table makes room",
    proves: tableEvicts,
    parameters: { s: sessions, max: integer },
    result: sessions,
    situations: ["expiry"],
  },
];

export const SERVER_SESSION_LEMMAS: readonly Lemma[] = LEMMAS.map((it) => {
  return { ...it, standIns: PLAIN_TABLE };
});

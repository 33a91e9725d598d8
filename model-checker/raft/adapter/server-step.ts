/**
 * One step of a server, for the exhaustive search and for live runs alike.
 *
 * A FIFO link is a sequence of connections, as with TCP. The input `break` ends the current one at
 * the receiver, which then drops messages until the first of a new connection. The sender opens
 * that after `disconnect` or a restart. So a link loses only a suffix of each connection.
 */
import type { Sending } from "../../protocol/protocol.ts";
import type { Envelope, Event } from "./actions.ts";
import { namesOf, type Setup } from "./bounds.ts";
import { type Fact, factsOf } from "./history.ts";
import { LEADER_APPEND_ONLY, leaderAppendOnly, NO_PANIC, type Violation } from "./properties.ts";
import { warningsIn, witnessesIn } from "./situations.ts";
import {
  AdapterError,
  excerpt,
  type Outcome,
  type Reply,
  type View,
  type WireEvent,
} from "./wire.ts";

/** Sets of peers. */
export interface Links {
  readonly brokenFrom: Readonly<Record<string, true>>;
  readonly reopenedTo: Readonly<Record<string, true>>;
}

export interface Server {
  readonly view: View;
  readonly links: Links;
}

export const INTACT: Links = { brokenFrom: {}, reopenedTo: {} };

export interface ServerStep extends Server {
  readonly sent: readonly Sending<Envelope>[];
  readonly facts: readonly Fact[];
  /** The names of its warnings and witnesses. */
  readonly situations: readonly string[];
  /** Of a property over steps. The explanation follows the name of the server. */
  readonly violation: Violation | null;
}

/** What the library gets for `event`; null if only the links change. */
export function wireEventOf({ supports }: Setup, links: Links, event: Event): WireEvent | null {
  if (event.kind === "message") {
    const { from, message } = event;
    const isDropped = from in links.brokenFrom && !message.isFirst;
    return isDropped ? null : { kind: "message", from, message: message.body };
  }
  const { input } = event;
  if (input.kind === "break") return null;
  return input.kind === "disconnect" && !supports.includes("disconnect") ? null : input;
}

/** The step in which `event` got `reply`. That is null where `wireEventOf` is. */
export function serverStep(
  setup: Setup,
  name: string,
  before: Server,
  event: Event,
  reply: Reply | null,
): ServerStep {
  if (reply !== null && "panic" in reply) {
    const violation = { property: NO_PANIC, explanation: `panics: ${excerpt(reply.panic)}` };
    return { ...before, sent: [], facts: [], situations: [], violation };
  }
  const outcome = reply ?? { view: before.view, sent: [] };
  const { view, reads = [] } = outcome;
  const input = event.kind === "input" ? event.input : null;
  const step = {
    before: before.view,
    after: view,
    cause: input?.kind ?? (reply === null ? "dropped" : "message"),
    hasRestarted: outcome.restarted === true || (input?.kind === "crash" && input.at === "now"),
    senderTerm: event.kind === "message" ? event.message.senderTerm : null,
    answersRead: reads.length > 0,
    sends: outcome.sent.length > 0,
  };
  const warnings = warningsIn(step);
  const rewrites = step.hasRestarted ? null : leaderAppendOnly(before.view, view);
  const [warning] = setup.isStrict ? warnings : [];
  const strict =
    warning === undefined
      ? null
      : { property: warning, explanation: "causes this warning, which counts as a violation here" };
  const sent = envelopesOf(setup, outcome, Math.max(before.view.term, view.term));
  const peers = step.hasRestarted ? namesOf(setup).filter((it) => it !== name) : [];
  return {
    view,
    ...(setup.hasResets ? withResets(before.links, event, sent, peers) : { links: INTACT, sent }),
    facts: [
      ...(input?.kind === "read" ? [{ kind: "asked", read: input.read } as const] : []),
      ...factsOf(before.view, view),
      ...reads.map((read) => ({ kind: "answered", read, saw: view.applied.length }) as const),
    ],
    situations: [...warnings, ...witnessesIn(step)],
    violation: rewrites === null ? strict : { property: LEADER_APPEND_ONLY, explanation: rewrites },
  };
}

/** The links after `event`, and `sent` with the first message of each connection marked. */
function withResets(
  links: Links,
  event: Event,
  sent: readonly Sending<Envelope>[],
  peersAfterRestart: readonly string[],
): Pick<ServerStep, "links" | "sent"> {
  const [brokenFrom, reopenedTo] = [{ ...links.brokenFrom }, { ...links.reopenedTo }];
  if (event.kind === "message") {
    if (event.message.isFirst) delete brokenFrom[event.from];
  } else if (event.input.kind === "break") brokenFrom[event.input.peer] = true;
  else if (event.input.kind === "disconnect") reopenedTo[event.input.peer] = true;
  const marked = sent.map(({ to, message }) => {
    const isFirst = to in reopenedTo;
    delete reopenedTo[to];
    return { to, message: { ...message, isFirst } };
  });
  for (const peer of peersAfterRestart) reopenedTo[peer] = true;
  return { links: { brokenFrom, reopenedTo }, sent: marked };
}

/** @throws AdapterError if `outcome` sends to a server that does not exist. */
export function validateOutcome(setup: Setup, { sent }: Outcome): void {
  const names = sent.length === 0 ? [] : namesOf(setup);
  const stray = sent.find(({ to }) => !names.includes(to));
  if (stray !== undefined) throw new AdapterError(`it sends to ${stray.to}, which is no server`);
}

/** @throws AdapterError as `validateOutcome` does. */
export function envelopesOf(
  setup: Setup,
  outcome: Outcome,
  senderTerm: number,
): readonly Sending<Envelope>[] {
  validateOutcome(setup, outcome);
  return outcome.sent.map(({ to, message: body }) => {
    return { to, message: { body, senderTerm, isFirst: false } };
  });
}

/** @throws AdapterError unless a new server started. */
export function startedOutcome(server: string, reply: Reply): Outcome {
  if ("panic" in reply) throw new AdapterError(`${server} does not start: ${excerpt(reply.panic)}`);
  if ((reply.view.snapshot?.index ?? 0) === 0) return reply;
  throw new AdapterError(`${server} starts with a snapshot: count indexes from the entry after it`);
}

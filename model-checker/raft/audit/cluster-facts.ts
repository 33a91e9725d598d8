/**
 * Properties across servers: one leader a term, one vote a term for each server over all its runs,
 * Log Matching, and no message that its sender never sent.
 */
import {
  type Event,
  lastIndex,
  type Message,
  type ServerId,
  termAt,
  validateMessage,
} from "../../../kernel/index.ts";
import { entriesOf, payloadText } from "../../../spec/index.ts";
import { encode } from "../../search/canonical.ts";
import { type Host, overtaking } from "./host.ts";
import { KeySet, keyOf } from "./key-set.ts";
import { LogFacts } from "./log-facts.ts";
import type { Observer, Transition } from "./replay.ts";
import { fail, failAssumption, type JournalGaps, type JournalPosition } from "./report.ts";

/** A message that came before its sender's journal was read. */
interface Awaited {
  readonly key: number;
  readonly place: JournalPosition;
  readonly message: Message;
}

/** These may name a later term than the sender has stored. */
const AHEAD: readonly Message["kind"][] = [
  "pre-vote-request",
  "pre-vote-response",
  "read-index-request",
];

function mayBeFrom({ upTo, from }: JournalGaps, { kind, term }: Message): boolean {
  if (upTo !== null && (term <= upTo || AHEAD.includes(kind))) return true;
  return from !== null && term >= from;
}

/** A canonical text, independent of the order of fields. */
function textOf(message: Message): string {
  if (message.kind !== "append-entries-request") return encode(message);
  const { entries, ...envelope } = message;
  const parts = entries.map((it) => [it.index, it.term, payloadText(it)]);
  return JSON.stringify([encode(envelope), parts]);
}

export class ClusterFacts implements Observer {
  readonly logs: LogFacts;
  /** Senders that have no journal here. */
  readonly withoutJournal = new Set<ServerId>();
  /** How many messages of a server may be from a time that its journal does not have. */
  readonly unproven = new Map<ServerId, number>();
  readonly #servers: ReadonlySet<ServerId>;
  readonly #leaders = new Map<
    number,
    { readonly leader: ServerId; readonly place: JournalPosition }
  >();
  readonly #votes = new Map<
    string,
    { readonly candidate: ServerId; readonly place: JournalPosition }
  >();
  readonly #sent = new KeySet();
  #awaited: Awaited[] = [];
  /** For each run, the server at its last step, if some write was not confirmed then. */
  readonly #unfinished: (Host | null)[] = [];
  elections = 0;
  votes = 0;
  restarts = 0;
  received = 0;

  /** The journals of `servers` are observed one after the other. */
  constructor(servers: Iterable<ServerId>, logs = new LogFacts()) {
    this.#servers = new Set(servers);
    this.logs = logs;
  }

  started(place: JournalPosition, _config: unknown, { disk }: Host, isFirst: boolean): void {
    const { snapshot, log } = disk;
    this.#unfinished.push(null);
    this.logs.snapshot(snapshot, place);
    // Later runs start with entries whose writes were observed already.
    if (isFirst) this.logs.hold(entriesOf(log), snapshot.lastTerm, place);
    else this.restarts++;
  }

  stepped(transition: Transition): void {
    const { event, sent, place, after } = transition;
    this.#unfinished.splice(-1, 1, after.writes.length > 0 ? after : null);
    for (const message of sent) {
      this.#sent.add(keyOf(textOf(message)));
      this.#voted(message, place);
    }
    if (event.kind === "message") this.#receive(event.message, place);
    this.#wrote(transition);
    this.#commits(transition);
    this.#leads(transition);
  }

  /** Without a kernel, a received message still shows a vote, a leader, or a part of its log. */
  skipped(event: Event, place: JournalPosition): void {
    if (event.kind !== "message" || validateMessage(event.message) !== null) return;
    const { message } = event;
    this.#receive(message, place);
    this.#voted(message, place);
    if (message.kind === "heartbeat-request") this.#led(message.term, message.from, place);
    if (message.kind !== "append-entries-request") return;
    this.#led(message.term, message.from, place);
    this.logs.hold(message.entries, message.prevLogTerm, place);
  }

  /** The checks that need all journals. Call it once, after them. */
  finish(missing: ReadonlyMap<ServerId, JournalGaps> = new Map()): void {
    for (const message of this.#unfinished.flatMap((host) => (host ? overtaking(host) : []))) {
      this.#sent.add(keyOf(textOf(message)));
    }
    for (const { key, place, message } of this.#awaited) {
      if (this.#sent.has(key)) continue;
      const { from } = message;
      const gap = missing.get(from);
      if (gap === undefined || !mayBeFrom(gap, message)) {
        this.#failUnsent(message, place);
      }
      this.received--;
      this.unproven.set(from, (this.unproven.get(from) ?? 0) + 1);
    }
    this.#awaited = [];
    this.logs.finish();
  }

  #failUnsent(message: Message, place: JournalPosition): never {
    const [rule, text] = ["Messages Were Sent", textOf(message)];
    const never = `${message.from} never sent this`;
    const waited = this.#unfinished
      .flatMap((host) => host?.writes ?? [])
      .flatMap(({ held }) => held);
    if (!waited.some((it) => textOf(it) === text)) {
      failAssumption("messages", rule, never, place, message);
    }
    const what = `${never} in order: it had to wait for a write that was never reported durable`;
    return failAssumption("order", rule, what, place, message);
  }

  /** A vote counts once it is sent: one that a crash lost before was never given (§3.8). */
  #voted(message: Message, place: JournalPosition): void {
    const isGiven = message.kind === "request-vote-response" && message.voteGranted;
    if (!isGiven && message.kind !== "request-vote-request") return;
    const candidate = isGiven ? message.to : message.from;
    const key = `${message.term} ${message.from}`;
    const known = this.#votes.get(key);
    if (known === undefined) {
      this.votes++;
      this.#votes.set(key, { candidate, place });
    } else if (known.candidate !== candidate) {
      const what = `a second vote in term ${message.term}: for ${candidate}, after one for`;
      fail("One Vote Per Term", `${what} ${known.candidate}`, place, message);
    }
  }

  #receive(message: Message, place: JournalPosition): void {
    if (!this.#servers.has(message.from)) {
      this.withoutJournal.add(message.from);
      return;
    }
    this.received++;
    const key = keyOf(textOf(message));
    if (!this.#sent.has(key)) this.#awaited.push({ key, place, message });
  }

  #wrote({ effects, after, place }: Transition): void {
    for (const effect of effects) {
      if (effect.kind !== "persist") continue;
      const { entries, snapshot } = effect;
      if (snapshot !== null) this.logs.snapshot(snapshot, place);
      const [first] = entries;
      if (first === undefined) continue;
      const { log } = after.state;
      const isKnown = first.index - 1 >= log.entries.start;
      this.logs.hold(entries, isKnown ? termAt(log, first.index - 1) : null, place);
    }
  }

  #commits({ before, after, place }: Transition): void {
    const { log, commitIndex, currentTerm } = after.state;
    const from = Math.max(before.state.commitIndex, log.entries.start) + 1;
    for (let index = from; index <= commitIndex; index++) {
      this.logs.commit(index, termAt(log, index), currentTerm, place);
    }
  }

  #leads({ before, after, place }: Transition): void {
    const { role, currentTerm, log } = after.state;
    const isNew =
      role.kind === "leader" &&
      (before.state.role.kind !== "leader" || before.state.currentTerm !== currentTerm);
    if (!isNew) return;
    this.elections++;
    this.#led(currentTerm, place.server, place);
    if (lastIndex(log) > 0) this.logs.elected(currentTerm, log, place);
  }

  #led(term: number, leader: ServerId, place: JournalPosition): void {
    const other = this.#leaders.get(term);
    if (other === undefined) this.#leaders.set(term, { leader, place });
    else if (other.leader !== leader) {
      const what = `a second leader of term ${term}: ${other.leader} became it at`;
      fail("Election Safety", `${what} ${other.place.file}:${other.place.line}`, place);
    }
  }
}

/** Logs elections, leader changes and slow writes, and calls the user's callbacks. */
import {
  configurationOf,
  isVoter,
  type ServerId,
  type State,
  type Term,
} from "../../kernel/index.ts";
import { silenceIfPromise } from "../../state-machine/unhandled-rejection.ts";
import { messageOf } from "../base/error-message.ts";
import { type LogFunction, LogThrottle } from "../base/log.ts";
import { nameOf } from "../base/names.ts";

/** Called when another server leads, with its name, or when none is known, with null. */
export type OnLeader = (leaderId: ServerId | null, term: Term) => void;

/** After so long without a leader, the server warns. A normal handover or election is shorter. */
const LEADERLESS_MS = 5000;

export class Announcements {
  readonly #id: () => ServerId;
  readonly #log: LogFunction;
  readonly #onLeader: OnLeader;
  readonly #throttle = new LogThrottle();
  #leaderId: ServerId | null = null;
  #term: Term = 0;
  #campaign: Term = 0;
  /** When to warn that the last leader has no successor. */
  #warnAt = Number.POSITIVE_INFINITY;
  /** Called while this server is no voter, and leads only until it has handed over. */
  onDemoted = (): void => {};

  constructor(id: () => ServerId, log: LogFunction, onLeader: OnLeader) {
    this.#id = id;
    this.#log = log;
    this.#onLeader = onLeader;
  }

  /** Announces what has changed since the previous state. */
  at(state: State, now: number): void {
    const { role, leaderId, currentTerm: term } = state;
    if (role.kind === "candidate" && term !== this.#campaign) {
      this.#campaign = term;
      this.#log("info", "election", `asks for votes in term ${term}`, { term });
    }
    if (leaderId !== null) this.#warnAt = Number.POSITIVE_INFINITY;
    else if (this.#leaderId !== null) this.#warnAt = now + LEADERLESS_MS;
    else if (now >= this.#warnAt) {
      this.#warnAt = Number.POSITIVE_INFINITY;
      this.#log("warn", "leader", "still knows no leader", { leader: null, term });
    }
    this.#leads(leaderId, term);
    const handsOver = role.kind === "leader" && role.transferTo !== null;
    if (handsOver && !isVoter(configurationOf(state), this.#id())) this.onDemoted();
  }

  /** The server has withdrawn, so it knows no leader. The reason is logged elsewhere. */
  withdrawn(): void {
    this.#changes(null, this.#term);
  }

  #leads(leaderId: ServerId | null, term: Term): void {
    if (!this.#changes(leaderId, term)) return;
    const facts = { leader: leaderId, term };
    if (leaderId === null) this.#log("info", "leader", "knows no leader", facts);
    else if (leaderId === this.#id()) this.#log("info", "leader", `leads term ${term}`, facts);
    else this.#log("info", "leader", `follows ${leaderId} in term ${term}`, facts);
  }

  /** Calls `onLeader` and returns true if the leader has changed. */
  #changes(leaderId: ServerId | null, term: Term): boolean {
    if (leaderId === this.#leaderId && (leaderId === null || term === this.#term)) return false;
    this.#leaderId = leaderId;
    this.#term = term;
    this.callBack("onLeader", () => this.#onLeader(nameOf(leaderId), term));
    return true;
  }

  slowWrite({ cause, ms }: { cause: "disk" | "event-loop"; ms: number }, now: number): void {
    const event = cause === "disk" ? "slow-disk" : "blocked-event-loop";
    const missed = this.#throttle.missed(event, now);
    if (missed === null) return;
    const more = missed === 0 ? "" : `, and ${missed} times since the last warning`;
    const blocked = `had its event loop blocked for ${Math.round(ms)} ms during a write`;
    const text =
      cause === "disk"
        ? `waited ${Math.round(ms)} ms for its disk, or for Node's thread pool`
        : `${blocked} (by synchronous code or I/O, or a pause of the process)`;
    this.#log("warn", event, text + more, { ms: Math.round(ms) });
  }

  /** Calls a user's callback. Logs an exception, and then returns false. */
  callBack(name: string, call: () => unknown): boolean {
    try {
      silenceIfPromise(call());
      return true;
    } catch (error) {
      this.#log("error", "callback", `called ${name}, which threw: ${messageOf(error)}`);
      return false;
    }
  }
}

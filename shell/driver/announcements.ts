/** Announces who leads and how the disk does, once for each change. */
import type { ServerId, State, Term } from "../../kernel/index.ts";
import { isLeftPromise } from "../../state-machine/left-promise.ts";
import { type LogFunction, LogThrottle } from "./log.ts";
import { saidBy } from "./thrown.ts";

/** Called when another server leads, with its name, or when none is known, with null. */
export type OnLeader = (leaderId: ServerId | null, term: Term) => void;

/** What a server has announced so far. */
export class Announcements {
  readonly #id: ServerId;
  readonly #tell: LogFunction;
  readonly #onLeader: OnLeader;
  readonly #seldom = new LogThrottle();
  #leaderId: ServerId | null = null;
  #term: Term = 0;
  #campaign: Term = 0;

  constructor(id: ServerId, tell: LogFunction, onLeader: OnLeader) {
    this.#id = id;
    this.#tell = tell;
    this.#onLeader = onLeader;
  }

  /** The server is in this state now. */
  at({ role, leaderId, currentTerm: term }: State): void {
    if (role.kind === "candidate" && term !== this.#campaign) {
      this.#campaign = term;
      this.#tell("info", "election", `asks for votes in term ${term}`, { term });
    }
    this.#leads(role.kind === "leader" ? this.#id : leaderId, term);
  }

  /** The server takes no part, so it knows no leader. The log has the reason. */
  apart(): void {
    this.#changes(null, this.#term);
  }

  #leads(leaderId: ServerId | null, term: Term): void {
    if (!this.#changes(leaderId, term)) return;
    const facts = { leader: leaderId, term };
    if (leaderId === null) this.#tell("warn", "leader", "knows no leader", facts);
    else if (leaderId === this.#id) this.#tell("info", "leader", `leads term ${term}`, facts);
    else this.#tell("info", "leader", `follows ${leaderId} in term ${term}`, facts);
  }

  /** Tells the program who leads, and returns true, if that is news. */
  #changes(leaderId: ServerId | null, term: Term): boolean {
    if (leaderId === this.#leaderId && (leaderId === null || term === this.#term)) return false;
    this.#leaderId = leaderId;
    this.#term = term;
    this.callBack("onLeader", () => this.#onLeader(leaderId, term));
    return true;
  }

  /** A write took `ms`, which is too long. */
  slowWrite(ms: number, now: number): void {
    const missed = this.#seldom.missed("slow-disk", now);
    if (missed === null) return;
    const more = missed === 0 ? "" : `, and ${missed} times since the last warning`;
    const text = `waited ${Math.round(ms)} ms for its disk${more}`;
    this.#tell("warn", "slow-disk", text, { ms: Math.round(ms) });
  }

  /** Calls code of the host, which may throw. Returns false if it did. */
  callBack(name: string, call: () => unknown): boolean {
    try {
      isLeftPromise(call());
      return true;
    } catch (error) {
      this.#tell("error", "callback", `called ${name}, which threw: ${saidBy(error)}`);
      return false;
    }
  }
}

/** Keeps the `Participation` of one server, and acts when that server withdraws. */
import type { Message } from "../../kernel/index.ts";
import { replaceAdvice } from "../interfaces/advice.ts";
import type { LogFunction } from "../interfaces/log.ts";
import { Stopped } from "../interfaces/server.ts";
import {
  fullParticipation,
  messageFor,
  next,
  type Participation,
  whyNot,
} from "../participation/participation.ts";
import type { Activity, Reason } from "../participation/vocabulary.ts";
import type { DriverOptions, Host } from "./host.ts";

export interface ParticipantHost<S, R> {
  readonly options: DriverOptions<S, R>;
  readonly io: Pick<Host, "quarantine">;
  readonly log: LogFunction;
  readonly abandon: (why: string) => void;
}

/** All that a gate may know. */
export interface Permissions {
  may(activity: Activity): boolean;
  whyNot(activity: Activity): string | null;
  is(reason: Reason): boolean;
}

export class Participant<S, R> implements Permissions {
  readonly #host: ParticipantHost<S, R>;
  #state: Participation = fullParticipation;

  constructor(host: ParticipantHost<S, R>) {
    this.#host = host;
    // Also between batches: a peer's first message follows its credentials at once.
    host.options.admission?.reportTo(({ reason, message }) => this.note(reason, message));
  }

  may(activity: Activity): boolean {
    return whyNot(this.#state, activity) === null;
  }

  whyNot(activity: Activity): string | null {
    return whyNot(this.#state, activity);
  }

  is(reason: Reason): boolean {
    return messageFor(this.#state, reason) !== null;
  }

  /** A `message` of null says that `reason` does not hold. */
  note(reason: Reason, message: string | null): void {
    this.#state = next(this.#state, { reason, message });
  }

  /** `why` is null if the disk does not hang. */
  noteDisk(why: string | null): void {
    if (this.is("hanging") === (why !== null)) return;
    this.note("hanging", why);
    const { log, abandon } = this.#host;
    if (why === null)
      return log("info", "disk", "takes part again: the disk has finished its write");
    log("error", "disk", `takes no part: ${why}`);
    abandon(why);
  }

  /** A leader contradicts an entry that is committed here. The data stays for diagnosis. */
  contradicted({ from, term }: Message, detail: string): void {
    const { options, io } = this.#host;
    const what = `${from}, as leader of term ${term}, contradicts the log: ${detail}`;
    if (options.admission?.refusesLeader(from, what)) return;
    const why = `${what}; committed data was lost somewhere, or a message was forged`;
    io.quarantine?.(why);
    this.withdraw("quarantined", `${why}: ${replaceAdvice(options.config.id)}`);
  }

  /** For the rest of this run. */
  withdraw(reason: "stopped" | "quarantined", why: string): void {
    if (this.is(reason)) return;
    this.note(reason, why);
    const { options, log, abandon } = this.#host;
    options.subscriptions?.stop(new Stopped({ message: why }));
    if (reason === "quarantined") log("error", "condemned", `takes no part any more: ${why}`);
    abandon(why);
  }
}

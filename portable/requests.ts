/** The calls that wait. Each ends once, and says "nothing happened" only if that is certain. */
import type { Answer } from "../host/index.ts";
import { NotLeader, OutcomeUnknown, Refused } from "./errors.ts";
import type { Settings } from "./settings.ts";

export interface Ticket {
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: unknown) => void;
  readonly deadline: number;
  /** Only a read has this. */
  readonly query: (() => unknown) | undefined;
}

export class Requests {
  /** The oldest comes first. */
  readonly waiting = new Set<Ticket>();
  readonly #settings: Settings;

  constructor(settings: Settings) {
    this.#settings = settings;
  }

  open(submit: (ticket: Ticket) => void, query?: () => unknown): Promise<unknown> {
    const { maxRequests, runtime, timeout } = this.#settings;
    if (this.waiting.size >= maxRequests) throw new Refused("overloaded");
    return new Promise((resolve, reject) => {
      const ticket = { resolve, reject, deadline: runtime.now() + timeout, query };
      this.waiting.add(ticket);
      submit(ticket);
    });
  }

  settle(answer: Answer<Ticket, unknown>, leaderId: string | null): void {
    if (!this.waiting.delete(answer.ticket)) return;
    try {
      answer.ticket.resolve(resultOf(answer, leaderId));
    } catch (error) {
      answer.ticket.reject(error);
    }
  }

  /** Only for a request that has not reached `host/`. */
  refuse(ticket: Ticket, error: Refused): void {
    if (this.waiting.delete(ticket)) ticket.reject(error);
  }

  /** Ends the requests whose deadline is not after `time`. Returns how many of them were reads. */
  giveUp(time: number, why: string, errorOfRead: () => Error): number {
    let reads = 0;
    for (const ticket of this.waiting) {
      if (ticket.deadline > time) break;
      this.waiting.delete(ticket);
      ticket.reject(ticket.query ? errorOfRead() : unknown(why));
      if (ticket.query) reads++;
    }
    return reads;
  }
}

/** Waits for `work` as long as a call may take, and says whether it has ended. */
export function within({ runtime, timeout }: Settings, work: Promise<unknown>): Promise<boolean> {
  return new Promise((resolve) => {
    const cancel = runtime.after(timeout, () => resolve(false));
    work.then(cancel).then(() => resolve(true));
  });
}

function unknown(why: string): OutcomeUnknown {
  return new OutcomeUnknown(`the request may still take effect: ${why}`);
}

function resultOf(answer: Answer<Ticket, unknown>, leaderId: string | null): unknown {
  if (answer.kind === "applied") return answer.response;
  if (answer.kind === "readable" || answer.kind === "done") return answer.ticket.query?.();
  if (answer.kind === "unknown") throw unknown(answer.reason);
  if (answer.kind === "displaced" || answer.rejection.reason === "not-leader")
    throw new NotLeader(leaderId);
  const { reason, silent } = answer.rejection;
  throw new Refused(reason, silent && `${silent} must answer, and a new server be a learner first`);
}

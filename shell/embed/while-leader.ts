/** Runs a program's work on the leader only. */
import { setTimeout as sleep } from "node:timers/promises";
import type { ServerId, Term } from "../../kernel/index.ts";
import type { OnLeader } from "../driver/announcements.ts";
import { messageOf } from "../interfaces/error-message.ts";
import { type LogFunction, logFunctionOf } from "../interfaces/log.ts";
import { timingOf } from "../interfaces/timers.ts";
import type { ServerOptions } from "../runtime/make-server.ts";

/** Work for a leader. It must end soon after `signal` aborts. Later leaders have higher terms. */
export type LeaderWork = (signal: AbortSignal, term: Term) => unknown;

interface LeadershipHost {
  readonly id: ServerId;
  readonly electionTimeout: number;
  readonly log: LogFunction;
}

/** The `ready` of a server, which decides when work may begin. */
type Ready = (options: { readonly signal: AbortSignal }) => Promise<void>;

/** A time in which this server leads and serves without a break. A term may have several. */
interface Tenure {
  readonly term: Term;
  readonly end: AbortController;
}

/** The leadership of a server, which must be given `onLeader` in the place of the program's. */
export function withLeadership(
  options: Pick<ServerOptions<never, never>, "id" | "timing" | "logger" | "onLeader">,
): { readonly leadership: Leadership; readonly onLeader: OnLeader } {
  const { id, timing, logger } = options;
  const { electionTimeout } = timingOf(timing);
  const leadership = new Leadership({ id, electionTimeout, log: logFunctionOf(id, logger) });
  const onLeader: OnLeader = (leaderId, term) => {
    leadership.changed(leaderId, term);
    return options.onLeader?.(leaderId, term);
  };
  return { leadership, onLeader };
}

/** Follows what the driver announces, and tells each piece of work. */
class Leadership {
  readonly #host: LeadershipHost;
  readonly #listeners = new Set<(tenure: Tenure) => void>();
  #tenure: Tenure | null = null;
  #isClosed = false;

  constructor(host: LeadershipHost) {
    this.#host = host;
  }

  /** As `onLeader`, which gives null also when the server withdraws or stops. */
  changed(leaderId: ServerId | null, term: Term): void {
    this.end();
    if (leaderId !== this.#host.id || this.#isClosed) return;
    const tenure = { term, end: new AbortController() };
    this.#tenure = tenure;
    for (const listener of this.#listeners) listener(tenure);
  }

  /** The server is about to stop. */
  close(): void {
    this.#isClosed = true;
    this.end();
  }

  end(): void {
    const tenure = this.#tenure;
    this.#tenure = null;
    tenure?.end.abort(new DOMException(`leadership of term ${tenure.term} ended`, "AbortError"));
  }

  /** Returns a function that cancels the work, and resolves when its last run has ended. */
  add(work: LeaderWork, ready: Ready): () => Promise<void> {
    if (typeof work !== "function") throw new TypeError("whileLeader: expected a function");
    const cancel = new AbortController();
    let last = Promise.resolve();
    const begin = ({ term, end }: Tenure): void => {
      const signal = AbortSignal.any([end.signal, cancel.signal]);
      last = this.#after(last, signal).then(() => this.#supervise(work, ready, signal, term));
    };
    this.#listeners.add(begin);
    if (this.#tenure !== null) begin(this.#tenure);
    return () => {
      this.#listeners.delete(begin);
      cancel.abort();
      return last;
    };
  }

  /** Waits for the earlier run, and says so if that takes long. */
  async #after(earlier: Promise<void>, signal: AbortSignal): Promise<void> {
    const { electionTimeout, log } = this.#host;
    const timer = setTimeout(() => {
      if (signal.aborted) return;
      const text = "leads again, but whileLeader waits for an earlier run that ignores its signal";
      log("error", "callback", text);
    }, electionTimeout).unref();
    await earlier;
    clearTimeout(timer);
  }

  /** Runs `work` until it returns or `tenure` aborts. Never rejects. */
  async #supervise(work: LeaderWork, ready: Ready, tenure: AbortSignal, term: Term): Promise<void> {
    const { electionTimeout, log } = this.#host;
    while (!tenure.aborted) {
      const run = new AbortController();
      const abort = (): void => run.abort(tenure.reason);
      tenure.addEventListener("abort", abort, { once: true });
      try {
        await ready({ signal: run.signal });
        // A leader that is no voter hands over at its first commit, so its tenure is over by now.
        if (!tenure.aborted) await work(run.signal, term);
        return;
      } catch (error) {
        if (tenure.aborted) return;
        tenure.removeEventListener("abort", abort);
        run.abort(error);
        log("error", "callback", `called whileLeader, which threw: ${messageOf(error)}`);
      }
      await sleep(electionTimeout, null, { signal: tenure }).catch(() => {});
    }
  }
}

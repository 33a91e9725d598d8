/** Runs a program's work on the leader only. */
import type { Term } from "../../kernel/index.ts";
import { atMost, sleep, systemClock } from "../base/clock.ts";
import { messageOf } from "../base/error-message.ts";
import { type LogFunction, logFunctionOf } from "../base/log.ts";
import { timingOf } from "../base/timers.ts";
import type { OnLeader } from "../driver/announcements.ts";
import type { ServerOptions } from "../server/server-options.ts";

/** Work for a leader. It must end soon after `signal` aborts. Later leaders have higher terms. */
export type LeaderWork = (signal: AbortSignal, term: Term) => unknown;

/** The `ready` of a server, which decides when work may begin. */
type Ready = (options: { readonly signal: AbortSignal }) => Promise<void>;

/** A time in which this server leads and serves without a break. A term may have several. */
interface Tenure {
  readonly term: Term;
  readonly end: AbortController;
}

type Options = Pick<ServerOptions<never, never>, "id" | "timing" | "logger" | "onLeader">;

/** Follows what the driver announces, and tells each piece of work. */
export class Leadership {
  readonly #options: Options;
  readonly #electionTimeout: number;
  readonly #log: LogFunction;
  readonly #listeners = new Set<(tenure: Tenure) => void>();
  readonly #runs = new Set<Promise<unknown>>();
  #tenure: Tenure | null = null;
  #isClosed = false;

  constructor(options: Options) {
    this.#options = options;
    this.#electionTimeout = timingOf(options.timing).electionTimeout;
    this.#log = logFunctionOf(options.id, options.logger);
  }

  /** The server gets it in the place of the program's. Null comes also if it withdraws or stops. */
  readonly onLeader: OnLeader = (leaderId, term) => {
    this.end();
    if (leaderId === this.#options.id && !this.#isClosed) {
      const tenure = { term, end: new AbortController() };
      this.#tenure = tenure;
      for (const listener of this.#listeners) listener(tenure);
    }
    return this.#options.onLeader?.(leaderId, term);
  };

  /** The server is about to stop. */
  close(): void {
    this.#isClosed = true;
    this.end();
  }

  /** As `close`, but aborted work gets a moment for its last commands, such as to free a lock. */
  finish(): Promise<void> | null {
    this.close();
    return this.#runs.size === 0 ? null : atMost(systemClock, 500, Promise.all(this.#runs));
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
      const run = this.#after(last, signal).then(() => this.#supervise(work, ready, signal, term));
      this.#runs.add(run);
      last = run.then(() => void this.#runs.delete(run));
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
    const timer = setTimeout(() => {
      if (signal.aborted) return;
      const text = "leads again, but whileLeader waits for an earlier run that ignores its signal";
      this.#log("error", "callback", text);
    }, this.#electionTimeout).unref();
    await earlier;
    clearTimeout(timer);
  }

  /** Runs `work` until it returns or `tenure` aborts. Never rejects. */
  async #supervise(work: LeaderWork, ready: Ready, tenure: AbortSignal, term: Term): Promise<void> {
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
        this.#log("error", "callback", `called whileLeader, which threw: ${messageOf(error)}`);
      }
      await sleep(systemClock, this.#electionTimeout, tenure);
    }
  }
}

/** Runs a driver: gives it its inputs and the time, sets its timer, and stops it. */
import { inspect } from "node:util";
import type { Clock } from "../base/clock.ts";
import type { Diagnosis } from "../base/codes.ts";
import { tagged, within } from "../base/codes.ts";
import { JournalError, Stopped, StorageError } from "../base/errors.ts";
import { Lifetime } from "../base/lifetime.ts";
import type { LogFunction } from "../base/log.ts";
import type { ServerRequest } from "../calls/requests.ts";
import type { Driver } from "../driver/driver.ts";
import type { Input } from "../driver/driver-io.ts";
import { Durations } from "../metrics/exposition.ts";
import { diagnose } from "../storage/errors.ts";
import { Inbox } from "./inbox.ts";

export class Runtime<S, R> {
  readonly lifetime: Lifetime;
  readonly inbox = new Inbox<Input<S, R>>();
  readonly offer = this.inbox.offer;
  /** How long the writes of the storage took. */
  readonly writes = new Durations();
  readonly #stopped = Promise.withResolvers<Stopped>();
  /** Resolves with the reason when the server has stopped. */
  readonly failed: Promise<Stopped> = this.#stopped.promise;
  /** The driver is made later, because its I/O needs the runtime. */
  readonly #driver: () => Driver<S, R>;
  readonly #closeLink: () => Promise<void>;
  readonly #log: LogFunction;
  /** When the running timers ring, the earliest last. */
  #deadlines: readonly number[] = [];
  #lastWrite: Promise<unknown> | undefined;
  #closing: Promise<unknown> | null = null;

  constructor(
    driver: () => Driver<S, R>,
    clock: Clock,
    closeLink: () => Promise<void>,
    log: LogFunction,
  ) {
    this.lifetime = new Lifetime(clock);
    this.#driver = driver;
    this.#closeLink = closeLink;
    this.#log = log;
  }

  /** Gives the driver its inputs from now on. */
  start(): void {
    const [driver, { now }] = [this.#driver(), this.lifetime.clock];
    const handle = (inputs: readonly Input<S, R>[]): void => {
      try {
        driver.handle(inputs, now());
        const after = now();
        this.#wakeBy(driver.nextDeadline(after), after);
      } catch (error) {
        this.fail(error);
      }
    };
    this.inbox.deliverTo(handle);
    this.#wakeBy(driver.nextDeadline(now()), now());
  }

  /** Calls `act` every `ms`. If it throws, the server stops. */
  every(ms: number, act: () => void): void {
    this.lifetime.after(ms, () => {
      try {
        act();
        this.every(ms, act);
      } catch (error) {
        this.fail(error);
      }
    });
  }

  /** A stopped server too answers in a later turn, or a retry loop would freeze the process. */
  readonly enqueue = (request: ServerRequest<S, R>): void =>
    void this.offer({ kind: "request", request });

  /** Gives the driver the input that `work` leads to. A rejection stops the server. */
  readonly whenDone = (work: Promise<Input<S, R>>): void =>
    void this.lifetime.track(work.then(this.offer, this.fail));

  /** As `whenDone`, for the one write to the log that is in flight. `written` gives its input. */
  readonly whenWritten = (work: Promise<void>, written: () => Input<S, R>): void => {
    this.#lastWrite = work.then(() => this.offer(written()), this.fail);
  };

  /** Stops the server, and logs why. */
  readonly fail = (error: unknown): void => this.#stop(tagged(failureOf(error), "server-failed"));

  /** Stops the server unless it has failed, and waits until its I/O has ended. */
  async shutDown(): Promise<void> {
    this.#stop({ message: "the server was shut down" });
    await this.#closing;
  }

  #stop(reason: Diagnosis): void {
    if (this.#closing !== null) return;
    const closed = Promise.withResolvers<unknown>();
    this.#closing = closed.promise;
    const { message, code } = reason;
    if (code) this.#log("error", "failed", `has stopped: ${message}`, { reason: message, code });
    const driver = this.#driver();
    try {
      driver.stop(reason, this.lifetime.clock.now());
    } finally {
      this.#stopped.resolve(new Stopped(reason));
      this.inbox.deliverTo((inputs) => driver.refuseAll(inputs));
      closed.resolve(Promise.all([this.lifetime.end(), this.#lastWrite, this.#closeLink()]));
    }
  }

  /** Asks for the input `wake` at `deadline` or before. */
  #wakeBy(deadline: number, now: number): void {
    // No timer is cancelled: a lone write asks for an early one, and then for the later one again.
    if ((this.#deadlines.at(-1) ?? Number.POSITIVE_INFINITY) <= deadline) return;
    this.#deadlines = [...this.#deadlines, deadline];
    // Rounded up, so that the timer has run out by then.
    this.lifetime.after(Math.max(1, Math.ceil(deadline - now)), () => {
      this.#deadlines = this.#deadlines.filter((it) => it !== deadline);
      this.offer({ kind: "wake" });
    });
  }
}

/** Only unexpected errors get a stack trace. */
function failureOf(error: unknown): Diagnosis {
  const found = diagnose(error);
  if (error instanceof JournalError) return within("the journal failed", found);
  if (error instanceof StorageError) return within("the storage failed", found);
  const why = found.code !== undefined ? found : { message: inspect(error) };
  return within("the server failed", why);
}

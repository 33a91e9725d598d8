/**
 * The retry policy of every call. A request stays open until its answer or the deadline: a client
 * that drops slow requests and sends them again never hears an answer, and feeds the overload.
 *
 * - Once all its requests have ended without a result, the call sends another after a pause.
 * - While one is open, the call sends a copy only when `Failover` names a server for it.
 * - A call that must not have copies first lets `Failover` find a server that answers.
 */
import * as Effect from "effect/Effect";
import * as Fiber from "effect/Fiber";
import * as Random from "effect/Random";
import { LONGEST_WAIT_MS } from "../api/operations.ts";
import type { Endpoints } from "./endpoints.ts";
import { type Failover, monotonicMillis, type Sent, type Target } from "./failover.ts";
import { type Attempt, Failed, type Repeat, Unknown, type Verdict, verdictOf } from "./outcome.ts";
import type { Outgoing, Progress, Send } from "./send.ts";

export interface CallOptions {
  readonly send: Send;
  readonly endpoints: Endpoints;
  /** For all attempts of a call together. */
  readonly deadline: number;
  /** Null if a call makes a single attempt. */
  readonly failover: Failover | null;
  /** Such a call has no copies: snapshots and backups are too costly to be made twice at once. */
  readonly isAdmin: boolean;
  /** Without copies, such a call is not diverted to a server that says it is not ready. */
  readonly needsQuorum: boolean;
  /** The server waits for a learner, and a second request continues where the first has ended. */
  readonly isResumable: boolean;
}

interface Open extends Sent {
  readonly fiber: Fiber.Fiber<Attempt>;
  /** Null until the request has a connection. */
  readonly progress: () => Progress | null;
}

interface Reply {
  readonly to: Open;
  readonly attempt: Attempt;
}

interface Refusal {
  readonly code: string;
  readonly detail: string;
}

type Ending<A> = Effect.fn.Return<A, Failed | Unknown>;

/** After these codes the client retries the same server. */
const RETRY_SAME_SERVER: ReadonlySet<string> = new Set([
  "rate-limited",
  "overloaded",
  "transferring",
]);

/** The refusals that are the result of a command or a read, so that every server gives the same. */
const ANSWERS: ReadonlySet<string> = new Set(["conflict", "not-found"]);

/** Short pauses, because an election takes only a few hundred milliseconds. */
const MIN_PAUSE_MS = 10;
const MAX_PAUSE_MS = 400;

/** Enough for the shortest wait of a server and its answer, and for clocks that drift apart. */
const MARGIN_MS = 2000;

/**
 * Makes a call, and returns the body of its success. Fails as `Failed` only if no attempt can have
 * taken effect, and as `Unknown` otherwise.
 */
export function call(
  options: CallOptions,
  request: Outgoing,
  repeat: Repeat,
): Effect.Effect<unknown, Failed | Unknown> {
  return Effect.flatMap(monotonicMillis, (now) => {
    const made = new Call(options, request, repeat, now + options.deadline);
    return Effect.gen(() => made.run()).pipe(Effect.onExit(() => made.end()));
  });
}

class Call {
  readonly #options: CallOptions;
  readonly #request: Outgoing;
  readonly #repeat: Repeat;
  readonly #endsAt: number;
  /** Finds the servers for copies; null if the call has none. */
  readonly #copier: Failover | null;
  /** The requests without a reply, oldest first. They end with the call. */
  #open: readonly Open[] = [];
  /** The servers that have failed this call. Each has its turn before any has another. */
  readonly #tried = new Set<string>();
  readonly #untrusted = new Set<string>();
  /** Ends the call, unless a request that is still open brings a result soon. */
  #refusal: Refusal | null = null;
  /** A request that has ended may have taken effect. */
  #wasUnknown = false;
  #isAnswered = false;
  /** Why the latest request has not succeeded; null before the first. */
  #latest: string | null = null;
  #pauseMs = MIN_PAUSE_MS;

  constructor(options: CallOptions, request: Outgoing, repeat: Repeat, endsAt: number) {
    this.#options = options;
    this.#request = request;
    this.#repeat = repeat;
    this.#endsAt = endsAt;
    this.#copier = repeat === "harmful" || options.isAdmin ? null : options.failover;
  }

  *run(): Ending<unknown> {
    for (;;) {
      if (this.#open.length === 0) yield* this.#send({ url: yield* this.#choose() });
      const late = this.#whenLate(yield* monotonicMillis);
      const next = yield* Effect.raceAllFirst([...this.#open.map(replyTo), late]);
      if ("url" in next) {
        yield* this.#send(next);
        continue;
      }
      const now = yield* monotonicMillis;
      const verdict = this.#record(next, now);
      if (verdict.kind === "success") return verdict.body;
      if (!this.#resumesAfter(next.to, now)) yield* this.#afterFailure(next.to.url, verdict);
    }
  }

  /** Whether the server has ended its wait for a learner, while the call has time for another. */
  #resumesAfter({ at }: Sent, now: number): boolean {
    const { isResumable, failover } = this.#options;
    const hasWaited = now - at > LONGEST_WAIT_MS - MARGIN_MS;
    return isResumable && failover !== null && hasWaited && this.#endsAt - now > MARGIN_MS;
  }

  end(): Effect.Effect<void> {
    return Fiber.interruptAll(this.#open.map(({ fiber }) => fiber));
  }

  /** Each wait has the deadline by itself, so that a prompt answer costs only one timer. */
  #inTime<A>(wait: Effect.Effect<A, Failed | Unknown>): Effect.Effect<A, Failed | Unknown> {
    return Effect.flatMap(monotonicMillis, (now) => {
      const orElse = () => Effect.fail(this.#timedOut());
      if (now >= this.#endsAt) return orElse();
      return Effect.timeoutOrElse(wait, { duration: this.#endsAt - now, orElse });
    });
  }

  #timedOut(): Failed | Unknown {
    if (this.#refusal !== null) return this.#refused(this.#refusal);
    const { endpoints, deadline } = this.#options;
    const urls = endpoints.urls.join(", ");
    const isLate = this.#isAnswered || this.#open.some((it) => it.progress() !== null);
    const what = isLate ? "not done" : `no server of ${urls} answered`;
    const latest = this.#open.flatMap(unfinishedAnswerOf).at(0) ?? this.#latest;
    const why = latest === null ? "" : `: ${latest}`;
    const code = this.#options.failover === null ? "unavailable" : "deadline";
    return this.#failure(code, `${what} within ${deadline / 1000} s${why}`, isLate);
  }

  *#choose(): Ending<string> {
    const { endpoints, failover, isAdmin, needsQuorum } = this.#options;
    const now = yield* monotonicMillis;
    if (endpoints.urls.every((url) => this.#tried.has(url))) this.#tried.clear();
    const url = endpoints.pick(now, this.#tried);
    if (failover === null || this.#copier !== null) return url;
    // A stream of writes must not pay for a probe each.
    if (!isAdmin && failover.hasJustAnswered(url, now)) return url;
    this.#latest ??= `${url}: no answer yet`;
    return yield* this.#inTime(failover.responsiveServer(url, needsQuorum));
  }

  *#send(target: Target): Ending<void> {
    const { url } = target;
    const at = yield* monotonicMillis;
    // A little less than the rest, so that the server's answer arrives in time.
    const wait = Math.max(1, Math.floor((0.95 * (this.#endsAt - at)) / 1000));
    const request = this.#repeat === "harmful" ? { ...this.#request, wait } : this.#request;
    let progress: Progress | null = null;
    const sending = this.#options.send(url, request, (latest) => {
      progress = latest;
    });
    const fiber = yield* Effect.forkChild(sending, { startImmediately: true });
    this.#open = [...this.#open, { ...target, at, fiber, progress: () => progress }];
    this.#latest = `${url}: no answer yet`;
  }

  /** The server for a copy, once one is due. */
  #whenLate(now: number): Effect.Effect<Target, Failed | Unknown> {
    const [copier, open] = [this.#copier, this.#open];
    if (copier === null) return this.#inTime(Effect.never);
    // Clients that fill a cluster also slow it down. The open request will most likely be refused
    // too, and only its answer shows that the write has had no effect.
    if (this.#refusal?.code === "data-limit") return this.#inTime(Effect.never);
    if (this.#refusal !== null) {
      const refused = Effect.fail(this.#refused(this.#refusal));
      return this.#inTime(Effect.delay(refused, copier.attemptTimeout));
    }
    const patience = Math.min(copier.patienceWith((open.at(-1) as Open).url), this.#endsAt - now);
    return Effect.flatMap(Effect.sleep(patience), () =>
      this.#inTime(copier.serverForCopy(open, this.#tried)),
    );
  }

  /** Notes what a reply says of the call and of the servers. */
  #record({ to, attempt }: Reply, now: number): Verdict {
    const { endpoints, failover } = this.#options;
    const overtaken = this.#open.slice(0, this.#open.indexOf(to));
    this.#open = this.#open.filter((it) => it !== to);
    const verdict = verdictOf(attempt);
    if (verdict.kind === "unknown") this.#wasUnknown = true;
    if (attempt.kind === "untrusted") this.#untrusted.add(to.url);
    if (attempt.kind !== "answer") {
      endpoints.failed(to.url, now);
      // The connection has broken in the middle of an answer.
      if (typeof to.progress() === "number") this.#isAnswered = true;
      return verdict;
    }
    this.#isAnswered = true;
    // A full cluster may give no other answers. They must still show who leads, and how fast it is.
    const isFull = verdict.kind === "refused" && verdict.code === "data-limit";
    if (isResult(verdict) || isFull) {
      for (const { url } of overtaken) endpoints.failed(url, now);
      failover?.answered(to, overtaken.length > 0, now);
    }
    endpoints.answered(to.url);
    if ((verdict.kind === "success" || isFull) && this.#repeat !== "harmless") {
      endpoints.leads(attempt.leader ?? to.url);
    }
    return verdict;
  }

  /** Fails if the call is over, and otherwise returns when it may go on. */
  *#afterFailure(url: string, verdict: Exclude<Verdict, { kind: "success" }>): Ending<void> {
    const { endpoints, failover } = this.#options;
    const message = `${url}: ${verdict.detail}`;
    this.#latest = message;
    if (verdict.kind === "refused") {
      if (isResult(verdict)) return yield* this.#refused(verdict);
      this.#refusal = verdict;
    }
    const isStaying = verdict.kind === "again" && RETRY_SAME_SERVER.has(verdict.code);
    if (!isStaying) this.#tried.add(url);
    if (this.#open.length > 0) return;
    if (this.#refusal !== null) return yield* this.#refused(this.#refusal);
    // A later attempt finds the same certificates.
    if (endpoints.urls.every((it) => this.#untrusted.has(it))) {
      return yield* this.#refused({ code: "untrusted", detail: message });
    }
    if (verdict.kind === "again" && !isStaying) {
      const leader = endpoints.led(url, verdict.leader);
      if (leader !== null && !this.#tried.has(leader)) return;
    }
    if (failover === null || (this.#wasUnknown && this.#repeat === "harmful")) {
      return yield* this.#failure("unavailable", message);
    }
    yield* this.#inTime(Effect.sleep(this.#pauseMs * (yield* Random.nextBetween(0.8, 1.2))));
    this.#pauseMs = Math.min(MAX_PAUSE_MS, 2 * this.#pauseMs);
  }

  get #mayHaveEffect(): boolean {
    return this.#repeat !== "harmless" && (this.#wasUnknown || this.#open.length > 0);
  }

  #failure(code: string, message: string, isLate = false): Failed | Unknown {
    const fields = { message, ...(isLate && { isLate }) };
    return this.#mayHaveEffect ? new Unknown(fields) : new Failed({ code, ...fields });
  }

  /**
   * The refused request had no effect. Another may have had one, unless the refusal is the
   * command's own response, which its session has stored.
   */
  #refused({ code, detail }: Refusal): Failed | Unknown {
    if (code === "conflict" || !this.#mayHaveEffect) return new Failed({ code, message: detail });
    return new Unknown({ message: `${code}: ${detail}, after an attempt without answer` });
  }
}

function replyTo(to: Open): Effect.Effect<Reply> {
  return Effect.map(Fiber.join(to.fiber), (attempt) => ({ to, attempt }));
}

/** Says that the server of an open request is sending its answer; empty if it has not begun. */
function unfinishedAnswerOf({ url, progress }: Open): readonly string[] {
  const bytes = progress();
  if (typeof bytes !== "number") return [];
  return [`${url} is still sending its answer, of which ${bytes} bytes have arrived`];
}

function isResult(verdict: Verdict): boolean {
  return verdict.kind === "success" || (verdict.kind === "refused" && ANSWERS.has(verdict.code));
}

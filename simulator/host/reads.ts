/**
 * Finds reads that the kernel released and the host never answered. A host may also give up on a
 * read, after a timeout or a change of the leader, and the simulator cannot see that. So it demands
 * an answer only where the host had no such reason.
 */
import type { Effect, State } from "../../kernel/index.ts";
import type { HostContext } from "./context.ts";

/** Milliseconds after a request: in which no timeout is expected, and for which the term stays. */
const PROMPT = 200;
const STABLE = 500;
/** Milliseconds in which the answer must come then. */
const TIME_TO_ANSWER = 5000;

/** A client's read. */
export interface Request {
  readonly at: number;
  isAnswered: boolean;
}

/** A read of the kernel. */
interface Read {
  /** The requests that it may serve. One of them must be answered. */
  readonly requests: readonly Request[];
  readonly view: string;
  index: number | null;
}

export interface ReadingServer {
  readonly id: string;
  /** Whether the host has all it needs to answer at `index`, and shows no backlog. */
  readonly canAnswer: (index: number) => boolean;
  /** Calls back later, unless the server has crashed. */
  readonly after: (milliseconds: number, callback: () => void) => void;
}

/** The reads of one run of a host. */
export class Reads {
  readonly #context: HostContext;
  readonly #server: ReadingServer;
  readonly #reads = new Map<string, Read>();
  #open: Request[] = [];
  /** The last request, unless the kernel has got a read since. */
  #fresh: Request | null = null;
  /** That request, while the host is still handling it. */
  #current: Request | null = null;
  /** The kernel's term and role. */
  #view = "";

  constructor(context: HostContext, server: ReadingServer) {
    this.#context = context;
    this.#server = server;
  }

  /** Whether a read may yet turn out to be lost. */
  get isWaiting(): boolean {
    return [...this.#reads.values()].some((it) => it.index !== null && !isServed(it));
  }

  requested(): Request {
    const request = { at: this.#context.events.now, isAnswered: false };
    this.#open = [...this.#open.filter((it) => !it.isAnswered), request];
    this.#fresh = this.#current = request;
    return request;
  }

  /** The host has handled its event, with all promise jobs. */
  settled(): void {
    this.#current = null;
  }

  /** The kernel gets a read. Without a new request, it is a retry or the host's own. */
  asked(name: string): void {
    const request = this.#fresh;
    this.#fresh = null;
    const left = (request?.at ?? -PROMPT) + PROMPT - this.#context.events.now;
    if (request === null || request.isAnswered || left <= 0) return;
    // A host that asks later may serve several requests with one read, or an earlier request.
    const requests = request === this.#current ? [request] : this.#open;
    const read = { requests, view: this.#view, index: null };
    this.#reads.set(name, read);
    this.#server.after(left, () => this.#demand(name, read, request.at));
  }

  observe({ currentTerm, role }: State, effects: readonly Effect[]): void {
    this.#view = `${role.kind} of term ${currentTerm}`;
    for (const effect of effects) {
      if (effect.kind !== "read-ready") continue;
      const read = this.#reads.get(effect.read);
      if (read !== undefined) read.index = effect.index;
    }
  }

  #demand(name: string, read: Read, at: number): void {
    const { id, after, canAnswer } = this.#server;
    const { index, view } = read;
    const excuse = (): void => void this.#reads.delete(name);
    if (index === null || isServed(read) || !canAnswer(index)) return excuse();
    after(STABLE - PROMPT, () => {
      if (this.#view !== view || isServed(read)) return excuse();
      after(TIME_TO_ANSWER, () => {
        if (isServed(read)) return excuse();
        const what = `${id} does not answer the read ${name} within ${TIME_TO_ANSWER} ms`;
        this.#context.report("Released Reads Are Answered", what, [
          `The client asked at ${at} ms, when ${id} was ${view}.`,
          `Within ${PROMPT} ms its kernel gave it read-ready, and everything up to entry ${index}.`,
          "Look for waiting reads after each read-ready, apply and install-snapshot, in any role.",
        ]);
      });
    });
  }
}

function isServed({ requests }: Read): boolean {
  return requests.some(({ isAnswered }) => isAnswered);
}

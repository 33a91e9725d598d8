/** Clients that put and get a few keys, and record a history. */
import type { HistoryEvent } from "../../linearizability/index.ts";

/** An answer, or null if none came. `isSure`: the request definitely had no effect. */
type Reply =
  | { readonly status: number; readonly body: Readonly<Record<string, unknown>> }
  | { readonly status: null; readonly isSure: boolean };

/** The placeholder reply for a request that was never sent. */
const DONE: Reply = { status: 200, body: {} };

/** One request, with a token where servers ask for one. Never rejects. */
export async function request(
  method: string,
  url: string,
  body?: unknown,
  token?: string,
): Promise<Reply> {
  try {
    const response = await fetch(url, {
      method,
      signal: AbortSignal.timeout(5_000),
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      headers: {
        "content-type": "application/json",
        ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
      },
    });
    return { status: response.status, body: (await response.json()) as never };
  } catch (error) {
    const { cause } = error as { cause?: { code?: string } };
    return { status: null, isSure: cause?.code === "ECONNREFUSED" };
  }
}

/** The behaviour of the clients. */
export interface LoadOptions {
  /** So many of the clients stay with a server each, whatever it answers: the first, and so on. */
  readonly staying?: number;
  /** How long each client rests after an operation that succeeded, in milliseconds. 0. */
  readonly restMs?: number;
  /** And after one that did not. 20. */
  readonly retryMs?: number;
  readonly token?: string;
  /** A mistake of the clients, to show that a check of their history finds it. */
  readonly plant?: "lost-writes" | "stale-reads";
}

/** How an operation ended, where, and at which event it began. */
export interface Answer {
  readonly url: string;
  readonly invoked: number;
  readonly outcome: "ok" | "fail" | "info";
}

/** Clients at work from the start on until `stop`. */
export class Load {
  readonly events: HistoryEvent[] = [];
  readonly answers: Answer[] = [];
  readonly #options: LoadOptions;
  readonly #urls: readonly string[];
  readonly #clients: readonly Promise<void>[];
  #isStopping = false;
  #pause: Promise<void> | null = null;
  #inFlight = 0;
  #processes = 0;
  #leader = 0;
  /** Names of keys begin with this. Few operations on each key make a history easy to check. */
  prefix = "k";
  /** How many operations succeeded, and who waits for what. */
  succeeded = 0;
  readonly #waiting = new Set<() => void>();

  constructor(urls: readonly string[], clients: number, options: LoadOptions = {}) {
    this.#urls = urls;
    this.#options = options;
    this.#clients = Array.from({ length: clients }, (_, at) => this.#work(at));
  }

  /** Waits until `more` operations have succeeded. */
  async progress(more: number): Promise<void> {
    const goal = this.succeeded + more;
    return this.until(() => this.succeeded >= goal);
  }

  /** Waits until `holds` does, which is looked at after every answer. */
  async until(holds: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      const look = (): void => {
        if (!holds()) return;
        this.#waiting.delete(look);
        resolve();
      };
      this.#waiting.add(look);
    });
  }

  /** Does `work` while no client has a request in flight. */
  async pausedFor<T>(work: () => Promise<T>): Promise<T> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#pause = promise;
    try {
      if (this.#inFlight > 0) await this.until(() => this.#inFlight === 0);
      return await work();
    } finally {
      this.#pause = null;
      resolve();
    }
  }

  async stop(): Promise<void> {
    this.#isStopping = true;
    await Promise.all(this.#clients);
  }

  /** Reads every key that was ever written once more, so that the history shows what is left. */
  async readAll(): Promise<void> {
    const keys = new Set(this.events.map((event) => (event as { key?: string }).key as string));
    for (const key of keys) {
      let outcome = "";
      while (outcome !== "ok") outcome = await this.#readOnce(key);
    }
  }

  async #readOnce(key: string): Promise<string> {
    const { token } = this.#options;
    const event = { process: String(++this.#processes), f: "get", key };
    this.#note({ ...event, type: "invoke", value: null });
    const url = `${this.#urls[this.#leader]}/v1/kv/${key}`;
    const reply = await request("GET", url, undefined, token);
    const type = this.#outcomeOf(reply);
    const value = reply.status === 200 ? (reply.body["value"] as string) : "";
    this.#note({ ...event, type, value });
    if (type !== "ok") this.#lookElsewhere(reply);
    return type;
  }

  async #work(client: number): Promise<void> {
    const { staying = 0, restMs = 0, retryMs = 20, token, plant } = this.#options;
    let process = ++this.#processes;
    for (let turn = 0; !this.#isStopping; turn++) {
      while (this.#pause !== null) await this.#pause;
      this.#inFlight++;
      const key = `${this.prefix}${(client + turn) % 3}`;
      const isPut = turn % 2 === 0;
      const value = `${client}.${turn}`;
      const event = { process: String(process), f: isPut ? "put" : "get", key };
      const url = this.#urls[client < staying ? client : this.#leader] as string;
      const invoked = this.events.length;
      this.#note({ ...event, type: "invoke", value: isPut ? value : null });
      const isLost = plant === "lost-writes" && turn % 100 === 50;
      const query = plant === "stale-reads" ? "?consistency=stale" : "";
      const reply = await (isPut
        ? isLost
          ? DONE
          : request("PUT", `${url}/v1/kv/${key}`, { value }, token)
        : request("GET", `${url}/v1/kv/${key}${query}`, undefined, token));
      const outcome = this.#outcomeOf(reply);
      const seen = isPut ? value : reply.status === 200 ? reply.body["value"] : "";
      this.#note({ ...event, type: outcome, value: seen as string });
      // After an unknown outcome the client continues as a new process of the history.
      if (outcome === "info") process = ++this.#processes;
      if (outcome === "ok") this.succeeded++;
      this.#inFlight--;
      this.answers.push({ url, invoked, outcome });
      for (const look of this.#waiting) look();
      const rest = outcome === "ok" ? restMs : retryMs;
      if (outcome !== "ok" && client >= staying) this.#lookElsewhere(reply);
      if (rest > 0) await new Promise((done) => setTimeout(done, rest));
    }
  }

  #note(event: Omit<HistoryEvent, "line">): void {
    this.events.push(event as HistoryEvent);
  }

  #outcomeOf(reply: Reply): "ok" | "fail" | "info" {
    if (reply.status === null) return reply.isSure ? "fail" : "info";
    if (reply.status === 200) return "ok";
    const code = reply.body["code"];
    // A key that is absent is an answer, too.
    if (code === "not-found") return "ok";
    return code === "outcome-unknown" || code === "internal" ? "info" : "fail";
  }

  #lookElsewhere(reply: Reply): void {
    const leader = reply.status === null ? null : (reply.body["leader"] as { url: string } | null);
    const at = this.#urls.indexOf(leader?.url ?? "");
    this.#leader = at >= 0 ? at : (this.#leader + 1) % this.#urls.length;
  }
}

/** The id of the server that leads, once one does and the server itself says so. */
export async function leaderOf(urls: readonly string[], not = "", token?: string): Promise<string> {
  for (;;) {
    for (const url of urls) {
      const { status, ...reply } = await request("GET", `${url}/v1/status`, undefined, token);
      const body = "body" in reply ? reply.body : {};
      if (status === 200 && body["role"] === "leader" && body["id"] !== not) {
        return body["id"] as string;
      }
    }
    await new Promise((done) => setTimeout(done, 50));
  }
}

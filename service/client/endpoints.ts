/** Chooses the server to ask: the leader if it is known, and no server that failed recently. */
import { isLoopback } from "../../shell/transport/options.ts";

/** What decides where a client may send its requests. */
export interface Privacy {
  readonly token?: string;
  readonly proxyEncrypts?: boolean;
}

/** A circuit breaker. It opens after `threshold` failures in a row, for longer each time. */
interface Circuit {
  failures: number;
  openUntil: number;
}

const threshold = 3;
/** How long a circuit stays open at first. The time doubles, up to `maxOpenMs`. */
const minOpenMs = 250;
const maxOpenMs = 10_000;

/** The servers that a client knows. Times are in milliseconds. */
export class Endpoints {
  readonly #given: readonly string[];
  /** Of the given servers, and of the leaders that they have named and that have not failed. */
  readonly #circuits = new Map<string, Circuit>();
  readonly #privacy: Privacy;
  #leader: string | null = null;
  #next = 0;

  /**
   * Throws RangeError if there are none, if one is not the root URL of an http(s) server, or if the
   * network could read the token. It quotes only an origin, because a URL may have a password.
   */
  constructor(urls: readonly string[], privacy: Privacy = {}) {
    this.#privacy = privacy;
    if (urls.length === 0) throw new RangeError("endpoints: expected at least one URL");
    for (const [at, url] of urls.entries()) {
      const origin = originOf(url);
      if (origin === null) {
        throw new RangeError(
          `endpoints[${at}] is not an http(s) URL, such as http://127.0.0.1:8101`,
        );
      }
      // Behind a proxy, the root may be another cluster.
      const { pathname, search } = new URL(url);
      if (/[^/]/.test(pathname + search)) {
        const why = `the client would ignore it, and ask ${origin}/`;
        throw new RangeError(`endpoints[${at}]: a URL must have no path or query: ${why}`);
      }
      if (this.#exposesToken(origin)) {
        const ask =
          "use https, or proxyEncrypts (--proxy-encrypts) if a proxy encrypts the traffic";
        throw new RangeError(
          `endpoints[${at}]: the network could read a token for ${origin}: ${ask}`,
        );
      }
      this.answered(origin);
    }
    this.#given = this.urls;
  }

  #exposesToken(origin: string): boolean {
    const { token, proxyEncrypts } = this.#privacy;
    if (!token || proxyEncrypts === true || origin.startsWith("https:")) return false;
    return !isLoopback(new URL(origin).hostname.replace(/^\[|\]$/g, ""));
  }

  get urls(): readonly string[] {
    return [...this.#circuits.keys()];
  }

  /** One of the `excluded` servers only if there is no other. */
  pick(now: number, excluded: ReadonlySet<string> = new Set()): string {
    const openUntil = (url: string) => (this.#circuits.get(url) as Circuit).openUntil;
    const leader = this.#leader;
    if (leader !== null && !excluded.has(leader) && openUntil(leader) <= now) return leader;
    const { urls } = this;
    const turn = this.#next++ % urls.length;
    const all = [...urls.slice(turn), ...urls.slice(0, turn)];
    const others = all.filter((url) => !excluded.has(url));
    const inTurn = others.length > 0 ? others : all;
    // If all circuits are open, take the one that closes first.
    return (
      inTurn.find((url) => openUntil(url) <= now) ??
      inTurn.reduce((best, url) => (openUntil(url) < openUntil(best) ? url : best))
    );
  }

  answered(url: string): void {
    this.#circuits.set(url, { failures: 0, openUntil: 0 });
  }

  failed(url: string, now: number, atLeast = 0): void {
    if (this.#leader === url) this.#leader = null;
    // The client may be unable to reach it at all, as from outside a load balancer.
    if (!this.#given.includes(url)) return void this.#circuits.delete(url);
    const circuit = this.#circuits.get(url) as Circuit;
    circuit.failures = Math.max(circuit.failures, atLeast) + 1;
    if (circuit.failures < threshold) return;
    const openMs = minOpenMs * 2 ** Math.min(10, circuit.failures - threshold);
    circuit.openUntil = now + Math.min(maxOpenMs, openMs);
  }

  /** Opens the circuit at once: the cluster is known to work without this server. */
  avoid(url: string, now: number): void {
    this.failed(url, now, threshold);
  }

  /**
   * `from` says that `url` is the leader; null if it does not know. Returns the other server to
   * ask, if there is one. A token never goes from https to http.
   */
  led(from: string, url: string | null): string | null {
    const origin = url === null ? null : originOf(url);
    const isSafe =
      origin !== null &&
      !(from.startsWith("https:") && origin.startsWith("http:")) &&
      !this.#exposesToken(origin);
    this.#leader = isSafe && origin !== from ? origin : null;
    if (this.#leader !== null && !this.#circuits.has(this.#leader)) this.answered(this.#leader);
    return this.#leader;
  }

  /**
   * `url` leads. The client may not reach a server that it was not told of, and the others forward:
   * so it goes on to ask them in turn.
   */
  leads(url: string): void {
    if (url === this.#leader) return;
    const origin = originOf(url);
    this.#leader = origin !== null && this.#circuits.has(origin) ? origin : null;
  }
}

function originOf(url: string): string | null {
  const parsed = URL.parse(url);
  return parsed !== null && /^https?:$/.test(parsed.protocol) ? parsed.origin : null;
}

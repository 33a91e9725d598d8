/** Chooses the server to ask: the leader if it is known, and no server that failed recently. */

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
  readonly #circuits = new Map<string, Circuit>();
  #leader: string | null = null;
  #next = 0;

  /** Throws RangeError if there are none, or if one is not an `http:` or `https:` URL. */
  constructor(urls: readonly string[]) {
    if (urls.length === 0) throw new RangeError("endpoints: expected at least one URL");
    for (const [at, url] of urls.entries()) {
      const origin = originOf(url);
      if (origin === null) throw new RangeError(`endpoints[${at}]: ${url} is not an http(s) URL`);
      this.#circuits.set(origin, { failures: 0, openUntil: 0 });
    }
  }

  get urls(): readonly string[] {
    return [...this.#circuits.keys()];
  }

  pick(now: number): string {
    const openUntil = (url: string) => (this.#circuits.get(url) as Circuit).openUntil;
    if (this.#leader !== null && openUntil(this.#leader) <= now) return this.#leader;
    const all = [...this.#circuits.keys()];
    const turn = this.#next++;
    const inTurn = all.map((_, at) => all[(turn + at) % all.length] as string);
    // If all circuits are open, take the one that closes first.
    return (
      inTurn.find((url) => openUntil(url) <= now) ??
      inTurn.reduce((best, url) => (openUntil(url) < openUntil(best) ? url : best))
    );
  }

  answered(url: string): void {
    this.#circuits.set(url, { failures: 0, openUntil: 0 });
  }

  failed(url: string, now: number): void {
    const circuit = this.#circuits.get(url) as Circuit;
    circuit.failures++;
    if (this.#leader === url) this.#leader = null;
    if (circuit.failures < threshold) return;
    const openMs = minOpenMs * 2 ** Math.min(10, circuit.failures - threshold);
    circuit.openUntil = now + Math.min(maxOpenMs, openMs);
  }

  /** Opens the circuit at once: the cluster is known to work without this server. */
  avoid(url: string, now: number): void {
    const circuit = this.#circuits.get(url) as Circuit;
    circuit.failures = Math.max(circuit.failures, threshold);
    this.failed(url, now);
  }

  /**
   * `from` says that `url` is the leader; null if it does not know. Returns true if there is
   * another server to ask at once. A token never goes from https to http.
   */
  led(from: string, url: string | null): boolean {
    const origin = url === null ? null : originOf(url);
    const isSafe = origin !== null && !(from.startsWith("https:") && origin.startsWith("http:"));
    this.#leader = isSafe && origin !== from ? origin : null;
    if (this.#leader === null) return false;
    if (!this.#circuits.has(this.#leader)) this.answered(this.#leader);
    return true;
  }

  /**
   * `url` leads. The client may not reach a server that it was not told of, and the others forward:
   * so it goes on to ask them in turn.
   */
  leads(url: string): void {
    const origin = originOf(url);
    this.#leader = origin !== null && this.#circuits.has(origin) ? origin : null;
  }
}

function originOf(url: string): string | null {
  const parsed = URL.parse(url);
  return parsed !== null && /^https?:$/.test(parsed.protocol) ? parsed.origin : null;
}

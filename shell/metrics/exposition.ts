/**
 * The text format of Prometheus. Other parts of the server keep the values, so a text is made only
 * when somebody asks.
 */

/** Upper bounds of the buckets in seconds: from a write to a fast disk up to a timeout. */
const BOUNDS = [
  0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10,
];

/**
 * A histogram of durations. Each costs two additions and a short search. Effect's own histogram has
 * 32 bits a bucket, and a busy server fills them in days.
 */
export class Durations {
  readonly #counts: number[] = BOUNDS.map(() => 0);
  #count = 0;
  #sum = 0;

  add(seconds: number): void {
    let at = 0;
    while (at < BOUNDS.length && seconds > (BOUNDS[at] as number)) at++;
    if (at < BOUNDS.length) this.#counts[at] = (this.#counts[at] as number) + 1;
    this.#count++;
    this.#sum += seconds;
  }

  /** The histogram so far. Each bucket includes all below it. */
  get state(): { buckets: readonly [number, number][]; count: number; sum: number } {
    let below = 0;
    const buckets = BOUNDS.map((bound, at): [number, number] => {
      below += this.#counts[at] as number;
      return [bound, below];
    });
    return { buckets, count: this.#count, sum: this.#sum };
  }
}

type Labels = Readonly<Record<string, string>>;

/** Collects samples, and writes those of one metric together. */
export class Exposition {
  readonly #lines = new Map<string, string[]>();

  count(name: string, value: number, help: string, labels: Labels = {}): void {
    this.#linesOf(name, "counter", help).push(sample(name, labels, value));
  }

  gauge(name: string, value: number, help: string, labels: Labels = {}): void {
    this.#linesOf(name, "gauge", help).push(sample(name, labels, value));
  }

  durations(name: string, { state }: Durations, help: string, labels: Labels = {}): void {
    const lines = this.#linesOf(name, "histogram", help);
    for (const [bound, count] of [...state.buckets, ["+Inf", state.count] as const]) {
      lines.push(sample(`${name}_bucket`, { ...labels, le: String(bound) }, count));
    }
    lines.push(sample(`${name}_sum`, labels, state.sum));
    lines.push(sample(`${name}_count`, labels, state.count));
  }

  get text(): string {
    return [...this.#lines.values()].flat().join("");
  }

  /** `other` and then this text. No metric may come twice, so those here replace the others. */
  textAfter(other: string): string {
    const line = /^(?:# \w+ )?(\w+).*\n/gm;
    return other.replace(line, (all, name) => (this.#lines.has(name) ? "" : all)) + this.text;
  }

  #linesOf(name: string, type: string, help: string): string[] {
    const lines = this.#lines.get(name) ?? [`# HELP ${name} ${help}\n# TYPE ${name} ${type}\n`];
    this.#lines.set(name, lines);
    return lines;
  }
}

function sample(name: string, labels: Labels, value: number): string {
  const escaped = (text: string): string => text.replace(/["\\]/g, "\\$&").replaceAll("\n", "\\n");
  const pairs = Object.entries(labels).map(([label, text]) => `${label}="${escaped(text)}"`);
  return `${name}${pairs.length === 0 ? "" : `{${pairs.join(",")}}`} ${value}\n`;
}

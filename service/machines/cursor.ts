/** Takes pieces from the front of a text that comes in parts, and never holds all of it. */
export class Cursor {
  readonly #parts: Iterator<string>;
  #text = "";

  constructor(parts: Iterable<string>) {
    this.#parts = parts[Symbol.iterator]();
  }

  /** The text up to and including `end`. All that is left, if that never comes. */
  upTo(end: string): string {
    while (!this.#text.includes(end)) if (!this.#more()) return this.#take(this.#text.length);
    return this.#take(this.#text.indexOf(end) + end.length);
  }

  /** Takes `word` if it comes next. */
  skips(word: string): boolean {
    while (this.#text.length < word.length) if (!this.#more()) return false;
    if (!this.#text.startsWith(word)) return false;
    this.#take(word.length);
    return true;
  }

  /** The text of the JSON list that comes next, unchecked. All that is left, if it has no end. */
  list(): string {
    for (let at = 0, depth = 0; ; at++) {
      if (at >= this.#text.length && !this.#more()) return this.#take(at);
      const char = this.#text[at];
      if (char === '"') at = this.#endOfString(at);
      else if (char === "[") depth++;
      else if (char === "]" && --depth <= 0) return this.#take(at + 1);
    }
  }

  *rest(): Generator<string> {
    yield this.#take(this.#text.length);
    for (let it = this.#parts.next(); !it.done; it = this.#parts.next()) yield it.value;
  }

  #endOfString(start: number): number {
    for (let from = start + 1; ;) {
      const at = this.#text.indexOf('"', from);
      if (at >= 0 && !isEscaped(this.#text, at)) return at;
      from = at >= 0 ? at + 1 : this.#text.length;
      if (at < 0 && !this.#more()) return from;
    }
  }

  #take(length: number): string {
    const taken = this.#text.slice(0, length);
    this.#text = this.#text.slice(length);
    return taken;
  }

  /** False at the end. It doubles the text, so that a long piece is copied only a few times. */
  #more(): boolean {
    const { length } = this.#text;
    while (this.#text.length <= 2 * length) {
      const { done, value } = this.#parts.next();
      if (done) break;
      this.#text += value;
    }
    return this.#text.length > length;
  }
}

/** Whether an odd number of backslashes precedes the character `at`. */
export function isEscaped(text: string, at: number): boolean {
  let from = at;
  while (text[from - 1] === "\\") from--;
  return (at - from) % 2 === 1;
}

/** Shared by the EDN and JSON parsers: a lossless syntax tree, and a scanner. */

/** A value as it is written. `at` is its offset in the text. */
export type Form = { readonly at: number } & (
  | { readonly kind: "constant"; readonly value: null | boolean }
  | { readonly kind: AtomKind; readonly text: string }
  | { readonly kind: "list" | "set" | "map"; readonly items: readonly Form[] }
  | { readonly kind: "tagged"; readonly tag: string; readonly form: Form }
);

/** EDN tells an `integer` from a `number`. An `opaque` atom can be skipped, but not compared. */
export type AtomKind = "text" | "keyword" | "symbol" | "integer" | "number" | "opaque";

/** A syntax error at an offset of the text. */
export class FormError extends Error {
  readonly at: number;
  constructor(at: number, message: string) {
    super(message);
    this.at = at;
  }
}

const ESCAPES = new Map(Object.entries({ n: "\n", t: "\t", r: "\r", b: "\b", f: "\f" }));

/** A cursor in a text. Its methods throw `FormError`. */
export class Scanner {
  readonly text: string;
  at = 0;

  constructor(text: string) {
    this.text = text;
  }

  peek(): string {
    return this.text.charAt(this.at);
  }

  /** Consumes what a sticky pattern matches here. */
  take(pattern: RegExp): string | null {
    const start = this.at;
    pattern.lastIndex = start;
    if (!pattern.test(this.text)) return null;
    this.at = pattern.lastIndex;
    return this.text.slice(start, this.at);
  }

  accept(word: string): boolean {
    const isNext = this.text.startsWith(word, this.at);
    if (isNext) this.at += word.length;
    return isNext;
  }

  expected(what: string): FormError {
    const rest = this.text.slice(this.at, this.at + 20);
    const found = rest === "" ? "the end of the line" : JSON.stringify(rest);
    return new FormError(this.at, `expected ${what}, found ${found}`);
  }

  /** The text between quotes. A regular expression would overflow its stack on a long one. */
  quoted(): string {
    const start = this.at;
    let end = start + 1;
    while (this.text[end] !== '"') {
      if (end >= this.text.length) throw new FormError(start, "a text that does not end");
      end += this.text[end] === "\\" ? 2 : 1;
    }
    this.at = end + 1;
    return this.text.slice(start + 1, end);
  }

  string(): Form {
    const { at } = this;
    const text = this.quoted().replace(/\\(u[0-9a-fA-F]{4}|.)/gs, (all, it: string, offset) => {
      if (it.length > 1) return String.fromCharCode(Number.parseInt(it.slice(1), 16));
      const meant = '"\\/'.includes(it) ? it : ESCAPES.get(it);
      if (meant === undefined) throw new FormError(at + 1 + offset, `unknown escape ${all}`);
      return meant;
    });
    return { at, kind: "text", text };
  }
}

export function pairsOf(items: readonly Form[]): readonly (readonly [Form, Form])[] {
  const pairs: [Form, Form][] = [];
  for (let at = 0; at < items.length; at += 2)
    pairs.push([items[at], items[at + 1]] as [Form, Form]);
  return pairs;
}

/** Prints terms as SMT-LIB. A long term is defined once, and then referred to by its name. */
import type { Term } from "./terms.ts";

const SORTS = ["Str", "Names", "Effect"];
const FUNCTIONS = `
(declare-fun |none| () Names)
(declare-fun |len| (Names) Int)
(declare-fun |elem| (Names Int) Str)
(declare-fun |has| (Names Str) Bool)
(declare-fun |pos| (Names Str) Int)
(declare-fun |chars| (Str) Int)
(assert (= (len none) 0))`;
/**
 * All axioms about strings and lists of strings. Each string literal gets a different `code`, which
 * makes the literals distinct.
 */
const AXIOMS = `
(declare-fun code (Str) Int)
(assert (forall ((h Names)) (! (>= (len h) 0) :pattern ((len h)))))
(assert (forall ((x Str)) (! (>= (chars x) 0) :pattern ((chars x)))))
(assert (forall ((h Names) (x Str)) (!
  (=> (has h x) (and (<= 0 (pos h x)) (< (pos h x) (len h)) (= (elem h (pos h x)) x)))
  :pattern ((has h x)))))
(assert (forall ((h Names) (k Int)) (!
  (=> (and (<= 0 k) (< k (len h))) (and (has h (elem h k)) (<= (pos h (elem h k)) k)))
  :pattern ((elem h k)))))`;

const LONGEST_TEXT = 60;

function integer(value: number): string {
  return value < 0 ? `(- ${-value})` : `${value}`;
}

/** Whether a quantifier inside says that something exists. */
function hasExistential(t: Term, polarity = 1): boolean {
  if (!t.isQuantified) return false;
  if (t.op === "triggered" && polarity < 0) return true;
  return t.args.some((it) => hasExistential(it, t.op === "not" ? -polarity : polarity));
}

export class Script {
  /** The string literals so far. For `inputs`, the one at position `i` is the integer `-1 - i`. */
  readonly literals: string[] = [];
  readonly #isForInputs: boolean;
  readonly #texts = new Map<Term, string>();
  readonly #declared = new Set(["none", "len", "elem", "has", "pos", "chars"]);
  readonly #functions = new Map<string, string>();
  #lines: string[];

  /**
   * The purpose `inputs` is the search for concrete inputs. Its terms have no quantifiers, and the
   * sorts in `SORTS` become `Int`, so that values can be read from the solver's model.
   */
  constructor(purpose: "proof" | "inputs") {
    this.#isForInputs = purpose === "inputs";
    this.#lines = this.#isForInputs
      ? [...SORTS.map((it) => `(define-sort ${it} () Int)`), FUNCTIONS]
      : [...SORTS.map((it) => `(declare-sort ${it} 0)`), FUNCTIONS, AXIOMS];
  }

  assert(t: Term): void {
    const text = this.textOf(t);
    this.#lines.push(`(assert ${text})`);
  }

  isDeclared(name: string): boolean {
    return this.#declared.has(name);
  }

  /** What was declared and asserted since the last call. */
  take(): string {
    return `${this.#lines.splice(0).join("\n")}\n`;
  }

  /** The text of `t`. It may use new declarations, so send the result of `take` before it. */
  textOf(t: Term): string {
    const known = this.#texts.get(t);
    if (known !== undefined) return known;
    let text = this.#spelled(t);
    if (text.length > LONGEST_TEXT) {
      const parameters = t.free.map((v) => `(${v.data} ${v.sort})`).join("");
      this.#lines.push(`(define-fun t${t.id} (${parameters}) ${t.sort} ${text})`);
      text = t.free.length > 0 ? `(t${t.id} ${t.free.map((v) => v.data).join(" ")})` : `t${t.id}`;
    }
    this.#texts.set(t, text);
    return text;
  }

  #spelled(t: Term): string {
    if (t.op === "triggered") return this.#quantifier(t);
    const args = t.args.map((it) => this.textOf(it));
    switch (t.op) {
      case "const":
        if (t.sort === "Str") return this.#literal(t);
        return t.sort === "Int" ? integer(t.data as number) : `${t.data}`;
      case "var":
        return `${t.data}`;
      case "app":
        return this.#application(t, args);
      case "sum": {
        const [constant, ...factors] = (t.data as readonly number[]).map(integer);
        const scaled = args.map((it, at) =>
          factors[at] === "1" ? it : `(* ${factors[at]} ${it})`,
        );
        return `(+ ${constant} ${scaled.join(" ")})`;
      }
      case "div":
        return `(div ${args[0]} ${t.data})`;
      case "<=0":
        return `(<= ${args[0]} 0)`;
      case "not":
      case "and":
      case "ite":
      case "=":
        return `(${t.op} ${args.join(" ")})`;
      default:
        throw new Error("a quantifier has neither patterns nor an expansion");
    }
  }

  #declare(name: string, line: string): void {
    if (!this.#declared.has(name)) this.#lines.push(line);
    this.#declared.add(name);
  }

  #literal(t: Term): string {
    const position = this.literals.push(t.data as string) - 1;
    if (this.#isForInputs) return integer(-1 - position);
    const name = `s${position}`;
    this.#lines.push(`(declare-const ${name} Str)(assert (= (code ${name}) ${position}))`);
    return name;
  }

  #application(t: Term, args: readonly string[]): string {
    const name = t.data as string;
    if (/[|\\]/.test(name)) throw new Error(`${name} cannot name a function`);
    const sorts = t.args.map((it) => it.sort).join(" ");
    const line = `(declare-fun |${name}| (${sorts}) ${t.sort})`;
    // Z3 would not report this mistake: it silently converts a boolean to 0 or 1.
    if ((this.#functions.get(name) ?? line) !== line) throw new Error(`${name} has two sorts`);
    this.#functions.set(name, line);
    this.#declare(name, line);
    return args.length > 0 ? `(|${name}| ${args.join(" ")})` : `|${name}|`;
  }

  #quantifier(t: Term): string {
    const [v, body, ...patterns] = t.args as readonly [Term, Term, ...Term[]];
    const text = this.textOf(body);
    const attributes = patterns.map((it) => {
      this.textOf(it);
      return `:pattern ((|${it.data}| ${it.args.map((arg) => this.#pinned(arg)).join(" ")}))`;
    });
    // Each instance of a quantifier with an existential inside creates new terms, which trigger
    // further instances. A higher weight keeps these chains short.
    if (patterns.length > 0 && hasExistential(body)) attributes.push(":weight 2");
    const annotated = attributes.length > 0 ? `(! ${text} ${attributes.join(" ")})` : text;
    return `(forall ((${v.data} ${v.sort})) ${annotated})`;
  }

  /** Replaces a closed term by a constant equal to it, because a pattern cannot contain `ite`. */
  #pinned(t: Term): string {
    const text = this.textOf(t);
    if (t.free.length > 0 || t.args.length === 0) return text;
    this.#declare(`p${t.id}`, `(declare-const p${t.id} ${t.sort})(assert (= p${t.id} ${text}))`);
    return `p${t.id}`;
  }
}

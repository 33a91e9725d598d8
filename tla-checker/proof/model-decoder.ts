/** Decodes the solver's model of a finite universe into TLA+ values. */

import {
  finiteSet,
  functionFromPairs,
  modelValue,
  record,
  tlaString,
  tuple,
  type Value,
} from "../values/index.ts";
import { allValues, sortOf } from "./arbitrary.ts";
import { asFunction, asSequence, asSet } from "./operations.ts";
import { type Shape, STRING_SORT, type Symbolic } from "./symbolic.ts";
import {
  and,
  compare,
  FALSE,
  implies,
  integer,
  type Sum,
  type Term,
  TRUE,
  termOf,
} from "./term.ts";
import { stringOf, type Vocabulary } from "./vocabulary.ts";

/** Gives a value once the solver has answered. */
export type Read = () => Value;

export class ModelDecoder {
  /** The terms to evaluate in the model, in this order: `ask0`, `ask1`, ... */
  readonly asked: { readonly term: Term; readonly sort: string }[] = [];
  private readonly indexes = new Map<string, number>();
  private readonly c: Vocabulary;
  private answers: ReadonlyMap<string, string> = new Map();
  /** Constants that stand for an element, and the term of it: the element is shown by its name. */
  private readonly named: (readonly [constant: string, element: () => string])[] = [];

  constructor(c: Vocabulary) {
    this.c = c;
  }

  answer(values: ReadonlyMap<string, string>): void {
    this.answers = values;
  }

  private ask(term: Term, sort: string): () => string {
    const isKnown = /^(?:true|false|\d+|\(- \d+\)|\$\w+@\d+|\|\$"[^|]*"\|)$/.test(term.text);
    if (isKnown) return () => term.text;
    let index = this.indexes.get(term.text);
    if (index === undefined) {
      index = this.asked.push({ term, sort }) - 1;
      this.indexes.set(term.text, index);
    }
    return () => this.answers.get(`ask${index}`) ?? "?";
  }

  private truth(term: Term): () => boolean {
    const read = this.ask(term, "Bool");
    return () => read() === "true";
  }

  private number(sum: Sum): () => number {
    const read = this.ask(termOf(sum), "Int");
    return () => Number(read().replace(/[() ]/g, ""));
  }

  /** A constant that is an element by itself, such as `None`. */
  name(constant: string, value: Symbolic): void {
    if (value.kind !== "atom") return;
    this.named.push([constant, this.ask(value.term, sortOf(value) as string)]);
  }

  /** Asks for a value; it can be read after `answer`. */
  value(value: Symbolic, shape: Shape): Read {
    switch (shape.kind) {
      case "truth":
        return this.truth((value as Extract<Symbolic, { kind: "truth" }>).term);
      case "number":
        return this.number((value as Extract<Symbolic, { kind: "number" }>).sum);
      case "atom":
        return this.atom(value, shape);
      case "tuple": {
        const { elements } = value as Extract<Symbolic, { kind: "tuple" }>;
        const parts = elements.map((each, i) => this.value(each, shape.elements[i] as Shape));
        return () => tuple(parts.map((read) => read()));
      }
      case "record": {
        const { fields } = value as Extract<Symbolic, { kind: "record" }>;
        const parts = [...shape.fields].map(([name, field]) => {
          const own = fields.get(name);
          const isThere = this.truth(own?.present ?? FALSE);
          const read = own === undefined ? null : this.value(own.value, field.shape);
          return { name, isThere, read };
        });
        return () => {
          const there = parts.filter(({ isThere }) => isThere());
          const names = there.map(({ name }) => tlaString(name));
          return record(
            names,
            there.map(({ read }) => (read as Read)()),
          );
        };
      }
      case "set":
        return this.set(asSet(value, this.c).has, shape.element);
      case "sequence":
        return this.sequence(value, shape.element);
      case "function":
        return this.functionValue(value, shape);
    }
  }

  private atom(value: Symbolic, shape: Extract<Shape, { kind: "atom" }>): Read {
    const { c } = this;
    if (value.kind !== "atom") return this.set(asSet(value, c).has, shape.members);
    const read = this.ask(value.term, sortOf(shape) as string);
    if (shape.members === null) return () => this.element(read());
    const sets = new Map(
      c.elements(shape.sort).map((term) => {
        const { has } = asSet({ ...shape, term }, c);
        return [term.text, this.set(has, shape.members)] as const;
      }),
    );
    return () => (sets.get(read()) as Read)();
  }

  /** The element `$Server@2` as s2, or by the name of a constant that stands for it. */
  private element(text: string): Value {
    const string = stringOf(text);
    if (string !== undefined) return tlaString(string);
    const constant = this.named.find(([, read]) => read() === text)?.[0];
    if (constant !== undefined) return modelValue(constant);
    const sort = /^\$(\w+)@\d+$/.exec(text)?.[1] ?? "x";
    const names = new Set(this.named.map(([, read]) => read()));
    const others = this.c.elements(sort).filter((each) => !names.has(each.text));
    const number = others.findIndex((each) => each.text === text) + 1;
    return modelValue(`${sort === STRING_SORT ? "x" : this.letterOf(sort)}${number}`);
  }

  /** The first letter of a sort, or all of it where another sort begins alike. */
  private letterOf(sort: string): string {
    const letter = sort.charAt(0).toLowerCase();
    const others = this.c.usedSorts([]).filter((each) => each !== `$${sort}`);
    const isTaken = others.some((each) => each.charAt(1).toLowerCase() === letter);
    return isTaken ? sort.toLowerCase() : letter;
  }

  private set(has: (value: Symbolic) => Term, element: Shape | null): Read {
    if (element === null) return () => finiteSet([]);
    const all = allValues(element, this.c).map((value) => {
      return { isIn: this.truth(has(value)), read: this.value(value, element) };
    });
    return () => finiteSet(all.filter(({ isIn }) => isIn()).map(({ read }) => read()));
  }

  private sequence(value: Symbolic, element: Shape | null): Read {
    const { length, at } = asSequence(value, this.c);
    const size = this.number(length);
    const indexes = Array.from({ length: this.c.universe?.numbers ?? 0 }, (_, i) => i + 1);
    const all = indexes.map((i) =>
      element === null ? () => tuple([]) : this.value(at(integer(i)), element),
    );
    return () => tuple(all.slice(0, size()).map((read) => read()));
  }

  private functionValue(value: Symbolic, shape: Extract<Shape, { kind: "function" }>): Read {
    const f = asFunction(value, this.c);
    const keys = allValues(shape.domain.element as Shape, this.c).map((key) => {
      const isIn = this.truth(f.domain.has(key));
      const argument = this.value(key, shape.domain.element as Shape);
      return { isIn, argument, read: this.value(f.apply(key), shape.range) };
    });
    return () => {
      const own = keys.filter(({ isIn }) => isIn());
      return functionFromPairs(
        own.map(({ argument }) => argument()),
        own.map(({ read }) => read()),
      );
    };
  }
}

/** Whether all numbers in a value lie in the universe, so that no quantifier misses any. */
export function isWithin(value: Symbolic, shape: Shape, c: Vocabulary): Term {
  const most = c.universe?.numbers ?? 0;
  const least = integer(c.usesInt ? -most : 0);
  const among = (sum: Sum): Term =>
    and(compare("<=", least, sum), compare("<=", sum, integer(most)));
  switch (shape.kind) {
    case "number":
      return among((value as Extract<Symbolic, { kind: "number" }>).sum);
    case "tuple": {
      const { elements } = value as Extract<Symbolic, { kind: "tuple" }>;
      return and(...elements.map((each, i) => isWithin(each, shape.elements[i] as Shape, c)));
    }
    case "record": {
      const { fields } = value as Extract<Symbolic, { kind: "record" }>;
      const parts = [...shape.fields].map(([name, field]) => {
        const own = fields.get(name);
        return own === undefined ? TRUE : isWithin(own.value, field.shape, c);
      });
      return and(...parts);
    }
    case "sequence": {
      const { length, at, element } = asSequence(value, c);
      if (element === null) return TRUE;
      const parts = Array.from({ length: most }, (_, i) => {
        const index = integer(i + 1);
        return implies(compare("<=", index, length), isWithin(at(index), element, c));
      });
      return and(among(length), ...parts);
    }
    case "function": {
      const f = asFunction(value, c);
      const keys = allValues(shape.domain.element as Shape, c);
      const parts = keys.map((key) =>
        implies(f.domain.has(key), isWithin(f.apply(key), shape.range, c)),
      );
      return and(...parts);
    }
    default:
      return TRUE;
  }
}

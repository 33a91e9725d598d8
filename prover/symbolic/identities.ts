/**
 * Values with an identity: objects that code receives and must pass on unchanged. Such objects form
 * a family, whose members are told apart by a hidden number. Code cannot read that number, and a
 * copy lacks it. So a value that has the number is the original object.
 */
import { and, eq, FALSE, or, type Term } from "../smt/terms.ts";
import {
  Arr,
  casesOf,
  type Family,
  IDENTITY,
  Member,
  Opaque,
  Rec,
  typeOf,
  type Value,
} from "./values.ts";

interface Identity {
  readonly when: Term;
  /** The key of its family. */
  readonly key: string;
  readonly number: Term;
}

function identitiesOf(value: Value): readonly Identity[] {
  return casesOf(value).flatMap(([when, it]) => {
    if (it instanceof Opaque) return { when, key: it.family.key, number: it.number };
    if (!(it instanceof Rec)) return [];
    // A merged record may be a member on some paths only, and has a number only on those.
    const keys = it.keys.filter((key) => key.startsWith(IDENTITY));
    return keys.flatMap((key) =>
      casesOf(it.raw(key))
        .filter(([, number]) => typeOf(number) === "Int")
        .map(([has, number]) => ({ when: and(when, has), key, number: number as Term })),
    );
  });
}

/** Whether `a` and `b` are the same member of the same family. */
export function areIdentical(a: Value, b: Value): Term {
  const isOne = (x: Identity, y: Identity): Term =>
    x.key === y.key ? and(x.when, y.when, eq(x.number, y.number)) : FALSE;
  return or(...identitiesOf(a).flatMap((x) => identitiesOf(b).map((y) => isOne(x, y))));
}

/** The identity of `value` in `family`, or null if it is a member on no path. */
export function identityIn(family: Family, value: Value): Identity | null {
  return identitiesOf(value).find(({ key }) => key === family.key) ?? null;
}

/** An array of distinct members of a family. The number of each member is its position. */
export class Listing extends Arr {
  readonly family: Family;

  constructor(length: Term, family: Family) {
    super(length, family.at);
    this.family = family;
  }
}

/** A family of arbitrary records. `any` makes their fields, like `Shape.any`. */
export function recordFamily(
  name: string,
  any: (name: string, positions: readonly Term[]) => Value,
): Family {
  const family: Family = {
    key: `${IDENTITY} ${name})`,
    at: (number) => new Member(family, number, any(`any ${name}`, [number]) as Rec),
  };
  return family;
}

/** A family of values of unknown type, which code may only pass on. */
export function opaqueFamily(name: string): Family {
  const family: Family = {
    key: `${IDENTITY} ${name})`,
    at: (number) => new Opaque(`a ${name}`, family, number),
  };
  return family;
}

/**
 * Values with an identity: the objects that code is given, and must pass on as they are. Code
 * cannot read an identity, and a copy has none. So a value with one is that very object.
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
    // A record that is a member on some paths has its number on those.
    const keys = it.keys.filter((key) => key.startsWith(IDENTITY));
    return keys.flatMap((key) =>
      casesOf(it.raw(key))
        .filter(([, number]) => typeOf(number) === "Int")
        .map(([has, number]) => ({ when: and(when, has), key, number: number as Term })),
    );
  });
}

/** Whether both are one member of one family. */
export function areIdentical(a: Value, b: Value): Term {
  const isOne = (x: Identity, y: Identity): Term =>
    x.key === y.key ? and(x.when, y.when, eq(x.number, y.number)) : FALSE;
  return or(...identitiesOf(a).flatMap((x) => identitiesOf(b).map((y) => isOne(x, y))));
}

/** Null if `value` is a member of `family` on no path. */
export function identityIn(family: Family, value: Value): Identity | null {
  return identitiesOf(value).find(({ key }) => key === family.key) ?? null;
}

/** An array of different members. Each has its position for a number. */
export class Listing extends Arr {
  readonly family: Family;

  constructor(length: Term, family: Family) {
    super(length, family.at);
    this.family = family;
  }
}

/** Any number of records that `any` makes, as a shape does. */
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

/** Values of any type. */
export function opaqueFamily(name: string): Family {
  const family: Family = {
    key: `${IDENTITY} ${name})`,
    at: (number) => new Opaque(`a ${name}`, family, number),
  };
  return family;
}

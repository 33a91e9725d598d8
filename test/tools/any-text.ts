/**
 * Texts of any code points but surrogates. fast-check's unit "binary" draws the same, but first
 * builds a table of all of them, for more than a second in every process.
 */
import * as fc from "fast-check";

const [SURROGATES, GAP] = [0xd800, 0x800];

function numberOf(character: unknown): number {
  const isOne = typeof character === "string" && /^\P{Surrogate}$/u.test(character);
  if (!isOne) throw new Error("not one code point");
  const point = character.codePointAt(0) as number;
  return point < SURROGATES ? point : point - GAP;
}

const unit = fc
  .nat(0x10ffff - GAP)
  .map((number) => String.fromCodePoint(number < SURROGATES ? number : number + GAP), numberOf);

export function anyText(lengths: fc.StringSharedConstraints = {}): fc.Arbitrary<string> {
  return fc.string({ ...lengths, unit });
}

/** Module Bitwise of the community: integers as rows of bits. */
import type { Value } from "../values/index.ts";
import { integerArgument, operator, standardModule } from "./operator.ts";

function onBits(symbol: string, combine: (a: number, b: number) => number) {
  return operator(symbol, 2, (a: Value, b: Value) =>
    combine(integerArgument(a, "first", symbol), integerArgument(b, "second", symbol)),
  );
}

/** Flips as many bits as `a` has. */
function complement(a: number): number {
  return a === 0 ? 0 : ~a & (0xffff_ffff >>> Math.clz32(a));
}

export const bitwise = standardModule(
  [],
  [
    onBits("&", (a, b) => a & b),
    onBits("|", (a, b) => a | b),
    onBits("^^", (a, b) => a ^ b),
    onBits("shiftR", (a, places) => (a >>> places) | 0),
    operator("Not", 1, (a: Value) => complement(integerArgument(a, "first", "Not"))),
  ],
);

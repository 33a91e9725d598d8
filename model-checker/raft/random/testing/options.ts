/** Validation of the options that callers pass, also from JavaScript. */
import * as kernelModule from "../../../../kernel/index.ts";
import { type Kernel, realKernel } from "../../model/kernel.ts";
import { misspelledExport } from "../../model/misspelled-export.ts";

const PARTS = Object.keys(realKernel) as (keyof Kernel)[];
/** A whole module has too many exports for a message. */
const MOST_NAMED = 3;

/** @throws RangeError for an option that nothing would read. */
export function refuseUnknown(options: object, known: readonly string[]): void {
  const unknown = Object.keys(options).find((name) => !known.includes(name));
  if (unknown === undefined) return;
  throw new RangeError(`there is no option "${unknown}"; there are ${known.join(", ")}`);
}

/** @throws RangeError unless `value` is a positive integer. */
export function requireCount(name: string, value: number): void {
  if (Number.isInteger(value) && value >= 1) return;
  throw new RangeError(`${name} must be a whole number of at least 1, not ${value}`);
}

/** @throws TypeError if `kernel` lacks a function, or has one that no run would call. */
export function requireKernel(kernel: Kernel): void {
  if (kernel instanceof Promise) throw new TypeError("the kernel is a promise: await it");
  const missing = Object.keys(realKernel).filter(
    (name) => typeof kernel?.[name as keyof Kernel] !== "function",
  );
  if (missing.length === 0) return refuseUnusedExports(kernel);
  throw new TypeError(`the kernel lacks ${missing.join(", ")}: pass { ...realKernel, ...yours }`);
}

/** @throws TypeError if `kernel` has properties of the user's, which `test` would not evaluate. */
export function refuseOwnProperties(kernel: Kernel, test: string): void {
  if (kernel.own === undefined) return;
  throw new TypeError(
    `${test} runs no cluster, so it cannot check your properties: use kernelProperty`,
  );
}

function replacedIn(kernel: Kernel): readonly (keyof Kernel)[] {
  return PARTS.filter((name) => kernel[name] !== realKernel[name]);
}

/** @throws TypeError if `kernel` has changed functions, and `test` calls none of them. */
export function refuseUncalled(
  kernel: Kernel,
  test: string,
  isCalled: (name: keyof Kernel) => boolean,
): void {
  const replaced = replacedIn(kernel);
  if (replaced.length === 0 || replaced.some(isCalled)) return;
  throw new TypeError(
    `${test} never calls your ${replaced.join(", ")}, and would test only quorate's own code: ` +
      "use kernelProperty",
  );
}

/** In `{ ...realKernel, ...yours }`, a wrong name leaves the real kernel, which passes. */
function refuseUnusedExports(kernel: Kernel): void {
  const replaced = replacedIn(kernel);
  const others = Object.keys(kernel).filter((name) => !(name in realKernel) && name !== "own");
  const typo = misspelledExport(others, replaced);
  if (typo !== null) throw new TypeError(typo);
  // All of `quorate/kernel`, spread into the object, is the real kernel on purpose.
  const isRealModule = Object.entries(kernelModule).every(
    ([name, value]) => Reflect.get(kernel, name) === value,
  );
  if (replaced.length > 0 || others.length === 0 || isRealModule) return;
  const named = others.length > MOST_NAMED ? [...others.slice(0, MOST_NAMED), "..."] : others;
  throw new TypeError(
    `${named.join(", ")} would not be checked: the kernel replaces none of ${PARTS.join(", ")}. ` +
      "In { ...realKernel, ...yours }, yours must come last",
  );
}

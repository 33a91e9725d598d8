/** Validation of the options that callers pass, also from JavaScript. */
import { type Kernel, realKernel } from "../model/kernel.ts";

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

/** @throws TypeError if `kernel` lacks a function. */
export function requireKernel(kernel: Kernel): void {
  if (kernel instanceof Promise) throw new TypeError("the kernel is a promise: await it");
  const missing = Object.keys(realKernel).filter(
    (name) => typeof kernel?.[name as keyof Kernel] !== "function",
  );
  if (missing.length === 0) return;
  throw new TypeError(`the kernel lacks ${missing.join(", ")}: pass { ...realKernel, ...yours }`);
}

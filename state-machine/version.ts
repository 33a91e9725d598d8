/** The version that a machine declares. */

/** It is 0 for none. Programs may have a `version` of another type for purposes of their own. */
export function versionOf({ version }: { readonly version?: unknown }): number {
  return typeof version === "number" ? version : 0;
}

/** What is wrong with the declared version; null if nothing is. */
export function validateVersion(machine: { readonly version?: unknown }): string | null {
  const version = versionOf(machine);
  if (Number.isSafeInteger(version) && version >= 0) return null;
  return `\`version\` is ${version}. Give a whole number from 0`;
}

/** A version may be a date, so a test cannot take all below it. */
const MAX_TESTED = 32;

/** The versions under which to test a machine of version `own`: 0, and the latest ones. */
export function versionsUpTo(own: number): readonly number[] {
  const count = Math.min(own, MAX_TESTED);
  return [0, ...Array.from({ length: count }, (_, at) => own - count + at + 1)];
}

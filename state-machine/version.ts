/** The version that a machine declares. */

/** It is 0 for none. A program may have another kind of `version` for a purpose of its own. */
export function versionOf({ version }: { readonly version?: unknown }): number {
  return Number.isSafeInteger(version) && (version as number) > 0 ? (version as number) : 0;
}

/** A version may be a date, so a test cannot take all below it. */
const MAX_TESTED = 32;

/** The versions under which to test a machine of version `own`: 0, and the latest ones. */
export function versionsUpTo(own: number): readonly number[] {
  const count = Math.min(own, MAX_TESTED);
  return [0, ...Array.from({ length: count }, (_, at) => own - count + at + 1)];
}

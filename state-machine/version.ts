/** The version that a machine declares. */

/**
 * The machine's `version`, or 0 unless that is a positive integer. Other values are no error,
 * because a program may have a field `version` for a purpose of its own.
 */
export function versionOf({ version }: { readonly version?: unknown }): number {
  return Number.isSafeInteger(version) && (version as number) > 0 ? (version as number) : 0;
}

/** How many versions are tested besides 0. A version may be a date, with too many below it. */
const MAX_TESTED = 32;

/** The versions under which to test a machine of version `own`: 0, and the latest ones. */
export function versionsUpTo(own: number): readonly number[] {
  const count = Math.min(own, MAX_TESTED);
  return [0, ...Array.from({ length: count }, (_, at) => own - count + at + 1)];
}

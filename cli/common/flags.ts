/** Flags and arguments that several subcommands use. */
import * as Argument from "effect/cli/Argument";
import * as CliError from "effect/cli/CliError";
import * as Flag from "effect/cli/Flag";
import * as Effect from "effect/Effect";
import * as Option from "effect/Option";

/** Fails with a message that names the flag, the value and what is expected. */
export function invalid(option: string, value: string, expected: string): CliError.InvalidValue {
  return new CliError.InvalidValue({ option, value, expected, kind: "flag" });
}

/** An optional flag with a value. */
export function optional<T>(
  flag: Flag.Flag<T>,
  metavar: string,
  about: string,
): Flag.Flag<T | undefined> {
  return flag.pipe(
    Flag.withMetavar(metavar),
    Flag.withDescription(about),
    Flag.optional,
    Flag.map(Option.getOrUndefined),
  );
}

export function textFlag(
  name: string,
  metavar: string,
  about: string,
): Flag.Flag<string | undefined> {
  return optional(Flag.String(name), metavar, about);
}

function positive(name: string, pattern: RegExp, expected: string): Flag.Flag<number> {
  return Flag.mapEffect(Flag.String(name), (text) =>
    pattern.test(text) && Number(text) > 0
      ? Effect.succeed(Number(text))
      : Effect.fail(invalid(name, text, expected)),
  );
}

export function limitFlag(
  name: string,
  unit: string,
  about: string,
): Flag.Flag<number | undefined> {
  return optional(positive(name, /^\d+(\.\d+)?(e\d+)?$/, "a number above 0"), unit, about);
}

export function countFlag(name: string, about: string): Flag.Flag<number | undefined> {
  return optional(positive(name, /^[1-9]\d{0,3}$/, "a whole number from 1 to 9999"), "N", about);
}

/** The flags of `OutputSettings`. */
export const outputFlags = {
  json: switchFlag("json", "Print the outcome as one JSON object"),
  quiet: switchFlag("quiet", "Print the verdict only, and no progress"),
};

export function positional(
  name: string,
  about: string,
  metavar = name.toUpperCase(),
): Argument.Argument<string> {
  return Argument.String(name).pipe(Argument.withMetavar(metavar), Argument.withDescription(about));
}

/** Leaves out the flags that were not given. */
export function definedOnly<T extends object>(values: T): { [K in keyof T]?: T[K] & {} } {
  return Object.fromEntries(Object.entries(values).filter(([, it]) => it !== undefined)) as never;
}

/** A flag without a value: off unless given. */
export function switchFlag(name: string, about: string): Flag.Flag<boolean> {
  return Flag.Boolean(name).pipe(
    Flag.withDescription(about),
    Flag.withoutNegation,
    Flag.withDefault(false),
  );
}

/** A flag without a value that `--no-NAME` turns off. */
export function toggleFlag(name: string, about: string): Flag.Flag<Option.Option<boolean>> {
  return Flag.Boolean(name).pipe(Flag.withDescription(about), Flag.optional);
}

/** The flag of a parameter: `--max-states` for `maxStates`. */
export function flagOf(name: string): string {
  return `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

export function isGiven(value: unknown): boolean {
  return Option.isOption(value) ? Option.isSome(value) : value !== undefined && value !== false;
}

/** The flags of those `values` that were given. */
export function givenFlags(values: object): readonly string[] {
  return Object.entries(values).flatMap(([name, value]) => (isGiven(value) ? [flagOf(name)] : []));
}

/** How many cores a command may use. That command also accepts the flag as `otherName`. */
export function workersFlag(about: string, otherName: string): Flag.Flag<number | undefined> {
  return countFlag("workers", about).pipe(Flag.withAlias(otherName));
}

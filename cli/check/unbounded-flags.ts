/** The flags of the unbounded check, and the file of its certificate. */
import * as Option from "effect/Option";
import type { Certificate } from "../../model-checker/unbounded/certificate-format.ts";
import { UsageError } from "../common/exit-codes.ts";
import { flagOf, switchFlag, textFlag } from "../common/flags.ts";
import { assertWritable, readUserFile, writeUserFile } from "../common/user-files.ts";

export const unboundedFlags = {
  unbounded: switchFlag(
    "unbounded",
    "Safety for any number of messages, duplicates, losses and crashes (abstract interpretation)",
  ),
  certificate: textFlag("certificate", "FILE", "With --unbounded: save the inductive invariant"),
  verifyCertificate: textFlag(
    "verify-certificate",
    "FILE",
    "Check a saved invariant for the given scope and flags, without any search",
  ),
};

/** Search for an invariant and perhaps save it, or verify one. */
export type UnboundedMode =
  | { readonly kind: "search"; readonly certificateFile: string | null }
  | { readonly kind: "verify"; readonly certificate: Certificate };

interface Given {
  readonly unbounded: boolean;
  readonly certificate: string | undefined;
  readonly verifyCertificate: string | undefined;
  readonly bounds: Readonly<Record<string, Option.Option<unknown>>>;
}

/** Flags that only the bounded search understands. */
const BOUNDED = [
  "all",
  "canaries",
  "checkpoint",
  "spill",
  "exact",
  "noReduce",
  "threads",
  "fair",
  "progress",
];
const LIFTED = ["messages", "duplications", "loss", "network"];
const MAX_CERTIFICATE_BYTES = 2 ** 28;

/** Null: the bounded search is asked for. @throws UsageError if flags contradict each other. */
export function unboundedMode(given: Given): UnboundedMode | null {
  const { unbounded, certificate: saved, verifyCertificate: file } = given;
  if (saved !== undefined && (!unbounded || file !== undefined)) {
    throw new UsageError(
      "--certificate saves what --unbounded finds; --verify-certificate reads it",
    );
  }
  if (!unbounded && file === undefined) return null;
  const isOn = (value: unknown): boolean =>
    Boolean(Option.isOption(value) ? Option.getOrNull(value) : value);
  const useless = file === undefined ? BOUNDED : [...BOUNDED, "trace", "svg", "maxStates"];
  const others = [
    ...useless.filter((name) => isOn(Reflect.get(given, name))),
    ...LIFTED.filter((name) => Option.isSome(given.bounds[name] ?? Option.none())),
  ].map(flagOf);
  if (others.length > 0) {
    const flag = file === undefined ? "--unbounded" : "--verify-certificate";
    throw new UsageError(`${flag} does not go with ${others.join(", ")}`);
  }
  if (file !== undefined) return { kind: "verify", certificate: readCertificate(file) };
  if (saved !== undefined) assertWritable(saved);
  return { kind: "search", certificateFile: saved ?? null };
}

function readCertificate(file: string): Certificate {
  const text = readUserFile(file, "--verify-certificate", MAX_CERTIFICATE_BYTES);
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new UsageError(`${file} is no certificate: ${(error as Error).message}`);
  }
}

/** Saves `certificate` if a file is given. Returns the lines that say so. */
export function saveCertificate(
  file: string | null,
  certificate: Certificate | null,
): readonly string[] {
  if (file === null) return [];
  if (certificate === null) return [`There is no certificate: ${file} was not written.`];
  writeUserFile(file, `${JSON.stringify(certificate)}\n`);
  return [`Saved to ${file}. To check it without the search: --verify-certificate ${file}`];
}

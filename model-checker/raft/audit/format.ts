/** Parses the lines of a journal and checks their hash chain: see `README.md`. */
import { hash } from "node:crypto";
import {
  baseIndex,
  type Durable,
  type Effect,
  type Event,
  KERNEL_REVISION,
  type KernelConfig,
  lastIndex,
  lastTerm,
  type State,
} from "../../../kernel/index.ts";
import type { RawLine } from "./files.ts";
import { AuditInputError, fail, type JournalPosition } from "./report.ts";
import { validateEvent, validateSeal, validateStart } from "./shape.ts";
import { effectOfVersion1 } from "./version-1.ts";

/** The hash before the first line of a first run. */
export const NO_HASH = "0".repeat(32);

const HASH_LENGTH = 32;
/** `,"hash":"..."}` at the end of each line. */
const TAIL = /^,"hash":"([0-9a-f]{32})"\}$/;
const TAIL_LENGTH = ',"hash":""}'.length + HASH_LENGTH;

/** The versions of the format. `version-1.ts` says how version 1 differs. */
const VERSIONS = [1, 2, 3] as const;
export type Version = (typeof VERSIONS)[number];

/** How a run begins. */
export interface RunStart {
  /** The revision of the kernel. Versions 1 and 2 lack it: their number is the revision. */
  readonly kernel?: number;
  readonly previous: { readonly run: number; readonly hash: string } | null;
  readonly config: KernelConfig;
  readonly durable: Durable;
}

export interface Header {
  readonly format: "quorate-journal";
  readonly version: Version;
  readonly cluster: string;
  readonly server: string;
  readonly run: number;
  readonly file: number;
  readonly start: RunStart | null;
}

/** A parsed line. */
export type Record =
  | { readonly kind: "header"; readonly header: Header }
  | { readonly kind: "step"; readonly event: Event; readonly digest: string }
  | { readonly kind: "seal"; readonly steps: number };

function shortHash(text: string): string {
  return hash("sha256", text, "hex").slice(0, HASH_LENGTH);
}

/** The outcome of a step in 32 digits, as the journal's writer computed it. */
export function digestOf(state: State, effects: readonly Effect[], version: Version): string {
  const { role, currentTerm, votedFor, commitIndex, log } = state;
  const facts = [role.kind, currentTerm, votedFor, commitIndex];
  const ends = [baseIndex(log), lastIndex(log), lastTerm(log)];
  const recorded = version === 1 ? effects.map(effectOfVersion1) : effects.map(withoutDetail);
  return shortHash(JSON.stringify([recorded, ...facts, ...ends]));
}

/** The digest leaves out prose, so that a newer kernel may reword it. */
function withoutDetail(effect: Effect): unknown {
  return effect.kind === "ignored" ? { kind: effect.kind, reason: effect.reason } : effect;
}

/** Whether a last line without a line break is complete: then the break was removed. */
export function isCompleteLine({ text }: RawLine): boolean {
  return /"hash":"[0-9a-f]{32}"\}/.test(text);
}

/** The hash that a line claims, unchecked; null where it claims none. */
export function claimedHash({ text }: RawLine): string | null {
  return TAIL.exec(text.slice(-TAIL_LENGTH))?.[1] ?? null;
}

/**
 * Parses a line, whose hash must follow from `previous`.
 * @throws AuditFailure if it does not.
 */
export function readLine(
  line: RawLine,
  previous: string,
  place: JournalPosition,
): { readonly record: Record; readonly hash: string } {
  const claimed = claimedHash(line);
  if (claimed === null) {
    fail("Hash Chain", "this is no line of a journal: it was damaged or changed", place);
  }
  const body = line.text.slice(0, -TAIL_LENGTH);
  if (shortHash(previous + body) !== claimed) {
    const what = "the hash does not follow: this line was changed, or lines before it were";
    fail("Hash Chain", `${what} dropped, repeated or moved`, place);
  }
  return { record: recordOf(body, place), hash: claimed };
}

function recordOf(body: string, place: JournalPosition): Record {
  let value: unknown;
  try {
    value = JSON.parse(`${body}}`);
  } catch (error) {
    fail("Format", `no JSON: ${(error as Error).message}`, place);
  }
  const fields = value as { readonly [name: string]: unknown };
  if ("event" in fields && typeof fields["digest"] === "string") {
    const problem = validateEvent(fields["event"]);
    if (problem !== null) fail("Format", `event${problem}`, place);
    return { kind: "step", event: fields["event"] as Event, digest: fields["digest"] };
  }
  if ("seal" in fields) {
    const problem = validateSeal(fields["seal"]);
    if (problem !== null) fail("Format", `seal${problem}`, place);
    return { kind: "seal", steps: (fields["seal"] as { steps: number }).steps };
  }
  if (fields["format"] === "quorate-journal") {
    if (!VERSIONS.some((version) => version === fields["version"])) {
      refuse(`version ${fields["version"]}: this quorate reads versions 1 to 3`, place);
    }
    const { start } = fields;
    const problem = start === null ? null : validateStart(start);
    if (problem !== null) fail("Format", `start${problem}`, place);
    const header = fields as unknown as Header;
    if (start !== null) assertKnownKernel(kernelOf(header), place);
    return { kind: "header", header };
  }
  return fail("Format", "neither a header nor a step nor a seal", place);
}

/** The revision of the kernel that wrote a run, from its first header. */
export function kernelOf({ version, start }: Header): number {
  return version < 3 ? version : (start?.kernel ?? 0);
}

function assertKnownKernel(kernel: number, place: JournalPosition): void {
  if (!Number.isInteger(kernel) || kernel < 1) fail("Format", "start.kernel is no revision", place);
  if (kernel <= KERNEL_REVISION) return;
  refuse(`kernel revision ${kernel}: this quorate has revision ${KERNEL_REVISION}`, place);
}

/** The journal of a later release may be sound, so this is no violation. */
function refuse(what: string, { file, line }: JournalPosition): never {
  const advice = "Use the quorate that wrote the journal, or a newer one";
  throw new AuditInputError(`${file}:${line}: ${what}. ${advice}`);
}

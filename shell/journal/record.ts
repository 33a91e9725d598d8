/**
 * The lines of a journal, as `docs/formats.md` describes them. Each line ends with a hash of its
 * text and of the hash before it. So nobody can change, remove or move a line unnoticed.
 */
import { hash } from "node:crypto";
import {
  baseIndex,
  type Durable,
  type Event,
  type KernelConfig,
  type Effect as KernelEffect,
  lastIndex,
  lastTerm,
  type State,
} from "../../kernel/index.ts";

/** The format, and its version: a reader refuses others. */
export const JOURNAL_FORMAT = { format: "quorate-journal", version: 3 } as const;

/** Stands for the hash before the first line of the first run. */
export const NO_HASH = "0".repeat(32);

/** The last line of the run before, which the next run continues. */
export interface RunLink {
  readonly run: number;
  readonly hash: string;
}

/** The first line of a file. */
export interface Header {
  readonly cluster: string;
  readonly server: string;
  /** The number of this start of the server, from 1. */
  readonly run: number;
  /** The number of this file of the run, from 1. */
  readonly file: number;
  /** Only in the first file of a run. */
  readonly start: {
    readonly quorate: string;
    /** The `KERNEL_REVISION` of the writer. */
    readonly kernel: number;
    readonly previous: RunLink | null;
    readonly config: KernelConfig;
    readonly durable: Durable;
  } | null;
}

function shortHash(text: string): string {
  return hash("sha256", text, "hex").slice(0, 32);
}

/**
 * The digest of a step: its effects, and the main fields of the new state. The `detail` of an
 * ignored input is left out, because it is prose that may be reworded.
 */
export function digestOf(state: State, effects: readonly KernelEffect[]): string {
  const { role, currentTerm, votedFor, commitIndex, log } = state;
  const facts = [role.kind, currentTerm, votedFor, commitIndex];
  const ends = [baseIndex(log), lastIndex(log), lastTerm(log)];
  const withoutDetails = effects.map((it) =>
    it.kind === "ignored" ? { ...it, detail: undefined } : it,
  );
  return shortHash(JSON.stringify([withoutDetails, ...facts, ...ends]));
}

/** A line, and its hash, which the next line continues. */
export interface Line {
  readonly text: string;
  readonly hash: string;
}

/** The line of `body`, which is the text of an object without its closing brace. */
function lineOf(previous: string, body: string): Line {
  const own = shortHash(previous + body);
  return { text: `${body},"hash":"${own}"}\n`, hash: own };
}

export function headerLine(previous: string, header: Header): Line {
  return lineOf(previous, JSON.stringify({ ...JOURNAL_FORMAT, ...header }).slice(0, -1));
}

/** The line of a step: the event that the kernel took, and a digest of the result. */
export function stepLine(previous: string, event: Event, digest: string): Line {
  return lineOf(previous, `{"event":${JSON.stringify(event)},"digest":"${digest}"`);
}

/** The last line of a run that was shut down. It shows that nothing is missing. */
export function sealLine(previous: string, steps: number): Line {
  return lineOf(previous, `{"seal":${JSON.stringify({ steps })}`);
}

export function fileName(server: string, run: number, file: number): string {
  const digits = (n: number, width: number): string => String(n).padStart(width, "0");
  return `${encodeURIComponent(server)}-${digits(run, 6)}-${digits(file, 4)}.jsonl`;
}

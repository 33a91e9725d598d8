/** A command returns its conclusion. `conclude` owns progress, signals, printing and exit code. */
import { EXIT } from "./exit-codes.ts";
import { onInterruption } from "./interrupt.ts";
import { jsonText } from "./json.ts";
import { canRewrite, type Paint, paint, printLines, rewrite } from "./terminal.ts";

/** Seconds until the next line if lines cannot be rewritten. Each wait is twice as long. */
const FIRST_WAIT = 5;
const LONGEST_WAIT = 60;

export interface Conclusion {
  readonly exitCode: number;
  /** Whether a signal, if one came, cut the work short. Then the exit code is the signal's. */
  readonly isInterrupted?: boolean;
  /** For `--json`. */
  readonly data: () => unknown;
  /** For `--quiet`. */
  readonly verdict: string;
  readonly lines: (paint: Paint) => readonly string[];
}

export interface OutputSettings {
  readonly json: boolean;
  readonly quiet: boolean;
  readonly canColor: boolean;
}

export interface ProgressHandle {
  /** Aborted by SIGINT and SIGTERM. */
  readonly signal: AbortSignal;
  /**
   * Shows progress on standard error. A terminal gets one line that is rewritten. Anything else
   * gets occasional lines that start with three dots.
   */
  readonly show: (line: string) => void;
  /** A line of progress that is never skipped or overwritten. */
  readonly tell: (line: string) => void;
}

/** What a command may use while it runs. */
export interface Session extends OutputSettings {
  /** Does long work. Outside it a signal ends the process, since nobody would look at it. */
  readonly withProgress: <T>(work: (progress: ProgressHandle) => Promise<T>) => Promise<T>;
  readonly wasSignalled: () => boolean;
}

/** A worker has no conclusion. */
export type Concluding = (session: Session) => Promise<Conclusion | null>;

/** The conclusion of a command that judges nothing. */
export function listing(data: unknown, lines: readonly string[]): Conclusion {
  return { exitCode: EXIT.ok, data: () => data, verdict: lines.join("\n"), lines: () => lines };
}

/** Runs a command, prints its conclusion, and returns the exit code. */
export async function conclude(output: OutputSettings, run: Concluding): Promise<number> {
  const { json, quiet, canColor } = output;
  let signalCode: number | null = null;
  const withProgress: Session["withProgress"] = async (work) => {
    const { signal, exitCode, dispose } = onInterruption();
    const isRewritten = !quiet && canRewrite();
    const show = quiet ? () => {} : isRewritten ? rewrite : withBackoff();
    const tell = (line: string): void => {
      if (isRewritten) rewrite("");
      if (!quiet) process.stderr.write(`... ${line}\n`);
    };
    try {
      return await work({ signal, show, tell });
    } finally {
      dispose();
      signalCode ??= exitCode();
      if (isRewritten) rewrite("");
    }
  };
  const wasSignalled = (): boolean => signalCode !== null;
  const conclusion = await run({ json, quiet, canColor, withProgress, wasSignalled });
  if (conclusion === null) return EXIT.ok;
  const { data, verdict, lines, isInterrupted, exitCode } = conclusion;
  printLines(json ? [jsonText(data())] : quiet ? [verdict] : lines(paint(canColor)));
  return (isInterrupted ? signalCode : null) ?? exitCode;
}

/** Writes the first line at once, and later ones with exponential backoff. */
function withBackoff(): (line: string) => void {
  let [next, wait] = [0, FIRST_WAIT];
  return (line) => {
    const now = performance.now() / 1000;
    if (now < next) return;
    process.stderr.write(`... ${line}\n`);
    next = now + wait;
    wait = Math.min(2 * wait, LONGEST_WAIT);
  };
}

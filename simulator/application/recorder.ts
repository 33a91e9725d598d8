/** What a run of an application has done and found. */
import { hash } from "node:crypto";
import { messageOf } from "../../shell/base/error-message.ts";
import { sourceLocationOf } from "../../state-machine/source-location.ts";
import type { Finding } from "../agreement.ts";
import type { Counts } from "../fault-injector.ts";
import { isAssertion } from "../mistakes.ts";
import type { Run } from "../result.ts";
import { type Outcome, outcomeText, textWithBody } from "./answers.ts";
import { type Work, Workload } from "./workload.ts";

/** What `coverage()` looks for, beside the faults. */
export const SITUATIONS = [
  "a new leader is elected",
  "a leader crashes",
  "a crash interrupts a handler",
  "a paused leader wakes after another was elected",
  "whileLeader runs on two servers at once",
  "a proposal has an unknown outcome",
  "a client loses the answer to a call",
  "a server catches up by a snapshot",
] as const;

const CAUGHT =
  "This fails the run even if your code catches it. Refuse with an ordinary Error, " +
  "and wait with `cluster.eventually`";

export class Recorder {
  finding: Finding | null = null;
  /** The calls that have no answer yet, with a line for each. */
  readonly open: Set<{ readonly text: string }> = new Set();
  readonly workload: Workload = new Workload();
  readonly #now: () => number;
  readonly #showsBodies: boolean;
  readonly #lines: { readonly at: number; readonly text: string | (() => string) }[] = [];
  #suspect: { readonly error: unknown; readonly where: string } | null = null;
  readonly #lastTexts = new Map<string, string>();
  readonly #counts: Counts = {};
  /** For the hash: messages and times. The texts of lines may have ids from a counter. */
  readonly #witnessed: number[] = [];

  /** To read the body of each `Response` is slow, so only the runs of reports do it. */
  constructor(now: () => number, showsBodies: boolean) {
    this.#now = now;
    this.#showsBodies = showsBodies;
  }

  /** The text of an answer, which may not be complete until the run has ended. */
  textOf(outcome: Outcome): () => string {
    if (this.#showsBodies) return textWithBody(outcome);
    const text = outcomeText(outcome);
    return () => text;
  }

  trace(text: string | (() => string)): void {
    if (this.finding !== null) return;
    this.#lines.push({ at: this.#now(), text });
    this.witness(0);
  }

  /** For what code repeats: adds a line only if it differs from the last one of `topic`. */
  traceChange(topic: string, text: string): void {
    if (this.finding !== null || this.#lastTexts.get(topic) === text) return;
    this.#lastTexts.set(topic, text);
    // Not in the hash, because the text decides whether there is a line.
    this.#lines.push({ at: this.#now(), text });
  }

  /** Adds an event of this kind to the hash only. */
  witness(kind: number): void {
    if (this.finding === null) this.#witnessed.push(this.#now(), kind);
  }

  count(name: string): void {
    this.#counts[name] = (this.#counts[name] ?? 0) + 1;
  }

  /** A call or a proposal has its answer. */
  answered(work: Work, hasFailed: boolean, text: () => string): void {
    this.count(
      `${work === "calls" ? work : "proposals"} that ${hasFailed ? "failed" : "succeeded"}`,
    );
    this.workload.answered(work, hasFailed, text);
  }

  reach(situation: (typeof SITUATIONS)[number]): void {
    this.count(situation);
  }

  /** The first finding ends the run. */
  find(finding: Finding): void {
    if (this.#suspect?.error !== finding.cause) this.confirmSuspect();
    this.#suspect = null;
    for (const { text } of this.open) this.trace(`${text} -> no answer yet`);
    this.finding ??= finding;
  }

  /** The code under test has thrown `error`. `where` says which code, if it is no assertion. */
  threw(error: unknown, where: string, ...advice: readonly string[]): void {
    const [message = "", ...more] = messageOf(error).trimEnd().split("\n");
    const place = sourceLocationOf(error).trim();
    const details = [...more, ...(place === "" ? [] : [place])];
    if (isAssertion(error)) {
      return this.find({
        rule: "Your Assertion",
        what: message,
        details: [...details, ...advice],
        cause: error,
      });
    }
    const what = `${where} ${error instanceof Error ? `${error.name}: ` : ""}${message}`;
    this.find({ rule: "Your Code", what, details: [...details, ...advice], cause: error });
  }

  loopsForEver(error: Error): void {
    const details = [sourceLocationOf(error).trim()].filter((it) => it !== "");
    this.find({ rule: "Progress", what: error.message, details, cause: error });
  }

  /** A mistake is thrown. If it leaves the user's code in this event, that gives a better text. */
  suspect(error: unknown, where: string): void {
    this.#suspect ??= { error, where };
  }

  /** Called between two events. */
  confirmSuspect(): void {
    const suspect = this.#suspect;
    if (suspect !== null) this.threw(suspect.error, suspect.where, CAUGHT);
  }

  result(): Run {
    return {
      finding: this.finding,
      hash: hash("sha256", Float64Array.from(this.#witnessed)).slice(0, 16),
      counts: { ...this.#counts },
      lines: this.#lines.map(({ at, text }) => ({
        at,
        text: typeof text === "string" ? text : text(),
      })),
      milliseconds: this.#now(),
    };
  }
}

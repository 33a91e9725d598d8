/**
 * Whether the work of a test ever succeeds. Clients catch their errors, so a test whose every call
 * fails has nothing to assert on, and would pass.
 */
import type { Finding } from "../agreement.ts";
import { shapeOf } from "./answers.ts";

/** The ways in which a test can do nothing, in the words of a report. */
const FAILS = {
  handlers: "no proposal of a handler succeeds",
  calls: "no call of a client succeeds",
  workers: "no proposal of a worker succeeds",
  cluster: "the calls of the clients lead to no proposal that succeeds",
};
/** A share of the calls. */
const FEW = 0.2;
const ADVICE = "So the test checks nothing. Correct the cause, or let some calls be valid";

export type Work = keyof typeof FAILS;
const WORKS = Object.keys(FAILS) as readonly Work[];

interface Answer {
  readonly work: Work;
  readonly hasFailed: boolean;
  readonly text: () => string;
}

/** What has been answered in one run. */
export class Workload {
  /** Whether the clients are at work. What the test does before and after that is no load. */
  isOn = false;
  readonly answers: Answer[] = [];
  /** Whether a handler has read the state. */
  hasRead = false;
  /** Whether the test has put data into the cluster, apart from the load. */
  #isFilled = false;

  answered(work: Work, hasFailed: boolean, text: () => string): void {
    if (this.isOn) this.answers.push({ work, hasFailed, text });
    else this.#isFilled ||= work === "handlers" && !hasFailed;
  }

  /** The kinds of work that were tried, and whether each has succeeded. */
  get verdicts(): ReadonlyMap<Work, boolean> {
    const verdicts = new Map<Work, boolean>();
    for (const { work, hasFailed } of this.answers) {
      verdicts.set(work, verdicts.get(work) || !hasFailed);
    }
    if (!verdicts.has("calls")) return verdicts;
    // Clients may only read, or leave the writing to a worker. Then few of their calls fail.
    const calls = this.answers.filter(({ work }) => work === "calls");
    const failShare = calls.filter(({ hasFailed }) => hasFailed).length / calls.length;
    const isServed = this.hasRead || verdicts.get("workers") === true;
    const works = verdicts.get("handlers") || (isServed && (this.#isFilled || failShare < FEW));
    return verdicts.set("cluster", works);
  }
}

/** Null unless one of the kinds `suspects` was tried in these runs, and has succeeded in none. */
export function idleFinding(runs: readonly Workload[], suspects: readonly Work[]): Finding | null {
  const verdicts = runs.map((it) => it.verdicts);
  const isIdle = (work: Work): boolean =>
    verdicts.some((it) => it.has(work)) && !verdicts.some((it) => it.get(work));
  const work = WORKS.find((it) => suspects.includes(it) && isIdle(it));
  if (work === undefined) return null;
  const all = runs.flatMap(({ answers }) =>
    answers.filter((it) => it.work === (work === "cluster" ? "calls" : work)),
  );
  const failures = all.filter((it) => it.hasFailed);
  const texts = (failures.length > 0 ? failures : all).map(({ text }) => text());
  // A follower's refusal would hide the leader's, which has the cause.
  const telling = texts.filter((it) => !it.startsWith("NotLeader"));
  const alike = [...Map.groupBy(telling.length > 0 ? telling : texts, shapeOf).values()];
  const [most = []] = alike.sort((a, b) => b.length - a.length);
  const what = `${FAILS[work]}, not even in ${runs.length} runs without faults`;
  const details = [`${most.length} of the ${all.length} answers are like this: ${most[0]}`, ADVICE];
  return { rule: "Your Test", what, details };
}

/** Asks Z3 to prove the verification conditions of a symbolic run. */
import type { Z3Package } from "../lib/z3.ts";
import { shortcutOf } from "./shortcuts.ts";
import { Patterns } from "./smt/patterns.ts";
import { Script } from "./smt/script.ts";
import { Session } from "./smt/session.ts";
import { and, app, bool, FALSE, implies, not, type Term, TRUE } from "./smt/terms.ts";
import type { Condition, Execution, Fact } from "./symbolic/execution.ts";

/**
 * A group of facts that slow the solver down, and are hidden from most conditions at first. Hiding
 * a fact cannot make a false condition provable.
 */
export interface Topic {
  /** Matches the labels of its facts. */
  readonly facts: RegExp;
  /** A condition whose label and calls match this gets the facts at its first attempt. */
  readonly conditions: RegExp;
  /**
   * Hides the topic's facts without quantifiers too. By default only quantified ones are hidden.
   */
  readonly isArithmetic?: true;
}

export interface DischargeOptions {
  /** The title of the case, by which `shortcuts.ts` looks up the facts that a condition needs. */
  readonly title?: string;
  readonly topics: readonly Topic[];
  /** The most steps of the solver for one attempt. */
  readonly steps: number;
  readonly seed: number;
  /** Stop after so many conditions that are not proved. */
  readonly mostOpen: number;
  /** Called when the quick attempts at a condition fail. If it returns true, `discharge` stops. */
  readonly isFalse?: (condition: Condition) => boolean;
  /** Called as soon as all attempts at a condition have failed. */
  readonly onOpen?: (label: string) => void;
}

export interface Discharged {
  /** The conditions that are not proved. */
  readonly open: readonly Condition[];
  /** The most steps that a successful attempt took. */
  readonly mostSteps: number;
  /** The steps of all attempts at the open conditions. */
  readonly lostSteps: number;
  /** A script of SMT-LIB with one `check-sat` for each proved condition. All must be `unsat`. */
  readonly script: string;
}

function negationOf(run: Execution, { goal, rounds }: Condition, patterns: Patterns): Term {
  const otherRounds = run.allRounds.filter((it) => !rounds.includes(it));
  return and(patterns.add(not(goal)), ...otherRounds.map(not));
}

/** The complete SMT-LIB text of one condition. Each earlier fact is guarded by `when(fact)`. */
export function problemOf(run: Execution, condition: Condition, when: (it: Fact) => Term): string {
  const [script, patterns] = [new Script("proof"), new Patterns()];
  for (const fact of run.facts.slice(0, condition.facts)) {
    const isShown = when(fact);
    if (isShown !== FALSE) script.assert(implies(isShown, patterns.add(fact.term)));
  }
  script.assert(negationOf(run, condition, patterns));
  return script.take();
}

/** The text of the conditions, in their order. Each comes after the facts that it may rest on. */
export class Problems {
  readonly #run: Execution;
  readonly #topics: readonly Topic[];
  readonly #script = new Script("proof");
  readonly #patterns = new Patterns();
  readonly #switches: readonly Term[];
  #told = 0;

  constructor(run: Execution, topics: readonly Topic[]) {
    this.#run = run;
    this.#topics = topics;
    this.#switches = topics.map((_, at) => app(`topic ${at}`, "Bool"));
  }

  #switchOf({ term, label }: Fact): Term {
    const isOf = (it: Topic): boolean =>
      it.facts.test(label) && (term.isQuantified || !!it.isArithmetic);
    return this.#switches[this.#topics.findIndex(isOf)] ?? TRUE;
  }

  /** The new declarations and facts to send, and then attempts that enable more and more facts. */
  next(condition: Condition): { readonly preamble: string; readonly attempts: readonly string[] } {
    const [script, patterns] = [this.#script, this.#patterns];
    for (const fact of this.#run.facts.slice(this.#told, condition.facts)) {
      script.assert(implies(this.#switchOf(fact), patterns.add(fact.term)));
    }
    if (condition.facts < this.#told) throw new Error("a condition would rest on later facts");
    this.#told = condition.facts;
    const negation = script.textOf(negationOf(this.#run, condition, patterns));
    const isOwn = (it: Topic): boolean =>
      it.conditions.test(`${condition.label} ${condition.calls}`);
    const choices = [isOwn, (it: Topic) => isOwn(it) || !it.isArithmetic, () => true];
    const attempts = choices.map((isShown) => {
      const shown = this.#switches.map((it, at) =>
        isShown(this.#topics[at] as Topic) ? it : not(it),
      );
      return `(assert ${negation})(assert ${script.textOf(and(...shown))})`;
    });
    return { preamble: script.take(), attempts: [...new Set(attempts)] };
  }
}

/**
 * The conditions share one solver, which keeps the facts. One that it does not prove quickly gets
 * new solvers, with more facts and other seeds. Limits count steps, so nothing depends on time.
 * `Session` sees to it that the options of an earlier case have no effect on this one.
 */
export function discharge(z3: Z3Package, run: Execution, options: DischargeOptions): Discharged {
  const { title = "", steps, seed, mostOpen, isFalse, onOpen } = options;
  const problems = new Problems(run, options.topics);
  const shared = new Session(z3, { isForProof: true, seed });
  const open: Condition[] = [];
  let [known, script, mostSteps] = ["", "(set-logic ALL)\n", 0];
  let apart = "";
  let spent = 0;
  let lostSteps = 0;
  const isUnsat = (session: Session, attempt: string, limit: number): boolean => {
    session.send(`(push)${attempt}`);
    const result = session.check(limit);
    session.send("(pop)");
    spent += result.steps;
    if (result.answer === "unsat") mostSteps = Math.max(mostSteps, result.steps);
    return result.answer === "unsat";
  };
  const alone = (attempt: string, limit: number, round: number, facts = known): boolean => {
    const session = new Session(z3, { isForProof: true, seed: seed + round });
    session.send(facts);
    const result = isUnsat(session, attempt, limit);
    session.close();
    return result;
  };
  for (const condition of run.conditions) {
    const before = spent;
    const comment = `; ${JSON.stringify(condition.label)}\n`;
    const isNeeded = shortcutOf(title, condition);
    const short = isNeeded && problemOf(run, condition, (it) => bool(isNeeded(it)));
    if (short !== null && [0, 1].some((round) => alone("", steps / 4, round, short))) {
      apart += `(reset)(set-logic ALL)\n${comment}${short}(check-sat)\n`;
      continue;
    }
    const { preamble, attempts } = problems.next(condition);
    [known, script] = [known + preamble, script + preamble];
    shared.send(preamble);
    const quick = attempts.slice(0, 2).find((it) => isUnsat(shared, it, steps / 8));
    if (quick === undefined && isFalse?.(condition)) {
      open.push(condition);
      break;
    }
    // Once a condition is open, no effort can prove the case.
    const longest = open.length === 0 ? attempts.slice(0, 2) : [];
    const proving =
      quick ??
      attempts.find((it) => alone(it, steps / 4, 1)) ??
      longest.find((it) => alone(it, steps, 2));
    if (proving === undefined) {
      open.push(condition);
      lostSteps += spent - before;
      onOpen?.(condition.label);
    } else {
      script += `${comment}(push 1)${proving}(check-sat)(pop 1)\n`;
    }
    if (open.length >= mostOpen) break;
  }
  shared.close();
  return { open, mostSteps, lostSteps, script: script + apart };
}

/** Checks the duties of a step: what it must do for progress, by `spec/progress/duties/`. */
import { DUTIES } from "../../spec/progress/duties/evaluate.ts";
import { type Formula, named, sentence } from "../argument/argument.ts";
import { exportsOf, nameOf, that } from "../argument/formulas.ts";
import { BEFORE, proved, RUN } from "../argument/grounds.ts";
import { FALSE, or, type Term } from "../smt/terms.ts";
import { Cell } from "../symbolic/execution.ts";
import { type Callable, type Rec, rec, type Value } from "../symbolic/values.ts";
import { DUTY_HINTS, type Observer, type Subject } from "./subject.ts";

const { deedsOf, KINDS, moveOf } = exportsOf("spec/progress/duties", "deeds");
const { flow, hasAName } = exportsOf("spec/progress/duties", "flow");
const { effectDuties } = exportsOf("spec/progress/duties", "messages");
const { peerIn, sceneOf } = exportsOf("spec/progress", "terms");
const { acceptance, timersRun, timersStart } = exportsOf("spec/progress", "theorem");

/**
 * The invariant that the duties need. The goals of safety also assume it. So it is built in this
 * one place, and is the same formula before and after a step, whatever the duties say.
 */
function flowOf(subject: Subject, state: Value): Formula {
  const { config, watch } = subject;
  const peer = subject.value("claim", that(peerIn, state, (watch as Rec).raw("peer")));
  subject.show(sentence("peerIn is defined", peer.isDefined));
  return that(flow, config, state, watch, peer.value);
}

const DUTY_NAMES = DUTIES.map(nameOf);

/** The one list of duties that these cases show, and that `induction/duties.ts` grants. */
export const dutiesOf = (move: Value): readonly Formula[] =>
  DUTY_NAMES.map((it) => ({ ...it, args: [move] }));

export class Duties implements Observer {
  readonly #subject: Subject;
  readonly #scene: Rec;
  /** One flag for each field of `Deeds`: whether the step has emitted an effect of that kind. */
  readonly #flags: ReadonlyMap<string, Cell>;
  readonly #mustAct: boolean;

  /**
   * Without `mustAct`, the step has no duties. It must still keep `flow`, which is an invariant of
   * the state that the other cases assume.
   */
  constructor(subject: Subject, s: Value, event: Value, { mustAct = true } = {}) {
    const { run, config, watch } = subject;
    this.#subject = subject;
    this.#mustAct = mustAct;
    this.#scene = named("scene", this.#record(that(sceneOf, config, s, event, watch)));
    subject.given(that(hasAName, config), proved());
    subject.given(flowOf(subject, s), BEFORE);
    this.#flags = new Map([...KINDS].map((key) => [key, run.write(new Cell("flag"), FALSE)]));
  }

  get #did(): Rec {
    const { run } = this.#subject;
    return rec(Object.fromEntries([...this.#flags].map(([key, it]) => [key, run.read(it)])));
  }

  #record(formula: Formula): Rec {
    const { value, isDefined } = this.#subject.value("claim", formula);
    this.#subject.show(sentence(`${formula.name} is defined`, isDefined));
    return this.#subject.run.expect(value, "Rec");
  }

  note(effect: Value): void {
    const { run } = this.#subject;
    const deeds = this.#record(that(deedsOf, this.#scene, effect));
    for (const [key, flag] of this.#flags) {
      const isOfKind = run.decide(run.expect(deeds.raw(key), "Bool"));
      if (isOfKind !== FALSE) run.write(flag, or(run.read(flag) as Term, isOfKind));
    }
  }

  /** The hint under `key`, if any. It is also passed the step's inputs and the current flags. */
  hint(table: string, key: string): Callable | undefined {
    const { program } = this.#subject;
    const hint = (program.exported(DUTY_HINTS, table) as Rec).raw(key);
    return typeof hint === "function"
      ? (...args) => hint(this.#scene, this.#did, ...args)
      : undefined;
  }

  judge(n: Value): void {
    const [subject, scene, did] = [this.#subject, this.#scene, this.#did];
    const move = named("move", this.#record(that(moveOf, scene, n, did)));
    subject.countsAs = "duty";
    subject.show(flowOf(subject, n));
    if (!this.#mustAct) return;
    subject.show(that(timersRun, scene, n, named("did", did)));
    subject.show(that(acceptance, scene, n));
    for (const duties of dutiesOf(move)) subject.show(duties);
    subject.forEachEffect((effect) => subject.show(that(effectDuties, scene, effect)));
  }
}

/** The base of the induction on duties. */
export function judgeStart(subject: Subject, n: Value, effects: Value): void {
  const { config } = subject;
  subject.show(that(hasAName, config));
  subject.show(flowOf(subject, n), { baseOf: RUN });
  subject.show(that(timersStart, config, n, effects));
}

/** The error of a failed random run: the property, the sequence chart, and the trace. */

import { counted, wrapped } from "../../../../lib/text/format.ts";
import { always, endToEnd } from "../../../../spec/index.ts";
import { KERNEL_INVARIANTS } from "../../model/evaluate.ts";
import { counterexampleLines } from "../../trace/render/counterexample.ts";
import { replay } from "../../trace/replay.ts";
import { formatTrace, type Trace, traceOf } from "../../trace/trace.ts";
import { LIVENESS } from "../adversary/liveness.ts";
import { type Simulation, scheduleOf } from "../adversary/simulate.ts";
import { decisiveActions } from "./shrink-run.ts";

const SCREEN = { width: 100, unicode: false };
const ON_PURPOSE = 'If you have changed this rule on purpose, pass { properties: "end-to-end" }.';

/** A kernel violates a property. The message explains it, and has the sequence chart. */
export class KernelViolation extends Error {
  override readonly name = "KernelViolation";
  /** The violated property, such as `Election Safety`, or the one that threw. */
  readonly property: string;
  readonly #trace: Trace;
  readonly #detail: string;

  /** @hidden Only the property makes one. */
  constructor(run: Simulation) {
    const { bounds, kernel } = run.world;
    const property = run.violation ?? "";
    const schedule = scheduleOf(bounds, decisiveActions(run), kernel);
    // A replay evaluates only safety properties.
    const own = kernel.own?.find((it) => it.name === property)?.own;
    const isOurs = property === KERNEL_INVARIANTS || always.some((it) => it.name === property);
    const isSafety = isOurs || own !== undefined;
    const selection = run.properties !== "all" && { properties: run.properties };
    const subject = { property: isSafety ? property : null, ...(own && { own }) };
    const trace = traceOf({ ...subject, ...selection, bounds, schedule });
    const isRule = !selection && isOurs && !endToEnd.some((it) => it.name === property);
    const replayed = replay(trace, kernel);
    const detail = property === LIVENESS ? `Faults stop here. Then, ${run.detail}.` : run.detail;
    const lines = replayed.ok
      ? counterexampleLines(replayed, SCREEN)
      : [...schedule, "", `This does not replay. Is the kernel deterministic? ${replayed.why}`];
    super(
      [
        `${property} is violated by ${counted(schedule.length, "action")}.`,
        "",
        ...lines,
        ...(isSafety ? [] : ["", ...wrapped(detail, 2, SCREEN.width)]),
        ...(isRule ? ["", ON_PURPOSE] : []),
      ].join("\n"),
    );
    this.property = property;
    this.#trace = trace;
    this.#detail = isSafety ? "" : `# ${property}: ${detail.replaceAll("\n", " ")}\n`;
  }

  /** The counterexample, for `replay(trace, kernel)` of `quorate/model-checker`. */
  get trace(): Trace {
    return this.#trace;
  }

  /** The text of a trace file, for `quorate replay`. `bug` names the kernel's seeded bug. */
  traceText(bug?: string): string {
    return formatTrace({ ...this.#trace, ...(bug && { bug }) }) + this.#detail;
  }
}

/** Confirms, shrinks and reports the failed run of an application. */
import { sourceLocationOf } from "../../state-machine/source-location.ts";
import type { Finding } from "../agreement.ts";
import { SimulationError } from "../failure.ts";
import type { Line } from "../result.ts";
import { shrinking, sizeOf } from "../shrink.ts";
import { shapeOf } from "./answers.ts";
import { NEEDS_SKEW, withTrueClocks } from "./clocks.ts";
import type { ApplicationPlan } from "./plan.ts";
import { type Application, type ApplicationRun, runApplication } from "./run.ts";

const REPEAT = "await fc.assert(applicationProperty(machine, test, OPTIONS))";
/** Shrinking ends after so many events. A limit of real time would make reports differ. */
const MAX_SHRINK_STEPS = 1_200_000;
const FEW_OPERATIONS = 6;
const MORE_SEEDS = Array.from({ length: 16 }, (_, at) => 10 + at);
/** The share of `timeToRecover` that the attempts of shrinking get. */
const SHRINK_PATIENCE = 1 / 8;
/** A longer trace shows only the first and the last few of the lines that look alike. */
const SHORT_TRACE = 40;
const ALIKE = 2;

const KEEP_INSIDE = "Make all that a run changes inside the test's function";

export interface Failed {
  readonly plan: ApplicationPlan;
  readonly run: ApplicationRun & { readonly finding: Finding };
}

/** Null if the run has passed. */
export function failedOf(plan: ApplicationPlan, run: ApplicationRun): Failed | null {
  const { finding } = run;
  return finding && { plan, run: { ...run, finding } };
}

export function errorOf({ plan, run }: Failed, notes: readonly string[] = []): SimulationError {
  const shown = { ...run, lines: withoutRepeats(run.lines) };
  return new SimulationError(run.finding, shown, plan, notes, REPEAT);
}

/** `passed` is a plan that has passed before, if there is one. */
export async function shrunkError(
  application: Application,
  first: Failed,
  passed: ApplicationPlan | null,
): Promise<SimulationError> {
  const run = (plan: ApplicationPlan): Promise<ApplicationRun> => runApplication(application, plan);
  const again = await run(first.plan);
  const io = first.run.realIo;
  const notes = io === null ? [] : [`Your code uses ${io}. Virtual time does not wait for that.`];
  const unshrunk = (why: string): SimulationError => {
    const cause =
      "Something outside of the run has an effect, such as real I/O or a variable of your module";
    const advice = notes.length > 0 ? notes : [`${cause}. ${KEEP_INSIDE}.`];
    return errorOf(first, [`${why}, so this run is not shrunk.`, ...advice]);
  };
  if (!isRepeat(first.run, again)) return unshrunk(differenceOf(first.run, again));
  if (passed !== null && (await run(passed)).finding !== null) {
    return unshrunk("A run that has passed before fails when it is repeated");
  }
  const best = await shrunk(application, first);
  const last = await run(best.plan);
  if (!isRepeat(best.run, last)) return unshrunk("A shorter run differed when it was repeated");
  if (last.lines.some(({ text }, at) => text !== best.run.lines[at]?.text)) {
    notes.push("A replay fails at the same time, but with other values, such as ids of a counter.");
  }
  const trueClocks = withTrueClocks(best.plan);
  if (trueClocks !== null && (await run(trueClocks)).finding === null) notes.push(NEEDS_SKEW);
  const shown = ifAlike(best, best.plan, await runApplication(application, best.plan, "shown"));
  const [size, before] = [best, first].map(({ plan }) => sizeOf(plan, "operation"));
  return errorOf(shown ?? best, [
    ...notes,
    `This run has ${size}. The first that failed had ${before}.`,
  ]);
}

/**
 * A run that waits in vain costs most, so shrinking waits less if the first run still fails alike
 * then. If the result passes with the whole `timeToRecover`, shrinking begins again.
 */
async function shrunk(application: Application, first: Failed): Promise<Failed> {
  const { settings } = application;
  const timeToRecover = Math.ceil(settings.timeToRecover * SHRINK_PATIENCE);
  const hasty = { ...application, settings: { ...settings, timeToRecover } };
  if (ifAlike(first, first.plan, await runApplication(hasty, first.plan)) !== null) {
    const { plan } = await shrink(hasty, first);
    const confirmed = ifAlike(first, plan, await runApplication(application, plan));
    if (confirmed !== null) return confirmed;
  }
  return shrink(application, first);
}

/**
 * A race of milliseconds may need operations only because they shift the delays that the seed
 * draws. So a plan that is still long is shrunk again, with more seeds.
 */
function* candidatesOf(plan: ApplicationPlan): Generator<ApplicationPlan, unknown, boolean> {
  const smaller = yield* shrinking(plan);
  return smaller.orders.length > FEW_OPERATIONS && (yield* shrinking(smaller, MORE_SEEDS));
}

async function shrink(application: Application, first: Failed): Promise<Failed> {
  const candidates = candidatesOf(first.plan);
  let best = first;
  for (let next = candidates.next(), steps = 0; !next.done && steps < MAX_SHRINK_STEPS;) {
    const run = await runApplication(application, next.value);
    const failed = ifAlike(first, next.value, run);
    best = failed ?? best;
    steps += run.steps;
    next = candidates.next(failed !== null);
  }
  return best;
}

/** Null unless `run` fails as `first` did. */
function ifAlike(first: Failed, plan: ApplicationPlan, run: ApplicationRun): Failed | null {
  return run.finding && isSameFailure(run.finding, first.run.finding) ? failedOf(plan, run) : null;
}

/** A shorter run has other values in its message, so an error is known by its class and line. */
function isSameFailure(one: Finding, other: Finding): boolean {
  const keyOf = ({ rule, what, cause }: Finding): string =>
    cause === undefined
      ? `${rule} ${rule === "Your Upgrade" ? "" : what.replace(/c?\d+(?:, c\d+)*/g, "")}`
      : `${rule} ${Object(cause).name} ${sourceLocationOf(cause)}`;
  return keyOf(one) === keyOf(other);
}

function isRepeat(first: Failed["run"], { finding, hash }: ApplicationRun): boolean {
  return finding !== null && isSameFailure(first.finding, finding) && hash === first.hash;
}

function differenceOf(first: ApplicationRun, again: ApplicationRun): string {
  const differs = ({ at, text }: Line, index: number): boolean =>
    again.lines[index]?.at !== at || again.lines[index]?.text !== text;
  const line = first.lines.find(differs);
  const where = line === undefined ? "" : ` from ${line.at} ms on`;
  return `The replay differs${where}${again.finding === null ? ", and passes" : ""}`;
}

/** Code that polls writes hundreds of lines, which would push the faults out of the report. */
function withoutRepeats(lines: readonly Line[]): readonly Line[] {
  if (lines.length <= SHORT_TRACE) return lines;
  const shapeOfLine = ({ text }: Line): string =>
    shapeOf(text.replace(/(?<= calls server\.\w+\(\)).*/, ""));
  const isCall = ({ text }: Line): boolean => / -> |^\w+: /.test(text);
  const shapes = Map.groupBy(lines.filter(isCall), shapeOfLine);
  const shown = new Map(lines.map((it) => [it, it]));
  for (const alike of [...shapes.values()].sort((a, b) => b.length - a.length)) {
    const [hidden, ...more] = alike.slice(ALIKE, -ALIKE);
    if (shown.size <= SHORT_TRACE || hidden === undefined || more.length === 0) break;
    shown.set(hidden, { ...hidden, text: `${hidden.text} (and ${more.length} more like it)` });
    for (const line of more) shown.delete(line);
  }
  return [...shown.values()];
}

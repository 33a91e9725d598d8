/** The report of a linearizability check: as text with a table of operations, and as JSON. */

import { counted, wrapped } from "../../lib/text/format.ts";
import type {
  Data,
  Failure,
  LinearizabilityResult,
  NamedModel,
  Operation,
  ReadOperation,
} from "../../linearizability/index.ts";
import type { Screen } from "../../model-checker/raft/trace/render/sequence.ts";
import { EXIT } from "../common/exit-codes.ts";
import { paintVerdict, STOPPED } from "../common/judge.ts";
import { duration, grouped } from "../common/progress.ts";
import { tableLines } from "../common/table.ts";
import type { Paint } from "../common/terminal.ts";

export type Outcome = LinearizabilityResult<unknown, unknown, Data>;
type Violated = Failure<unknown, unknown, Data>;
type AnyOperation = Operation<unknown, Data>;

/** A history, and the outcome of its check. */
export interface LinearizabilityRun {
  readonly named: NamedModel<unknown, unknown>;
  readonly operations: readonly ReadOperation<unknown>[];
  readonly outcome: Outcome;
  readonly seconds: number;
  /** Whether a signal ended it. */
  readonly isInterrupted: boolean;
}

const MOST_ROWS = 40;
/** Longer values are shown by their ends. */
const MOST_OF_A_VALUE = 48;

/** A count of objects: of keys, where they have names. */
function objects({ named, outcome }: LinearizabilityRun, count = outcome.partitions): string {
  const isOne = outcome.partitions === 1 && named.model.partition === undefined;
  return isOne ? "one object" : counted(count, "object");
}

/** The line of an event, from its time. */
function lineAt(time: number | null | undefined): number | null {
  return typeof time === "number" ? Math.floor(time) : null;
}

function objectName(partition: string | undefined): string {
  return partition === undefined ? "the history" : `key ${abbreviated(JSON.stringify(partition))}`;
}

/** The verdict in one sentence. */
export function sentenceOf(run: LinearizabilityRun): string {
  const { outcome, operations, named } = run;
  const model = `model ${named.model.name}`;
  switch (outcome.verdict) {
    case "linearizable": {
      const count = counted(operations.length, "operation");
      return `Linearizable: ${count} on ${objects(run)}, ${model}`;
    }
    case "incomplete":
      return `Incomplete: ${outcome.gap}`;
    case "violated": {
      const { partition, core, unexplained } = outcome.failure;
      const line = lineAt(unexplained.response?.at);
      const contradict = core.length === 1 ? "contradicts the model" : "contradict one another";
      const count = counted(core.length, "operation");
      return `Violated: ${objectName(partition)} at line ${line}: ${count} ${contradict}, ${model}`;
    }
    case "unknown": {
      const { reason, decided, partitions } = outcome;
      const undecided = `${grouped(partitions - decided)} of ${objects(run)} undecided`;
      const why = run.isInterrupted ? "Interrupted" : LIMITS[reason];
      return `${why}: no violation found, ${undecided}, ${model}`;
    }
  }
}

const LIMITS = { ...STOPPED, stopped: STOPPED.seconds, steps: "Stopped at the limit of steps" };

export interface LinearizabilityStyle {
  readonly paint: Paint;
  readonly screen: Screen;
}

export const EXIT_CODES = {
  linearizable: EXIT.ok,
  incomplete: EXIT.violated,
  violated: EXIT.violated,
  unknown: EXIT.limit,
};

/** The whole outcome, with the failing part of the history. */
export function linearizabilityLines(
  run: LinearizabilityRun,
  { paint, screen }: LinearizabilityStyle,
): readonly string[] {
  const { outcome, operations, seconds } = run;
  const head = paintVerdict(sentenceOf(run), EXIT_CODES[outcome.verdict], paint);
  const open = operations.filter(({ response }) => response === null).length;
  const figures = [
    `  ${grouped(operations.length)} operations, ${grouped(open)} of them without a known outcome`,
    `  ${grouped(outcome.steps)} steps in ${duration(seconds)}`,
  ];
  if (outcome.verdict !== "violated") return [head, ...figures];
  return [head, ...figures, "", ...failureLines(run, outcome.failure, screen)];
}

function failureLines(
  { named }: LinearizabilityRun,
  failure: Violated,
  screen: Screen,
): readonly string[] {
  const { core, unexplained, longest, isMinimal } = failure;
  const state = (it: unknown): string => abbreviated(named.showState(it));
  const notes = [contextOf(failure, state)];
  if (!isMinimal) notes.push("These operations may not be minimal: shrinking was cut short.");
  if (longest !== null) {
    const order = `An order of ${counted(longest.order.length, "operation")}`;
    const end = `every response before line ${lineAt(unexplained.response?.at)}`;
    notes.push(`${order} explains ${end}; it ends in the state ${state(longest.state)}.`);
  }
  return [
    ...coreLines(core, unexplained, screen),
    "",
    ...notes.filter(Boolean).flatMap((sentence) => wrapped(sentence, 2, screen.width)),
  ];
}

/** The assumptions about operations outside the core. Empty if there are none. */
function contextOf(
  { core, prefix, unexplained, window, isByItems }: Violated,
  state: (it: unknown) => string,
): string {
  const count = prefix.length - core.length;
  const others = count === 1 ? "other operation" : `${grouped(count)} other operations`;
  const end = `until line ${lineAt(unexplained.response?.at)}`;
  if (window !== null) {
    const { after, states, isExhaustive } = window;
    const orders = isExhaustive ? "Any order" : "An order that the next reads allow";
    return (
      `${orders} of the operations until line ${lineAt(after)} leaves the state ` +
      `${states.map(state).join(" or ")}. The ${others} ${end} may have taken effect anywhere ` +
      "after their invocations, or never."
    );
  }
  if (prefix.length === core.length) return "";
  if (isByItems) {
    const { length } = prefix.filter((it) => !it.response && callOf(it).invoke.f === "dequeue");
    const open = `, even if ${counted(length, "dequeue")} without a response by then took any item`;
    const why = "as the values are distinct";
    return `The ${others} ${end} cannot resolve the contradiction, ${why}${length ? open : ""}.`;
  }
  return (
    `The contradiction remains whether or not the ${others} ${end} took effect, ` +
    "at any time after invocation."
  );
}

function abbreviated(text: string): string {
  const { length } = text;
  if (length <= MOST_OF_A_VALUE) return text;
  const end = MOST_OF_A_VALUE / 2 - 2;
  return `${text.slice(0, end)} ... ${text.slice(length - end)}`;
}

/** Invocation and response: `cas [3,0] -> false`. */
function operationText(operation: AnyOperation): string {
  const { invoke, ok } = callOf(operation);
  const value = invoke.value ?? null;
  const asked = value === null ? invoke.f : `${invoke.f} ${abbreviated(JSON.stringify(value))}`;
  if (operation.response === null) return `${asked} -> ?`;
  const answered = ok?.value ?? null;
  const isEcho = JSON.stringify(answered) === JSON.stringify(value);
  if (isEcho && value !== null) return asked;
  if (answered === null && invoke.f !== "read" && invoke.f !== "get" && invoke.f !== "dequeue") {
    return asked;
  }
  return `${asked} -> ${abbreviated(JSON.stringify(answered))}`;
}

/** Every operation was read from a call, and keeps it when it is truncated. */
function callOf(operation: AnyOperation): ReadOperation<unknown>["call"] {
  return (operation as ReadOperation<unknown>).call;
}

function coreLines(
  core: readonly AnyOperation[],
  unexplained: AnyOperation,
  screen: Screen,
): readonly string[] {
  const shown = core.slice(-MOST_ROWS);
  const bars = barsOf(shown, screen.unicode);
  const rows = shown.map((operation, at) => [
    operation === unexplained ? (screen.unicode ? "✗" : "x") : " ",
    abbreviated(JSON.stringify(operation.process).slice(1, -1)),
    `${lineAt(operation.invoked)}-${lineAt(operation.response?.at) ?? ""}`,
    operationText(operation),
    bars[at] ?? "",
  ]);
  const table = [["", "process", "lines", "operation", ""], ...rows];
  const layout = { words: Number.POSITIVE_INFINITY, isIndented: true };
  const wide = tableLines(table, layout);
  const fits = wide.every((line) => line.length <= screen.width);
  const lines = fits
    ? wide
    : tableLines(
        table.map((row) => row.slice(0, -1)),
        layout,
      );
  const hidden = core.length - shown.length;
  return hidden === 0 ? lines : [...lines, `  and ${grouped(hidden)} before them`];
}

/** The intervals beside one another: a column for each invocation and each response. */
function barsOf(operations: readonly AnyOperation[], unicode: boolean): readonly string[] {
  const times = operations.flatMap(({ invoked, response }) =>
    response === null ? [invoked] : [invoked, response.at],
  );
  times.sort((a, b) => a - b);
  const [start, line, end] = unicode ? ["├", "─", "┤"] : ["|", "-", "|"];
  return operations.map(({ invoked, response }) => {
    const from = 2 * times.indexOf(invoked);
    const to = 2 * (response === null ? times.length : times.indexOf(response.at));
    return " ".repeat(from) + start + line.repeat(Math.max(0, to - from - 1)) + end;
  });
}

/** The outcome as data. */
export function jsonOf(run: LinearizabilityRun): object {
  const { named, operations, outcome, seconds, isInterrupted } = run;
  const { verdict, steps, partitions } = outcome;
  return {
    verdict,
    model: named.model.name,
    operations: operations.length,
    withoutOutcome: operations.filter(({ response }) => response === null).length,
    partitions,
    decided: outcome.verdict === "unknown" ? outcome.decided : undefined,
    reason: outcome.verdict === "unknown" ? outcome.reason : null,
    gap: outcome.verdict === "incomplete" ? outcome.gap : undefined,
    isInterrupted,
    steps,
    seconds,
    failure: outcome.verdict === "violated" ? failureJson(named, outcome.failure) : null,
  };
}

function failureJson({ showState }: NamedModel<unknown, unknown>, failure: Violated): object {
  const { partition, core, prefix, unexplained, longest, isMinimal, isByItems, window } = failure;
  return {
    key: partition ?? null,
    core: core.map(operationJson),
    isMinimal,
    isByItems,
    unexplained: operationJson(unexplained),
    longest:
      longest === null
        ? null
        : { order: longest.order.map(operationJson), state: showState(longest.state) },
    window:
      window === null
        ? null
        : { after: lineAt(window.after), states: window.states.map(showState) },
    prefix: prefix.map(operationJson),
  };
}

function operationJson(operation: AnyOperation): object {
  const { invoke, ok } = callOf(operation);
  const { process, f, value = null } = invoke;
  const isAnswered = operation.response !== null;
  return {
    process,
    f,
    value,
    invokedAt: lineAt(operation.invoked),
    respondedAt: lineAt(operation.response?.at),
    answer: isAnswered ? (ok?.value ?? null) : null,
  };
}

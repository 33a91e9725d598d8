/**
 * Checks that the clients' history is linearizable. The log gives the order of the commands, so no
 * search is needed: each answer must fit that order, and the order must fit real time.
 */
import type { Finding, Step } from "./agreement.ts";
import type { Operation } from "./client.ts";
import { diffExcerpts, quoted } from "./format.ts";

/** An operation that took effect after the first `at` commands of the log. */
interface Placed {
  readonly operation: Operation;
  readonly at: number;
}

export interface History<S, R> {
  readonly operations: readonly Operation[];
  /** The commands that took effect, in the order of the log. */
  readonly steps: readonly Step<S, R>[];
  /** The snapshot of the state before them. */
  readonly initial: string;
  /** The response of the machine to a command of a client. */
  readonly responseOf: (step: Step<S, R>) => string;
  /** What a client read, for display. */
  readonly show: (text: string) => string;
}

/** The first answer that is not linearizable, or null. */
export function findClientAnomaly<S, R>(history: History<S, R>): Finding | null {
  const { operations, steps, initial } = history;
  const positions = new Map<string, number>();
  for (const [at, { command }] of steps.entries()) {
    if (!positions.has(command)) positions.set(command, at + 1);
  }
  const states = [initial, ...steps.map(({ text }) => text)];
  const placed: Placed[] = [];
  const answered = operations.filter(({ answer }) => answer !== null);
  for (const operation of answered.toSorted((a, b) => endOf(a) - endOf(b))) {
    const earlier = placed.filter((it) => endOf(it.operation) < operation.invoked);
    const floor = earlier.toSorted((a, b) => b.at - a.at)[0] ?? null;
    const result =
      operation.entry === null
        ? positionOfRead(history, operation, states, floor)
        : positionOfCommand(history, operation, positions.get(operation.entry), floor);
    if (typeof result !== "number") return result;
    placed.push({ operation, at: result });
  }
  return readOfFuture(placed);
}

function endOf({ answer }: Operation): number {
  return answer?.at ?? Number.POSITIVE_INFINITY;
}

function violation(rule: string, what: string, ...details: readonly string[]): Finding {
  return { rule, what, details };
}

function positionOfCommand<S, R>(
  { steps, responseOf }: History<S, R>,
  { client, command, answer }: Operation,
  at: number | undefined,
  floor: Placed | null,
): number | Finding {
  const claim = `${client} was answered ${answer?.text} to ${quoted(command ?? "")}`;
  if (at === undefined) {
    return violation("Nothing Acknowledged Is Lost", `${claim}, but no server has that command`);
  }
  const response = responseOf(steps[at - 1] as Step<S, R>);
  if (response !== answer?.text) {
    return violation("Linearizability", `${claim}, but the machine answered ${response}`);
  }
  if (floor === null || floor.at < at) return at;
  const what = `${claim}. It took effect before ${named(floor)}, which had ended before it began`;
  return violation("Linearizability", what);
}

/** The earliest log position where the state was as it was read. */
function positionOfRead<S, R>(
  { show }: History<S, R>,
  { client, invoked, answer }: Operation,
  states: readonly string[],
  floor: Placed | null,
): number | Finding {
  const first = floor?.at ?? 0;
  const at = states.indexOf(answer?.text ?? "", first);
  if (at !== -1) return at;
  const isOld = states.includes(answer?.text ?? "");
  const kind = isOld ? "an old state" : "a state that never was";
  const [read, then] = diffExcerpts(show(answer?.text ?? ""), show(states[first] as string));
  const since = floor === null ? "" : `: ${named(floor)} had ended before`;
  return violation(
    "Linearizability",
    `${client} read ${kind} at ${invoked} ms${since}`,
    `read: ${read}`,
    `then: ${then}`,
  );
}

function named({ operation: { client, command } }: Placed): string {
  return command === null ? `a read of ${client}` : `${quoted(command)} of ${client}`;
}

/** No read may show a command that began only after the read had ended. */
function readOfFuture(placed: readonly Placed[]): Finding | null {
  for (const read of placed.filter(({ operation }) => operation.command === null)) {
    const end = endOf(read.operation);
    const later = placed.find(({ operation, at }) => {
      return operation.command !== null && operation.invoked > end && at <= read.at;
    });
    if (later === undefined) continue;
    const what = `${named(read)} shows ${named(later)}, which began after the read had ended`;
    return violation("Linearizability", what);
  }
  return null;
}

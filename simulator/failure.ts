/** The report of a failed run: the violation, the trace, and the replay token. */
import type { Finding } from "./agreement.ts";
import { type Plan, tokenOf } from "./plan.ts";
import type { Line, Run } from "./result.ts";

/** Longer lines are truncated, because some states are large. */
const MAX_CHARS = 300;
/** Only the end of a longer trace is shown, and the clients' commands before that. */
const MAX_LINES = 40;
/** The line of a client's command. */
const ANSWER = /^c\d+ .* -> /s;

/** Thrown when a simulation finds a violation. The message has the trace. */
export class SimulationError extends Error {
  override readonly name = "SimulationError";
  /** The violated property, such as `Replicas Agree`. */
  readonly rule: string;
  /** Runs the same again: `simulate(machine, { ...options, replay })`. */
  readonly replay: string;
  readonly #report: string;

  /** `repeat` is the call that runs the same again, where `OPTIONS` are the options. */
  constructor(
    finding: Finding,
    run: Run,
    plan: Plan<string>,
    notes: readonly string[] = [],
    repeat = "simulate(machine, OPTIONS)",
  ) {
    const replay = tokenOf(plan);
    const report = reportLines(finding, run, plan, notes).join("\n");
    const call = repeat.replace("OPTIONS", `{ ...options, replay: "${replay}" }`);
    super(`${report}\n\nSee it again:\n  ${call}`, "cause" in finding ? finding : {});
    this.#report = report;
    this.rule = finding.rule;
    this.replay = replay;
  }

  /** The message without the line that says how to run the same again. */
  get report(): string {
    return this.#report;
  }

  /** Vitest prints all members of an error that has no such method, and so the report again. */
  toJSON(): object {
    const { name, message, stack, cause, rule, replay } = this;
    return { name, message, stack, rule, replay, ...(cause !== undefined && { cause }) };
  }
}

function reportLines(
  { rule, what, details }: Finding,
  { lines }: Run,
  plan: Plan<string>,
  notes: readonly string[],
): readonly string[] {
  return [
    `${rule}: ${what}`,
    ...details.map((it) => `  ${it}`),
    // A run without lines has failed before a cluster started.
    ...(lines.length === 0 ? commandLines(plan) : traceLines(lines, plan)),
    ...notes.flatMap((note) => ["", note]),
  ];
}

function commandLines({ orders }: Plan<string>): readonly string[] {
  const texts = orders.flatMap(({ command, oldShape = command }) => {
    if (command === null) return [];
    const old = oldShape === command ? "" : `, which the old schema wrote as ${oldShape}`;
    return [`  ${cut(command + old)}`];
  });
  return texts.length === 0 ? [] : ["", "The commands, in order:", ...texts];
}

function traceLines(lines: readonly Line[], { servers }: Plan<string>): readonly string[] {
  const before = lines.slice(0, -MAX_LINES);
  const answers = before.filter(({ text }) => ANSWER.test(text)).slice(-MAX_LINES);
  const left = before.length - answers.length;
  return [
    "",
    `What happened on ${servers} ${servers === 1 ? "server" : "servers"}:`,
    ...answers.map(lineOf),
    ...(left === 0 ? [] : [`  ... ${left} ${answers.length === 0 ? "" : "more "}lines before`]),
    ...lines.slice(-MAX_LINES).map(lineOf),
  ];
}

function cut(text: string): string {
  return text.length > MAX_CHARS ? `${text.slice(0, MAX_CHARS)} ...` : text;
}

function lineOf({ at, text }: Line): string {
  return `  ${String(at).padStart(6)} ms  ${cut(text)}`;
}

/**
 * The trace file: a schedule with its bounds, what it is claimed to violate, and the state that
 * each action led to, as readable text. Writing and parsing are inverse.
 *
 *     quorate trace 1
 *     property Election Safety
 *     bug vote-twice
 *     bound servers 3
 *
 *     timeout n1 = 3f2a90c1d4e7
 *
 * `bug` names the kernel's seeded bug; without it, the real kernel runs. `claim RULE: WHAT` is a
 * violation that an audit found at the end. A bound that is left out has its default; `= DIGEST`
 * may be left out; `#` starts a comment.
 *
 * Version 2 adds one or both of two lines after `property`. `properties end-to-end`: a replay
 * evaluates only these. `kernel 2`: the revision of the kernel that the digests are of. A trace
 * without either, and without a bound in `LATER_BOUNDS`, is written as version 1.
 *
 * Version 3 is for a property of the user's. In the place of `property NAME`, it has
 * `invariant NAME` or `goal NAME`.
 *
 * Version 4 adds `properties own`, and a line `prefix N` after the name: the first N actions are
 * the user's schedule, and a goal counts only from their last state on.
 */
import { KERNEL_REVISION } from "../../../kernel/index.ts";
import { always, FAIR_PROGRESS, PROGRESS } from "../../../spec/index.ts";
import { digestOf } from "../../search/canonical.ts";
import { CONFORMANCE } from "../conformance/contract.ts";
import {
  asksWhoAnswered,
  type Bounds,
  boundChoices,
  defaultBounds,
  validateBounds,
} from "../model/bounds.ts";
import { canonicalWorld } from "../model/canonical-world.ts";
import { KERNEL_INVARIANTS } from "../model/evaluate.ts";
import type { OwnKind } from "../model/kernel.ts";
import { withoutOutstanding } from "../model/outstanding.ts";
import type { Process } from "../model/process.ts";
import { type PropertySelection, propertySelections } from "../model/property-selection.ts";
import { prunedWorld } from "../model/pruning.ts";
import type { World } from "../model/world.ts";

/** A schedule that ends in a violation. `replay` runs it again under the same bounds. */
export interface Counterexample {
  readonly bounds: Bounds;
  readonly property: string;
  /** Present if `property` is one of `withProperties`. A schedule ends by reaching a goal. */
  readonly own?: OwnKind;
  /** With `own`: so many first actions are the schedule of `from`, after which a goal counts. */
  readonly prefix?: number;
  /** The properties that were evaluated; absent: all. Others may fail on the way. */
  readonly properties?: PropertySelection;
  /** One action a line, in the schedule syntax. */
  readonly schedule: readonly string[];
}

/** A violation that an audit found in journals. The replay itself may violate nothing. */
export interface Claim {
  readonly rule: string;
  readonly what: string;
}

/** One action of a trace. */
export interface TraceAction {
  /** Where it stands in the file, from 1. */
  readonly line: number;
  /** The action, in the schedule syntax. */
  readonly text: string;
  /** The digest of the global state after it, where it was recorded. */
  readonly digest: string | null;
}

/** A schedule with all that it takes to run it again. */
export interface Trace {
  /** The always property that the last action violates, or null. */
  readonly property: string | null;
  /** Present if `property` is one of `withProperties`. */
  readonly own?: OwnKind;
  /** With `own`: so many first actions are the schedule of `from`, after which a goal counts. */
  readonly prefix?: number;
  /** The properties to evaluate; absent: all. */
  readonly properties?: PropertySelection;
  /** The `KERNEL_REVISION` that the digests are of; absent where that is not known. */
  readonly kernel?: number;
  /** The seeded bug that the kernel had; absent for the real kernel. */
  readonly bug?: string;
  readonly claim?: Claim;
  readonly bounds: Bounds;
  readonly actions: readonly TraceAction[];
}

/** A syntax error, and its line. */
export interface TraceSyntaxError {
  readonly line: number;
  /** What is wrong, and what was expected. */
  readonly fault: string;
}

const HEADER = "quorate trace 1";
const HEADER_2 = "quorate trace 2";
const HEADER_3 = "quorate trace 3";
const HEADER_4 = "quorate trace 4";
const UNLIMITED = "unlimited";
const NO_CHANGES = "none";
const DIGEST = /^[0-9a-f]{12}$/;

/** The names of all bounds, in the order in which they are written. */
export const boundNames = Object.keys(defaultBounds) as readonly (keyof Bounds)[];

/** Bounds that version 1 does not know. A trace names them only if they are not the default. */
const LATER_BOUNDS: readonly (keyof Bounds)[] = ["commands", "pairReads", "settings"];

/** The bounds that a trace with these bounds names. */
export function writtenBounds(bounds: Bounds): readonly (keyof Bounds)[] {
  const isDefault = (name: keyof Bounds): boolean =>
    (bounds[name] ?? defaultBounds[name]) === defaultBounds[name];
  return boundNames.filter((name) => !LATER_BOUNDS.includes(name) || !isDefault(name));
}

function hasLaterBounds(bounds: Bounds): boolean {
  return writtenBounds(bounds).some((name) => LATER_BOUNDS.includes(name));
}

/** A bound's name as people write it: `pre-vote` for `preVote`. */
export function boundLabel(name: keyof Bounds): string {
  return name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

/** A bound's value as people write it. */
export function boundText(value: Bounds[keyof Bounds]): string {
  if (typeof value === "object") return value.join(";") || NO_CHANGES;
  return value === Number.POSITIVE_INFINITY ? UNLIMITED : String(value);
}

/** The allowed values of a bound, in words. */
export function boundRange(name: keyof Bounds): string {
  if (name in boundChoices) return boundChoices[name as keyof typeof boundChoices].join(" or ");
  if (Array.isArray(defaultBounds[name])) {
    return `${NO_CHANGES}, or changes like n1,n2,n3+n4 separated by ;`;
  }
  const isSwitch = typeof defaultBounds[name] === "boolean";
  return isSwitch ? "true or false" : `a whole number or ${UNLIMITED}`;
}

/** Parses a value of the bound `name`. Null if it is invalid. */
export function parseBound(name: keyof Bounds, text: string): Bounds[keyof Bounds] | null {
  if (name in boundChoices) {
    const choices: readonly Bounds[keyof Bounds][] =
      boundChoices[name as keyof typeof boundChoices];
    return choices.find((choice) => choice === text) ?? null;
  }
  if (typeof defaultBounds[name] === "boolean") return parseSwitch(text);
  if (Array.isArray(defaultBounds[name])) {
    return text === NO_CHANGES ? [] : text.split(";").filter((change) => change !== "");
  }
  if (text === UNLIMITED) return Number.POSITIVE_INFINITY;
  return /^\d{1,15}$/.test(text) ? Number(text) : null;
}

function parseSwitch(text: string): boolean | null {
  return text === "true" ? true : text === "false" ? false : null;
}

/** The digest of a global state, as traces record it: equal for equivalent states. */
export function digestOfWorld(world: World): string {
  const kept = prunedWorld({ ...world, processes: world.processes.map(withoutQuestions) });
  // Only a change without `force` reads the rounds of learners.
  const processes = asksWhoAnswered(world.bounds)
    ? kept.processes
    : kept.processes.map(withoutRounds);
  return digestOf(canonicalWorld({ ...kept, processes }));
}

/** What a world keeps only for a user's properties must not change the digest. */
function withoutQuestions(process: Process): Process {
  if (process.kind === "up") return withoutOutstanding(process);
  return { kind: "down", id: process.id, durable: process.durable };
}

function withoutRounds(process: Process): Process {
  if (process.kind === "down" || process.state.role.kind !== "leader") return process;
  const peers = process.state.role.peers.map(({ roundEnd: _, ...peer }) => peer);
  return { ...process, state: { ...process.state, role: { ...process.state.role, peers } } };
}

/** A counterexample, or a schedule that is not known to violate anything. */
export type Schedule = Pick<
  Counterexample,
  "bounds" | "schedule" | "properties" | "own" | "prefix"
> & {
  readonly property: string | null;
  readonly bug?: string;
  readonly claim?: Claim;
};

/** A schedule as a trace, each action at the line where it will be written. */
export function traceOf(
  { property, own, prefix, properties, bug, claim, bounds, schedule }: Schedule,
  digests: readonly string[] = [],
): Trace {
  const kernel = digests.length > 0 ? KERNEL_REVISION : undefined;
  const head = [prefix, properties, kernel, bug, claim].filter((it) => it !== undefined).length;
  const firstLine = writtenBounds(bounds).length + 4 + head;
  const actions = schedule.map((text, i) => ({
    line: firstLine + i,
    text,
    digest: digests[i] ?? null,
  }));
  const optional = {
    ...(own && { own }),
    ...(prefix !== undefined && { prefix }),
    ...(properties && { properties }),
    ...(kernel && { kernel }),
    ...(bug && { bug }),
    ...(claim && { claim }),
  };
  return { property, ...optional, bounds, actions };
}

/** The text of a trace, or of a counterexample. */
export function formatTrace(trace: Trace | Schedule): string {
  const { property, own, prefix, properties, kernel, bug, claim, bounds, actions } =
    "schedule" in trace ? traceOf(trace) : trace;
  const names = writtenBounds(bounds);
  const isFirst = properties === undefined && kernel === undefined && !hasLaterBounds(bounds);
  const earlier = own !== undefined ? HEADER_3 : isFirst ? HEADER : HEADER_2;
  const lines = [
    prefix !== undefined || properties === "own" ? HEADER_4 : earlier,
    `${own ?? "property"} ${property ?? "none"}`,
    ...(prefix === undefined ? [] : [`prefix ${prefix}`]),
    ...(properties === undefined ? [] : [`properties ${properties}`]),
    ...(kernel === undefined ? [] : [`kernel ${kernel}`]),
    ...(bug === undefined ? [] : [`bug ${bug}`]),
    ...(claim === undefined ? [] : [`claim ${claim.rule}: ${claim.what}`]),
    ...names.map((name) => `bound ${boundLabel(name)} ${boundText(bounds[name])}`),
    "",
    ...actions.map(({ text, digest }) => (digest === null ? text : `${text} = ${digest}`)),
  ];
  return `${lines.join("\n")}\n`;
}

interface Line {
  readonly number: number;
  readonly text: string;
}

/** Lines without comments. A comment is a `#` at the start of a line or after a space. */
function linesOf(text: string): readonly Line[] {
  return text.split(/\r\n?|\n/).map((line, i) => {
    return { number: i + 1, text: line.replace(/(^|\s)#.*$/, "").trim() };
  });
}

/** Whether `text` has the head of a trace; else it may be a schedule, actions alone. */
export function isTrace(text: string): boolean {
  return /^quorate trace \d+$/.test(linesOf(text).find((line) => line.text !== "")?.text ?? "");
}

/** Parses actions, one a line. Returns the first syntax error, if any. */
export function parseSchedule(text: string): readonly TraceAction[] | TraceSyntaxError {
  const actions: TraceAction[] = [];
  for (const line of linesOf(text).filter((it) => it.text !== "")) {
    const action = parseTraceAction(line);
    if ("fault" in action) return action;
    actions.push(action);
  }
  return actions;
}

/** Parses a trace. Returns the first syntax error, if any. */
export function parseTrace(text: string): Trace | TraceSyntaxError {
  const lines = linesOf(text).filter((line) => line.text !== "");
  const [first, second] = lines;
  if (first === undefined || ![HEADER, HEADER_2, HEADER_3, HEADER_4].includes(first.text)) {
    const found = first === undefined ? "nothing" : `"${first.text}"`;
    return { line: first?.number ?? 1, fault: `expected "${HEADER}", found ${found}` };
  }
  // A run with `properties own` can also end in a throw of the kernel, which is a property of ours.
  const isOurs = /^property\s/.test(second?.text ?? "");
  const isOwn = first.text === HEADER_3 || (first.text === HEADER_4 && !isOurs);
  const subject = (isOwn ? parseOwnProperty : parseProperty)(second, first.number + 1);
  if ("fault" in subject) return subject;
  let bounds: Bounds = defaultBounds;
  const seen = new Set<string>();
  const actions: TraceAction[] = [];
  const rest = lines.slice(2);
  const [, prefix] =
    (isOwn && first.text === HEADER_4 && /^prefix\s+(\d{1,9})$/.exec(rest[0]?.text ?? "")) || [];
  const prefixLine = prefix === undefined ? undefined : rest.shift();
  const selection = first.text === HEADER ? {} : parseVersion2(rest, first.number + 2, isOwn);
  if ("fault" in selection) return selection;
  if (selection.properties === "own" && first.text !== HEADER_4) {
    return { line: first.number, fault: `"properties own" needs "${HEADER_4}"` };
  }
  const [, bug] = /^bug\s+(\S+)$/.exec(rest[0]?.text ?? "") ?? [];
  if (bug !== undefined) rest.shift();
  const claim = claimOf(rest[0]?.text ?? "");
  if (claim !== null) rest.shift();
  for (const line of rest) {
    const [word = "", name = ""] = line.text.split(/\s+/);
    if (word === "bound" && actions.length === 0) {
      if (seen.has(name)) return { line: line.number, fault: `bound ${name} is given twice` };
      seen.add(name);
      const wider = withBound(bounds, line);
      if ("fault" in wider) return wider;
      bounds = wider;
    } else {
      const action = parseTraceAction(line);
      if ("fault" in action) return action;
      actions.push(action);
    }
  }
  const head = { ...subject, ...selection, ...(bug && { bug }), ...(claim && { claim }) };
  if (prefixLine === undefined) return { ...head, bounds, actions };
  if (Number(prefix) <= actions.length) return { ...head, prefix: Number(prefix), bounds, actions };
  return { line: prefixLine.number, fault: `the trace has fewer than ${prefix} actions` };
}

/** Takes the lines that version 2 adds from the front of `lines`. Later ones may lack them. */
function parseVersion2(
  lines: Line[],
  expectedAt: number,
  areOptional: boolean,
): Pick<Trace, "properties" | "kernel"> | TraceSyntaxError {
  const namesKernel = (): boolean => /^kernel\b/.test(lines[0]?.text ?? "");
  // A later bound alone makes a trace one of version 2.
  const isByBound = lines.some(({ text }) =>
    LATER_BOUNDS.some((it) => text.startsWith(`bound ${boundLabel(it)} `)),
  );
  if ((isByBound || areOptional) && !/^(properties|kernel)\b/.test(lines[0]?.text ?? "")) return {};
  const selection = namesKernel() ? {} : parseSelection(lines.shift(), expectedAt);
  if ("fault" in selection || !namesKernel()) return selection;
  const { number, text } = lines.shift() as Line;
  const [, revision] = /^kernel\s+([1-9]\d{0,8})$/.exec(text) ?? [];
  if (revision !== undefined) return { ...selection, kernel: Number(revision) };
  return { line: number, fault: `expected "kernel NUMBER", found "${text}"` };
}

function parseSelection(
  line: Line | undefined,
  expectedAt: number,
): Pick<Trace, "properties"> | TraceSyntaxError {
  const [, name] = /^properties\s+(\S+)$/.exec(line?.text ?? "") ?? [];
  const properties = propertySelections.find((it) => it === name);
  if (properties !== undefined) return { properties };
  const expected = '"properties all" or "properties end-to-end"';
  const found = line === undefined ? "the end" : `"${line.text}"`;
  return { line: line?.number ?? expectedAt, fault: `expected ${expected}, found ${found}` };
}

/** Parses `claim RULE: WHAT`. Null for any other line. */
function claimOf(line: string): Claim | null {
  const [, rule, what] = /^claim\s+([^:]+): (.+)$/.exec(line) ?? [];
  return rule === undefined || what === undefined ? null : { rule, what };
}

type Subject = Pick<Trace, "property" | "own">;

function parseOwnProperty(line: Line | undefined, expectedAt: number): Subject | TraceSyntaxError {
  const [own, ...words] = line?.text.split(/\s+/) ?? [];
  const property = words.join(" ");
  if ((own === "invariant" || own === "goal") && property !== "") return { property, own };
  const found = line === undefined ? "the end" : `"${line.text}"`;
  const fault = `expected "invariant NAME" or "goal NAME", found ${found}`;
  return { line: line?.number ?? expectedAt, fault };
}

function parseProperty(line: Line | undefined, expectedAt: number): Subject | TraceSyntaxError {
  const [word, ...words] = line?.text.split(/\s+/) ?? [];
  const name = words.join(" ");
  if (word !== "property" || name === "") {
    const found = line === undefined ? "the end" : `"${line.text}"`;
    const message = `expected "property NAME" or "property none", found ${found}`;
    return { line: line?.number ?? expectedAt, fault: message };
  }
  if (name === "none") return { property: null };
  const known = [
    ...always.map((it) => it.name),
    KERNEL_INVARIANTS,
    CONFORMANCE,
    PROGRESS,
    FAIR_PROGRESS,
  ];
  if (known.includes(name)) return { property: name };
  const message = `there is no property "${name}"; there are none, ${known.join(", ")}`;
  return { line: line?.number ?? expectedAt, fault: message };
}

function withBound(bounds: Bounds, line: Line): Bounds | TraceSyntaxError {
  const [, label = "", text = "", ...rest] = line.text.split(/\s+/);
  const syntaxError = (what: string): TraceSyntaxError => ({ line: line.number, fault: what });
  const name = boundNames.find((candidate) => boundLabel(candidate) === label);
  if (name === undefined) {
    return syntaxError(
      `there is no bound "${label}"; there are ${boundNames.map(boundLabel).join(", ")}`,
    );
  }
  const value = rest.length > 0 ? null : parseBound(name, text);
  if (value === null) {
    const found = [text, ...rest].join(" ");
    return syntaxError(
      `expected "bound ${label} VALUE" with ${boundRange(name)}, found "${found}"`,
    );
  }
  const result: Bounds = { ...bounds, [name]: value };
  const error = validateBounds(result);
  return error === null ? result : syntaxError(error);
}

function parseTraceAction({ number, text }: Line): TraceAction | TraceSyntaxError {
  const [action = "", digest, ...rest] = text.split(/\s+=(?:\s+|$)/);
  if (digest === undefined) return { line: number, text: action, digest: null };
  if (rest.length === 0 && DIGEST.test(digest)) return { line: number, text: action, digest };
  const found = [digest, ...rest].join(" = ");
  return { line: number, fault: `expected a digest of 12 hexadecimal digits, found "${found}"` };
}

/**
 * A run as a chart needs it, whoever draws it: a column for each server, a row for each step, and
 * what each row says. Drawings differ in how, not in what they show.
 */
import type { Entry, ServerId, Term } from "../../../../kernel/index.ts";
import { entriesOf } from "../../../../spec/index.ts";
import { textOf } from "../../../search/canonical.ts";
import type { Process } from "../../model/process.ts";
import { type Action, positionOf, type World } from "../../model/world.ts";
import type { PlayedStep } from "../lasso.ts";
import { summarizeStep, titleOfAction } from "./step-summary.ts";

/** What a server is at one moment, as far as a chart shows it. */
export interface Standing {
  readonly role: "follower" | "pre-candidate" | "candidate" | "leader" | "down";
  readonly term: Term;
}

/** A message that arrives, or is lost on its way. */
export interface Flight {
  /** Columns. */
  readonly from: number;
  readonly to: number;
  readonly term: Term;
  /** The step in which it was sent. */
  readonly sentIn: number;
  readonly isLost: boolean;
  /** Its sender has left the term in which it was sent, or many steps have passed. */
  readonly isLate: boolean;
  readonly isIgnored: boolean;
}

/** One step. */
export interface Row {
  /** From 1. */
  readonly number: number;
  /** The servers after it. */
  readonly standings: readonly Standing[];
  /** The column to which it happened; null: to the network. */
  readonly at: number | null;
  readonly sign: "crash" | "restart" | "event";
  readonly flight: Flight | null;
  /** What happened: a message, a timeout, a crash. */
  readonly what: string;
  /** What the server did then, the most important first: each begins with a verb. */
  readonly news: readonly string[];
  /** The reason of the violation names this step. */
  readonly isMarked: boolean;
}

/** The log of a server at the end. */
export interface FinalLog {
  readonly entries: readonly Entry[];
  readonly commitIndex: number;
}

export interface Chart {
  readonly servers: readonly ServerId[];
  readonly start: readonly Standing[];
  readonly rows: readonly Row[];
  readonly logs: readonly FinalLog[];
}

/** After so many steps a message is late, whatever became of its sender. */
const MANY_STEPS = 8;

/** The chart of `steps`. Those in `marked` are named by the reason of a violation. */
export function chartOf(steps: readonly PlayedStep[], marked: readonly number[] = []): Chart {
  const [first] = steps;
  const last = steps.at(-1);
  if (first === undefined || last === undefined) {
    return { servers: [], start: [], rows: [], logs: [] };
  }
  const sentIn = new Map<string, number>();
  const rows = steps.map(({ before, action, outcome }, i): Row => {
    const number = i + 1;
    const { news, isIgnored } = summarizeStep(before, outcome);
    const sent = "message" in action ? (sentIn.get(textOf(action.message)) ?? 0) : 0;
    const inFlight = before.network.messages.map(textOf);
    for (const text of outcome.sent.map(textOf)) {
      if (!inFlight.includes(text)) sentIn.set(text, number);
    }
    return {
      number,
      standings: standingsIn(outcome.world),
      at: outcome.server === null ? null : positionOf(before, outcome.server),
      sign: action.kind === "crash" || action.kind === "restart" ? action.kind : "event",
      flight: flightOf(before, action, number, sent, isIgnored),
      what: titleOfAction(action),
      news,
      isMarked: marked.includes(number),
    };
  });
  const { world } = last.outcome;
  return {
    servers: world.configs.map(({ id }) => id),
    start: standingsIn(first.before),
    rows,
    logs: world.processes.map(finalLogOf),
  };
}

function standingsIn({ processes }: World): readonly Standing[] {
  return processes.map((process) =>
    process.kind === "up"
      ? { role: process.state.role.kind, term: process.state.currentTerm }
      : { role: "down", term: process.durable.currentTerm },
  );
}

function flightOf(
  before: World,
  action: Action,
  number: number,
  sentIn: number,
  isIgnored: boolean,
): Flight | null {
  if (!("message" in action)) return null;
  const { from, to, term } = action.message;
  const sender = positionOf(before, from);
  const senderTerm = standingsIn(before)[sender]?.term ?? term;
  // A pre-vote names a term that its sender is not in yet.
  const isOutdated = sentIn > 0 && senderTerm > term;
  return {
    from: sender,
    to: positionOf(before, to),
    term,
    sentIn,
    isLost: action.kind === "drop",
    isLate: isOutdated || (sentIn > 0 && number - sentIn > MANY_STEPS),
    isIgnored,
  };
}

function finalLogOf(process: Process): FinalLog {
  if (process.kind === "down") {
    const { entries, snapshot } = process.durable;
    return { entries, commitIndex: snapshot.lastIndex };
  }
  return { entries: entriesOf(process.state.log), commitIndex: process.state.commitIndex };
}

/** Formats a violation message, with the names of servers and the steps of their actions. */
import type { LogIndex, ServerId } from "../../kernel/index.ts";
import type { KernelStep } from "./property.ts";
import type { Part, PastAction, Reason } from "./violation-message.ts";

/** Why a property is violated: plain data, for a text, a chart or a page. */
export interface Witness {
  /** One or two sentences with the values that matter. */
  readonly sentence: string;
  /** The servers that it names. */
  readonly servers: readonly ServerId[];
  /** The log indexes that it names as committed. */
  readonly indexes: readonly LogIndex[];
  /** The steps that it names, and the one that violates, in order. The first step is 1. */
  readonly steps: readonly number[];
}

/** The calls of the kernel in each step of a run, up to the one that violates. */
export type Run = readonly (readonly KernelStep[])[];

/** Whether `step` performs the action. */
function performs(
  action: PastAction,
  { config, event, before, after, effects }: KernelStep,
): boolean {
  switch (action.did) {
    case "commit":
      return before.commitIndex < action.index && after.commitIndex >= action.index;
    case "win": {
      const isNew = before.role.kind !== "leader" && after.role.kind === "leader";
      return isNew && config.id === action.server && after.currentTerm === action.term;
    }
    case "vote": {
      const isNew = before.votedFor === null || before.currentTerm !== action.term;
      const isCast = after.votedFor !== null && after.currentTerm === action.term;
      return isNew && isCast && config.id === action.server;
    }
    case "ask":
      return event.kind === "read" && event.read === action.read;
    case "answer":
      return effects.some(
        (effect) =>
          (effect.kind === "read-ready" || effect.kind === "reject") && effect.read === action.read,
      );
  }
}

/** Names as people list them: `n1, n2 and n3`. */
function listOf(names: readonly string[]): string {
  const last = names.at(-1) ?? "nobody";
  return names.length < 2 ? last : `${names.slice(0, -1).join(", ")} and ${last}`;
}

type Piece = { readonly text: string } & Partial<Omit<Witness, "sentence">>;

/** The servers that replace `SERVER` and `OTHER` in a message: usually one each. */
export type Subjects = readonly (readonly ServerId[])[];

/**
 * The words that say in which step of `run` an action happened, and for a commit or an answer also
 * at which server. The text is empty if the action is not in `run`.
 */
function actionPiece(pastAction: PastAction, subjects: Subjects, run: Run): Piece {
  const isOfSubject = "server" in pastAction && typeof pastAction.server === "object";
  const server = isOfSubject ? (subjects[pastAction.server.subject]?.[0] ?? "") : null;
  const action = server === null ? pastAction : { ...pastAction, server };
  const named = {
    ...("server" in action ? { servers: [action.server as ServerId] } : {}),
    ...("index" in action ? { indexes: [action.index] } : {}),
  };
  const at = run.findIndex((calls) => calls.some((step) => performs(action, step)));
  const step = run[at]?.find((it) => performs(action, it));
  if (step === undefined) return { text: "", ...named };
  const text = ` in step ${at + 1}`;
  if (action.did !== "commit" && action.did !== "answer")
    return { text, ...named, steps: [at + 1] };
  const { id } = step.config;
  const { role, currentTerm } = step.after;
  const rank = role.kind === "leader" ? `, leader of term ${currentTerm}` : "";
  return { text: `${text} by ${id}${rank}`, ...named, servers: [id], steps: [at + 1] };
}

function pieceOf(part: Part, subjects: Subjects, run: Run): Piece {
  if (typeof part !== "object") return { text: String(part) };
  if ("did" in part) return actionPiece(part, subjects, run);
  const servers = "subject" in part ? (subjects[part.subject] ?? []) : part;
  return { text: listOf(servers), servers };
}

/** The sentence for `reason`. Actions that are not in `run` appear without a step. */
export function witnessOf(reason: Reason, subjects: Subjects, run: Run = []): Witness {
  const pieces = reason.map((part) => pieceOf(part, subjects, run));
  const numbers = (all: readonly number[]): readonly number[] =>
    [...new Set(all)].sort((a, b) => a - b);
  const last = run.length === 0 ? [] : [run.length];
  return {
    sentence: `${pieces.map(({ text }) => text).join("")}.`,
    servers: [...new Set(pieces.flatMap(({ servers = [] }) => servers))].sort(),
    indexes: numbers(pieces.flatMap(({ indexes = [] }) => indexes)),
    steps: numbers([...pieces.flatMap(({ steps = [] }) => steps), ...last]),
  };
}

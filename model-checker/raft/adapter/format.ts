/** Events, views and runs as text. */
import { textOf } from "../../protocol/format-counterexample.ts";
import { type Action, actorOf, type Input } from "./actions.ts";
import type { LiveRun, LiveStep } from "./live-run.ts";
import { entryText } from "./views.ts";
import { excerpt, type Message, type View, type WireEvent } from "./wire.ts";

export function eventText(event: WireEvent | Input): string {
  switch (event.kind) {
    case "message":
      return `gets ${excerpt(textOf(event.message))} from ${event.from}`;
    case "timeout":
      return "times out";
    case "heartbeat":
      return "sends heartbeats";
    case "snapshot":
      return "takes a snapshot";
    case "propose":
      return `gets the proposal ${event.command}`;
    case "read":
      return `gets the read ${event.read}`;
    case "configure":
      return `is asked for the voters ${textOf(event.voters)}, learners ${textOf(event.learners)}`;
    case "disconnect":
      return `reconnects to ${event.peer}`;
    case "break":
      return `loses its connection from ${event.peer}`;
    case "crash":
      if (event.at === "now") return "crashes and restarts";
      return `will crash ${event.at === "before-write" ? "before" : "after"} its next write`;
  }
}

/** `isBrief`: of a message, only the kind. */
export function actionText(action: Action, isBrief = false, isDropped = false): string {
  if (action.kind === "input") return `${action.name} ${eventText(action.input)}`;
  const { kind, from, to } = action;
  const { body } = action.message;
  const message: Message = isBrief ? { kind: body.kind } : body;
  if (kind === "lose" || isDropped) return `${textOf(message)} from ${from} to ${to} is lost`;
  const copy = kind === "duplicate" ? " (a copy stays in flight)" : "";
  return `${to} ${eventText({ kind: "message", from, message })}${copy}`;
}

/** The fields of a view, each as text. */
export function viewFields(view: View): Readonly<Record<string, string>> {
  const { role, term, vote, snapshot, log, commit, applied, voters } = view;
  return {
    role,
    term: String(term),
    vote: vote ?? "none",
    ...(snapshot?.index ? { snapshot: `index ${snapshot.index} of term ${snapshot.term}` } : {}),
    log: `[${log.map(entryText).join(" ")}]`,
    commit: String(commit),
    applied: `[${applied.join(" ")}]`,
    ...(voters === undefined ? {} : { voters: `[${voters.join(" ")}]` }),
  };
}

/** The outputs of a step. */
export function outputsOf({ reply }: LiveStep): readonly string[] {
  if (reply === null) return [];
  if ("panic" in reply) return ["panics"];
  const byKind = Map.groupBy(reply.sent, ({ message }) => message.kind);
  return [
    ...[...byKind].map(([kind, all]) => `sends ${kind} to ${all.map(({ to }) => to).join(", ")}`),
    ...(reply.reads ?? []).map((read) => `answers ${read}`),
  ];
}

export function stepText({ action, reply }: LiveStep, isBrief: boolean): string {
  const hasCrashed = reply !== null && "view" in reply && reply.restarted === true;
  const isCrash = action.kind === "input" && action.input.kind === "crash";
  const text = actionText(action, isBrief, reply === null);
  return hasCrashed && !isCrash ? `${text}, crashes and restarts` : text;
}

/** A line for each step, with the fields that it changed and its outputs. */
export function runLines({ started, steps }: LiveRun, isBrief: boolean): readonly string[] {
  const fields = new Map(started.map(({ view }, i) => [`n${i + 1}`, viewFields(view)]));
  const texts = steps.map((step) => stepText(step, isBrief));
  const width = isBrief ? Math.max(0, ...texts.map(({ length }) => length)) : 0;
  return steps.map((step, i) => {
    const { action, reply } = step;
    const server = actorOf(action);
    const before = fields.get(server) ?? {};
    const after = reply !== null && "view" in reply ? viewFields(reply.view) : before;
    fields.set(server, after);
    const changes = Object.entries(after)
      .filter(([name, text]) => before[name] !== text)
      .map(([name, text]) => (name === "role" ? text : `${name} ${text}`));
    const effects = [changes.join(", "), ...outputsOf(step)].filter((it) => it !== "").join("; ");
    const number = String(i + 1).padStart(String(steps.length).length);
    return `${number}. ${texts[i]?.padEnd(width)}${effects && `  -> ${effects}`}`.trimEnd();
  });
}

/** What the nemesis reads in the logs of servers: the fields of events, which never change. */
import type { LogFields, Logger, LogLevel } from "../../shell/index.ts";

/** A line of `--log-format json`. */
export interface LogEvent extends LogFields {
  readonly level: LogLevel;
  readonly message: string;
}

/** Gives an embedded server the log of `quorate serve`. */
export function eventLogger(take: (event: LogEvent) => void): Logger {
  const at = (level: LogLevel) => (message: string, fields: LogFields) =>
    take({ level, ...fields, message });
  return { info: at("info"), warn: at("warn"), error: at("error") };
}

/**
 * Whether the server says that it cannot follow the log, or the snapshot of a leader. A leader that
 * repeats the complaint of its follower only warns.
 */
export function isComplaint({ level, event, code }: LogEvent): boolean {
  return level === "error" && (event === "diverged" || code === "wrong-machine");
}

/** Whether the server says that states differ, or that its data is damaged while it runs. */
export function isAlarm({ event, code }: LogEvent): boolean {
  return code === "states-differ" || (code === "damaged-data" && event !== "failed");
}

/** The other servers that an event is about. */
export function peersOf({ peer, peers, from, to }: LogEvent): readonly string[] {
  return [peer, peers, from, to].flat().filter((it) => typeof it === "string");
}

/** Whether a server with this log has a connection to `peer`. */
export function reaches(events: readonly LogEvent[], peer: string): boolean {
  const changes = events.filter(({ event }) => event === "peer-found" || event === "peer-lost");
  return changes.findLast((it) => it["peer"] === peer)?.event === "peer-found";
}

/** Whether the server with this log is the leader that `advice` names, and has led its term. */
export function hasLed(events: readonly LogEvent[], { term, leader }: Advice): boolean {
  return events
    .filter((it) => it.event === "leader" && it["term"] === term && it["leader"] === it.server)
    .some(({ server }) => server === (leader ?? server));
}

/** The code that a complaint tells an operator to run: a version, or what led a term. */
export interface Advice {
  readonly version?: number;
  readonly term?: number;
  /** The leader of that term, if the server knows it. */
  readonly leader?: string | undefined;
}

/** Only this is read in the text, because no field has it. `events.test.ts` guards the patterns. */
export function adviceOf({ message }: LogEvent): Advice {
  const [, version] = /version (\d+) or a later one/.exec(message) ?? [];
  if (version !== undefined) return { version: Number(version) };
  const [, leader, term] =
    /the code that (?:the leader|(\w+)) ran in term (\d+)/.exec(message) ?? [];
  return term === undefined ? {} : { term: Number(term), leader };
}

/** The structured event log of a server. */

import { inspect } from "node:util";
import type { ServerId } from "../../kernel/index.ts";
import { silenceIfPromise } from "../../state-machine/unhandled-rejection.ts";
import { type ErrorCode, isCode, tagged } from "./codes.ts";
import { nameOf } from "./names.ts";

/** `warn` needs attention some day, `error` needs it now. */
export type LogLevel = "info" | "warn" | "error";

/** The structured fields of an event. */
export interface LogFields {
  /** The kind of event, such as `leader`. It never changes, unlike the text. */
  readonly event: string;
  readonly server: ServerId;
  /** The code with which the text ends, if it has one. */
  readonly code?: ErrorCode;
  readonly [fact: string]: unknown;
}

/** Receives a server's log: `console`, or the logger of most libraries. */
export type Logger = {
  readonly [L in LogLevel]: (text: string, fields: LogFields) => unknown;
};

/** Logs an event. `text` follows the server's name: `leads term 3`. */
export type LogFunction = (
  level: LogLevel,
  event: string,
  text: string,
  facts?: { readonly code?: ErrorCode | undefined; readonly [fact: string]: unknown },
) => void;

/** The maximum length of a line, which may quote untrusted input. */
const MAX_TEXT = 2000;

const SHOWN_WARNINGS = /^(?:certificate-|shared-object|heap|protection-off)/;

/** Without a logger, only errors and a few warnings appear, as process warnings. */
export const processLogger: Logger = {
  info: () => {},
  warn: (text, fields) => SHOWN_WARNINGS.test(fields.event) && processLogger.error(text, fields),
  error: (text) => process.emitWarning(text, "QuorateWarning"),
};

/** For the warnings that a program without a logger must see too. */
export const warningLogger: Logger = { ...processLogger, warn: processLogger.error };

/** Strips control characters, also against log injection. */
function oneLine(text: string): string {
  return text.slice(0, MAX_TEXT).replace(/\s*\p{Cc}+\s*/gu, " ");
}

function withoutIds(fact: unknown): unknown {
  if (Array.isArray(fact)) return fact.map(withoutIds);
  return typeof fact === "string" ? nameOf(fact) : fact;
}

export function logFunctionOf(server: ServerId, logger: Logger = processLogger): LogFunction {
  return (level, event, text, { code: given, ...facts } = {}) => {
    // It may come from an error of a storage or a transport that the program has written.
    const code = isCode(given) ? given : undefined;
    const named = Object.entries(facts).map(([key, fact]) => [key, withoutIds(fact)]);
    const fields = { event, server, ...Object.fromEntries(named), ...(code && { code }) };
    // `console` would spread the fields over several lines.
    const value = (): string => oneLine(inspect({ ...fields }, { compact: true }));
    Object.defineProperty(fields, inspect.custom, { value });
    try {
      const line = oneLine(`${server} ${text}`);
      silenceIfPromise(logger[level](tagged({ message: line, code }).message, fields));
    } catch {
      // A failing logger must not stop the server.
    }
  };
}

/** Lets one event of each kind pass per minute, so that peers cannot flood the log. */
export class LogThrottle {
  readonly #last = new Map<string, { at: number; missed: number }>();

  /** The number suppressed since the last event that passed; null if this one is suppressed. */
  missed(kind: string, now: number): number | null {
    const last = this.#last.get(kind);
    if (last !== undefined && now - last.at < 60_000) {
      last.missed++;
      return null;
    }
    this.#last.set(kind, { at: now, missed: 0 });
    return last?.missed ?? 0;
  }
}

/** As `log`, through a `LogThrottle` of its own. */
export function throttled(
  log: LogFunction,
): (kind: string, ...it: Parameters<LogFunction>) => void {
  const throttle = new LogThrottle();
  return (kind, ...event) => {
    if (throttle.missed(kind, performance.now()) !== null) log(...event);
  };
}

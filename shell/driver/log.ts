/** What a server tells people, one event at a time. */
import type { ServerId } from "../../kernel/index.ts";
import { isLeftPromise } from "../../state-machine/left-promise.ts";

/** How much an event matters: as usual, look at it some day, look at it now. */
export type LogLevel = "info" | "warn" | "error";

/** The facts of an event, for programs. */
export interface LogFields {
  /** The kind of event, such as `leader`. It never changes, unlike the text. */
  readonly event: string;
  readonly server: ServerId;
  readonly [fact: string]: unknown;
}

/** Takes what a server tells: `console`, or a logger of most libraries. */
export type Logger = {
  readonly [L in LogLevel]: (text: string, fields: LogFields) => unknown;
};

/** Tells an event. `text` goes on after the server's name: `leads term 3`. */
export type LogFunction = (
  level: LogLevel,
  event: string,
  text: string,
  facts?: Readonly<Record<string, unknown>>,
) => void;

/** Characters of an event at most: strangers may have a say in it. */
const MAX_TEXT = 2000;

/** Without a logger, only errors are told, as warnings of the process. */
export const processLogger: Logger = {
  info: () => {},
  warn: () => {},
  error: (text) => process.emitWarning(text, "QuorateWarning"),
};

/** Tells the events of `server` to `logger`. */
export function logFunctionOf(server: ServerId, logger: Logger = processLogger): LogFunction {
  return (level, event, text, facts = {}) => {
    // One line, whatever a stranger has sent.
    const line = `${server} ${text}`.slice(0, MAX_TEXT).replace(/\s*\p{Cc}+\s*/gu, " ");
    try {
      isLeftPromise(logger[level](line, { event, server, ...facts }));
    } catch {
      // Nobody is left to tell, and a server does not stop for that.
    }
  };
}

/** Lets the first event of a kind pass, and after that one a minute: strangers cause some. */
export class LogThrottle {
  readonly #last = new Map<string, { at: number; missed: number }>();

  /** How many were held back since the last one that passed; null if this one is held back. */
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

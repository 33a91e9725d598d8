/** The log of a server: one line an event, for people or for programs. */

import { withCommands } from "../../service/api/advice.ts";
import type { LogFields, Logger, LogLevel } from "../../shell/interfaces/log.ts";
import { writeLog } from "../common/process-exit.ts";

/** The forms of a log. */
export const LOG_FORMATS = ["text", "json"] as const;
export type LogFormat = (typeof LOG_FORMATS)[number];

/**
 * Writes events as lines to stderr, each with its time, level and server. One stream keeps their
 * order.
 *
 *     2026-01-31T09:00:00.000Z info  n1 leads term 3
 */
export function lineLogger(
  format: LogFormat,
  write: (line: string) => void = (line) => writeLog(process.stderr, line),
): Logger {
  const at = (level: LogLevel) => (text: string, fields: object) => {
    const message = withCommands(text);
    const time = new Date().toISOString();
    const line =
      format === "json"
        ? JSON.stringify({ time, level, ...fields, message })
        : `${time} ${level.padEnd(5)} ${message}`;
    write(`${line}\n`);
  };
  return { info: at("info"), warn: at("warn"), error: at("error") };
}

/** The events of the deprecated `serve --json`, by their names in the log. */
const LIFE_CYCLE: Readonly<Record<string, string>> = {
  serving: "ready",
  certificates: "certificates",
  "certificates-refused": "refused",
  stopping: "stopping",
  stopped: "stopped",
  failed: "failed",
};

/** Prints life-cycle events as JSON lines, errors to stderr. All other events go to `log`. */
export function eventLogger(log: Logger): Logger {
  const at = (level: LogLevel) => (message: string, fields: LogFields) => {
    const { event, server, ...details } = fields;
    const name = LIFE_CYCLE[event];
    if (name === undefined) return log[level](message, fields);
    const stream = level === "error" ? process.stderr : process.stdout;
    writeLog(stream, `${JSON.stringify({ event: name, id: server, ...details })}\n`);
  };
  return { info: at("info"), warn: at("warn"), error: at("error") };
}

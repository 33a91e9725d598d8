/** The log of a server: one line an event, for people or for programs. */

import { withCommands } from "../../service/api/advice.ts";
import type { Logger, LogLevel } from "../../shell/base/log.ts";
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

/** Keeps the latest log events of a server, for the API. */
import type { LogFields, Logger, LogLevel } from "../shell/base/log.ts";
import { withCommands } from "./api/advice.ts";

/** An event, as the log has it. */
export interface RecentEvent {
  readonly time: string;
  readonly level: LogLevel;
  readonly server: string;
  readonly event: string;
  readonly message: string;
}

const MAX_EVENTS = 50;

export class RecentEvents {
  #events: readonly RecentEvent[] = [];

  get latest(): readonly RecentEvent[] {
    return this.#events;
  }

  /** Wraps `logger`, and records each event. */
  before(logger: Logger): Logger {
    const at =
      (level: LogLevel) =>
      (text: string, fields: LogFields): unknown => {
        const { event, server } = fields;
        const message = withCommands(text);
        const latest = { time: new Date().toISOString(), level, server, event, message };
        this.#events = [...this.#events.slice(1 - MAX_EVENTS), latest];
        return logger[level](text, fields);
      };
    return { info: at("info"), warn: at("warn"), error: at("error") };
  }
}

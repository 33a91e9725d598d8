/** Tells the program's `onLeader` of each change of the leader, and `onAlarm` of each new alarm. */
import { messageOf } from "./errors.ts";
import type { Settings } from "./settings.ts";

const ON_ALARM_THREW = "`onAlarm` threw";

export class Announcer {
  /** The last error of a callback. Consensus needs neither of them, so the server goes on. */
  alarm: string | undefined;
  readonly #settings: Settings;
  #leaderId: string | null = null;
  #term = 0;
  #alarms: readonly string[] = [];

  constructor(settings: Settings) {
    this.#settings = settings;
  }

  /** The same leader in a later term is a change, because another may have led in between. */
  leads(leaderId: string | null, term: number): void {
    if (leaderId === this.#leaderId && (leaderId === null || term === this.#term)) return;
    this.#leaderId = leaderId;
    this.#term = term;
    this.#call("`onLeader` threw", () => this.#settings.onLeader(leaderId, term));
  }

  /** Announces that no leader is known, because this server has stopped or its write hangs. */
  withdrawn(): void {
    this.leads(null, this.#term);
  }

  /** `alarms` are all that the server has now. */
  shows(alarms: readonly string[]): void {
    // If `onAlarm` heard of its own error, it could throw again without end.
    const news = alarms.filter(
      (it) => !this.#alarms.includes(it) && !it.startsWith(ON_ALARM_THREW),
    );
    this.#alarms = alarms;
    for (const alarm of news) this.#call(ON_ALARM_THREW, () => this.#settings.onAlarm(alarm));
  }

  #call(failure: string, callback: () => unknown): void {
    const call = async (): Promise<unknown> => callback();
    call().catch((error) => {
      this.alarm = `${failure}: ${messageOf(error)}`;
    });
  }
}

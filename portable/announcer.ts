/** Tells the program's `onLeader` of each change of the leader. */
import { messageOf } from "./errors.ts";
import type { OnLeader } from "./types.ts";

export class Announcer {
  /** The last error of `onLeader`. Consensus does not need the callback, so the server goes on. */
  alarm: string | undefined;
  readonly #onLeader: OnLeader;
  #leaderId: string | null = null;
  #term = 0;

  constructor(onLeader: OnLeader) {
    this.#onLeader = onLeader;
  }

  /** The same leader in a later term is a change, because another may have led in between. */
  leads(leaderId: string | null, term: number): void {
    if (leaderId === this.#leaderId && (leaderId === null || term === this.#term)) return;
    this.#leaderId = leaderId;
    this.#term = term;
    const call = async (): Promise<void> => this.#onLeader(leaderId, term);
    call().catch((error) => {
      this.alarm = `\`onLeader\` threw: ${messageOf(error)}`;
    });
  }

  /** Announces that no leader is known, because this server has stopped or its write hangs. */
  withdrawn(): void {
    this.leads(null, this.#term);
  }
}

/** Notices that this server is not a member yet, or not any more. */
import {
  type Configuration,
  configurationOf,
  isMember,
  type LogIndex,
  lastIndex,
  latestConfiguration,
  type State,
} from "../../kernel/index.ts";
import type { LogFunction } from "../interfaces/log.ts";
import { removalText } from "../interfaces/server.ts";
import { unjoinedText } from "../participation/messages.ts";
import type { DriverOptions } from "./host.ts";
import type { Participant } from "./participant.ts";
import type { RequestBatcher } from "./request-batcher.ts";

export interface MembershipWatchHost<S, R> {
  readonly options: DriverOptions<S, R>;
  readonly log: LogFunction;
  readonly state: State;
  readonly participant: Participant<S, R>;
  readonly batcher: RequestBatcher<S, R>;
}

export class MembershipWatch<S, R> {
  readonly #host: MembershipWatchHost<S, R>;
  #configuration: Configuration | null = null;
  #removedAt: LogIndex = 0;

  constructor(host: MembershipWatchHost<S, R>) {
    this.#host = host;
  }

  /** Since which entry this server is no member, according to its peers or its own log. */
  get removedAt(): LogIndex | null {
    return this.#host.participant.is("removed") ? this.#removedAt : null;
  }

  stepped(state: State): void {
    const { participant, options } = this.#host;
    // Only a message from a leader shows that the server was added again.
    if (knowsLeader(state)) participant.note("removed", null);
    const configuration = configurationOf(state);
    if (configuration === this.#configuration) return;
    this.#configuration = configuration;
    const { id } = options.config;
    const why = isMember(configuration, id) ? null : unjoinedText(id, configuration);
    participant.note("unjoined", why);
  }

  /** A leader that removed itself asks nobody for votes, so nobody tells it. */
  finishBatch(): void {
    const { state, participant, options } = this.#host;
    if (knowsLeader(state) || participant.is("removed")) return;
    const { index, configuration } = latestConfiguration(state);
    const { id } = options.config;
    const isGone = options.peerRegistry?.isRemoved(id) && !isMember(configuration, id);
    const told = options.admission?.removedAt ?? -1;
    if (isGone || told >= index) this.removed(Math.max(index, told));
  }

  removed(index: LogIndex): void {
    const { state, participant, options, log, batcher } = this.#host;
    const text = removalText({ lastIndex: lastIndex(state.log) });
    if (!participant.is("removed")) log("warn", "removed", text, { removedAt: index });
    this.#removedAt = index;
    participant.note("removed", `${options.config.id} ${text}`);
    batcher.giveUp("this server was removed meanwhile");
  }
}

function knowsLeader({ role, leaderId }: State): boolean {
  return role.kind === "leader" || leaderId !== null;
}

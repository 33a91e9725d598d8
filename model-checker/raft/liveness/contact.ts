/** Whose election timers a leader's heartbeats hold back. TLA+: IsInContact in RaftLiveness.tla. */
import { configurationOf, isMember, isQuorum } from "../../../kernel/index.ts";
import type { Up } from "../model/process.ts";

/**
 * Whether `server` hears a leader whose term it accepts, or leads a quorum that accepts its term.
 * No timer knows that another server has a higher term: only a message can tell the leader.
 */
export function isInContact(server: Up, all: readonly Up[]): boolean {
  return all.some(({ id, state }) => {
    if (state.role.kind !== "leader") return false;
    const configuration = configurationOf(state);
    const accepting = all.filter((it) => it.state.currentTerm <= state.currentTerm);
    if (id !== server.id) return accepting.includes(server) && isMember(configuration, server.id);
    const answering = accepting.map((it) => it.id);
    return isQuorum(configuration, answering);
  });
}

/** Draws more reads at once than the default limit admits, with long names, and their answers. */
import type { Message, ServerId, State } from "../../../../kernel/index.ts";
import type { ServerEvent } from "../../model/process.ts";
import type { Draw } from "./draw.ts";

/** As a host makes them: they differ only at the end. */
const PREFIX = "0123456789abcdef-".repeat(4);

/** The events for the server `to`, which knows a leader. `state` tells its state at each moment. */
export function* readBurst(to: ServerId, state: () => State, draw: Draw): Generator<ServerEvent> {
  const { role, leaderId, currentTerm: term, commitIndex: index } = state();
  const arrival = (message: Message): ServerEvent => ({ kind: "message", message });
  const peers = role.kind === "leader" ? role.peers.map(({ id }) => id) : [];
  const origins = draw.of([[to], [to, ...peers], ...(peers.length > 0 ? [peers.slice(-2)] : [])]);
  const reads = Array.from({ length: draw.of([18, 18, 36]) }, (_, at) => `${PREFIX}${at}`);
  for (const read of reads) {
    const from = draw.of(origins);
    yield from === to
      ? { kind: "read", read }
      : arrival({ kind: "read-index-request", from, to, term, read });
  }
  yield { kind: "heartbeat-timeout" };
  if (leaderId !== null && leaderId !== to) {
    const read = draw.of(reads);
    yield arrival({ kind: "read-index-response", from: leaderId, to, term, read, index });
  }
  // One round was running, and the next is for the reads that waited.
  for (const from of [...peers, ...peers]) {
    const { role: now } = state();
    const context = now.kind === "leader" ? now.reads.round?.context : undefined;
    if (context === undefined) return;
    const repeated = draw.oneIn(4) ? context.slice(0, -1) : context;
    yield arrival({ kind: "heartbeat-response", from, to, term, context: repeated });
  }
}

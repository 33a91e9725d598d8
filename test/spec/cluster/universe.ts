/** The finite sets that a run needs. */
import { type Configuration, noConfiguration, type ServerId } from "../../../kernel/index.ts";
import { last, leads } from "../../../spec/contract/terms.ts";
import type { HostEvent } from "./host-events.ts";
import type { Universe } from "./instance.ts";

export function universeOf(events: readonly HostEvent[]): Universe {
  const starts = events.filter((it) => it.kind === "recover");
  const calls = [...starts, ...events.filter((it) => it.kind === "step")];
  const effects = calls.flatMap((it) => it.effects);
  const payloads = effects
    .flatMap((it) => (it.kind === "persist" ? it.entries : []))
    .map((it) => it.payload);
  const first = starts.map(({ disk }): Configuration => disk.snapshot.configuration);
  return {
    servers: [...new Set(starts.map(({ id }) => id))],
    founders: first.find(({ voters }) => voters.length > 0) ?? noConfiguration,
    configurations: payloads.flatMap((it) => (it.kind === "configuration" ? it.configuration : [])),
    payloads,
    maxTerm: calls.reduce((most, { state }) => Math.max(most, state.currentTerm), 0),
    maxIndex: calls.reduce((most, { state }) => Math.max(most, last(state)), 0),
    maxPending: maxPendingOf(events),
  };
}

/** An upper bound. The views of a step wait for its write, or for the write before it. */
function maxPendingOf(events: readonly HostEvent[]): number {
  /** By server, how many views wait for each write. */
  const queues = new Map<ServerId, number[]>();
  let most = 1;
  for (const it of events) {
    if (it.kind === "recover") queues.set(it.id, []);
    const queue = queues.get(it.id) ?? [];
    if (it.kind === "stored") queue.splice(0, it.writes);
    if (it.kind !== "step") continue;
    const commits = it.state.commitIndex === it.before.commitIndex ? 0 : 2;
    const views = leads(it.state) ? last(it.state) - last(it.before) + commits : 1;
    most = Math.max(
      most,
      queue.reduce((sum, count) => sum + count, views),
    );
    if (it.effects[0]?.kind === "persist") queue.push(views);
    else if (queue.length > 0) queue.push((queue.pop() ?? 0) + views);
  }
  return most;
}

/** Watched reads, as in `spec/cluster/reads.ts`. That file watches any one; here several are. */
import type { Event, ReadName, ServerId, State } from "../../../kernel/index.ts";
import { type Watch, watchAfter } from "../../../spec/cluster/reads.ts";
import type { HostEvent } from "./host-events.ts";

export function readsOf(events: readonly HostEvent[]): readonly ReadName[] {
  return events.flatMap((it) =>
    it.kind === "step" && it.event.kind === "read" ? { origin: it.id, read: it.event.read } : [],
  );
}

/** At most `count` of the reads, evenly spread. */
export function someOf(reads: readonly ReadName[], count: number): readonly ReadName[] {
  const distance = Math.ceil(reads.length / count);
  return reads.filter((_, k) => (reads.length - 1 - k) % distance === 0);
}

export const keyOf = ({ origin, read }: ReadName): string => `${origin} ${read}`;

/** `watchAfter` as a table over `names`. Else each step would add a closure to a chain. */
export function tabulatedAfter(
  watch: Watch,
  {
    servers,
    names,
  }: { readonly servers: readonly ServerId[]; readonly names: readonly ReadName[] },
  ...step: [id: ServerId, event: Event, n: State]
): Watch {
  const after = watchAfter(watch, ...step);
  const tableOf = (holds: (name: ReadName) => boolean) => new Set(names.filter(holds).map(keyOf));
  const asked = tableOf(after.wasAsked);
  const early = new Map(servers.map((id) => [id, tableOf((name) => after.isEarly(id, name))]));
  return {
    ...after,
    wasAsked: (name) => asked.has(keyOf(name)),
    isEarly: (leader, name) => early.get(leader)?.has(keyOf(name)) ?? false,
  };
}

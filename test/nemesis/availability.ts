/**
 * Measures how long a healthy majority refused to serve. Whether there is one follows from the
 * injected faults. Whether it serves follows from writes that are sent to its servers by turns,
 * without waiting for earlier ones.
 */
import { setTimeout as wait } from "node:timers/promises";
import { defaultTiming } from "../../host/index.ts";
import { request } from "../e2e/load.ts";
import { TOKEN } from "../e2e/partitions/servers.ts";
import type { Cluster } from "./cluster.ts";
import { causeOf, type Sighting } from "./outage-cause.ts";
import type { Server } from "./server.ts";

const PROBE_MS = 100;
/** A shorter time without an acknowledged write cannot be told from the pause between probes. */
const THRESHOLD_MS = 300;
/** The report names the causes of each longer outage. */
const LONG_MS = 3 * defaultTiming.electionTimeout;

export interface Outage {
  readonly ms: number;
  /** The fault during which it ended. */
  readonly fault: string;
  /** In the order in which they first showed. */
  readonly causes: readonly string[];
}

export interface AvailabilityReport {
  /** How long there was a healthy majority. */
  readonly healthyMs: number;
  /** An outage is a time of more than `thresholdMs` in which it acknowledged no write. */
  readonly thresholdMs: number;
  readonly outages: number;
  readonly refusedMs: number;
  readonly longestMs: number;
  /** The fault during which the longest outage ended. */
  readonly longestDuring: string | null;
  readonly refusedMsByFault: Readonly<Record<string, number>>;
  /** Those of more than three election timeouts. */
  readonly long: readonly Outage[];
}

export class Availability {
  readonly #cluster: Cluster;
  readonly #outages: Outage[] = [];
  readonly #timer: NodeJS.Timeout;
  #tickedAt = performance.now();
  #probes = 0;
  #healthyMs = 0;
  #unservedMs = 0;
  #causes = new Set<string>();
  #isLooking = false;
  /** The name of the present fault. */
  fault = "";

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#timer = setInterval(() => this.#tick(), PROBE_MS);
  }

  #tick(): void {
    const now = performance.now();
    // While the nemesis itself is blocked, as by `mkfs`, it asks nobody.
    const elapsed = Math.min(now - this.#tickedAt, 2 * PROBE_MS);
    this.#tickedAt = now;
    const majority = this.#cluster.isPaused ? [] : this.#healthyMajority();
    const server = majority[this.#probes++ % majority.length];
    if (server === undefined) return this.#endOutage();
    this.#healthyMs += elapsed;
    this.#unservedMs += elapsed;
    if (this.#unservedMs > THRESHOLD_MS && !this.#isLooking) void this.#look(majority);
    void this.#cluster.unlessPaused(async () => {
      const url = `${server.place.client}/v1/kv/probe`;
      if ((await request("PUT", url, { value: "" }, TOKEN)).status === 200) this.#endOutage();
    });
  }

  async #look(servers: readonly Server[]): Promise<void> {
    const causes = this.#causes;
    const sight = async (server: Server): Promise<Sighting> => {
      const status = await Promise.race([this.#cluster.status(server), wait(THRESHOLD_MS, null)]);
      return { id: server.id, status, events: server.process?.events ?? [] };
    };
    this.#isLooking = true;
    causes.add(causeOf(await Promise.all(servers.map(sight))));
    this.#isLooking = false;
  }

  /** The voters that belong to a majority whose servers are healthy, and all reach each other. */
  #healthyMajority(): readonly Server[] {
    const { servers, voters } = this.#cluster;
    const healthy = servers.filter(({ id, isHealthy }) => isHealthy && voters.includes(id));
    const subsets = healthy.reduce<readonly Server[][]>(
      (all, server) => all.flatMap((subset) => [subset, [...subset, server]]),
      [[]],
    );
    const majorities = subsets.filter(
      (subset) =>
        2 * subset.length > voters.length &&
        subset.every((from) => subset.every((to) => this.#cluster.reaches(from, to))),
    );
    return [...new Set(majorities.flat())];
  }

  #endOutage(): void {
    const ms = Math.round(this.#unservedMs);
    if (ms > THRESHOLD_MS + PROBE_MS / 2) {
      this.#outages.push({ ms, fault: this.fault, causes: [...this.#causes] });
    }
    this.#causes = new Set();
    this.#unservedMs = 0;
  }

  /** Ends the measurement. */
  stop(): AvailabilityReport {
    clearInterval(this.#timer);
    this.#endOutage();
    const [longest] = this.#outages.toSorted((a, b) => b.ms - a.ms);
    const byFault: Record<string, number> = {};
    for (const { ms, fault } of this.#outages) byFault[fault] = (byFault[fault] ?? 0) + ms;
    return {
      healthyMs: Math.round(this.#healthyMs),
      thresholdMs: THRESHOLD_MS,
      outages: this.#outages.length,
      refusedMs: this.#outages.reduce((sum, { ms }) => sum + ms, 0),
      longestMs: longest?.ms ?? 0,
      longestDuring: longest?.fault ?? null,
      refusedMsByFault: byFault,
      long: this.#outages.filter(({ ms }) => ms > LONG_MS),
    };
  }
}

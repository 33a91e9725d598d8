/**
 * Metrics in the text format of Prometheus, which Effect renders. Other parts of the server keep
 * the values, so a registry is filled only when somebody asks.
 */
import * as Context from "effect/Context";
import * as Metric from "effect/Metric";
import * as PrometheusMetrics from "effect/observability/PrometheusMetrics";
import type { Counters, Status } from "../../shell/interfaces/server.ts";
import type { DiskUsage } from "../../shell/storage/inspect.ts";
import { VERSION } from "../../shell/version.ts";
import { counterHelp } from "./counter-help.ts";
import { Durations } from "./durations.ts";

interface Answered {
  readonly byStatus: Map<number, number>;
  readonly durations: Durations;
}

export class HttpMetrics {
  readonly #byRoute = new Map<string, Answered>();
  inFlight = 0;

  /** A request for `route`, such as `GET /v1/kv/:key`, was answered after `seconds`. */
  answered(route: string, status: number, seconds: number): void {
    let answered = this.#byRoute.get(route);
    if (answered === undefined) {
      answered = { byStatus: new Map(), durations: new Durations() };
      this.#byRoute.set(route, answered);
    }
    answered.byStatus.set(status, (answered.byStatus.get(status) ?? 0) + 1);
    answered.durations.add(seconds);
  }

  addTo(registry: Registry): void {
    for (const [route, { byStatus, durations }] of this.#byRoute) {
      for (const [code, count] of byStatus) {
        const about = "Requests answered (499: the client left early)";
        const labels = { route, status: String(code) };
        registry.count("quorate_http_requests_total", count, about, labels);
      }
      const about = "From a request's head to the end of its answer";
      registry.durations("quorate_http_request_duration_seconds", durations, about, { route });
    }
    registry.gauge("quorate_http_requests_in_flight", this.inFlight, "Requests not answered yet");
  }
}

type Labels = Readonly<Record<string, string>>;

class Registry {
  readonly #context = Context.make(Metric.MetricRegistry, new Map());

  count(name: string, value: number, description: string, attributes: Labels = {}): void {
    Metric.counter(name, { description, attributes }).updateUnsafe(value, this.#context);
  }

  gauge(name: string, value: number, description: string, attributes: Labels = {}): void {
    Metric.gauge(name, { description, attributes }).updateUnsafe(value, this.#context);
  }

  durations(name: string, durations: Durations, description: string, attributes: Labels = {}) {
    const { state } = durations;
    const boundaries = state.buckets.map(([bound]) => bound);
    const histogram = Metric.histogram(name, { description, attributes, boundaries });
    const ignored = (): void => {};
    Metric.registerUnsafe(histogram, this.#context, {
      get: () => state,
      update: ignored,
      modify: ignored,
    });
  }

  get text(): string {
    return PrometheusMetrics.formatUnsafe(this.#context);
  }
}

/** The counters of a server that are really gauges: they can fall. */
const GAUGES: Readonly<Record<string, string>> = {
  requests_pending: "Requests to this server that are not answered yet",
  transport_inbound: "Open connections from peers",
  transport_outbound: "Open connections to peers",
};

const ROLES: readonly Status["role"][] = ["follower", "pre-candidate", "candidate", "leader"];

function addStatus(registry: Registry, status: Status): void {
  for (const role of ROLES) {
    const about = "1 for the present role of this server";
    registry.gauge("quorate_role", role === status.role ? 1 : 0, about, { role });
  }
  const isIn = status.trouble === undefined && status.removedAt === null;
  const gauges: readonly [name: string, value: number, description: string][] = [
    ["has_leader", isIn && status.leaderId !== null ? 1 : 0, "Whether it serves under a leader"],
    ["in_trouble", isIn ? 0 : 1, "Whether it takes no part: see /health"],
    ["alarms", status.alarms?.length ?? 0, "Faults that need an operator: see quorate status"],
    ["term", status.term, "The current term"],
    ["commit_index", status.commitIndex, "The last entry known to be committed"],
    ["applied_index", status.appliedIndex, "The last entry applied to the state machine"],
    ["last_index", status.lastIndex, "The log's last entry"],
    ["snapshot_index", status.snapshotIndex, "The log begins after this entry"],
  ];
  for (const [name, value, about] of gauges) registry.gauge(`quorate_${name}`, value, about);
  for (const { id, matchIndex } of status.peers) {
    const lag = Math.max(0, status.lastIndex - matchIndex);
    const about = "Entries that a peer is not known to have, on the leader";
    registry.gauge("quorate_peer_lag_entries", lag, about, { peer: id });
  }
}

function addProcess(registry: Registry): void {
  const labels = { version: VERSION, node: process.versions.node };
  registry.gauge("quorate_build_info", 1, "1, with the release that runs", labels);
  const { rss, heapUsed } = process.memoryUsage();
  registry.gauge("process_resident_memory_bytes", rss, "Resident memory");
  registry.gauge("quorate_heap_used_bytes", heapUsed, "JavaScript's heap in use");
  const uptime = Math.round(process.uptime());
  registry.gauge("quorate_uptime_seconds", uptime, "Seconds since the process started");
}

export interface MetricSources {
  readonly status: Status;
  readonly counters: Counters;
  /** Null if it is not known. */
  readonly disk: DiskUsage | null;
  readonly http: HttpMetrics;
  /** How long durable writes took; null if nobody measures it. */
  readonly writes: Durations | null;
  /** When the first certificate expires, in milliseconds; null if there is none. */
  readonly expiry: number | null;
}

export function metricsText(sources: MetricSources): string {
  const { status, counters, disk, http, writes, expiry } = sources;
  const registry = new Registry();
  if (expiry !== null) {
    const about =
      "When the first certificate of this server or of its authority expires, in Unix time";
    registry.gauge("quorate_certificate_expiry_timestamp_seconds", expiry / 1000, about);
  }
  addStatus(registry, status);
  for (const [part, bytes] of Object.entries(disk ?? {})) {
    registry.gauge("quorate_storage_bytes", bytes, "Bytes of files", { part });
  }
  if (writes !== null) {
    const about = "Durable writes of terms, votes and entries, from asked for to done";
    registry.durations("quorate_storage_write_duration_seconds", writes, about);
  }
  const { snapshots_too_large: tooLarge = 0, ...others } = counters;
  // An alert needs it before it counts.
  registry.count("quorate_snapshots_too_large_total", tooLarge, "Snapshots that nobody could read");
  for (const [name, value] of Object.entries(others)) {
    const about = GAUGES[name];
    if (about === undefined) registry.count(`quorate_${name}_total`, value, counterHelp(name));
    else registry.gauge(`quorate_${name}`, value, about);
  }
  http.addTo(registry);
  addProcess(registry);
  return registry.text;
}

/** What the service adds to the metrics of its server: requests, files and the process. */

import type { DiskUsage } from "../../shell/interfaces/store.ts";
import { Durations, Exposition } from "../../shell/metrics/exposition.ts";
import { addResources } from "../../shell/metrics/server-metrics.ts";
import type { DataUsage } from "./data-limit.ts";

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

  addTo(out: Exposition): void {
    for (const [route, { byStatus, durations }] of this.#byRoute) {
      for (const [code, count] of byStatus) {
        const about = "Requests answered (499: the client left early)";
        const labels = { route, status: String(code) };
        out.count("quorate_http_requests_total", count, about, labels);
      }
      const about = "From a request's head to the end of its answer";
      out.durations("quorate_http_request_duration_seconds", durations, about, { route });
    }
    out.gauge("quorate_http_requests_in_flight", this.inFlight, "Requests not answered yet");
  }
}

export interface MetricSources {
  readonly http: HttpMetrics;
  readonly data: DataUsage;
  /** The disk space that the storage uses; null if it is not known. */
  readonly disk: () => DiskUsage | null;
  /** When the first certificate of this server expires, in milliseconds; null if it has none. */
  readonly expiry: () => number | null;
}

export function serviceMetrics(context: MetricSources, ofServer = ""): string {
  const out = new Exposition();
  // The server does not know the certificate for clients.
  addResources(out, context);
  context.http.addTo(out);
  const { bytes, maxBytes } = context.data;
  out.gauge("quorate_data_bytes", bytes, "The size of the keys and values");
  out.gauge("quorate_data_limit_bytes", maxBytes, "The size beyond which writes are refused");
  const { rss, heapUsed } = process.memoryUsage();
  out.gauge("process_resident_memory_bytes", rss, "Resident memory");
  out.gauge("quorate_heap_used_bytes", heapUsed, "JavaScript's heap in use");
  const uptime = Math.round(process.uptime());
  out.gauge("quorate_uptime_seconds", uptime, "Seconds since the process started");
  return out.textAfter(ofServer);
}

/** The metrics of a server: its status, its counters, and those of its transport. */

import { tagOfMessage } from "../base/codes.ts";
import type { Counters, Status } from "../base/status.ts";
import type { DiskUsage } from "../interfaces/store.ts";
import type { HeapUse } from "../memory/heap-watch.ts";
import { VERSION } from "../version.ts";
import { type Durations, Exposition } from "./exposition.ts";

/** What a server can run out of. Each gives null if it is not known. */
export interface Resources {
  readonly disk?: (() => DiskUsage | null) | undefined;
  /** When the first certificate expires, in milliseconds. */
  readonly expiry?: (() => number | null) | undefined;
  readonly heap?: () => HeapUse | null;
}

/** The metrics of a server in the text format of Prometheus. `writes` times its storage. */
export function metricsOf(
  status: Status,
  counters: Counters,
  ofTransport: Counters,
  writes: Durations,
  resources: Resources,
): string {
  const out = new Exposition();
  const labels = { version: VERSION, node: process.versions.node };
  out.gauge("quorate_build_info", 1, "1, with the release that runs", labels);
  addStatus(out, status);
  addCounters(out, counters, ofTransport);
  addResources(out, resources);
  const about = "Durable writes of terms, votes and entries, from asked for to done";
  out.durations("quorate_storage_write_duration_seconds", writes, about);
  return out.text;
}

export function addResources(out: Exposition, resources: Resources): void {
  const expiry = resources.expiry?.() ?? null;
  if (expiry !== null) {
    const about =
      "When the first certificate of this server or of its authority expires, in Unix time";
    out.gauge("quorate_certificate_expiry_timestamp_seconds", expiry / 1000, about);
  }
  for (const [part, bytes] of Object.entries(resources.disk?.() ?? {})) {
    out.gauge("quorate_storage_bytes", bytes, "Bytes of files", { part });
  }
  const heap = resources.heap?.();
  if (!heap) return;
  out.gauge("quorate_heap_live_bytes", heap.live, "The heap after garbage collection");
  out.gauge("quorate_heap_limit_bytes", heap.limit, "The heap at which the process aborts");
  const about = "The last snapshot that had to fit into the heap";
  out.gauge("quorate_heap_snapshot_bytes", heap.snapshot, about);
}

const ROLES: readonly Status["role"][] = ["follower", "pre-candidate", "candidate", "leader"];

function addStatus(out: Exposition, status: Status): void {
  for (const role of ROLES) {
    const about = "1 for the present role of this server";
    out.gauge("quorate_role", role === status.role ? 1 : 0, about, { role });
  }
  const isIn = status.trouble === undefined && status.removedAt === null;
  const hasNoSnapshot = status.alarms?.some((it) => tagOfMessage(it) === "no-snapshot");
  const gauges: readonly [name: string, value: number, description: string][] = [
    ["has_leader", isIn && status.leaderId !== null ? 1 : 0, "Whether it serves under a leader"],
    ["in_trouble", isIn ? 0 : 1, "Whether it takes no part: its status says why"],
    ["alarms", status.alarms?.length ?? 0, "Faults that need an operator: its status lists them"],
    ["snapshots_failing", hasNoSnapshot ? 1 : 0, "Whether it has the alarm no-snapshot"],
    ["term", status.term, "The current term"],
    ["commit_index", status.commitIndex, "The last entry known to be committed"],
    ["applied_index", status.appliedIndex, "The last entry applied to the state machine"],
    ["last_index", status.lastIndex, "The log's last entry"],
    ["snapshot_index", status.snapshotIndex, "The log begins after this entry"],
  ];
  for (const [name, value, about] of gauges) out.gauge(`quorate_${name}`, value, about);
  for (const { id, matchIndex } of status.peers) {
    const lag = Math.max(0, status.lastIndex - matchIndex);
    const about = "Entries that a peer is not known to have, on the leader";
    out.gauge("quorate_peer_lag_entries", lag, about, { peer: id });
  }
}

function addCounters(out: Exposition, own: Counters, transport: Counters): void {
  // An alert needs it before it counts.
  const values = new Map([["snapshots_too_large", 0]]);
  for (const [prefix, counters] of Object.entries({ "": own, transport_: transport })) {
    for (const [key, value] of Object.entries(counters)) {
      // Reasons have hyphens, which the name of a metric must not have.
      const name = (prefix + key).replace(/[^a-zA-Z0-9]+/g, "_");
      values.set(name, (values.get(name) ?? 0) + value);
    }
  }
  for (const [name, value] of values) {
    const about = GAUGES[name];
    if (about === undefined) out.count(`quorate_${name}_total`, value, counterHelp(name));
    else out.gauge(`quorate_${name}`, value, about);
  }
}

/** The counters of a server that are really gauges: they can fall. */
const GAUGES: Readonly<Record<string, string>> = {
  requests_pending: "Requests to this server that are not answered yet",
  transport_inbound: "Open connections from peers",
  transport_outbound: "Open connections to peers",
};

const BY_NAME: Readonly<Record<string, string>> = {
  callbacks_failed: "Calls of onApplied that threw",
  commands_failed: "Committed commands at which the state machine threw",
  digests: "Seals that were made, to compare the state with other servers and with a replay",
  entries_applied: "Entries applied to the state machine",
  entries_written: "Entries written to the log",
  kernel_steps: "Events that the kernel has handled",
  reads: "Linearizable reads asked of this server",
  requests_timed_out: "Requests that ended because they could get no closer to an answer",
  snapshots_failed: "Snapshots that the state machine could not make",
  snapshots_installed: "Snapshots of a leader that replaced this server's state",
  snapshots_taken: "Snapshots that this server began to store",
  snapshots_too_large: "Snapshots that nobody could read",
  writes: "Durable writes of terms, votes and entries",
  transport_accepts: "Connections accepted from peers",
  transport_addresses_claimed: "Addresses of peers that only the peer itself had given",
  transport_bytes_received: "Bytes received from peers",
  transport_bytes_sent: "Bytes of messages sent to peers",
  transport_connects: "Connections made to peers",
  transport_messages_received: "Messages received from peers",
  transport_messages_sent: "Messages sent to peers",
  transport_redialled: "Connections to peers that were given up and dialled again",
  transport_renewed: "Connections to peers that were replaced by new ones",
  transport_requests_received: "Requests of peers, such as forwarded writes",
  transport_snapshots_failed: "Transfers of snapshots that failed",
  transport_snapshots_forgotten: "Partly received snapshots that were dropped",
  transport_snapshots_received: "Snapshots received from peers",
  transport_snapshots_resumed: "Transfers of snapshots that continued after a break",
  transport_snapshots_sent: "Snapshots sent to peers",
  transport_stalled: "Connections closed because the peer took no more bytes",
  transport_silent: "Connections closed because the peer answered no ping",
  transport_writes: "Writes to the connections to peers, each of one message or more",
};

/** Counters whose name ends in a reason. */
const BY_PREFIX: Readonly<Record<string, string>> = {
  ignored_: "Messages and other events that had no effect",
  rejected_: "Requests that the kernel rejected",
  transport_dropped_: "Good messages that were dropped",
  transport_handshake_failures_: "Connections that failed, in either direction",
  transport_refused_: "Connections, frames and messages that were refused",
};

function counterHelp(name: string): string {
  const words = (text: string): string => text.replaceAll("_", " ");
  const [prefix, about] = Object.entries(BY_PREFIX).find(([it]) => name.startsWith(it)) ?? [];
  if (prefix !== undefined) return `${about}, for the reason: ${words(name.slice(prefix.length))}`;
  return BY_NAME[name] ?? `Count of ${words(name)} since the server started`;
}

/** The HELP lines of the counters that a server and its transport keep by name. */

const BY_NAME: Readonly<Record<string, string>> = {
  callbacks_failed: "Calls of onApplied that threw",
  commands_failed: "Committed commands at which the state machine threw",
  digests: "Digests of the state that were made, to compare it with other replicas",
  entries_applied: "Entries applied to the state machine",
  entries_written: "Entries written to the log",
  kernel_steps: "Events that the kernel has handled",
  reads: "Linearizable reads asked of this server",
  requests_timed_out: "Requests that ended because they could get no closer to an answer",
  snapshots_failed: "Snapshots that the state machine could not make",
  snapshots_installed: "Snapshots of a leader that replaced this server's state",
  snapshots_taken: "Snapshots that this server began to store",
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

export function counterHelp(name: string): string {
  const words = (text: string): string => text.replace(/[_-]/g, " ");
  const [prefix, about] = Object.entries(BY_PREFIX).find(([it]) => name.startsWith(it)) ?? [];
  if (prefix !== undefined) return `${about}, for the reason: ${words(name.slice(prefix.length))}`;
  return BY_NAME[name] ?? `Count of ${words(name)} since the server started`;
}

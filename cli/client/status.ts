/** `quorate status`: every server of the cluster, in a table. */

import { isMember, isVoter } from "../../kernel/index.ts";
import { withCommands } from "../../service/api/advice.ts";
import { removalText } from "../../shell/base/status.ts";
import { awaitingBootstrapText } from "../../shell/participation/messages.ts";
import { expiryWarning } from "../../shell/transport/certificates.ts";
import { bytesText } from "../common/bytes.ts";
import { EXIT } from "../common/exit-codes.ts";
import { tableLines } from "../common/table.ts";
import { type ClientContext, clientCommand, type Output } from "./client-command.ts";
import {
  type ClusterStatus,
  clusterStatus,
  type Members,
  type ServerStatus,
  takesPart,
} from "./cluster-status.ts";

const HEAD = [
  "server",
  "role",
  "term",
  "commit",
  "applied",
  "log",
  "lag",
  "disk",
  "version",
  "votes",
  "clients at",
];

/** The role column of a server without a status, by error code. */
const SILENT: Readonly<Record<string, string>> = {
  untrusted: "not trusted",
  unauthorized: "refuses the token",
  forbidden: "refuses the token",
};

function votesOf(id: string, members: Members): string {
  if (members.voters.length === 0) return "?";
  if (members.returning?.includes(id)) return "learner";
  if (isVoter(members, id)) return "yes";
  return isMember(members, id) ? "learner" : "no";
}

function cellsOf(
  { id, url, status, fault: error }: ServerStatus,
  found: ClusterStatus,
): readonly string[] {
  const votes = votesOf(id, found.members);
  if (status === null) {
    const what = url === null ? "address unknown" : SILENT[error?.code ?? ""];
    return [id, what ?? "does not answer", "", "", "", "", "", "", "", votes, url ?? "?"];
  }
  const { role, term, commitIndex, appliedIndex, snapshotIndex, lastIndex, disk } = status;
  const { leader } = found;
  const lag =
    leader === null ? "?" : Math.max(0, leader.lastIndex - lastIndex).toLocaleString("en");
  return [
    id,
    status.removedAt !== null ? "removed" : votes === "no" ? "not a member" : role,
    String(term),
    commitIndex.toLocaleString("en"),
    appliedIndex.toLocaleString("en"),
    `${snapshotIndex + 1}-${lastIndex}`,
    lag,
    disk === undefined ? "?" : bytesText(disk.log + disk.snapshots),
    status.version,
    votes,
    url ?? "?",
  ];
}

/** Warnings about a server, with advice. */
function warningsOf(
  { id, status, fault: error }: ServerStatus,
  { members, leader }: ClusterStatus,
): readonly string[] {
  if (status === null) return error === undefined ? [] : [`${id}: ${error.message}`];
  if (status.removedAt !== null) {
    return [`${id} ${removalText(status)}`];
  }
  if (status.trouble !== undefined) return [`${id} takes no part: ${withCommands(status.trouble)}`];
  if (status.awaits !== undefined)
    return [awaitingBootstrapText(id, status.awaits, status.lastIndex > 0)];
  if (isVoter(members, id) && !takesPart(status)) return [`${id} is a voter, but has no log yet`];
  // Any other server may not have heard that it was added.
  if (leader === null || isMember(members, id)) return [];
  return [`${id} is not a member: add it with quorate members add, or stop it`];
}

/** From this share of its limit on, the data is nearly full, as for `QuorateDataLimit`. */
const NEARLY_FULL = 0.8;

/** A line for each server with a limit on its data. The limits of two servers may differ. */
function dataOf({ id, status }: ServerStatus): readonly string[] {
  if (status?.data === undefined) return [];
  const { bytes, maxBytes } = status.data;
  const percent = Math.floor((100 * bytes) / Math.max(1, maxBytes));
  const share = `${percent} % of its limit of ${bytesText(maxBytes)}`;
  const size = `${id} has ${bytesText(bytes)} of data, ${share}`;
  if (bytes < NEARLY_FULL * maxBytes) return [size];
  return [`${size}: delete keys, or add memory and raise --max-data-bytes`];
}

function alarmsOf({ id, status }: ServerStatus): readonly string[] {
  return (status?.alarms ?? []).map((alarm) => `${id} raises an alarm: ${withCommands(alarm)}`);
}

function protectionsOf({ id, status }: ServerStatus): readonly string[] {
  const off = status?.protectionsOff ?? [];
  return off.map(({ protection, cause }) => `${id} lacks the protection ${protection}: ${cause}`);
}

function expiryOf({ id, status }: ServerStatus): readonly string[] {
  const at = status?.certificateExpires;
  const warning = expiryWarning(at === undefined ? null : Date.parse(at), Date.now());
  return warning === null ? [] : [`${id} ${warning}`];
}

function leadershipOf({ leader, leaderId, servers }: ClusterStatus): readonly string[] {
  if (leader !== null) return [];
  if (leaderId !== null) return [`the others name ${leaderId} as leader, but it gives no status`];
  const missing = servers.filter(({ status }) => status === null).map(({ id }) => id);
  const why = missing.length === 0 ? "" : `: start or reconnect ${missing.join(", ")}`;
  return [`there is no leader${why}`];
}

/** Where servers contradict each other, so that clients may see two histories. */
function disagreementsOf({ servers }: ClusterStatus): readonly string[] {
  const statuses = servers.flatMap(({ status }) => status ?? []);
  const clusters = Map.groupBy(statuses, ({ clusterId }) => clusterId);
  clusters.delete(undefined);
  const named = [...clusters].map(([id, all]) => `${all.map((it) => it.id).join(", ")} to ${id}`);
  const leaders = statuses.filter(({ role }) => role === "leader");
  const terms = leaders.map(({ id, term }) => `${id} in term ${term}`);
  return [
    ...(named.length > 1 ? [`the servers belong to different clusters: ${named.join("; ")}`] : []),
    ...(terms.length > 1 ? [`several servers lead: ${terms.join(", ")}`] : []),
  ];
}

async function statusOf(context: ClientContext): Promise<Output> {
  const found = await clusterStatus(context);
  const { servers, leader, leaderId } = found;
  const [head = "", ...lines] = tableLines([HEAD, ...servers.map((it) => cellsOf(it, found))]);
  const painted = lines.map((line, at) => {
    const status = servers[at]?.status;
    if (status === null) return context.emphasise(line, "red");
    return status?.role === "leader" ? context.emphasise(line, "green") : line;
  });
  const warnings = servers.flatMap((it) => [
    ...warningsOf(it, found),
    ...alarmsOf(it),
    ...protectionsOf(it),
    ...expiryOf(it),
  ]);
  const disagreements = disagreementsOf(found);
  const takePart = servers.every(({ status }) => status && !status.trouble && !status.awaits);
  const voters = servers.filter(({ id }) => isVoter(found.members, id));
  const allVote =
    found.members.returning === undefined &&
    voters.every(({ status }) => status && takesPart(status));
  const isHealthy = leader !== null && takePart && allVote && disagreements.length === 0;
  const notes = [...servers.flatMap(dataOf), ...warnings, ...leadershipOf(found), ...disagreements];
  return {
    text: [head, ...painted, ...notes].join("\n"),
    json: { leader: leaderId, servers, disagreements },
    code: isHealthy ? EXIT.ok : EXIT.violated,
  };
}

export const command = clientCommand(
  "status",
  "Print the status of each server; exit code 1 if one is unhealthy, they disagree, or none leads",
  {},
  statusOf,
);

/**
 * The merged status of all servers. A single server may know little: it was restarted alone, was
 * removed, or has not joined yet. So every server that any answer names is asked.
 */

import { Failed, type PromiseClient, Unknown } from "../../service/client/index.ts";
import { memberIds } from "../../shell/base/names.ts";
import { UsageError } from "../common/exit-codes.ts";
import type { ClientContext } from "./client-command.ts";

type Status = Awaited<ReturnType<PromiseClient["status"]>>;
export type Members = Awaited<ReturnType<PromiseClient["members"]["list"]>>;

/** A server and its status. */
export interface ServerStatus {
  readonly id: string;
  /** Null if it is not known. */
  readonly url: string | null;
  /** Null if the request failed. */
  readonly status: Status | null;
  /** Why the request failed. The name is a key of `--json`. */
  readonly fault?: { readonly code: string; readonly message: string };
}

/** The cluster, according to its best-informed servers. */
export interface ClusterStatus {
  /** The members, then others that answer. */
  readonly servers: readonly ServerStatus[];
  /** The status of the leader; null if it gives none, or if there is none. */
  readonly leader: Status | null;
  /** The name of the leader; null if no server knows one. */
  readonly leaderId: string | null;
  readonly members: Members;
}

interface Answer {
  readonly url: string;
  readonly view: { readonly status: Status; readonly members: Members } | null;
  readonly fault?: ServerStatus["fault"];
}

/** Asks all servers. Fails if none answers until the deadline. */
export async function clusterStatus(context: ClientContext): Promise<ClusterStatus> {
  const found = await askAll(context);
  if (found.some(({ view }) => view !== null)) return merged(found);
  // They may be starting. If not, this says what is wrong.
  await context.client.status();
  return merged(await askAll(context));
}

/** Asks the servers that were given, and those whose addresses they tell. */
async function askAll({ endpoints, clientOf }: ClientContext): Promise<readonly Answer[]> {
  const answers = new Map<string, Answer | null>();
  const visit = async (url: string): Promise<void> => {
    if (answers.has(url)) return;
    answers.set(url, null);
    const answer = await ask(url, clientOf);
    answers.set(url, answer);
    const others = (answer.view?.members.addresses ?? []).map(({ client }) => originOf(client));
    // A token never goes from https to http.
    const safe = others.filter((it) => !url.startsWith("https:") || it.startsWith("https:"));
    await Promise.all(safe.map(visit));
  };
  await Promise.all(endpoints.map((url) => visit(originOf(url))));
  return [...answers.values()].filter((it) => it !== null);
}

const originOf = (url: string): string => URL.parse(url)?.origin ?? url;

async function ask(url: string, clientOf: ClientContext["clientOf"]): Promise<Answer> {
  try {
    const client = clientOf(url);
    const [status, members] = await Promise.all([client.status(), client.members.list()]);
    return { url, view: { status, members } };
  } catch (error) {
    // A member has a URL to which the token must not go.
    if (error instanceof UsageError)
      return { url, view: null, fault: { code: "untrusted", message: error.message } };
    if (!(error instanceof Failed || error instanceof Unknown)) throw error;
    const code = error instanceof Failed ? error.code : "no-answer";
    return { url, view: null, fault: { code, message: error.message } };
  }
}

type ServerView = NonNullable<Answer["view"]>;

/** A server that is removed, empty or an old copy may name any members, and any leader. */
export function takesPart({ removedAt, trouble, awaits, configuration }: Status): boolean {
  return removedAt === null && !trouble && !awaits && configuration.voters.length > 0;
}

/** Best-informed first: servers that serve under a leader, then those with the longest log. */
function byFreshness({ status: a }: ServerView, { status: b }: ServerView): number {
  const isLed = (it: Status): number => Number(takesPart(it) && it.leader !== null);
  const isIn = (it: Status): number => Number(takesPart(it));
  const leads = (it: Status): number => Number(it.role === "leader");
  return (
    isLed(b) - isLed(a) ||
    isIn(b) - isIn(a) ||
    (isLed(a) && b.term - a.term) ||
    leads(b) - leads(a) ||
    b.lastIndex - a.lastIndex
  );
}

function merged(answers: readonly Answer[]): ClusterStatus {
  const known = answers.flatMap(({ view }) => view ?? []).toSorted(byFreshness);
  const { status: best, members } = known[0] as ServerView;
  const addresses = new Map(
    known.toReversed().flatMap((it) => it.members.addresses.map((at) => [at.id, at] as const)),
  );
  const ids = [...new Set(memberIds(members))];
  const others = known.map(({ status }) => status.id).filter((id) => !ids.includes(id));
  const servers = [...ids, ...new Set(others)].map((id): ServerStatus => {
    const answer = answers.find(({ view }) => view?.status.id === id);
    if (answer?.view) return { id, url: answer.url, status: answer.view.status };
    const url = addresses.get(id)?.client ?? null;
    const problem =
      url === null ? undefined : answers.find((it) => it.url === originOf(url))?.fault;
    return { id, url, status: null, ...(problem && { fault: problem }) };
  });
  // Another cluster may use the same names. One server at two addresses counts once.
  for (const { url, view } of answers) {
    const isListed = servers.some(
      ({ status }) =>
        status?.id === view?.status.id && status?.clusterId === view?.status.clusterId,
    );
    if (view && !isListed) servers.push({ id: view.status.id, url, status: view.status });
  }
  const leaderId = takesPart(best) ? (best.leader?.id ?? null) : null;
  const leader = servers.find(({ id, status }) => id === leaderId && status?.role === "leader");
  return {
    servers,
    leader: leader?.status ?? null,
    leaderId,
    members: { ...members, addresses: ids.flatMap((id) => addresses.get(id) ?? []) },
  };
}

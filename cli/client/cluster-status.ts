/**
 * What all servers of a cluster say, merged. A single server may know little: it was restarted
 * alone, was removed, or has not joined yet. So every server that anybody names is asked.
 */
import { Failed, type PromiseClient, Unknown } from "../../service/client/index.ts";
import type { ClientContext } from "./client-command.ts";

type Status = Awaited<ReturnType<PromiseClient["status"]>>;
type Members = Awaited<ReturnType<PromiseClient["members"]["list"]>>;

/** A server, and what it says. */
export interface Surveyed {
  readonly id: string;
  /** Null if it is not known. */
  readonly url: string | null;
  /** Null if it gives none. */
  readonly status: Status | null;
  /** Why it gives none. */
  readonly fault?: { readonly code: string; readonly message: string };
}

/** The cluster, as those know it who know it best. */
export interface Survey {
  /** The members, then others that answer. */
  readonly servers: readonly Surveyed[];
  /** The status of the leader; null if it gives none, or if there is none. */
  readonly leader: Status | null;
  /** The name of the leader; null if no server knows one. */
  readonly leaderId: string | null;
  readonly members: Members;
}

interface Answer {
  readonly url: string;
  readonly said: { readonly status: Status; readonly members: Members } | null;
  readonly fault?: Surveyed["fault"];
}

/** Asks all servers. Fails if none answers until the deadline. */
export async function survey(context: ClientContext): Promise<Survey> {
  const found = await askAll(context);
  if (found.some(({ said }) => said !== null)) return merged(found);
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
    const answer = await ask(url, clientOf(url));
    answers.set(url, answer);
    const others = (answer.said?.members.addresses ?? []).map(({ client }) => originOf(client));
    // A token never goes from https to http.
    const safe = others.filter((it) => !url.startsWith("https:") || it.startsWith("https:"));
    await Promise.all(safe.map(visit));
  };
  await Promise.all(endpoints.map((url) => visit(originOf(url))));
  return [...answers.values()].filter((it) => it !== null);
}

const originOf = (url: string): string => URL.parse(url)?.origin ?? url;

async function ask(url: string, client: PromiseClient): Promise<Answer> {
  try {
    const [status, members] = await Promise.all([client.status(), client.members.list()]);
    return { url, said: { status, members } };
  } catch (error) {
    if (!(error instanceof Failed || error instanceof Unknown)) throw error;
    const code = error instanceof Failed ? error.code : "no-answer";
    return { url, said: null, fault: { code, message: error.message } };
  }
}

type Said = NonNullable<Answer["said"]>;

/** The better informed first: who hears a leader, then who has the latest log. */
function byKnowledge({ status: a }: Said, { status: b }: Said): number {
  const isLed = (it: Status): number => Number(it.leader !== null);
  const isIn = (it: Status): number => Number(it.removedAt === null);
  const leads = (it: Status): number => Number(it.role === "leader");
  return (
    isLed(b) - isLed(a) ||
    isIn(b) - isIn(a) ||
    (isLed(a) && b.term - a.term) ||
    leads(b) - leads(a) ||
    b.lastIndex - a.lastIndex
  );
}

function merged(answers: readonly Answer[]): Survey {
  const known = answers.flatMap(({ said }) => said ?? []).toSorted(byKnowledge);
  const { status: best, members } = known[0] as Said;
  const addresses = new Map(
    known.toReversed().flatMap((it) => it.members.addresses.map((at) => [at.id, at] as const)),
  );
  const { voters, outgoingVoters, learners } = members;
  const ids = [...new Set([...voters, ...outgoingVoters, ...learners])];
  const others = known.map(({ status }) => status.id).filter((id) => !ids.includes(id));
  const servers = [...ids, ...new Set(others)].map((id): Surveyed => {
    const answer = answers.find(({ said }) => said?.status.id === id);
    if (answer?.said) return { id, url: answer.url, status: answer.said.status };
    const url = addresses.get(id)?.client ?? null;
    const fault = url === null ? undefined : answers.find((it) => it.url === originOf(url))?.fault;
    return { id, url, status: null, ...(fault && { fault }) };
  });
  // Another cluster may use the same names. One server at two addresses counts once.
  for (const { url, said } of answers) {
    const isListed = servers.some(
      ({ status }) =>
        status?.id === said?.status.id && status?.clusterId === said?.status.clusterId,
    );
    if (said && !isListed) servers.push({ id: said.status.id, url, status: said.status });
  }
  const leaderId = best.leader?.id ?? null;
  const leader = servers.find(({ id, status }) => id === leaderId && status?.role === "leader");
  return {
    servers,
    leader: leader?.status ?? null,
    leaderId,
    members: { ...members, addresses: ids.flatMap((id) => addresses.get(id) ?? []) },
  };
}

/**
 * The leader's part of a membership call. Each attempt does what is still to do, judged by the
 * committed members alone: so no leader remembers a call, and any can go on with it.
 */

import type { Configuration, ServerId } from "../../kernel/index.ts";
import { isMember } from "../../kernel/index.ts";
import { holdsWithin } from "../base/clock.ts";
import { messageOf } from "../base/error-message.ts";
import { isRequestError, NotLeader, OutcomeUnknown, Refused, refused } from "../base/errors.ts";
import { isLaterId, memberIds, nameOf } from "../base/names.ts";
import type { Task } from "../base/task.ts";
import { promiseOf } from "../base/task.ts";
import type { IdentityRecord } from "../identity/record.ts";
import { recordCommand, recordOf } from "../identity/record.ts";
import type { MembersWanted } from "../interfaces/membership.ts";
import { ledgerCommand } from "../machine/ledger.ts";
import { changeMembers } from "./change-members.ts";
import type { Lag } from "./member-call.ts";
import type { Change, MembersHost } from "./member-rules.ts";
import { canonical, conflictOf, inputErrorOf, isAt, withIds } from "./member-rules.ts";

/** Makes one attempt after the other. An attempt goes on even if its caller has left. */
export function attemptsInTurn(host: MembersHost): (change: Change) => Task<Lag | null> {
  let last = Promise.resolve();
  return (change) => (answer) => {
    last = last
      .then(() => attemptAt(host, change))
      .then(
        (value) => answer({ value }),
        (error) =>
          answer({ error: isRequestError(error) ? error : inDoubt("an attempt began")(error) }),
      );
    return undefined;
  };
}

/** One attempt at the leader. Null: all is done. A definite error has changed nothing. */
async function attemptAt(host: MembersHost, asked: Change): Promise<Lag | null> {
  const { addresses } = host;
  const members = await committedMembers(host);
  const inputError = inputErrorOf(host, asked);
  const change = inputError === null ? withIds(host, asked, members) : asked;
  const error = inputError ?? conflictOf(host, change, members);
  if (error !== null) throw refused("malformed", host.route(), error).error;
  const isReturn = asked.old === asked.id;
  const { kind, id, address, learner, isAdded, force = false } = change;
  if (id === undefined || address === undefined) return finish(host, members, change, isReturn);
  const isNew = !isMember(members, id);
  if (!isNew && isReturn && !isAt(host, id, address)) {
    const advice = "it needs no replacement. To move it, restart it with the new address";
    const detail = `${id} still runs at ${addresses.addressOf(id)}: ${advice}`;
    return { ...(await lagOf(host, id, { reason: "malformed", detail })), isUnchanged: true };
  }
  const isKnown = isAdded || addresses.replicated(id) === address;
  if (!isKnown) await replicate(host, members, id, address);
  if (!isNew) return finish(host, members, change, isReturn);
  const learners = [...members.learners.filter((it) => nameOf(it) !== asked.id), id];
  const added = become(host, members, { voters: members.voters, learners, force });
  await (isKnown ? added : after(`the address of ${id} was stored`, added));
  if (learner && kind === "add") return null;
  return after(`${id} was added as a learner`, attemptAt(host, { ...asked, isAdded: true }));
}

function become(host: MembersHost, basedOn: Configuration, wanted: MembersWanted): Promise<void> {
  return promiseOf(changeMembers(host, wanted, basedOn));
}

/** Once `id` is a member: promotes it, and removes `old`. */
async function finish(
  host: MembersHost,
  members: Configuration,
  { kind, id, old, learner, force = false, isAdded }: Change,
  isReturn: boolean,
): Promise<Lag | null> {
  const { voters, learners } = members;
  const voter = kind === "move" || learner ? undefined : id;
  // A voter takes the place of the other directory of its name.
  const stays = (it: ServerId): boolean =>
    nameOf(it) !== nameOf(old ?? null) && (it === voter || nameOf(it) !== nameOf(voter ?? null));
  const promoted = learners.filter((it) => it === voter);
  const wanted = {
    voters: [...voters.filter(stays), ...promoted],
    learners: learners.filter((it) => stays(it) && it !== voter),
    force,
  };
  if (voter === undefined || promoted.length === 0) {
    const isChecked = id !== undefined && !force && (id === voter || isReturn);
    const lag = isChecked ? await whyNotServing(host, id) : null;
    if (lag === null && !memberIds(members).every(stays)) await become(host, members, wanted);
    const isUnderWay = isAdded || (isChecked && isLaterId(id) && host.fitness.answers(id));
    return lag && { ...lag, isUnchanged: !(isUnderWay && learner) };
  }
  // A good report may be that of an earlier run, if the learner has only just been restarted.
  const { fitness } = host;
  const needsNews = !force && fitness.answers(voter) && fitness.flawOf(voter) === null;
  if (needsNews && !(await waitFor(host, fitness.listenTo(voter))))
    return lagOf(host, voter, { reason: "silent" });
  try {
    await become(host, members, wanted);
    return null;
  } catch (error) {
    const isLag = error instanceof Refused && ["silent", "not-caught-up"].includes(error.reason);
    if (isLag) return lagOf(host, voter, error);
    throw error;
  }
}

async function lagOf(
  host: MembersHost,
  id: ServerId,
  { reason, detail }: Pick<Lag, "reason" | "detail">,
): Promise<Lag> {
  const { fitness } = host;
  const hasDiverged = await confirmsDivergence(host, id);
  const { peers, lastIndex } = host.status();
  const peer = peers.find((it) => it.id === id);
  const { matchIndex = 0, appliedIndex = 0 } = peer ?? {};
  const takesSnapshot = peer !== undefined && fitness.takesSnapshot(peer);
  const progress = { matchIndex, appliedIndex, lastIndex, takesSnapshot, hasDiverged };
  const why = hasDiverged ? fitness.flawOf(id) : fitness.snapshotFailureOf(id, matchIndex);
  if (why !== null) return { reason: "not-caught-up", detail: nameOf(why), ...progress };
  return { reason, ...(detail && { detail: nameOf(detail) }), ...progress };
}

/**
 * A divergence ends the call, so a new report must confirm it. The last report of `id` may come
 * from a data directory that has been replaced by a healthy one since.
 */
async function confirmsDivergence(host: MembersHost, id: ServerId): Promise<boolean> {
  const { fitness } = host;
  const hasDiverged = (): boolean =>
    fitness.differs(id) || host.status().peers.some((it) => it.id === id && it.hasDiverged);
  if (!hasDiverged()) return false;
  return (await waitFor(host, fitness.listenForReport(id))) && hasDiverged();
}

/** That it is a member already is not enough: it may have lost its disk a moment ago. */
async function whyNotServing(host: MembersHost, id: ServerId): Promise<Lag | null> {
  const { fitness, route } = host;
  if (id === route().id) return null;
  const hasSpoken = await waitFor(host, fitness.listenTo(id));
  const advice = "start it if it is down, and read its status";
  const detail = hasSpoken ? fitness.flawOf(id) : `${id} is a member, but is silent: ${advice}`;
  if (detail === null) return null;
  return lagOf(host, id, { reason: hasSpoken ? "not-caught-up" : "silent", detail });
}

/** Whether `hasHappened` becomes true within an election timeout. */
function waitFor(
  { clock, electionTimeout, batchNews }: MembersHost,
  hasHappened: () => boolean,
): Promise<boolean> {
  return holdsWithin(clock, electionTimeout, { news: batchNews, holds: hasHappened });
}

/** No failure is definite after something was `done`. */
export function inDoubt(done: string): (error: unknown) => OutcomeUnknown {
  return (error) =>
    error instanceof OutcomeUnknown
      ? error
      : new OutcomeUnknown({ message: `${nameOf(done)}, then: ${messageOf(error)}` });
}

function after<A>(done: string, rest: Promise<A>): Promise<A> {
  return rest.catch((error) => Promise.reject(inDoubt(done)(error)));
}

/** After the read, this leader has applied all earlier changes and records. */
async function committedMembers({
  enqueue,
  route,
  settledMembers,
}: MembersHost): Promise<Configuration> {
  await promiseOf((answer) => void enqueue({ kind: "read", answer }));
  const { role, leaderId } = route();
  if (role !== "leader") throw new NotLeader({ leaderId: nameOf(leaderId) });
  const members = settledMembers();
  if (members === null) throw refused("change-in-progress", { leaderId }).error;
  return members;
}

/** Commits the address of `id`, and the configured ones of members that have no other yet. */
function replicate(
  { status, enqueue, addresses: book, link }: MembersHost,
  members: Configuration,
  id: ServerId,
  address: string,
): Promise<unknown> {
  const configured = memberIds(members)
    .filter((it) => book.replicated(it) === undefined)
    .map((it) => [it, book.addressOf(it) ?? ""] as const)
    .filter(([, list]) => list.split(",").every((it) => canonical(link, it) !== null));
  const addresses = Object.fromEntries([...configured, [id, address]]);
  const { clusterId } = status();
  // Any record but one of the ledger would give a cluster without an id this one.
  const record = clusterId
    ? { id: clusterId, incarnations: {} }
    : (recordOf(ledgerCommand("none", { kind: "checkpoint" })) as IdentityRecord);
  const command = recordCommand({ ...record, addresses });
  return promiseOf((answer) => void enqueue({ kind: "propose", command, isRecord: true, answer }));
}

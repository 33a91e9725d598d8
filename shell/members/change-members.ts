/** One change of the members at the leader (thesis §4.3), for `changeMembers` and for attempts. */

import type { Configuration, ServerId } from "../../kernel/index.ts";
import type { Condition } from "../base/clock.ts";
import type { RequestError } from "../base/errors.ts";
import { refused } from "../base/errors.ts";
import type { PeerStatus, Status } from "../base/status.ts";
import { idsIn } from "../base/status.ts";
import type { Task } from "../base/task.ts";
import { RETRY_MS, repeated } from "../calls/call.ts";
import type { MembersWanted } from "../interfaces/membership.ts";
import type { MembersHost } from "./member-rules.ts";

/**
 * Of two ids with one name, the earlier is the voter. If only one is to stay, it is the one that
 * answers. What is no array is rejected later.
 */
export function idsWanted(wanted: MembersWanted, host: MembersHost): MembersWanted {
  const { voters, learners, force = false } = wanted;
  const { fitness } = host;
  const route = host.route();
  if (!Array.isArray(voters) || !Array.isArray(learners)) return wanted;
  const learnerOf = (name: ServerId): ServerId => idsIn(route, name).at(-1) ?? name;
  const voterOf = (name: ServerId): ServerId => {
    const ids = idsIn(route, name);
    return ids.find((id) => learners.includes(name) || fitness.answers(id)) ?? ids[0] ?? name;
  };
  return { voters: Array.from(voters, voterOf), learners: Array.from(learners, learnerOf), force };
}

const CATCH_UP_MS = 100;

/**
 * A change of members, which waits out the moments in which the server itself is in the way.
 * A new voter's incarnation is bound within moments of its first connection: that may take an
 * election timeout. Such a record can put a learner that had caught up behind, for one round trip.
 * Its report that it has applied its log may take an election timeout too.
 */
export function changeMembers(
  host: MembersHost,
  { voters, learners, force = false }: MembersWanted,
  basedOn?: Configuration,
): Task<void> {
  const { electionTimeout, batchNews } = host;
  const change = { voters, learners, force, ...(basedOn && { basedOn }) };
  const propose: Task<void> = (answer) =>
    void host.enqueue({ kind: "propose-configuration", ...change, answer });
  if (force || !Array.isArray(voters)) return propose;
  const isBound: Condition = { news: batchNews, holds: () => !host.awaitsIdentityOf(voters) };
  return repeated(host, () => {
    let lagsSince: number | undefined;
    return (call) => {
      if (!isBound.holds()) {
        lagsSince = undefined;
        const leftMs = electionTimeout - call.waitedMs;
        if (leftMs >= 1) return call.retry(leftMs, isBound);
        return call.end(refused("not-caught-up", { leaderId: call.route.id }));
      }
      call.await(propose, (result) => {
        const status = host.status();
        if ("value" in result || !isBriefLag(result.error, status, voters)) return call.end(result);
        lagsSince ??= call.waitedMs;
        const awaitsReport = "detail" in result.error;
        const leftMs =
          lagsSince + CATCH_UP_MS + (awaitsReport ? electionTimeout : 0) - call.waitedMs;
        if (leftMs < 1) return call.end(result);
        const news = promotedIn(status, voters).map(({ id }) => host.fitness.listenForProgress(id));
        const hasMoved = { news: batchNews, holds: () => news.some((it) => it()) };
        call.retry(Math.min(leftMs, RETRY_MS), hasMoved);
      });
    };
  });
}

function promotedIn({ peers, configuration }: Status, voters: readonly ServerId[]): PeerStatus[] {
  return peers.filter(({ id }) => voters.includes(id) && configuration.learners.includes(id));
}

function isBriefLag(error: RequestError, status: Status, voters: readonly ServerId[]): boolean {
  if (error._tag !== "Refused" || error.reason !== "not-caught-up") return false;
  return promotedIn(status, voters).every((it) => it.mode === "replicate" && !it.hasDiverged);
}

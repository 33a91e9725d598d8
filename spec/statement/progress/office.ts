/**
 * A leader stays in office for any number of rounds, and the live servers follow it. All other
 * servers may crash, be cut off, be removed, or campaign, as long as no later term reaches `up`.
 *
 * The claim begins at the mark, if `server` `mayServe`, and the others of `up` run with PreVote or
 * CheckQuorum. It ends when a server of `up` crashes, at a step that `isExcused`, or when the
 * heartbeat timer, a heartbeat or its response is late. Late entries and writes do not end it.
 *
 * The mark counts as a start of all timers, so an election timer of `up` that fires in rounds 0 to
 * 3 is early, and ends the claim. The leader's timer fires every few rounds, so set the mark in a
 * round in which it starts, as at the win. A follower's timers are put off by each heartbeat, but
 * may fire before the first. Then mark again.
 */
import type { Event, KernelConfig, Message, ServerId, State, Term } from "../../../kernel/index.ts";
import { type Clauses, each, leads } from "../log-words.ts";
import { isMember, isQuorum, latest } from "../quorum-words.ts";
import { isAhead, keepsThePeace } from "./rivals.ts";
import { type Rounds, SHORTEST_TIMEOUT, type Step, stateOf } from "./rounds.ts";

/** One round for the heartbeat timer, and one for the heartbeat. */
export const ROUNDS_TO_FOLLOW = 2;

export interface Office {
  readonly isOn: boolean;
  /** The leader's term at the mark. */
  readonly term: Term;
  /** At the mark or since then, this server has been one that `follows`. */
  readonly hasJoined: (id: ServerId) => boolean;
  /** Each step since the mark `keepsThePeace`, apart from those of live servers yet to join. */
  readonly isPeace: boolean;
}

export const NO_OFFICE: Office = { isOn: false, term: 0, hasJoined: () => false, isPeace: true };

export const officeHolds = ({ wasLate }: Rounds, { isOn }: Office, late: Message): boolean =>
  isOn && !(wasLate(late) && isHeartbeat(late));

/** What is true of each server `id` while the `officeHolds`. */
export function ofOffice(rounds: Rounds, office: Office, id: ServerId): Clauses {
  const { cluster, server, up, round } = rounds;
  const { term, hasJoined } = office;
  const own = stateOf(cluster, server);
  const isFollower = id !== server && up.voters.includes(id);
  return {
    leaderStays: isInOffice(own) && own.currentTerm === term,
    followersJoin: !isFollower || round <= ROUNDS_TO_FOLLOW || hasJoined(id),
    followersStay: !isFollower || !hasJoined(id) || follows(stateOf(cluster, id), term),
    noLaterTerm: office.isPeace,
  };
}

export const isHeartbeat = ({ kind }: Message): boolean =>
  kind === "heartbeat-request" || kind === "heartbeat-response";

/** The server leads, and does not hand its office over to another. */
export const isInOffice = ({ role }: State): boolean =>
  role.kind === "leader" && role.transferTo === null;

export const follows = ({ role, currentTerm, leaderContact }: State, term: Term): boolean =>
  role.kind === "follower" && currentTerm === term && leaderContact;

/** Whether `id` is a member of the latest configuration in `state`. */
export const isListed = (id: ServerId, state: State): boolean =>
  state.configurations.length > 0 && isMember(latest(state).configuration, id);

/** The leader is a voter, and `up` is a quorum of its members. */
export function isBacked(leader: ServerId, state: State, up: readonly ServerId[]): boolean {
  if (state.configurations.length === 0 || !up.includes(leader)) return false;
  const { configuration } = latest(state);
  return (
    configuration.voters.includes(leader) &&
    each(up, (id) => isListed(id, state)) &&
    isQuorum(configuration, (id) => up.includes(id))
  );
}

/** In the state `own`, `server` is in office and backed. All of `up` run, in no later term. */
export function mayServe({ cluster, server, up }: Rounds, own: State): boolean {
  const isNotAhead = (id: ServerId): boolean =>
    id === server || stateOf(cluster, id).currentTerm <= own.currentTerm;
  return (
    isInOffice(own) &&
    isBacked(server, own, up.voters) &&
    each(up.voters, (id) => cluster.isUp(id) && isNotAhead(id))
  );
}

export function officeAtMark(rounds: Rounds): Office {
  const { cluster, server, up } = rounds;
  const own = stateOf(cluster, server);
  const isGuarded = (id: ServerId): boolean => {
    const { config } = cluster.turn(id, cluster.lastTurn(id));
    return id === server || config.preVote || config.checkQuorum;
  };
  return {
    isOn: mayServe(rounds, own) && each(up.voters, isGuarded),
    term: own.currentTerm,
    hasJoined: (id) => follows(stateOf(cluster, id), own.currentTerm),
    isPeace: true,
  };
}

export function officeAfterStep(rounds: Rounds, office: Office, step: Step): Office {
  const { id, next } = step;
  const { term, hasJoined } = office;
  const isLive = rounds.up.voters.includes(id);
  const isYetToJoin = isLive && id !== rounds.server && !hasJoined(id);
  return {
    isOn: office.isOn && !(isLive && isExcused(rounds, office, step)),
    term,
    hasJoined: (it) => hasJoined(it) || (it === id && follows(next, term)),
    isPeace: office.isPeace && (isYetToJoin || keepsThePeace(rounds, term, step)),
  };
}

/** The steps of a server in `up` that end the claim. */
export function isExcused(rounds: Rounds, { term, hasJoined }: Office, step: Step): boolean {
  const { server, up, round } = rounds;
  const { id, event, config, next } = step;
  const isEarly = (timer: string): boolean => round < rounds.started(id, timer) + SHORTEST_TIMEOUT;
  if (event.kind === "election-timeout" && isEarly("election")) return true;
  if (event.kind === "minimum-election-timeout" && isEarly("minimum-election")) return true;
  if (deposes(config, event, term)) return true;
  // In the first two rounds, a server that has not heard the leader yet may move to a later term.
  if (id !== server) return !hasJoined(id) && next.currentTerm > term;
  // Somebody asks the leader to hand over, or has changed the members so that `up` is not enough.
  return event.kind === "transfer-leadership" || (leads(next) && !isBacked(id, next, up.voters));
}

/** News of a later term arrives. With CheckQuorum, a request for votes is no such news (§4.2.3). */
export function deposes({ checkQuorum }: KernelConfig, event: Event, term: Term): boolean {
  if (event.kind !== "message") return false;
  const { message } = event;
  const isPlainRequest =
    message.kind === "pre-vote-request" ||
    (message.kind === "request-vote-request" && !message.leadershipTransfer);
  return isAhead(message, term) && !(checkQuorum && isPlainRequest);
}

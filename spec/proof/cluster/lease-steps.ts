/** What one step does to leases, in formulas without quantifiers. */
import {
  type Event,
  type KernelConfig,
  type Message,
  type ReadName,
  type ServerId,
  type State,
  step,
} from "../../../kernel/index.ts";
import { hasGivenUp, isBound, relies, requestIn } from "../../contract/leases.ts";
import { hasLease, isAmong, roundOf, sameRead, waitingIn } from "../../contract/reads.ts";
import { isQuorum, latest, leads, messageOf } from "../../contract/terms.ts";
import { at } from "../../statement/logic.ts";
import { fold, lemma, predicate, unfold, value } from "../tactics.ts";
import { after, mayStep, messageAt, sendsAt } from "./predicates.ts";
import { knowContract } from "./steps.ts";
import { startedBy } from "./timers.ts";

export const askedBy = (c: KernelConfig): number => c.minimumElectionTimeout ?? 0;

/** A round of heartbeats that may give a lease is named by a read of the leader's own. */
const beginsWith = (context: readonly ReadName[], name: ReadName): boolean =>
  context.length > 0 && sameRead(at(context, 0), name);

export function hasRound(s: State, name: ReadName): boolean {
  const round = roundOf(s);
  return round !== null && beginsWith(round.context, name);
}

export function nameOfRound(s: State): string {
  const round = roundOf(s);
  return round !== null && round.context.length > 0 ? at(round.context, 0).read : "";
}

export const seeksLease = (s: State): boolean => roundOf(s)?.givesLease === true;

export const isRequest = (m: Message, name: ReadName): boolean =>
  m.kind === "heartbeat-request" && m.from === name.origin && beginsWith(m.context, name);

export const isResponse = (m: Message, name: ReadName): boolean =>
  m.kind === "heartbeat-response" && m.to === name.origin && beginsWith(m.context, name);

/** The term whose leader has, by this message, invited a successor. Else 0. */
export function invitationIn(m: Message | null): number {
  if (m?.kind === "timeout-now-request") return m.term;
  return m?.kind === "request-vote-request" && m.leadershipTransfer ? m.term - 1 : 0;
}

/** The step promises the leader of `term` to refuse votes for `ms`. */
export function promises(c: KernelConfig, s: State, e: Event, term: number, ms: number): boolean {
  const [n, { election, minimum }] = [after(c, s, e), startedBy(c, s, e)];
  const promised = Math.min(n.leasePromise ?? 0, election, minimum);
  return n.currentTerm === term && isBound(n) && ms <= promised;
}

/** The read is in no round yet. */
export const Waits = predicate({
  takes: "State Name Name",
  body: (s, origin, read) => isAmong(waitingIn(s), { origin, read }),
});

function knowWaits(s: State, origin: ServerId, read: string): void {
  if (Waits(s, origin, read)) unfold(Waits, s, origin, read);
  if (value(() => isAmong(waitingIn(s), { origin, read }))) fold(Waits, s, origin, read);
}

/** A name goes from waiting into a round, and from there into heartbeats and their responses. */
export const stepNamesRounds = lemma({
  takes: "Model Config State Event Int Name Name",
  given: (g, c, s, e) => mayStep(g, c, s, e),
  shows: (_g, c, s, e, j, origin, read) => {
    const { state: n, effects } = step(c, s, e);
    const [own, name] = [
      { origin: c.id, read },
      { origin, read },
    ];
    const [m, out] = [messageOf(e), sendsAt(effects, j) ? messageAt(effects, j) : null];
    const isOffered = Waits(s, c.id, read) || (e.kind === "read" && e.read === read);
    const isTaken = hasRound(s, own) || (isOffered && !Waits(n, c.id, read));
    const mayOpen = startedBy(c, s, e).lease ? isOffered : seeksLease(s) && hasRound(s, own);
    const asks = out !== null && isRequest(out, own);
    const responds = out !== null && isResponse(out, name);
    const asked = requestIn(m);
    return {
      waits: !Waits(n, c.id, read) || isOffered,
      round: !hasRound(n, own) || isTaken,
      opens: !seeksLease(n) || !hasRound(n, own) || mayOpen,
      sender: out === null || out.from === c.id,
      request: !asks || (isTaken && out.term === n.currentTerm),
      asks: !asks || !seeksLease(n) || requestIn(out) === askedBy(c),
      response: !responds || (m !== null && isRequest(m, name)),
      promise: !responds || m === null || asked === null || promises(c, s, e, m.term, asked),
    };
  },
  proof: (g, c, s, e, j, _origin, read) => {
    knowWaits(s, c.id, read);
    knowWaits(after(c, s, e), c.id, read);
    knowContract(
      g,
      c,
      s,
      e,
      j,
      "readRules leaseRules effectRules readEffectRules leaseEffectRules",
    );
  },
});

/** Only a timeout or an invitation frees a server, and only a leader without leases invites. */
export const stepKeepsPromises = lemma({
  takes: "Model Config State Event Int",
  given: (g, c, s, e) => mayStep(g, c, s, e),
  shows: (_g, c, s, e, j) => {
    const { state: n, effects } = step(c, s, e);
    const heard = invitationIn(messageOf(e));
    const told = sendsAt(effects, j) ? invitationIn(messageAt(effects, j)) : 0;
    const isOver = e.kind === "election-timeout" || e.kind === "minimum-election-timeout";
    const [isFree, isInvited] = [isOver || !isBound(s), n.currentTerm === heard + 1];
    const isSameTerm = n.currentTerm === s.currentTerm;
    return {
      term: s.currentTerm <= n.currentTerm,
      promise: isOver || s.leasePromise === undefined || s.leasePromise <= (n.leasePromise ?? 0),
      bound: isFree || isBound(n) || (isInvited && !isSameTerm),
      vote: isFree || n.votedFor === null || (isSameTerm && s.votedFor !== null) || isInvited,
      invites: told === 0 || told === heard || (told === n.currentTerm && hasGivenUp(c, n)),
      leads:
        !leads(n) ||
        (isSameTerm && n.currentTerm >= 1 && (leads(s) || s.role.kind === "candidate")),
      givesUp: !hasGivenUp(c, s) || !leads(n) || hasGivenUp(c, n),
      chosen: !relies(n) || (!hasGivenUp(c, n) && (c.minimumElectionTimeout ?? 1) >= 1),
      timer: !relies(n) || startedBy(c, s, e).lease || (relies(s) && e.kind !== "lease-timeout"),
    };
  },
  proof: (g, c, s, e, j) =>
    knowContract(g, c, s, e, j, "invariant rules leaseRules leaseEffectRules"),
});

export const isCounted = (s: State, p: ServerId): boolean =>
  seeksLease(s) && roundOf(s)?.acknowledgedBy.includes(p) === true;

/** By the end of this step, `p` has responded to the round that was to give a lease. */
export function backs(c: KernelConfig, s: State, e: Event, p: ServerId): boolean {
  const name = { origin: c.id, read: nameOfRound(s) };
  const responds = e.kind === "message" && e.message.from === p && isResponse(e.message, name);
  const goesOn = !startedBy(c, s, e).lease && seeksLease(s) && hasRound(s, name);
  return goesOn && (isCounted(s, p) || responds);
}

/** The step from `s` has given the lease that `n` has. */
export const Granted = predicate({
  takes: "Config State Event State",
  body: (c, s, e, n) => isQuorum(latest(n).configuration, (p) => p === c.id || backs(c, s, e, p)),
});

export const keepsLease = (c: KernelConfig, s: State, e: Event): boolean =>
  hasLease(s) && !startedBy(c, s, e).lease;

/** If `s` has a lease, the event `cause` gave it in the state `old`. */
export const stepCountsResponses = lemma({
  takes: "Model Config State Event State Event Name",
  given: (g, c, s, e) => mayStep(g, c, s, e),
  shows: (_g, c, s, e, old, cause, p) => {
    const n = after(c, s, e);
    const stays = !Granted(c, old, cause, s) || Granted(c, old, cause, n);
    return {
      counts: !isCounted(n, p) || backs(c, s, e, p),
      quorum: !hasLease(n) || (keepsLease(c, s, e) ? stays : Granted(c, s, e, n)),
    };
  },
  proof: (g, c, s, e, old, cause) => {
    const n = after(c, s, e);
    knowContract(g, c, s, e, -1, "invariant leaseRules");
    if (!hasLease(n)) return;
    if (!keepsLease(c, s, e)) return fold(Granted, c, s, e, n);
    if (!Granted(c, old, cause, s)) return;
    unfold(Granted, c, old, cause, s);
    fold(Granted, c, old, cause, n);
  },
});

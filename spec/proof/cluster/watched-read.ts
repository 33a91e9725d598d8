/**
 * Why reads are linearizable. The proof follows one arbitrary read, the *watched* read.
 * The ghost records how the cluster stood just before that read was asked: its *moment*.
 */
import type {
  Effect,
  Event,
  LogIndex,
  Message,
  ReadName,
  ServerId,
  State,
  Term,
} from "../../../kernel/index.ts";
import {
  forwardedBy,
  isAmong,
  namesIn,
  roundOf,
  sameRead,
  waitingIn,
} from "../../contract/reads.ts";
import { type Clauses, each } from "../../contract/terms.ts";

/** How the cluster stood at that moment. It means nothing before the watched read is asked. */
interface Moment {
  readonly termOnDisk: (id: ServerId) => Term;
  /** Whether no leader up to `term` had committed beyond `index`. */
  readonly coversUpTo: (term: Term, index: LogIndex) => boolean;
  /** The last index that anybody had committed. */
  readonly lastCommitted: LogIndex;
}

/** What has happened to the names of reads. */
export interface Watch {
  readonly read: ReadName;
  readonly moment: Moment;
  readonly wasAsked: (name: ReadName) => boolean;
  /** Whether a heartbeat of `leader` may have carried `name` before the watched read was asked. */
  readonly isEarly: (leader: ServerId, name: ReadName) => boolean;
}

export const hasBegun = ({ read, wasAsked }: Watch): boolean => wasAsked(read);

/** The watch after server `id` took `event`, and went to the state `next`. */
export function watchAfter(watch: Watch, id: ServerId, event: Event, next: State): Watch {
  const wasAsked = (name: ReadName): boolean =>
    watch.wasAsked(name) ||
    (event.kind === "read" && name.origin === id && name.read === event.read);
  const isUnused = (name: ReadName): boolean =>
    name.origin === id && isAmong(waitingIn(next), name);
  const isEarly = (leader: ServerId, name: ReadName): boolean =>
    watch.isEarly(leader, name) ||
    (leader === id && !wasAsked(watch.read) && wasAsked(name) && !isUnused(name));
  return { ...watch, wasAsked, isEarly };
}

function areEarly(watch: Watch, leader: ServerId, context: readonly ReadName[]): boolean {
  return each(namesIn(leader, context), (name) => watch.isEarly(leader, name));
}

/**
 * Holds of the present state of each server. Above all, a round with the watched read counts only
 * servers whose disks had no later term than the leader's when that read was asked.
 */
export function areReadsLinked(watch: Watch, id: ServerId, state: State): Clauses {
  const { wasAsked, moment } = watch;
  const round = roundOf(state);
  const isWatched = round !== null && isAmong(round.reads, watch.read);
  return {
    forwarded: each(forwardedBy(state), (read) => wasAsked({ origin: id, read })),
    waiting: each(waitingIn(state), wasAsked),
    unused: each(waitingIn(state), (name) => name.origin !== id || !watch.isEarly(id, name)),
    inRound: round === null || each(round.reads, wasAsked),
    earlyContext: round === null || hasBegun(watch) || areEarly(watch, id, round.context),
    lateContext: !isWatched || !areEarly(watch, id, round.context),
    responses:
      !isWatched ||
      each(round.acknowledgedBy, (peer) => moment.termOnDisk(peer) <= state.currentTerm),
    index: !isWatched || (round.index >= 0 && moment.coversUpTo(state.currentTerm, round.index)),
  };
}

/**
 * Whether an answer at `index` covers all that was committed when the watched read was asked. It is
 * true for any other read.
 */
function isFresh({ read, moment }: Watch, name: ReadName, index: LogIndex): boolean {
  return !sameRead(name, read) || index >= moment.lastCommitted;
}

/** What is true of a message when it leaves its host, and ever after. */
export function isTrueOfReads(watch: Watch, message: Message): boolean {
  switch (message.kind) {
    case "heartbeat-request":
      return hasBegun(watch) || areEarly(watch, message.from, message.context);
    case "heartbeat-response":
      return (
        areEarly(watch, message.to, message.context) ||
        (hasBegun(watch) && watch.moment.termOnDisk(message.from) <= message.term)
      );
    case "read-index-request": {
      const name = { origin: message.from, read: message.read };
      const showsItsTerm =
        !sameRead(name, watch.read) || watch.moment.termOnDisk(message.from) <= message.term;
      return watch.wasAsked(name) && showsItsTerm;
    }
    case "read-index-response": {
      const name = { origin: message.to, read: message.read };
      return watch.wasAsked(name) && isFresh(watch, name, message.index);
    }
    default:
      return true;
  }
}

/** A host never uses the name of a read twice, not even after a restart. */
export function mayHappenToReads(watch: Watch, id: ServerId, event: Event): boolean {
  if (event.kind === "message") return isTrueOfReads(watch, event.message);
  return event.kind !== "read" || !watch.wasAsked({ origin: id, read: event.read });
}

export function sendsTheTruthOfReads(watch: Watch, effect: Effect): boolean {
  const isMessage = effect.kind === "send" || effect.kind === "send-snapshot";
  return !isMessage || isTrueOfReads(watch, effect.message);
}

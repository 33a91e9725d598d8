/** A leader's part in one term: it calls for seals, gathers the answers, and gives its verdict. */
import {
  configurationOf,
  isMember,
  type LogIndex,
  lastIndex,
  type ServerId,
  type State,
  type Term,
} from "../../kernel/index.ts";
import { type Answer, type Call, isSameRound } from "./notes.ts";
import { type Likeness, likenessOf } from "./seal.ts";
import { type Ballot, verdictOf } from "./votes.ts";

/** What the leader knows of its own state. */
export interface Facts {
  readonly now: number;
  /** The last entry that may have changed it. */
  readonly changedAt: LogIndex;
  /** The least time between two rounds. */
  readonly restMs: number;
  /** For how long it waits for a voter's answer, after its own. */
  readonly patience: number;
  readonly isOld: boolean;
}

export interface Compared {
  readonly at: LogIndex;
  readonly kind: Likeness["kind"];
}

export class Rounds {
  readonly term: Term;
  call: Call | undefined;
  /** The last answer of each member, the leader included. It may be of an earlier round. */
  readonly #answers = new Map<ServerId, Answer>();
  /** How each member's seal was last compared with the leader's. */
  readonly compared = new Map<ServerId, Compared>();
  readonly #id: ServerId;
  readonly #ballots = new Map<ServerId, Ballot>();
  readonly #hurriedFor = new Set<ServerId>();
  #voters: readonly ServerId[] = [];
  #isHurried = false;
  #needsAnother = false;
  #answeredAt: number | undefined;
  /** A state on disk is compared range by range, in a *pass*. Any other has one round in a pass. */
  #pass = { at: 0, next: "" };
  #isRepeat = false;

  constructor(id: ServerId, term: Term) {
    this.#id = id;
    this.term = term;
  }

  /** The other members that say that their states differ. */
  get disputants(): readonly ServerId[] {
    const peers: ServerId[] = [];
    for (const [id, { disputes }] of this.#answers)
      if (disputes !== undefined && id !== this.#id) peers.push(id);
    return peers.sort();
  }

  /** Whether a member's seal differs from the leader's, in a round that has no verdict yet. */
  get isDisputed(): boolean {
    const { at, verdict } = this.call ?? {};
    if (verdict !== undefined) return false;
    return [...this.compared.values()].some((it) => it.at === at && it.kind === "differs");
  }

  isUnsound(peer: ServerId): boolean {
    return (this.#answers.get(peer)?.standing ?? "sound") !== "sound";
  }

  heard(peer: ServerId, answer: Answer, now: number): void {
    const last = this.#answers.get(peer);
    if (answer.term !== this.term || answer.number < (last?.number ?? 0)) return;
    this.#answers.set(peer, answer);
    if (!isSameRound(answer, this.call) || answer.status === "waiting") return;
    if (answer.status === "missed" || this.#outdatesVerdict(peer, answer))
      this.#needsAnother = true;
    // The leader hears itself after each batch of inputs, mostly with the same seal.
    const isRepeated = this.#ballots.has(peer) && isSameSeal(answer, last);
    this.#ballots.set(peer, answer);
    if (isRepeated) return;
    if (peer === this.#id && this.#answeredAt === undefined) {
      this.#answeredAt = now;
      if (!this.#isRepeat) this.#pass.next = answer.next ?? "";
    }
    for (const id of peer === this.#id ? this.#ballots.keys() : [peer]) this.#compare(id);
  }

  /** `peer` has restarted, perhaps with other code. */
  forget(peer: ServerId): void {
    for (const it of [this.#answers, this.compared, this.#ballots, this.#hurriedFor])
      it.delete(peer);
  }

  /** Skips the next rest, because a promotion waits. It does so once for each run of `peer`. */
  hurryFor(peer: ServerId): void {
    this.#isHurried ||= !this.#hurriedFor.has(peer);
    this.#hurriedFor.add(peer);
  }

  /** Gives `call` its verdict, or replaces it by the next one. */
  tick(state: State, facts: Facts): void {
    const { call } = this;
    const { now, patience } = facts;
    this.#voters = configurationOf(state).voters;
    const isOverdue = now - (this.#answeredAt ?? now) >= patience;
    if (call && !call.verdict && this.#answeredAt !== undefined) {
      const verdict = verdictOf(this.#id, this.#ballots, configurationOf(state), isOverdue);
      if (verdict) {
        this.call = { ...call, verdict };
        // The rest begins anew, or the next call would replace a late verdict before it is heard.
        this.#answeredAt = now;
      }
      if (verdict || !(isOverdue || this.#isHurried || this.#hasAllBallots)) return;
    } else if (call && !call.verdict) return;
    if (now - (this.#answeredAt ?? -Infinity) < facts.restMs && !this.#isHurried) return;
    for (const id of this.#answers.keys())
      if (!isMember(configurationOf(state), id) && id !== this.#id) this.forget(id);
    this.#begin(lastIndex(state.log), facts);
  }

  /** Whether another round may end with a majority, where this one has not. */
  #outdatesVerdict(peer: ServerId, { standing, seal }: Ballot): boolean {
    const verdict = this.call?.verdict;
    if (verdict === undefined || !this.#voters.includes(peer)) return false;
    if (verdict.by !== "pardon") return verdict.by === "leader" && !this.#ballots.has(peer);
    return standing === "sound" && !!seal && likenessOf(seal, verdict.seal).kind === "equal";
  }

  get #hasAllBallots(): boolean {
    return this.#voters.every((id) => this.#ballots.has(id));
  }

  #begin(at: LogIndex, { changedAt, isOld }: Facts): void {
    const hasMore = this.#pass.next !== "" || changedAt > this.#pass.at;
    // A range in dispute is repeated in every other round, or a repair would never show.
    const disputed = [...this.#answers.values()].find(
      (it) => it.disputes !== undefined && it.next !== undefined,
    )?.disputes;
    const isWanted = hasMore || this.#needsAnother || this.#isHurried || disputed !== undefined;
    if (this.call && !isWanted) return;
    this.#isRepeat = disputed !== undefined && !(this.#isRepeat && hasMore);
    const from = this.#isRepeat ? (disputed as string) : this.#pass.next;
    if (!this.#isRepeat && from === "") this.#pass.at = at;
    this.call = { term: this.term, number: (this.call?.number ?? 0) + 1, at, from, isOld };
    this.#ballots.clear();
    this.#answeredAt = undefined;
    this.#needsAnother = this.#isHurried = false;
  }

  #compare(peer: ServerId): void {
    const [own, theirs] = [this.#answers.get(this.#id), this.#answers.get(peer)];
    if (!own || !theirs || !this.call || !this.#ballots.has(this.#id)) return;
    if (own.status === "missed" || theirs.status === "missed") return;
    const kind = own.seal && theirs.seal ? likenessOf(own.seal, theirs.seal).kind : "unknown";
    this.compared.set(peer, { at: this.call.at, kind });
  }
}

function isSameSeal(one: Answer, other: Answer | undefined): boolean {
  return one.status === other?.status && one.seal === other.seal;
}

/** What a server remembers of its latest meetings with its peers. Times are in milliseconds. */
import type { LogIndex, ServerId } from "../../kernel/index.ts";
import type { Diagnosis } from "../base/codes.ts";
import { idsOf, nameOf } from "../base/names.ts";
import type { Credentials, DataIdentity, PeerRefusal } from "../interfaces/identity.ts";
import { isPastOf } from "./lineage.ts";

export interface Admitted {
  readonly clusterId: string | undefined;
  readonly removedAt: LogIndex | undefined;
  readonly data: DataIdentity;
  readonly at: number;
  /** Since when the peer has been present without a break. */
  readonly since: number;
}

interface Refused extends PeerRefusal {
  readonly run: string | undefined;
  readonly at: number;
  /** When this run was first refused. */
  readonly since: number;
  /** False while the peer may only have restarted, before its last connection was seen to end. */
  readonly isCertain: boolean;
}

/** After this long without credentials, a peer may have another incarnation. */
const MAX_AGE_MS = 1000;
/** Credentials of a run that has ended may still arrive, but not for longer than this. */
const LAST_BYTES_MS = 2000;
/**
 * How long an alarm or a vacancy lasts after the last meeting. By default a refused peer dials
 * again at least every two seconds, so the alarm stays on while that peer runs.
 */
const ALARM_MS = 10_000;

export class Encounters {
  readonly #now: () => number;
  /** The peers that were admitted at their last meeting, except blank ones. */
  readonly #admitted = new Map<ServerId, Admitted>();
  readonly #refused = new Map<ServerId, Refused>();
  readonly #metAt = new Map<ServerId, number>();
  /** When a server that waits for a new id last answered for each id. */
  readonly #vacatedAt = new Map<ServerId, number>();
  /** The open connection on which each peer sends its messages. */
  readonly #connections = new Map<ServerId, { readonly run: string }>();

  constructor(now: () => number) {
    this.#now = now;
  }

  /**
   * Notes a connection from `id`, and returns a function to call when it ends. That function
   * returns false if a newer connection from `id` has replaced this one.
   */
  connected(id: ServerId, run: string): () => boolean {
    const connection = { run };
    this.#connections.set(id, connection);
    return () => this.#connections.get(id) === connection && this.#connections.delete(id);
  }

  /** Whether another run than that of `data` is connected under this name, and has just spoken. */
  hasTwin(id: ServerId, { data }: Credentials): boolean {
    const run = this.#connections.get(id)?.run;
    return run !== undefined && run !== data.run && this.present(id)?.data.run === run;
  }

  admit(id: ServerId, { data, identity }: Credentials): void {
    const at = this.#now();
    this.#metAt.set(id, at);
    const refused = this.#refused.get(id);
    // Admitting the real server does not end the alarm about another run under its name, such as a
    // stray copy that goes on dialling.
    if ((refused?.run ?? data.run) === data.run || !this.#connections.has(id))
      this.#refused.delete(id);
    if (identity.founding !== undefined) this.#admitted.delete(id);
    else {
      const { cluster, removedAt } = identity;
      const since = this.present(id)?.since ?? at;
      this.#admitted.set(id, { clusterId: cluster?.id, removedAt, data, at, since });
    }
  }

  /** Notes that `id` was refused. Returns whether that begins an alarm. */
  refuse(id: ServerId, presented: Credentials, refusal: PeerRefusal): boolean {
    const before = this.#refused.get(id);
    const run = presented.data.run;
    const hasTwin = this.hasTwin(id, presented);
    const hadAlarm = this.#isAlarm(before);
    const at = this.#now();
    const since = before !== undefined && before.run === run ? before.since : at;
    const isCertain = !hasTwin || hadAlarm || this.#hasTwinRunOn(id, presented, since);
    this.#refused.set(id, { ...refusal, run, at, since, isCertain });
    if (!hasTwin) this.#admitted.delete(id);
    return isCertain && !hadAlarm;
  }

  /** As `refuse`, for a peer whose credentials are not read. */
  refuseUnread(id: ServerId, refusal: PeerRefusal): boolean {
    const hadAlarm = this.#isAlarm(this.#refused.get(id));
    const at = this.#now();
    this.#refused.set(id, { ...refusal, run: undefined, at, since: at, isCertain: true });
    this.#admitted.delete(id);
    return !hadAlarm;
  }

  noteVacancy(id: ServerId, isVacant: boolean): void {
    if (isVacant) this.#vacatedAt.set(id, this.#now());
    else this.#vacatedAt.delete(id);
  }

  isVacant(id: ServerId): boolean {
    return this.#isRecent(this.#vacatedAt.get(id) ?? Number.NEGATIVE_INFINITY, ALARM_MS);
  }

  /** The admitted run of `id`, if it has just presented its credentials. */
  present(id: ServerId): Admitted | undefined {
    const found = this.#admitted.get(id);
    return found !== undefined && this.#isRecent(found.at, MAX_AGE_MS) ? found : undefined;
  }

  isSilent(id: ServerId): boolean {
    return !this.#isRecent(this.#metAt.get(id) ?? 0, MAX_AGE_MS);
  }

  /** Whether there is no dispute about `id`: it was admitted, or is known to have lost data. */
  isSettled(id: ServerId): boolean {
    return this.#admitted.has(id) || this.#refused.get(id)?.isFinal === true;
  }

  /**
   * Why this server refuses `member`, if either of the two may be the one at fault. Undefined if
   * the member is admitted or not refused, or is known to have lost data.
   */
  disputeWith(member: ServerId): Diagnosis | undefined {
    // A server on a foreign or old directory does not know the ids of names that have returned. So
    // if `member` itself was not met, take another id of its name that was.
    const met = idsOf(nameOf(member), [...this.#refused.keys(), ...this.#admitted.keys()]);
    const id = met.includes(member) ? member : (met.at(-1) ?? member);
    const refused = this.#refused.get(id);
    if (refused?.isFinal !== false || this.#admitted.has(id)) return undefined;
    return { message: refused.reason, code: refused.code };
  }

  /** Why each peer was refused a moment ago. */
  get alarms(): readonly (readonly [ServerId, PeerRefusal])[] {
    return [...this.#refused].filter(([, refused]) => this.#isAlarm(refused));
  }

  forgetRefusals(): void {
    this.#refused.clear();
  }

  /**
   * Whether the admitted run of `id` has gone on speaking after another run was first refused, at
   * the time `since`. Then two servers run under one name, and this is no mere restart.
   */
  #hasTwinRunOn(id: ServerId, { data }: Credentials, since: number): boolean {
    const twin = this.present(id);
    if (twin === undefined || twin.at <= since) return false;
    const mayHaveRestarted = isPastOf(data, twin.data);
    return !mayHaveRestarted || twin.at - Math.max(since, twin.since) >= LAST_BYTES_MS;
  }

  #isAlarm(refused: Refused | undefined): boolean {
    return refused?.isCertain === true && this.#isRecent(refused.at, ALARM_MS);
  }

  #isRecent(at: number, ms: number): boolean {
    return Math.abs(this.#now() - at) < ms;
  }
}

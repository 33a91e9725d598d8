/**
 * Runs the admission protocol in one server: it persists the identity, decides which peers the
 * transport admits, and computes the identity records that a leader must propose. A *bootstrap
 * member* is a bootstrap member. A *blank* server belongs to no cluster yet.
 */
import {
  type Configuration,
  isMember,
  isQuorum,
  isVoter,
  latestConfiguration,
  noConfiguration,
  otherMembers,
  type ServerId,
  type State,
} from "../../kernel/index.ts";
import {
  type Credentials,
  type DataIdentity,
  hasWritten,
  type PeerRefusal,
  valueFor,
} from "../interfaces/identity.ts";
import type { LogFunction } from "../interfaces/log.ts";
import { removalText } from "../interfaces/server.ts";
import type { IdentityStore, PeerAdmission } from "../interfaces/services.ts";
import {
  type Admission,
  afterFinalRefusal,
  afterRecord,
  introduction,
  meet,
  needsThisRelease,
  type Start,
  started,
} from "./admission.ts";
import { awaitedMembers } from "./bootstrap.ts";
import { floorAt, type IdentityRecord } from "./record.ts";

export interface AdmissionHost {
  readonly store: IdentityStore;
  readonly own: () => DataIdentity;
  readonly isRemoved: (id: ServerId) => boolean;
  /** Whether the transport calls `meet`. If not, nobody is held back. */
  readonly isChecked: boolean;
  readonly log: LogFunction;
  /** Milliseconds since 1970. */
  readonly wallClock: () => number;
  /** This server must not participate any more. */
  readonly exclude: (why: string) => void;
}

interface Admitted {
  readonly incarnation: string;
  readonly clusterId: string | undefined;
  readonly at: number;
}

/** After this long without credentials, a peer may have another incarnation. */
const MAX_AGE_MS = 1000;

/** Its methods throw `StorageError` if the identity cannot be stored. */
export class AdmissionController implements PeerAdmission {
  readonly #host: AdmissionHost;
  #self: Admission;
  #configuration: Configuration = noConfiguration;
  /** The peers that were last admitted, unless they were blank. */
  readonly #admitted = new Map<ServerId, Admitted | "earlier">();
  /** Why each peer was last refused, unless it has lost data: then this server is not in doubt. */
  readonly #foreign = new Map<ServerId, string>();
  #watcher: () => void = () => {};
  #awaits = "";

  /** `backup` is the fingerprint of what a restore has put into the directory, if it is new. */
  constructor(host: AdmissionHost, start: Omit<Start, "data" | "stored">, backup: string | null) {
    this.#host = host;
    const found = host.store.read();
    const stored = backup === null || found.cluster ? found : { backup, ...found };
    const self = started({ ...start, data: host.own(), stored });
    this.#self = { ...self, stored: found, excluded: null };
    this.#lockOutEarlierReleases();
    this.#transition(host.isChecked ? self : { ...self, blank: null });
    const isNew = !hasWritten(self.data) && found.cluster === undefined;
    if (isNew && self.stored.cluster !== undefined) this.#logBootstrap();
  }

  /** Whether the kernel may run: a blank server neither receives, sends nor writes. */
  get isOpen(): boolean {
    return this.#self.blank === null;
  }

  /**
   * Whether the election timer may fire. A blank server must not write. One that joined a running
   * cluster must wait for a real configuration: two of them would elect each other.
   */
  mayCampaign(state: State): boolean {
    return this.isOpen && !(this.isAdded && latestConfiguration(state).index === 0);
  }

  /** Whether the configuration with which this server's directory was made is void. */
  get isAdded(): boolean {
    return this.#self.stored.isAdded === true;
  }

  get status(): { clusterId?: string; awaits?: readonly ServerId[]; trouble?: string } {
    const { id, stored, blank, excluded } = this.#self;
    const late = blank?.isTooLate ? `${id} ${removalText({ lastIndex: 0 })}` : null;
    const unavailableReason = excluded ?? late ?? this.#isolation();
    return {
      ...(stored.cluster && { clusterId: stored.cluster.id }),
      ...(blank !== null &&
        blank.bootstrapMembers.length > 0 && { awaits: awaitedMembers(id, blank) }),
      ...(unavailableReason !== null && { trouble: unavailableReason }),
    };
  }

  readonly credentials = (peer: ServerId, isHandshake: boolean): Required<Credentials> => {
    const role = isVoter(this.#configuration, peer) ? "voter" : "learner";
    const identity = introduction(
      this.#self,
      peer,
      isMember(this.#configuration, peer) ? role : null,
    );
    const [data, { cluster }] = [this.#host.own(), identity];
    if (cluster === undefined) return { data, identity };
    const disclosed = Object.entries(cluster.incarnations).filter(
      ([id]) => id === peer || !(isHandshake || this.#host.isRemoved(id)),
    );
    const shorter = { ...cluster, incarnations: Object.fromEntries(disclosed) };
    return { data, identity: { ...identity, cluster: shorter, isPartial: isHandshake } };
  };

  readonly meet = (
    id: ServerId,
    presented: Credentials,
    hasWelcomed = false,
  ): PeerRefusal | null => {
    const before = { ...this.#self, data: this.#host.own() };
    const { next, refusal } = meet(before, { ...presented, id, hasWelcomed });
    const { data, identity } = presented;
    if (refusal !== null || identity?.founding !== undefined) this.#admitted.delete(id);
    else if (identity === undefined || data === undefined) this.#admitted.set(id, "earlier");
    else {
      const at = this.#host.wallClock();
      this.#admitted.set(id, { incarnation: data.directory, clusterId: identity.cluster?.id, at });
    }
    if (refusal === null || refusal.isFinal) this.#foreign.delete(id);
    else this.#foreign.set(id, refusal.reason);
    this.#transition(next);
    const hasBootstrapped = next.blank === null && !next.stored.isAdded;
    if (before.blank?.bootstrapMembers.length && hasBootstrapped) this.#logBootstrap();
    return refusal;
  };

  readonly admits = (id: ServerId, presented: Credentials): boolean =>
    meet({ ...this.#self, data: this.#host.own() }, { ...presented, id }).refusal === null;

  readonly refusedPermanently = (why: string): void => {
    this.#transition(afterFinalRefusal({ ...this.#self, data: this.#host.own() }, why));
  };

  readonly watch = (watcher: () => void): void => {
    this.#watcher = watcher;
  };

  /** Sends the peers this server's write count. Called every heartbeat interval. */
  tick(): void {
    this.#watcher();
  }

  configured(configuration: Configuration): void {
    if (configuration === this.#configuration) return;
    this.#configuration = configuration;
    this.#watcher();
  }

  applied({ id, incarnations }: IdentityRecord): void {
    const before = this.#self.stored.cluster;
    this.#transition(afterRecord(this.#self, { id, incarnations, isLogged: true }));
    if (before !== undefined) return;
    this.#host.log("info", "identity", `belongs to the cluster ${id}`, { clusterId: id });
  }

  /**
   * The record that this server must propose if it leads; null if none is due. `isCaughtUp`: it has
   * applied the entries of earlier leaders, and so their records.
   */
  due(isCaughtUp: boolean): IdentityRecord | null {
    const { id, data, stored } = this.#self;
    const { cluster, backup } = stored;
    // A restored cluster cannot wait: its first record must come before the first command.
    if (backup === undefined && !(isCaughtUp && this.#host.isChecked)) return null;
    const members = otherMembers(this.#configuration, id);
    const isBound = (member: ServerId): boolean => Boolean(valueFor(cluster?.incarnations, member));
    if (isBound(id) && members.every(isBound)) return null;
    if (members.some((member) => this.#admitted.get(member) === "earlier")) return null;
    const now = this.#host.wallClock();
    const present = members.flatMap((member) => {
      const found = this.#admitted.get(member);
      const isPresent = typeof found === "object" && Math.abs(now - found.at) < MAX_AGE_MS;
      return isPresent ? [{ member, ...found }] : [];
    });
    // A restored cluster admits no earlier release. In any other, a member that is down may be one.
    if (!cluster && !backup && present.length < members.length) return null;
    const unbound = [{ member: id, incarnation: data.directory }, ...present]
      .filter(({ member }) => !isBound(member))
      .map(({ member, incarnation }) => [member, incarnation]);
    if (unbound.length === 0) return null;
    // A server that had an id may have got peers of an earlier release, which did not learn it.
    const known = cluster?.id ?? present.find((it) => it.clusterId)?.clusterId;
    const record = { id: known ?? data.run, incarnations: Object.fromEntries(unbound) };
    const isFirstAfterRestore = cluster === undefined && backup !== undefined;
    return isFirstAfterRestore ? { ...record, floor: floorAt(this.#host.wallClock()) } : record;
  }

  #transition(next: Admission): void {
    const before = this.#self;
    const { cluster, backup, promised, excluded } = next.stored;
    // Peers hear of these before any message that depends on them, and only once they are durable.
    const hasChanged =
      cluster !== before.stored.cluster ||
      backup !== before.stored.backup ||
      promised !== before.stored.promised ||
      excluded !== before.stored.excluded ||
      (next.blank === null) !== (before.blank === null);
    if (next.stored !== before.stored) this.#host.store.write(next.stored, hasChanged);
    this.#self = next;
    if (hasChanged) this.#lockOutEarlierReleases();
    if (next.excluded !== null && before.excluded === null) this.#host.exclude(next.excluded);
    this.#logAwaited();
    if (hasChanged || next.excluded !== before.excluded) this.#watcher();
  }

  #lockOutEarlierReleases(): void {
    if (needsThisRelease(this.#self)) this.#host.store.lockOutEarlierReleases?.();
  }

  /** Why the peers that this server refuses leave it no cluster; null if they do. */
  #isolation(): string | null {
    if (this.#foreign.size === 0) return null;
    const { id, blank } = this.#self;
    const members = blank?.bootstrapMembers ?? [id, ...otherMembers(this.#configuration, id)];
    const others = members.filter((member) => !this.#foreign.has(member));
    if (blank === null && isQuorum(this.#configuration, others)) return null;
    return members.map((member) => this.#foreign.get(member)).find(Boolean) ?? null;
  }

  #logAwaited(): void {
    const { awaits = [] } = this.status;
    if (awaits.length === 0 || awaits.join() === this.#awaits) return;
    this.#awaits = awaits.join();
    const text = "is new: it takes part once all other bootstrap members have welcomed it";
    this.#host.log("info", "founding", `${text}: ${awaits.join(", ")}`, { awaits });
  }

  /** If all disks were lost at once, only an operator can tell that this bootstrap is wrong. */
  #logBootstrap(): void {
    if (!this.#host.isChecked) return;
    const advice = "if there was one with data, stop all servers and mount their disks";
    const { clusterId } = this.status;
    this.#host.log("warn", "founding", `bootstraps a new, empty cluster: ${advice}`, { clusterId });
  }
}

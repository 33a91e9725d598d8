/**
 * A *late founder* was started to bootstrap a cluster, but was added to a running one. The
 * configuration with which its directory was made is *void*: no cluster ever had it. The proof of
 * safety assumes that all servers start with the same voters or with none, so the kernel of a late
 * founder starts with none. With void voters, two late founders could elect each other.
 *
 * A stored directory may still have that configuration in its snapshot.
 */
import {
  type Configuration,
  type Durable,
  isMember,
  type LogIndex,
  noConfiguration,
  type ServerId,
  type Snapshot,
  type State,
} from "../../kernel/index.ts";
import { checksumOf } from "../base/checksum.ts";
import type { Introduction, StoredIdentity } from "../interfaces/identity.ts";
import { RESTORE } from "../participation/messages.ts";

export function loggedConfigurations({ entries }: Durable): readonly Configuration[] {
  return entries.flatMap(({ payload }) =>
    payload.kind === "configuration" ? [payload.configuration] : [],
  );
}

/** Equal for configurations with the same quorums. */
export function votersHash({ voters, outgoingVoters }: Configuration): string {
  return checksumOf(JSON.stringify([voters.toSorted(), outgoingVoters.toSorted()]));
}

/**
 * The `voters` of the configuration before this one, without its outgoing voters. Voters change
 * only by joint consensus, so each entry names them (thesis §4.3).
 */
function votersBefore({ voters, outgoingVoters }: Configuration): readonly ServerId[] {
  return outgoingVoters.length > 0 ? outgoingVoters : voters;
}

/**
 * Whether `next`, the first configuration in the log after a snapshot, shows that the snapshot's
 * configuration (the second argument) is void.
 */
export function refutes(next: Configuration, { voters }: Configuration): boolean {
  const real = votersBefore(next);
  const areSame = real.length === voters.length && real.every((id) => voters.includes(id));
  return voters.length > 0 && !areSame;
}

/** What the kernel starts with: `durable`, without a configuration that is known to be void. */
export function withoutVoidConfiguration(durable: Durable, { isAdded }: StoredIdentity): Durable {
  const { snapshot } = durable;
  const having = (configuration: Configuration): Durable => ({
    ...durable,
    snapshot: { ...snapshot, configuration },
  });
  const [next] = loggedConfigurations(durable);
  const isRefuted = next !== undefined && refutes(next, snapshot.configuration);
  if (snapshot.lastIndex === 0) return isAdded || isRefuted ? having(noConfiguration) : durable;
  return isRefuted ? having({ ...noConfiguration, voters: votersBefore(next) }) : durable;
}

/**
 * The names that only a void configuration has. They never were members, but `peers.json` may list
 * them as removed. A void snapshot precedes the cluster's first change of members, so the log after
 * it names everyone who was ever a member.
 */
export function strangersIn(durable: Durable): readonly ServerId[] {
  const { configuration } = durable.snapshot;
  const logged = loggedConfigurations(durable);
  if (logged[0] === undefined || !refutes(logged[0], configuration)) return [];
  return configuration.voters.filter((id) => !logged.some((it) => isMember(it, id)));
}

/** Whether the snapshot may have the void configuration, and nothing in the directory tells. */
export function isUnconfirmed(id: ServerId, durable: Durable, stored: StoredIdentity): boolean {
  const { lastIndex, configuration } = durable.snapshot;
  const { isAdded, configuredFrom = Number.POSITIVE_INFINITY } = stored;
  if (!isAdded || lastIndex === 0 || lastIndex >= configuredFrom) return false;
  const { voters, outgoingVoters } = configuration;
  const mayBeBootstrap = voters.includes(id) && voters.length > 1 && outgoingVoters.length === 0;
  return mayBeBootstrap && loggedConfigurations(durable).length === 0;
}

const RETRY_MS = 5000;

/**
 * A snapshot of a late founder that `configuredFrom` does not cover, with no configuration after
 * it. Either its voters are void, or the cluster has since changed to just these voters. The two
 * directories look alike, so the server does not campaign until its peers or its log tell.
 */
export class UnconfirmedSnapshot {
  readonly #snapshot: Snapshot;
  /** The snapshot's other voters that have not yet confirmed that this server is a voter. */
  readonly #awaited: Set<ServerId>;
  #isConfirmed = false;
  #isRefuted = false;
  #attemptedAt = Number.NEGATIVE_INFINITY;
  #leaderId: ServerId | null = null;

  constructor(id: ServerId, snapshot: Snapshot) {
    this.#snapshot = snapshot;
    this.#awaited = new Set(snapshot.configuration.voters.filter((it) => it !== id));
  }

  get index(): LogIndex {
    return this.#snapshot.lastIndex;
  }

  get isConfirmed(): boolean {
    return this.#isConfirmed && !this.#isRefuted;
  }

  /**
   * The text of the alarm. Null while a leader is known, or the log has refuted the voters: the
   * question is then about to be settled without an operator.
   */
  get alarm(): string | null {
    return this.#leaderId !== null || this.#isRefuted ? null : this.message;
  }

  get message(): string {
    const what = "does not campaign: its snapshot may have voters that never were";
    return `${what}; start ${[...this.#awaited].join(", ")}, so that they can tell; ${RESTORE}`;
  }

  /**
   * Notes what an admitted peer says about the voters. One peer with the same `votersHash` confirms
   * them. A peer that sends no hash may have the same void voters, so its word counts only if all
   * other voters agree. They cannot all agree on void voters, which include the member that showed
   * this server to be late.
   */
  met(peer: ServerId, { votersHash: hash, isVoter, founding }: Introduction): void {
    const agrees = hash === undefined ? isVoter : hash === votersHash(this.#snapshot.configuration);
    if (!agrees || founding !== undefined) return;
    this.#awaited.delete(peer);
    this.#isConfirmed ||= hash !== undefined || this.#awaited.size === 0;
  }

  /**
   * Whether it is time to try to replace this snapshot with a new one. Attempts are repeated,
   * because one may fail, or yield a snapshot that was begun too early.
   */
  takeAttempt(now: number): boolean {
    if (Math.abs(now - this.#attemptedAt) < RETRY_MS) return false;
    this.#attemptedAt = now;
    return true;
  }

  stepped({ configurations, leaderId }: State): void {
    this.#leaderId = leaderId;
    const next = configurations[1]?.configuration;
    if (next !== undefined && refutes(next, this.#snapshot.configuration)) this.#isRefuted = true;
  }
}

/**
 * The stand-in for `AdmissionController` in servers that share one process. Their stores are in
 * memory, so none can be copied, rolled back or restored, and they need no bootstrap. The one
 * mistake left is a new store under an old name, which every peer that has met the old one refuses.
 */
import type { Durable, ServerId } from "../../kernel/index.ts";
import type { Diagnosis } from "../base/codes.ts";
import type { LogFunction } from "../base/log.ts";
import type { Admission, IdentityRecords } from "../interfaces/admission.ts";
import {
  type Credentials,
  type MemberAddress,
  type PeerRefusal,
  valueFor,
} from "../interfaces/identity.ts";
import type { PeerRegistry } from "../interfaces/store.ts";
import { refusalText } from "./admission-controller.ts";

export class LocalAdmission implements Admission {
  readonly clusterId = undefined;
  readonly awaits = undefined;
  readonly whyUnchecked = null;
  readonly removedAt = undefined;
  readonly hasOlderMember = false;
  readonly movedTo = undefined;
  readonly boundIds: readonly ServerId[] = [];
  readonly records: IdentityRecords = {
    applied: () => {},
    clusterIdIn: () => undefined,
    register: () => {},
    mustWait: () => false,
  };
  readonly #id: ServerId;
  readonly #registry: PeerRegistry;
  readonly #log: LogFunction;
  readonly #refused = new Map<ServerId, Diagnosis>();

  constructor(id: ServerId, registry: PeerRegistry, log: LogFunction) {
    this.#id = id;
    this.#registry = registry;
    this.#log = log;
  }

  ownId(): ServerId {
    return this.#id;
  }

  credentials(): Credentials {
    return { data: this.#registry.own(), identity: { isMember: true } };
  }

  meet(peer: ServerId, credentials: Credentials): PeerRefusal | null {
    const { identity } = this.#registry;
    if (this.admits(peer, credentials)) {
      const stored = identity.read();
      identity.write({ ...stored, peers: { ...stored.peers, [peer]: credentials.data } }, true);
      this.#refused.delete(peer);
      return null;
    }
    const reason = `${peer} had another storage before: start it with that one, or use a new name`;
    const alarm = { code: "refused-peer", message: refusalText(peer, reason) } as const;
    this.#refused.set(peer, alarm);
    this.#log("error", "identity", alarm.message, { peer, code: alarm.code });
    return { reason, code: "wrong-directory", isFinal: true };
  }

  admits(peer: ServerId, { data }: Credentials): boolean {
    const known = valueFor(this.#registry.identity.read().peers, peer) ?? data;
    return known.directory === data.directory;
  }

  get alarms(): readonly Diagnosis[] {
    return [...this.#refused].flatMap(([id, alarm]) => (this.#registry.isRemoved(id) ? [] : alarm));
  }

  whyNoReturn(name: ServerId): string {
    return `${name} was a member before: on a LocalNetwork, use another name`;
  }

  get addresses(): readonly MemberAddress[] {
    return this.#registry.identity.read().addresses ?? [];
  }

  storeAddresses(addresses: readonly MemberAddress[]): void {
    const { identity } = this.#registry;
    identity.write({ ...identity.read(), addresses }, true);
  }

  starting(stored: Durable): Durable {
    return stored;
  }

  /** No server here can be a stray copy, so a contradiction means that data is lost. */
  refusesLeader(): boolean {
    return false;
  }

  takeSnapshotRequest(): boolean {
    return false;
  }

  isVacant(): boolean {
    return false;
  }

  connected(): () => void {
    return () => {};
  }

  refusedRelease(): void {}
  watch(): void {}
  reportTo(): void {}
  stepped(): void {}
  tick(): void {}
  knowsConfigurationAt(): void {}
  useBook(): void {}
  announced(): void {}
}

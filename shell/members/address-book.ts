/**
 * Where a server dials its peers: at the addresses that the log has replicated, and at those that
 * its program has configured. The log alone would not do: if all servers have moved, they could
 * elect no leader to correct it.
 */
import { type Configuration, type Entry, isMember, type ServerId } from "../../kernel/index.ts";
import { nameOf, withNames } from "../base/names.ts";
import { recordOf } from "../identity/record.ts";
import type { Admission } from "../interfaces/admission.ts";
import type { MemberAddress } from "../interfaces/identity.ts";
import type { Link } from "../interfaces/link.ts";
import type { Peers } from "../interfaces/membership.ts";
import type { PeerRegistry } from "../interfaces/store.ts";

/**
 * How many replicated addresses of a peer are tried. The earlier ones of this run are kept, so that
 * a move to a wrong address cuts nobody off.
 */
const MAX_TRIED = 3;

type Dialler = Pick<Link, "setPeers" | "dialsAddresses">;

export class AddressBook {
  readonly #id: ServerId;
  readonly #link: Dialler;
  readonly #admission: Admission;
  readonly #registry: PeerRegistry;
  readonly #replicated = new Map<ServerId, MemberAddress>();
  /** The replicated addresses of this run, latest first. */
  readonly #tried = new Map<ServerId, readonly string[]>();
  #configured: ReadonlyMap<ServerId, string>;
  #removed: readonly ServerId[];

  constructor(
    { id, peers }: { readonly id: ServerId; readonly peers: ReadonlyMap<ServerId, string> },
    link: Dialler,
    admission: Admission,
    registry: PeerRegistry,
  ) {
    this.#id = id;
    this.#link = link;
    this.#admission = admission;
    this.#registry = registry;
    this.#configured = new Map(peers);
    this.#removed = registry.removed();
    this.#merge(admission.addresses);
    admission.useBook(this);
  }

  replicated(id: ServerId): string | undefined {
    return this.#replicated.get(id)?.address;
  }

  addressOf(id: ServerId): string | undefined {
    return this.replicated(id) ?? this.#configured.get(nameOf(id));
  }

  /**
   * Whether `id` must be given an address before it becomes a member. That is demanded only once
   * some member's address comes from the log alone. A program that configures all addresses may
   * call `setPeers` after the change.
   */
  lacks(id: ServerId): boolean {
    const reliesOnLog = [...this.#replicated.keys()].some(
      (it) => !this.#configured.has(nameOf(it)) && !this.#removed.includes(it),
    );
    return reliesOnLog && this.#link.dialsAddresses && this.addressOf(id) === undefined;
  }

  /** Replaces the configured addresses, but keeps those of `members` that it is not given. */
  configure(peers: Peers, members: Configuration): void {
    const given = Symbol.iterator in Object(peers) ? peers : Object.entries(peers ?? 0);
    const entries = [...(given as Iterable<[ServerId, string]>)];
    const isPair = (it: unknown): boolean => Array.isArray(it) && typeof it[1] === "string";
    if (Object(peers) !== peers || !entries.every(isPair)) {
      throw new TypeError('setPeers: expected a Map, or an object such as { n4: "10.0.0.4:9101" }');
    }
    const kept = [...this.#configured].filter(
      ([id]) => id === this.#id || isMember(withNames(members), id),
    );
    this.#configured = new Map([...kept, ...entries]);
    this.publish();
  }

  /** Called for each committed entry. Throws `StorageError`. */
  applied({ index, payload }: Entry): void {
    const addresses = payload.kind === "command" && recordOf(payload.command)?.addresses;
    if (!addresses) return;
    this.learn(Object.entries(addresses).map(([id, address]) => ({ id, address, index })));
  }

  /**
   * Stops dialling the removed servers, once a leader is known that is not one of them. A removed
   * leader must stay reachable until it has handed over (thesis §4.2.2).
   */
  forgetRemoved(leaderId: ServerId | null): void {
    const removed = this.#registry.removed();
    if (removed.length === this.#removed.length) return;
    if (leaderId === null || removed.includes(leaderId)) return;
    this.#removed = removed;
    if (this.#replicated.size > 0) this.publish();
  }

  /**
   * Gives the transport the configured and the learnt addresses. Once the log has any addresses,
   * those of removed servers are left out: a handshake tells them of their removal. A link that
   * does not dial has no handshake, and must answer them.
   */
  publish(): void {
    const all = new Map(this.#configured);
    const own = this.#admission.ownId() ?? this.#id;
    for (const [id, tried] of this.#tried) {
      const configured = this.#configured.get(nameOf(id));
      // For this server's own address, the configured one wins over the one in the log.
      if (id === own) all.set(this.#id, configured ?? (tried[0] as string));
      else if (nameOf(id) !== this.#id)
        all.set(id, [...new Set([...tried, configured || []].flat().join().split(","))].join());
    }
    const gone = this.#replicated.size > 0 && this.#link.dialsAddresses ? this.#removed : [];
    for (const id of gone) if (id !== this.#id) all.delete(id);
    this.#link.setPeers(all);
  }

  learn(addresses: readonly MemberAddress[]): void {
    if (!this.#merge(addresses)) return;
    this.#admission.storeAddresses([...this.#replicated.values()]);
    this.publish();
  }

  /** The address of the later entry wins. Returns whether any was news. */
  #merge(addresses: readonly MemberAddress[]): boolean {
    const news = addresses.filter(
      ({ id, index }) => index > (this.#replicated.get(id)?.index ?? 0),
    );
    for (const it of news) {
      this.#replicated.set(it.id, it);
      this.#tried.set(it.id, [it.address, ...(this.#tried.get(it.id) ?? [])].slice(0, MAX_TRIED));
    }
    return news.length > 0;
  }
}

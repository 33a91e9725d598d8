/**
 * The addresses that connected peers give for themselves. A server that joins may be called by a
 * leader that it does not know, and needs this address to answer. A peer that has moved may be
 * needed to elect the leader that would announce it. A peer can only speak for itself, because its
 * identity was checked. Its address counts only beside the known ones, and only while its
 * connection lasts.
 */
import type { Socket } from "node:net";
import type { ServerId } from "../../kernel/index.ts";

interface Claim {
  readonly address: string;
  readonly socket: Socket;
}

export class ClaimedAddresses {
  private readonly claims = new Map<ServerId, Claim>();
  private readonly onChange: () => void;

  constructor(onChange: () => void) {
    this.onChange = onChange;
  }

  /** `peer` has connected, and gives this address for itself; null if it gives none. */
  heard(peer: ServerId, socket: Socket, address: string | null): void {
    if (address === null) this.claims.delete(peer);
    else this.hold(peer, { address, socket });
    this.onChange();
  }

  forget(peer: ServerId): void {
    this.claims.delete(peer);
  }

  /** `known`, and what is claimed beside it. */
  beside(known: ReadonlyMap<ServerId, string>): ReadonlyMap<ServerId, string> {
    const all = new Map(known);
    for (const [peer, { address }] of this.claims) {
      const addresses = known.get(peer)?.split(",") ?? [];
      if (!addresses.includes(address)) all.set(peer, [...addresses, address].join());
    }
    return all;
  }

  private hold(peer: ServerId, claim: Claim): void {
    this.claims.set(peer, claim);
    claim.socket.once("close", () => {
      // The peer may have connected again.
      if (this.claims.get(peer) !== claim) return;
      this.claims.delete(peer);
      this.onChange();
    });
  }
}

/** The part of a handshake that is about data: what to tell a peer, and whether to talk to it. */
import type { ServerId } from "../../kernel/index.ts";
import type { Receiver } from "../driver/services.ts";
import type { Credentials, PeerRefusal } from "../identity/identity.ts";
import type { Greeting } from "./schema.ts";

/** Asks the receiver's gate. A receiver without one gets the checks of earlier releases. */
export class PeerCheck {
  private readonly receiver: Partial<Receiver>;

  constructor(receiver: Partial<Receiver>) {
    this.receiver = receiver;
  }

  /** What this server says of itself in a hello to `peer`. */
  greeting(peer: ServerId): Greeting {
    const { gate, acquaintances, reported } = this.receiver;
    const credentials =
      gate?.credentials(peer, true) ?? (acquaintances && { data: acquaintances.own() });
    return { ...credentials, ...(reported && { reports: true }) };
  }

  /** The same in the answer to `hello`; null for an earlier release, which expects none. */
  answer(peer: ServerId, hello: Greeting): Greeting | null {
    return hello.identity === undefined && hello.reports === undefined ? null : this.greeting(peer);
  }

  /** Takes a hello, or credentials that come later. */
  greeted(peer: ServerId, { data, identity }: Credentials): PeerRefusal | null {
    const { gate, acquaintances } = this.receiver;
    if (gate) return gate.meet(peer, { ...(data && { data }), ...(identity && { identity }) });
    const reason = data && acquaintances?.meet(peer, data);
    return reason ? { reason, isFinal: true } : null;
  }

  /** Takes a welcome. Gives why the connection must not be used, or null. */
  welcomed(peer: ServerId, welcome: Credentials): string | null {
    const { gate, welcomed } = this.receiver;
    if (gate) return gate.meet(peer, welcome, true)?.reason ?? null;
    welcomed?.(peer);
    return null;
  }

  /** Takes a refusal. Its credentials may show that this server must not take part. */
  refused(peer: ServerId, said: Credentials, finalReason: string | null): void {
    const { gate, outcast } = this.receiver;
    if (gate && said.identity) gate.meet(peer, said);
    else if (finalReason !== null) (gate?.refusedForGood ?? outcast)?.(finalReason);
  }

  /** Whether a connection on which `peer` has last said this may stay open. */
  admits(peer: ServerId, said: Credentials): boolean {
    return this.receiver.gate?.admits(peer, said) ?? true;
  }

  /** What to tell `peer` between messages; null if there is nothing. */
  credentials(peer: ServerId): Credentials | null {
    return this.receiver.gate?.credentials(peer, false) ?? null;
  }
}

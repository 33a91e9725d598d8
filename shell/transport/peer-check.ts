/** The identity part of a handshake: the credentials to present, and whether to admit a peer. */

import type { ServerId } from "../../kernel/index.ts";
import { memberOf } from "../interfaces/deprecated-members.ts";
import type { Credentials, PeerRefusal } from "../interfaces/identity.ts";
import type { Receiver } from "../interfaces/services.ts";
import type { Greeting } from "./schema.ts";

/** Asks the receiver's `admission`. A receiver without it gets the checks of earlier releases. */
export class PeerCheck {
  private readonly receiver: Partial<Receiver>;
  private readonly peerRegistry: Receiver["peerRegistry"];

  constructor(receiver: Partial<Receiver>) {
    this.receiver = receiver;
    this.peerRegistry = memberOf(receiver, "peerRegistry");
  }

  greeting(peer: ServerId): Greeting {
    const { admission, reported } = this.receiver;
    const peerRegistry = this.peerRegistry;
    const credentials =
      admission?.credentials(peer, true) ?? (peerRegistry && { data: peerRegistry.own() });
    return { ...credentials, ...(reported && { reports: true }) };
  }

  /** The greeting in the answer to `hello`; null for an earlier release, which expects none. */
  answer(peer: ServerId, hello: Greeting): Greeting | null {
    return hello.identity === undefined && hello.reports === undefined ? null : this.greeting(peer);
  }

  /** Takes a hello, or credentials that come later. */
  greeted(peer: ServerId, { data, identity }: Credentials): PeerRefusal | null {
    const { admission } = this.receiver;
    const presented = { ...(data && { data }), ...(identity && { identity }) };
    if (admission) return admission.meet(peer, presented, false, true);
    const reason = data && this.peerRegistry?.meet(peer, data);
    return reason ? { reason, isFinal: true } : null;
  }

  /** Takes a welcome. Returns why the connection must not be used, or null. */
  welcomed(peer: ServerId, welcome: Credentials): string | null {
    const { admission, welcomed } = this.receiver;
    if (admission) return admission.meet(peer, welcome, true)?.reason ?? null;
    welcomed?.(peer);
    return null;
  }

  /** Takes a refusal. Its credentials may show that this server must not participate. */
  refused(peer: ServerId, presented: Credentials, finalReason: string | null): void {
    const { admission } = this.receiver;
    const onExcluded = memberOf(this.receiver, "onExcluded");
    if (admission && presented.identity) admission.meet(peer, presented);
    else if (finalReason !== null) (admission?.refusedPermanently ?? onExcluded)?.(finalReason);
  }

  admits(peer: ServerId, presented: Credentials): boolean {
    return this.receiver.admission?.admits(peer, presented) ?? true;
  }

  /** The credentials to send between messages; null if there are none. */
  credentials(peer: ServerId): Credentials | null {
    return this.receiver.admission?.credentials(peer, false) ?? null;
  }
}

/** Decides on the greetings of peers: first by their release, and then by their identity. */
import type { ServerId } from "../../kernel/index.ts";
import type { PeerAdmission } from "../interfaces/admission.ts";
import type { Credentials, PeerRefusal } from "../interfaces/identity.ts";
import { VERSION } from "../version.ts";
import { credentialsToSend, GREETING_FIELDS, PeerReleases } from "./peer-release.ts";
import type { Greeting } from "./schema.ts";

function credentialsIn({ data, identity }: Greeting): Credentials | null {
  return data === undefined || identity === undefined ? null : { data, identity };
}

export class PeerCheck {
  readonly admission: PeerAdmission;
  readonly releases: PeerReleases = new PeerReleases();

  constructor(admission: PeerAdmission) {
    this.admission = admission;
  }

  /** What this server presents in a hello, a welcome or a refusal. */
  greeting(peer: ServerId): object {
    const credentials = credentialsToSend(this.admission.credentials(peer, true));
    return { release: VERSION, ...GREETING_FIELDS, ...credentials };
  }

  /** What this server presents between its messages. */
  credentials(peer: ServerId): object {
    return credentialsToSend(this.admission.credentials(peer, false));
  }

  /** Why `peer` is refused for its release, which also raises an alarm; null if it is not. */
  checkRelease(peer: ServerId, greeting: Greeting): PeerRefusal | null {
    const reason = this.releases.refusalOf(peer, greeting);
    if (reason === null) return null;
    this.admission.refusedRelease(peer, reason);
    return { reason, code: "wrong-release", isFinal: false };
  }

  /** As `PeerAdmission.meet`, for a peer that has passed `checkRelease`. */
  meet(peer: ServerId, greeting: Greeting, mayBeLate: boolean): PeerRefusal | null {
    const credentials = credentialsIn(greeting);
    if (credentials === null) return { reason: `${peer} shows no identity`, isFinal: false };
    return this.admission.meet(peer, credentials, mayBeLate);
  }

  admits(peer: ServerId, greeting: Greeting): boolean {
    const credentials = credentialsIn(greeting);
    if (credentials === null || this.releases.refusalOf(peer, greeting) !== null) return false;
    return this.admission.admits(peer, credentials);
  }
}

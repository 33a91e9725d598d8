/**
 * Notes which servers the cluster has removed. A removed id must not come back: some servers may
 * know only of the removal, and would not listen to it.
 */

import type { Configuration, ServerId } from "../../kernel/index.ts";
import { isMember } from "../../kernel/index.ts";
import { isLaterId, memberIds, RESERVED_TEXT } from "../base/names.ts";
import type { ChangeRequest } from "../calls/requests.ts";
import type { Admission } from "../interfaces/admission.ts";
import type { PeerRegistry } from "../interfaces/store.ts";
import type { AddressBook } from "./address-book.ts";

export interface RemovalsHost {
  readonly peerRegistry: Pick<PeerRegistry, "remove" | "isRemoved">;
  readonly addresses: Pick<AddressBook, "lacks">;
  readonly admission: Pick<Admission, "whyNoReturn">;
}

export class Removals {
  readonly #host: RemovalsHost;
  #names: readonly ServerId[] = [];

  constructor(host: RemovalsHost) {
    this.#host = host;
  }

  commit(configuration: Configuration): void {
    const names = memberIds(configuration);
    const gone = this.#names.filter((id) => !names.includes(id));
    // A joint configuration is not the end of a change.
    if (configuration.outgoingVoters.length > 0) {
      this.#names = [...names, ...gone];
      return;
    }
    this.#names = names;
    if (gone.length > 0) this.#host.peerRegistry.remove(gone);
  }

  /** Refuses a new member with a removed name, or without an address; null if there is none. */
  validate(request: ChangeRequest, inForce: Configuration): string | null {
    const { peerRegistry, addresses, admission } = this.#host;
    for (const id of [...request.voters, ...request.learners]) {
      if (isMember(inForce, id)) continue;
      if (peerRegistry.isRemoved(id))
        return admission.whyNoReturn(id) ?? `${id} was removed: addMember brings it back`;
      if (isLaterId(id) && !request.basedOn) return RESERVED_TEXT;
      if (addresses.lacks(id)) return `${id} has no address: call addMember, or setPeers first`;
    }
    return null;
  }
}

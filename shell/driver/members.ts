/**
 * Notes which servers the cluster has removed. A removed name must not come back: some servers may
 * know only of the removal, and would not listen to it.
 */
import { type Configuration, isMember, type ServerId } from "../../kernel/index.ts";
import type { PeerRegistry } from "../interfaces/services.ts";
import type { ServerRequest } from "./requests.ts";

function namesIn({ voters, outgoingVoters, learners }: Configuration): readonly ServerId[] {
  return [...voters, ...outgoingVoters, ...learners];
}

export class Members {
  readonly #peerRegistry: PeerRegistry | undefined;
  #names: readonly ServerId[] = [];

  constructor(peerRegistry: PeerRegistry | undefined) {
    this.#peerRegistry = peerRegistry;
  }

  commit(configuration: Configuration): void {
    const names = namesIn(configuration);
    const gone = this.#names.filter((id) => !names.includes(id));
    // A joint configuration is not the end of a change.
    if (configuration.outgoingVoters.length > 0) {
      this.#names = [...names, ...gone];
      return;
    }
    this.#names = names;
    if (gone.length > 0) this.#peerRegistry?.remove(gone);
  }

  /** Refuses a membership change that reuses a removed name; null for any other request. */
  validate(request: ServerRequest<never, never>, inForce: Configuration): string | null {
    if (request.kind !== "propose-configuration") return null;
    const back = [...request.voters, ...request.learners].find(
      (id) => !isMember(inForce, id) && this.#peerRegistry?.isRemoved(id),
    );
    return back === undefined ? null : `${back} was removed: give the new server another name`;
  }
}

/**
 * Notes which servers the cluster has removed. A removed name must not come back: some servers may
 * know only of the removal, and would not listen to it.
 */
import type { Configuration, ServerId, Snapshot } from "../../kernel/index.ts";
import type { Ask } from "./requests.ts";
import type { PeerRegistry } from "./services.ts";

function namesIn({ voters, outgoingVoters, learners }: Configuration): readonly ServerId[] {
  return [...voters, ...outgoingVoters, ...learners];
}

/** The members of the cluster, as far as configurations are committed. */
export class Members {
  readonly #acquaintances: PeerRegistry | undefined;
  #names: readonly ServerId[];
  /** Whether `#names` were never members: see `Gate.isAdded`. */
  #areVoid: () => boolean;

  constructor(
    { lastIndex, configuration }: Snapshot,
    acquaintances: PeerRegistry | undefined,
    isAdded: () => boolean,
  ) {
    this.#names = namesIn(configuration);
    this.#areVoid = () => lastIndex === 0 && isAdded();
    this.#acquaintances = acquaintances;
  }

  /** `configuration` is committed. */
  commit(configuration: Configuration): void {
    const names = namesIn(configuration);
    const gone = this.#areVoid() ? [] : this.#names.filter((id) => !names.includes(id));
    this.#areVoid = () => false;
    // A joint configuration is not the end of a change.
    if (configuration.outgoingVoters.length > 0) {
      this.#names = [...names, ...gone];
      return;
    }
    this.#names = names;
    if (gone.length > 0) this.#acquaintances?.remove(gone);
  }

  /** Why a request of an operator is refused, whatever the kernel says; null if it is not. */
  fault(ask: Ask<never, never>): string | null {
    if (ask.kind !== "propose-configuration") return null;
    const back = [...ask.voters, ...ask.learners].find(
      (id) => !this.#names.includes(id) && this.#acquaintances?.isRemoved(id),
    );
    return back === undefined ? null : `${back} was removed: give the new server another name`;
  }
}

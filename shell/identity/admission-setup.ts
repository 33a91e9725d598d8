/** Builds a server's admission controller from the capabilities of its storage and transport. */

import { createHash } from "node:crypto";
import { type Durable, otherMembers, type ServerId } from "../../kernel/index.ts";
import { digest } from "../interfaces/checksum.ts";
import { hasWritten, type StoredIdentity } from "../interfaces/identity.ts";
import type { IdentityStore, PeerRegistry, Receiver } from "../interfaces/services.ts";
import { AdmissionController, type AdmissionHost } from "./admission-controller.ts";
import { strangersIn } from "./void-configuration.ts";

export interface AdmissionOptions extends Omit<AdmissionHost, "store" | "own" | "isRemoved"> {
  readonly id: ServerId;
  readonly peerRegistry: PeerRegistry;
  readonly durable: Durable;
  /** The bytes of the durable snapshot, if there is one. */
  readonly data: Uint8Array | null;
  /** Called if the identity cannot be stored. The server must then stop. */
  readonly fail: (error: unknown) => void;
}

/** The controller, and the members of `Receiver` through which a transport uses it. */
export interface AdmissionSetup {
  readonly controller: AdmissionController;
  readonly receiver: Pick<Receiver, "admission" | "peerRegistry" | "welcomed" | "onExcluded">;
}

/** Throws `StorageError` if the identity cannot be stored. */
export function setUpAdmission(options: AdmissionOptions): AdmissionSetup {
  // The closures below keep only `host`, so that the log and the snapshot, which may be large, can
  // be freed.
  const { durable, data, ...host } = options;
  const { id, peerRegistry } = host;
  const { identity } = peerRegistry;
  // A user's registry may be an instance of a class, whose methods need their `this`.
  const own = peerRegistry.own.bind(peerRegistry);
  const isRemoved = peerRegistry.isRemoved.bind(peerRegistry);
  const { lastIndex, lastTerm, configuration } = durable.snapshot;
  const voters = configuration.voters.toSorted();
  const bootstrapMembers = voters.includes(id) ? voters : [];
  const bootstrapHash =
    bootstrapMembers.length === 0 ? "" : fingerprint(JSON.stringify(bootstrapMembers));
  const isAlone =
    bootstrapMembers.length > 0 &&
    otherMembers(configuration, id).length === 0 &&
    durable.entries.every(({ payload }) => payload.kind !== "configuration");
  const isRestored = data !== null && !hasWritten(own()) && identity !== undefined;
  const controller = new AdmissionController(
    { ...host, own, isRemoved, store: identity ?? volatileStore() },
    { id, bootstrapMembers, bootstrapHash, isAlone, hasIdentity: identity !== undefined },
    isRestored ? fingerprint(JSON.stringify([voters, lastIndex, lastTerm]), data) : null,
  );
  peerRegistry.forgetRemoval?.(strangersIn(durable));
  const meet: AdmissionController["meet"] = (...meeting) => {
    try {
      return controller.meet(...meeting);
    } catch (error) {
      host.fail(error);
      return { reason: `${id} cannot store its identity`, isFinal: false };
    }
  };
  const { credentials, admits, refusedPermanently, watch, connected, ownId } = controller;
  // A transport uses these members if it gets no `admission`, or does not know it.
  const plain: AdmissionSetup["receiver"] = {
    peerRegistry: {
      own,
      isRemoved,
      removed: () => peerRegistry.removed(),
      remove: (ids) => peerRegistry.remove(ids),
      meet: (peer, presented) =>
        (identity ? null : peerRegistry.meet(peer, presented)) ??
        meet(peer, { data: presented })?.reason ??
        null,
    },
    welcomed: (peer) => void meet(peer, {}, true),
    onExcluded: (message) => host.exclude({ code: "wrong-directory", message }),
  };
  if (identity === undefined) return { controller, receiver: plain };
  const admission = { credentials, meet, admits, refusedPermanently, watch, connected, ownId };
  return { controller, receiver: { ...plain, admission } };
}

function fingerprint(text: string, data: Uint8Array = new Uint8Array()): string {
  return digest(createHash("sha256").update(text).update(data));
}

function volatileStore(): IdentityStore {
  let stored: StoredIdentity = { peers: {} };
  return {
    read: () => stored,
    write: (next) => {
      stored = next;
    },
  };
}

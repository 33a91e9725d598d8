/** Builds a server's admission controller from what its store holds. */

import { createHash } from "node:crypto";
import { type Durable, otherMembers, type ServerId } from "../../kernel/index.ts";
import { digest } from "../base/checksum.ts";
import { hasWritten } from "../interfaces/identity.ts";
import type { PeerRegistry } from "../interfaces/store.ts";
import { AdmissionController, type AdmissionHost } from "./admission-controller.ts";
import { strangersIn } from "./void-configuration.ts";

export interface AdmissionOptions extends Omit<AdmissionHost, "store" | "own" | "isRemoved"> {
  readonly id: ServerId;
  readonly peerRegistry: PeerRegistry;
  readonly durable: Durable;
  /** The bytes of the durable snapshot, if there is one. */
  readonly data: Uint8Array | null;
}

/** Throws `StorageError` if the identity cannot be stored. */
export function setUpAdmission(options: AdmissionOptions): AdmissionController {
  // The controller keeps only `host`, so that the log and the snapshot, which may be large, can
  // be freed.
  const { durable, data, ...host } = options;
  const { id, peerRegistry } = host;
  const { identity, own, isRemoved } = peerRegistry;
  const { lastIndex, lastTerm, configuration } = durable.snapshot;
  const voters = configuration.voters.toSorted();
  const bootstrapMembers = voters.includes(id) ? voters : [];
  const bootstrapHash =
    bootstrapMembers.length === 0 ? "" : fingerprint(JSON.stringify(bootstrapMembers));
  const isAlone =
    bootstrapMembers.length > 0 &&
    otherMembers(configuration, id).length === 0 &&
    durable.entries.every(({ payload }) => payload.kind !== "configuration");
  const isRestored = data !== null && !hasWritten(own());
  const controller = new AdmissionController(
    { ...host, own, isRemoved, store: identity },
    { id, bootstrapMembers, bootstrapHash, isAlone },
    isRestored ? fingerprint(JSON.stringify([voters, lastIndex, lastTerm]), data) : null,
  );
  peerRegistry.forgetRemoval(strangersIn(durable));
  return controller;
}

function fingerprint(text: string, data: Uint8Array = new Uint8Array()): string {
  return digest(createHash("sha256").update(text).update(data));
}

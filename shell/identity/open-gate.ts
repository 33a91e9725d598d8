/** Makes the gate of a server from what its storage and its transport can do. */
import { createHash } from "node:crypto";
import { type Durable, otherMembers, type ServerId } from "../../kernel/index.ts";
import type { IdentityStore, PeerRegistry, Receiver } from "../driver/services.ts";
import { Gate, type GateHost } from "./gate.ts";
import { hasWritten, type StoredIdentity } from "./identity.ts";

/** What a server has when it starts. */
export interface GateOptions
  extends Pick<GateHost, "isChecked" | "tell" | "wallClock" | "exclude"> {
  readonly id: ServerId;
  readonly acquaintances: PeerRegistry;
  readonly durable: Durable;
  /** The bytes of the durable snapshot, if there is one. */
  readonly data: Uint8Array | null;
  readonly isRecordHarmless: boolean;
  /** The identity cannot be stored, so the server must stop. */
  readonly fail: (error: unknown) => void;
}

/** A gate, and the part of a `Receiver` by which a transport uses it. */
export interface OpenGate {
  readonly gate: Gate;
  readonly receiver: Pick<Receiver, "gate" | "acquaintances" | "welcomed" | "outcast">;
}

/** Throws `StorageError` if the identity cannot be stored. */
export function openGate(options: GateOptions): OpenGate {
  const { id, acquaintances, durable, data, isRecordHarmless } = options;
  const { own, isRemoved, identity } = acquaintances;
  const { lastIndex, lastTerm, configuration } = durable.snapshot;
  const voters = configuration.voters.toSorted();
  const founders = voters.includes(id) ? voters : [];
  const founding = founders.length === 0 ? "" : fingerprint(JSON.stringify(founders));
  const isAlone =
    founders.length > 0 &&
    otherMembers(configuration, id).length === 0 &&
    durable.entries.every(({ payload }) => payload.kind !== "configuration");
  const isRestored = data !== null && !hasWritten(own()) && identity !== undefined;
  const gate = new Gate(
    { ...options, own, isRemoved, store: identity ?? volatileStore() },
    { id, founders, founding, isAlone, isRecordHarmless },
    isRestored ? fingerprint(JSON.stringify([voters, lastIndex, lastTerm]), data) : null,
  );
  const meet: Gate["meet"] = (peer, said, hasWelcomed) => {
    try {
      return gate.meet(peer, said, hasWelcomed);
    } catch (error) {
      options.fail(error);
      return { reason: `${id} cannot store its identity`, isFinal: false };
    }
  };
  const { credentials, admits, refusedForGood, watch } = gate;
  // For a transport or a storage that was written for an earlier release: it acts as one.
  const earlier: OpenGate["receiver"] = {
    acquaintances: {
      own,
      isRemoved,
      removed: acquaintances.removed,
      remove: acquaintances.remove,
      meet: (peer, said) =>
        (identity ? null : acquaintances.meet(peer, said)) ??
        meet(peer, { data: said })?.reason ??
        null,
    },
    welcomed: (peer) => void meet(peer, {}, true),
    outcast: options.exclude,
  };
  if (identity === undefined) return { gate, receiver: earlier };
  return {
    gate,
    receiver: { ...earlier, gate: { credentials, meet, admits, refusedForGood, watch } },
  };
}

function fingerprint(text: string, data: Uint8Array = new Uint8Array()): string {
  return createHash("sha256").update(text).update(data).digest("base64url").slice(0, 22);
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

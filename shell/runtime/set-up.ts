/** Finds the protections that a server's options, storage and transport switch off. */
import { isStoredMachine } from "../../state-machine/stored-machine.ts";
import { versionOf } from "../../state-machine/version.ts";
import type { SetUp } from "../driver/driver-io.ts";
import { UNNEEDED } from "../interfaces/internals.ts";
import type { Protection } from "../interfaces/server.ts";
import type { Storage, Transport } from "../interfaces/services.ts";

interface Options {
  readonly stateMachine: { readonly version?: number | undefined };
  readonly digest?: unknown;
  readonly checkSnapshots?: boolean | "round-trip";
  readonly [UNNEEDED]?: readonly Protection[];
}

export function setUpOf(
  options: Options,
  storage: Storage["Service"],
  transport: Transport["Service"],
): SetUp {
  const { stateMachine: machine, digest, checkSnapshots } = options;
  const isStored = isStoredMachine(machine);
  const isVersionValid = (machine.version ?? 0) === versionOf(machine);
  const declined: Protection[] = [];
  const causes: { [P in Protection]?: string | null } = {
    identity: whyNoIdentity(storage, transport),
    quarantine: storage.quarantine ? null : "the storage has no `quarantine`",
    "machine-version": isVersionValid ? null : "it is no whole number from 0",
  };
  if (digest === false) {
    causes["state-comparison"] = "the option `digest` is false";
    declined.push("state-comparison");
  }
  if (checkSnapshots === false && !isStored) {
    causes["snapshot-check"] = "the option `checkSnapshots` is false";
    declined.push("snapshot-check");
  }
  if (checkSnapshots === "round-trip" && isStored)
    causes["snapshot-check"] =
      "the option `checkSnapshots` has no effect on a stored state machine";
  return { causes, declined, unneeded: options[UNNEEDED] ?? [], hasDigest: Boolean(digest) };
}

function whyNoIdentity(
  storage: Storage["Service"],
  { introduces }: Transport["Service"],
): string | null {
  const registry = storage.peerRegistry;
  if (registry === undefined) return "the storage has no `peerRegistry`";
  if (registry.identity === undefined) return "the storage's `peerRegistry` has no `identity`";
  return introduces === true ? null : "the transport does not show peers this server's identity";
}

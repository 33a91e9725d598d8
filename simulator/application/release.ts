/** A release of an application: its state machine and its program. */
import type { ServerId } from "../../kernel/index.ts";
import type { AnyServer } from "./program-server.ts";

export interface Release {
  /** A machine, or a function that makes one. */
  readonly machine: object;
  readonly program: (server: AnyServer) => unknown;
}

export function machineOf(machine: object, id: ServerId): object {
  return typeof machine === "function" ? machine(id) : machine;
}

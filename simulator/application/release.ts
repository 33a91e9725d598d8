/** A release of an application: its state machine and its program. */
import type { ServerId } from "../../kernel/index.ts";
import { isEncoding, type TextMachine, textMachineOf } from "../../state-machine/command-codec.ts";
import { withDefaultSnapshot } from "../../state-machine/default-snapshot.ts";
import type { StateMachine } from "../../state-machine/index.ts";
import type { AnyServer } from "./program-server.ts";

export interface Release {
  /** A machine, or a function that makes one. */
  readonly machine: object;
  readonly program: (server: AnyServer) => unknown;
}

export function machineOf(machine: object, id: ServerId): object {
  return typeof machine === "function" ? machine(id) : machine;
}

/** `machine` as a server runs it. */
export function overText(machine: object): TextMachine<unknown, unknown> {
  if (isEncoding(machine)) return textMachineOf(machine);
  return { machine: withDefaultSnapshot(machine as StateMachine<unknown, unknown>), codec: null };
}

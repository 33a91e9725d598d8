/** The inputs, messages and actions of a cluster of a library's servers. */
import type { Packet, ProtocolAction, ProtocolEvent } from "../../protocol/protocol.ts";
import type { LocalEvent, Message } from "./wire.ts";

export type Input = LocalEvent | { readonly kind: "break"; readonly peer: string };

/** A message in flight. */
export interface Envelope {
  readonly body: Message;
  readonly senderTerm: number;
  /** Whether it opens a new connection. */
  readonly isFirst: boolean;
}

export type Event = ProtocolEvent<Envelope, Input>;

export type Action =
  | Extract<ProtocolAction<Envelope, Input>, { kind: "input" }>
  | ({ readonly kind: "deliver" | "duplicate" | "lose" } & Packet<Envelope>);

/** The server that acts. */
export function actorOf(action: Action): string {
  return action.kind === "input" ? action.name : action.to;
}

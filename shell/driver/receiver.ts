import * as Effect from "effect/Effect";
import * as Queue from "effect/Queue";
import type { StateMachine } from "../../state-machine/index.ts";
import type { Gate } from "../identity/gate.ts";
import type { Driver } from "./driver.ts";
import type { Input } from "./host.ts";
import { restored } from "./replica.ts";
import { type Receiver, type Storage, TransportError } from "./services.ts";
import { chunksOfBytes } from "./snapshot-chunks.ts";
import { saidBy } from "./thrown.ts";

/** Takes what the transport brings. A snapshot is restored and stored before the kernel knows. */
export function receiverOf<S, R>(
  storage: typeof Storage.Service,
  driver: Driver<S, R>,
  gate: Gate | undefined,
  machine: StateMachine<S, R>,
  inbox: Queue.Queue<Input<S, R>>,
  maxArrivals: number,
): Required<Pick<Receiver, "receive" | "reported" | "receiveSnapshot">> {
  const isBlank = (): boolean => gate?.isOpen === false;
  const hasRoom = (): boolean => !isBlank() && Queue.sizeUnsafe(inbox) < maxArrivals;
  return {
    receive: (event) => hasRoom() && Queue.offerUnsafe(inbox, { kind: "event", event }),
    reported: (from, report) => {
      // That a peer sends no reports is said only once.
      if (report === null || hasRoom()) Queue.offerUnsafe(inbox, { kind: "report", from, report });
    },
    receiveSnapshot: Effect.fnUntraced(function* (message, data) {
      if (isBlank()) return yield* new TransportError({ message: "it belongs to no cluster yet" });
      if (driver.nonMemberReason(message) !== null) {
        const fault = `${message.from} is not a member, as far as this server knows`;
        return yield* new TransportError({ message: fault });
      }
      const state = yield* Effect.try({
        try: () => restored(machine, message.snapshot, data),
        catch: (error) => new TransportError({ message: saidBy(error) }),
      });
      yield* storage
        .saveSnapshot(message.snapshot, chunksOfBytes(data))
        .pipe(Effect.mapError(({ message }) => new TransportError({ message })));
      Queue.offerUnsafe(inbox, { kind: "snapshot-received", message, restored: state });
    }),
  };
}

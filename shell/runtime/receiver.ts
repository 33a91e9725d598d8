import * as Effect from "effect/Effect";
import * as Queue from "effect/Queue";
import type { StateMachine } from "../../state-machine/index.ts";
import type { Driver } from "../driver/driver.ts";
import type { Input } from "../driver/host.ts";
import type { AdmissionController } from "../identity/admission-controller.ts";
import { messageOf } from "../interfaces/error-message.ts";
import { type Receiver, type Storage, TransportError } from "../interfaces/services.ts";
import { chunksOfBytes } from "../interfaces/snapshot-chunks.ts";
import { restored } from "../replica/replica.ts";

/** Queues inbound messages. A snapshot is restored and stored before the kernel sees it. */
export function receiverOf<S, R>(
  storage: typeof Storage.Service,
  driver: Driver<S, R>,
  admission: AdmissionController | undefined,
  options: { readonly stateMachine: StateMachine<S, R>; readonly maxArrivals?: number },
  inbox: Queue.Queue<Input<S, R>>,
): Required<Pick<Receiver, "receive" | "reported" | "receiveSnapshot">> {
  const [machine, maxArrivals] = [options.stateMachine, options.maxArrivals ?? 10_000];
  const isBlank = (): boolean => admission?.isOpen === false;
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
        const error = `${message.from} is not a member, as far as this server knows`;
        return yield* new TransportError({ message: error });
      }
      const state = yield* Effect.try({
        try: () => restored(machine, message.snapshot, data),
        catch: (error) => new TransportError({ message: messageOf(error) }),
      });
      yield* storage
        .saveSnapshot(message.snapshot, chunksOfBytes(data))
        .pipe(Effect.mapError(({ message }) => new TransportError({ message })));
      Queue.offerUnsafe(inbox, { kind: "snapshot-received", message, restored: state });
    }),
  };
}

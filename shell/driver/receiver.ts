import * as Effect from "effect/Effect";
import * as Queue from "effect/Queue";
import type { StateMachine } from "../../state-machine/index.ts";
import type { AdmissionController } from "../identity/admission-controller.ts";
import type { Driver } from "./driver.ts";
import { messageOf } from "./error-message.ts";
import type { Input } from "./host.ts";
import { restored } from "./replica.ts";
import { type Receiver, type Storage, TransportError } from "./services.ts";
import { chunksOfBytes } from "./snapshot-chunks.ts";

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

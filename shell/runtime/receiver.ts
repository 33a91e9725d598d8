import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import type { InstallSnapshotRequest } from "../../kernel/index.ts";
import type { StateMachine } from "../../state-machine/index.ts";
import type { Driver } from "../driver/driver.ts";
import type { Input } from "../driver/host.ts";
import { copyOf, copyOfMessage } from "../interfaces/copies.ts";
import { messageOf } from "../interfaces/error-message.ts";
import { type LogFunction, LogThrottle } from "../interfaces/log.ts";
import {
  type Received,
  type Receiver,
  type Storage,
  TransportError,
} from "../interfaces/services.ts";
import { chunksOfBytes } from "../interfaces/snapshot-chunks.ts";
import { sourceOfBytes } from "../interfaces/snapshot-source.ts";
import type { Restored } from "../outcomes/apply-entry.ts";
import { restored } from "../replica/snapshot-contents.ts";
import type { Inbox } from "./inbox.ts";
import type { StoredHost } from "./stored-host.ts";

/** Queues inbound messages. A snapshot is checked and stored before the kernel sees it. */
export function receiverOf<S, R>(
  storage: typeof Storage.Service,
  driver: Driver<S, R>,
  options: { readonly stateMachine: StateMachine<S, R>; readonly maxArrivals?: number },
  inbox: Inbox<Input<S, R>>,
  stored: StoredHost<S, R> | null,
  log: LogFunction,
): Pick<Receiver, "receive" | "hint" | "receiveSnapshot" | "receiveSnapshotStream"> &
  Required<Pick<Receiver, "reported">> {
  const { stateMachine: machine, maxArrivals = 10_000 } = options;
  const { permissions } = driver;
  const arrives = (input: Input<S, R>): boolean =>
    permissions.may("receive") && inbox.offerLossy(input, input.kind, maxArrivals);
  const throttle = new LogThrottle();
  /** The leader sends the same snapshot again and again, so only an operator can help. */
  const unrestorable = (
    { from, snapshot }: InstallSnapshotRequest,
    why: string,
  ): TransportError => {
    if (throttle.missed(from, performance.now()) !== null) {
      const what = `cannot restore the snapshot of ${from} up to entry ${snapshot.lastIndex}`;
      const text = `${what}, and cannot catch up without it: ${why}`;
      log("error", "snapshot", text, { from, lastIndex: snapshot.lastIndex });
    }
    return new TransportError({ message: why });
  };
  const admitted = Effect.fnUntraced(function* (message: InstallSnapshotRequest) {
    if (!permissions.may("receive")) {
      const why = permissions.is("blank") ? "it belongs to no cluster yet" : "it takes no part";
      return yield* new TransportError({ message: why });
    }
    if (driver.nonMemberReason(message) === null) return;
    const error = `${message.from} is not a member, as far as this server knows`;
    return yield* new TransportError({ message: error });
  });
  const receiveStream =
    stored &&
    Effect.fnUntraced(function* (
      message: InstallSnapshotRequest,
      chunks: AsyncIterable<Uint8Array>,
      bytes = 0,
    ) {
      yield* admitted(message);
      const saved = stored
        .receive(message.snapshot, chunks, bytes)
        .pipe(Effect.mapError((error) => unrestorable(message, error.message)));
      yield* handOver(driver, inbox, { message, restored: null, saved });
    });
  return {
    receive: (event) => arrives({ kind: "event", event: copyOfReceived(event) }),
    hint: (peer, isUp) => void arrives({ kind: "hint", peer, isUp }),
    reported: (from, report) => {
      // That a peer sends no reports is said only once.
      if (report === null) inbox.offer({ kind: "report", from, report });
      else arrives({ kind: "report", from, report });
    },
    ...(receiveStream && { receiveSnapshotStream: receiveStream }),
    receiveSnapshot: Effect.fnUntraced(function* (message, data) {
      if (receiveStream)
        return yield* receiveStream(message, sourceOfBytes(data).read(0), data.length);
      yield* admitted(message);
      const state = yield* Effect.try({
        try: () => restored(machine, message.snapshot, data),
        catch: (error) => unrestorable(message, messageOf(error)),
      });
      const saved = storage.saveSnapshot(message.snapshot, chunksOfBytes(data)).pipe(
        Effect.as(data.length),
        Effect.mapError(({ message }) => new TransportError({ message })),
      );
      yield* handOver(driver, inbox, { message, restored: state, saved });
    }),
  };
}

function copyOfReceived(event: Received): Received {
  if (event.kind !== "message") return { ...event };
  return { kind: "message", message: copyOfMessage(event.message) };
}

interface Arrival<S> {
  readonly message: InstallSnapshotRequest;
  readonly restored: Restored<S> | null;
  /** Stores the snapshot, and gives its size. */
  readonly saved: Effect.Effect<number, TransportError>;
}

/** The driver learns of a snapshot before it is stored, or it might delete the file as unused. */
function handOver<S, R>(
  driver: Driver<S, R>,
  inbox: Inbox<Input<S, R>>,
  { message: given, restored, saved }: Arrival<S>,
): Effect.Effect<number, TransportError> {
  const message = copyOf(given);
  const { snapshot } = message;
  const inputOf = (exit: Exit.Exit<number, TransportError>): Input<S, R> =>
    Exit.isSuccess(exit)
      ? { kind: "snapshot-received", message, restored, bytes: exit.value }
      : { kind: "snapshot-dropped", snapshot };
  return Effect.acquireUseRelease(
    Effect.sync(() => driver.expectSnapshot(snapshot)),
    () => saved,
    (_, exit) => Effect.sync(() => void inbox.offer(inputOf(exit))),
  );
}

/** Starts a server: loads its store, makes its driver, and lets its link listen. */

import { randomBytes } from "node:crypto";
import * as Context from "effect/Context";
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import * as Option from "effect/Option";
import * as Scope from "effect/Scope";
import type { Durable } from "../../kernel/index.ts";
import { withDefaultSnapshot } from "../../state-machine/default-snapshot.ts";
import type { StateMachine, StoredMachine, TextMachineOptions } from "../../state-machine/index.ts";
import { isStoredMachine } from "../../state-machine/stored-machine.ts";
import { type Diagnosis, tagged } from "../base/codes.ts";
import type { TransportError } from "../base/errors.ts";
import { StorageError } from "../base/errors.ts";
import { type LogFunction, logFunctionOf } from "../base/log.ts";
import type { Status } from "../base/status.ts";
import { timingOf } from "../base/timers.ts";
import { Driver } from "../driver/driver.ts";
import type { Boot } from "../driver/driver-io.ts";
import { switchedOffBy } from "../driver/protections.ts";
import { setUpAdmission } from "../identity/admission-setup.ts";
import { LocalAdmission } from "../identity/local-admission.ts";
import type { Admission } from "../interfaces/admission.ts";
import type { Storage, Transport } from "../interfaces/handles.ts";
import { Journal } from "../interfaces/handles.ts";
import type { StepJournal } from "../interfaces/journal.ts";
import type { Store } from "../interfaces/store.ts";
import { kindOf } from "../machine/replica-state.ts";
import { Subscriptions } from "../machine/subscriptions.ts";
import { AddressBook } from "../members/address-book.ts";
import { HEAP_PER_DATA_BYTE, HEAP_PER_SNAPSHOT_BYTE } from "../memory/heap-rule.ts";
import { watchHeap } from "../memory/heap-watch.ts";
import { SnapshotSize } from "../memory/snapshot-size.ts";
import { restoreAtStart } from "../snapshots/snapshot-storing.ts";
import { asStorageError, diagnose } from "../storage/errors.ts";
import { StoredHost } from "../stored-machine/stored-host.ts";
import type { IoHost } from "./io.ts";
import { arrivalsOf, driverIoOf } from "./io.ts";
import { openParts, type Parts } from "./parts.ts";
import type { PlainServer } from "./plain-server.ts";
import { plainServerOf } from "./plain-server.ts";
import { Runtime } from "./runtime.ts";
import type { GivenOptions, OwnOptions, ServerOptions } from "./server-options.ts";
import {
  assertValid,
  driverSettingsOf,
  roomOf,
  sealerFor,
  trialsOf,
  withProperties,
} from "./server-options.ts";

/** The longest interval at which peers are sent this server's write count. */
const CREDENTIALS_INTERVAL_MS = 250;

/** Starts a server on the parts that `opening` gives. It runs until the scope closes, or fails. */
export const makePlainServer = Effect.fnUntraced(function* <S, R, Needs>(
  given: GivenOptions<S, R> & OwnOptions<S, R>,
  opening: Effect.Effect<Parts, StorageError | TransportError, Needs>,
): Effect.fn.Return<PlainServer<S, R>, StorageError | TransportError, Needs | Scope.Scope> {
  assertValid(given as ServerOptions<S, R>);
  const { id, forwardProposals } = given;
  const parts = yield* opening;
  const { store, link, clock } = parts;
  const journal = Option.getOrNull(Context.getOption(yield* Effect.context<never>(), Journal));
  const log = logFunctionOf(id, given.logger);
  const listening = yield* Scope.fork(yield* Effect.scope);
  const closeLink = () => Effect.runPromise(Scope.close(listening, Exit.void));
  const runtime: Runtime<S, R> = new Runtime<S, R>(() => driver, clock, closeLink, log);
  const { machine, stored } = machineOf(given.stateMachine, store, runtime, () => driver.status);
  const heapPerByte = given.bytesInHeap ? HEAP_PER_DATA_BYTE : HEAP_PER_SNAPSHOT_BYTE;
  const snapshotSize = new SnapshotSize(log, heapPerByte);
  const host: IoHost<S, R> = {
    runtime,
    driver: () => driver,
    store,
    link,
    stored,
    snapshotSize,
    log,
  };
  const options: ServerOptions<S, R> = withProperties(given, { stateMachine: machine });
  // Finalizers run in reverse order, so the machine and the store close when nothing uses them.
  yield* Effect.addFinalizer(() =>
    Effect.promise(async () => stored?.replica.close().catch(() => {})),
  );
  yield* Effect.addFinalizer(() => Effect.promise(() => runtime.lifetime.end()));
  const loaded = yield* Effect.tryPromise({
    try: () =>
      runtime.lifetime.track(load(options, host, admissionOf(options, parts, runtime, log))),
    catch: refusalToStart,
  });
  const { driver, subscriptions } = driverOf(options, host, loaded, journal);
  yield* Effect.addFinalizer(() =>
    Effect.promise(() => {
      // First, so that subscribers see an end and no failure.
      subscriptions.stop("shut-down");
      return runtime.shutDown();
    }),
  );
  const { admission, addresses, peerRegistry, timing } = driver.parts;
  addresses.publish();
  const own = timing.electionTimeout;
  const timeouts = { own, least: options.kernel?.leaseReads === true ? own : 0 };
  const arrivals = arrivalsOf(host, options.maxArrivals);
  const receiver = { ...arrivals, admission, peerRegistry, timeouts, log };
  yield* Scope.provide(link.start(receiver), listening);
  runtime.every(Math.min(timing.heartbeatInterval, CREDENTIALS_INTERVAL_MS), () => {
    admission.tick();
    addresses.forgetRemoved(driver.route.leaderId);
  });
  runtime.start();
  const heap = yield* watchHeap(log, snapshotSize);
  return plainServerOf({
    ...host,
    id,
    forwardProposals: forwardProposals === true,
    subscriptions,
    heap,
  });
});

/** A server of a program, on the services of the context. It also logs that it was shut down. */
export function makeEmbeddedServer<S, R>(
  given: GivenOptions<S, R>,
): Effect.Effect<
  PlainServer<S, R>,
  StorageError | TransportError,
  Storage | Transport | Scope.Scope
> {
  return Effect.map(makePlainServer(given, openParts(given)), (server) => {
    const log = logFunctionOf(given.id, given.logger);
    // A failure has a code, and is logged where it happens.
    server.failed.then(({ code, message }) => {
      if (code === undefined) log("info", "stopped", `has stopped: ${message}`);
    });
    return server;
  });
}

/** What the driver applies commands to. `stored` is null if the machine is in memory. */
function machineOf<S, R>(
  given: TextMachineOptions<S, R> | StoredMachine<R, S>,
  store: Store,
  { lifetime, offer, whenDone }: Runtime<S, R>,
  status: () => Status,
): { readonly machine: StateMachine<S, R>; readonly stored: StoredHost<S, R> | null } {
  if (!isStoredMachine(given)) return { machine: withDefaultSnapshot(given), stored: null };
  const host = { lifetime, offer, whenDone, status };
  const stored = new StoredHost(given as StoredMachine<R, S>, store, host);
  return { machine: stored.replica.machine, stored };
}

/** Makes the admission from the durable state, and the bytes of its snapshot if there is one. */
type Admit = (durable: Durable, data: Uint8Array | null) => Admission;

function admissionOf<S, R>(
  { id, peers }: ServerOptions<S, R>,
  { store: { peerRegistry }, isLocal }: Parts,
  { offer, fail }: Runtime<S, R>,
  log: LogFunction,
): Admit {
  if (isLocal) return () => new LocalAdmission(id, peerRegistry, log);
  const host = {
    id,
    peerRegistry,
    log,
    wallClock: () => Date.now(),
    address: new Map(peers).get(id),
    listed: [...new Map(peers).keys()],
    exclude: (why: Diagnosis) => void offer({ kind: "excluded", why }),
    fail: (error: unknown) => fail(new StorageError(diagnose(error))),
  };
  return (durable, data) => setUpAdmission({ ...host, durable, data });
}

interface Loaded<S> extends Pick<Boot<S>, "durable" | "restored" | "snapshotBytes"> {
  readonly admission: Admission;
}

/**
 * Recovers the durable state. The store changes no file until the machine has accepted it. No
 * closure that outlives this keeps the snapshot's bytes alive.
 */
async function load<S, R>(
  { id, stateMachine }: ServerOptions<S, R>,
  { store, stored, snapshotSize, log }: IoHost<S, R>,
  admit: Admit,
): Promise<Loaded<S>> {
  const recover = (): void => store.recover(log);
  const durable = store.load();
  const { at, data, bytes } = await (stored?.open(store.ownerName(id), durable, recover) ??
    restoreAtStart(store, stateMachine, durable.snapshot, snapshotSize));
  recover();
  return { durable, restored: at, snapshotBytes: bytes, admission: admit(durable, data) };
}

function refusalToStart(error: unknown): StorageError {
  const failure = asStorageError(error);
  const { code } = diagnose(failure);
  return new StorageError(tagged({ message: failure.message, code }, "cannot-start"));
}

function driverOf<S, R>(
  options: ServerOptions<S, R>,
  host: IoHost<S, R>,
  { admission, ...boot }: Loaded<S>,
  journal: StepJournal | null,
): { readonly driver: Driver<S, R>; readonly subscriptions: Subscriptions<S, R> } {
  const { runtime, store, link, stored, log } = host;
  const { id, stateMachine: machine } = options;
  const { peerRegistry } = store;
  const applied = boot.restored ?? { index: 0, state: machine.initial };
  const subscriptions = new Subscriptions<S, R>(applied, kindOf(machine, Boolean(stored)));
  const settings = {
    ...driverSettingsOf(admission.ownId() ?? id, options, timingOf(options.timing), link, log),
    ...(stored ? { disk: stored.disk } : { ...trialsOf(options, log), room: roomOf(options) }),
    sealer: sealerFor(options, stored?.replica),
    switchedOff: switchedOffBy(options, stored !== null),
    addresses: new AddressBook(options, link, admission, peerRegistry),
    peerRegistry,
    admission,
    subscriptions,
  };
  const driver = new Driver(settings, driverIoOf(host), journal, {
    ...boot,
    now: runtime.lifetime.clock.now(),
    wallClock: () => Date.now(),
    run: `${id}-${randomBytes(9).toString("base64url")}`,
    random: Math.random,
  });
  return { driver, subscriptions };
}

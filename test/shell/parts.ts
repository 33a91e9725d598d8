/** Looks into the handles of a storage and a transport, to watch them or to give them faults. */
import * as Effect from "effect/Effect";
import * as Layer from "effect/Layer";
import type { StorageError, TransportError } from "../../shell/base/errors.ts";
import type { StartableLink } from "../../shell/interfaces/handles.ts";
import { Handle, type Start, Storage, Transport } from "../../shell/interfaces/handles.ts";
import type { Receiver } from "../../shell/interfaces/link.ts";
import type { Store } from "../../shell/interfaces/store.ts";
import { LocalNetwork } from "../../shell/testing/local-network.ts";

/** Lets a store be made, and keeps quiet if it exists. */
export const FIRST_START: Start = { create: true, hasAnyPort: false, log() {} };

/** `real` with other members. The rest still run on `real`, which may have private fields. */
export function replacing<T extends object>(real: T, members: Partial<T>): T {
  return new Proxy(real, {
    get(_, name) {
      if (name in members) return Reflect.get(members, name);
      const member = Reflect.get(real, name);
      return typeof member === "function" ? member.bind(real) : member;
    },
  });
}

/** The store of a `memoryStorage`. */
export const storeOf = (storage: Storage["Service"]): Store =>
  Effect.runSync(Effect.scoped(Handle.sourceOf(storage)!.open(FIRST_START)));

/** The same storage, with the members that `change` gives for its store. */
export function withStore(
  storage: Layer.Layer<Storage, StorageError> | Storage["Service"],
  change: (real: Store) => Partial<Store>,
): Layer.Layer<Storage, StorageError> {
  const changed = Storage.useSync((handle) => {
    const source = Handle.sourceOf(handle)!;
    const open = (start: Start) =>
      Effect.map(source.open(start), (real) => replacing(real, change(real)));
    return new Handle({ ...source, open });
  });
  const given = storage instanceof Handle ? Layer.succeed(Storage, storage) : storage;
  return Layer.provide(Layer.effect(Storage, changed), given);
}

/** The same transport, with the members that `change` gives for its link. */
export function withLink(
  transport: Layer.Layer<Transport, TransportError>,
  change: (real: StartableLink) => Partial<StartableLink>,
): Layer.Layer<Transport, TransportError> {
  const changed = Transport.useSync((handle) => {
    const source = Handle.sourceOf(handle)!;
    return new Handle({ ...source, link: replacing(source.link, change(source.link)) });
  });
  return Layer.provide(Layer.effect(Transport, changed), transport);
}

/** A data directory for a `LocalNetwork`, which no program can have. It needs no `create`. */
export function asLocal(
  storage: Layer.Layer<Storage, StorageError>,
): Layer.Layer<Storage, StorageError> {
  const changed = Storage.useSync((handle) => {
    const source = Handle.sourceOf(handle)!;
    return new Handle({ ...source, owner: null, open: (_: Start) => source.open(FIRST_START) });
  });
  return Layer.provide(Layer.effect(Storage, changed), storage);
}

/** A transport whose server sends nothing, and the receiver to which a test gives the messages. */
export function scriptedTransport(id: string, members: Partial<StartableLink> = {}) {
  const { promise: receiver, resolve } = Promise.withResolvers<Receiver>();
  const start = (given: Receiver) => Effect.sync(() => resolve(given));
  const transport = withLink(new LocalNetwork().transport(id), () => ({ start, ...members }));
  return { transport, receiver };
}

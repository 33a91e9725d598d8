/** Maintains the state machine's address book, for clients. */
import * as Effect from "effect/Effect";
import * as Schedule from "effect/Schedule";
import { isMember, type ServerId } from "../kernel/index.ts";
import { effectOf } from "../shell/api/effect-server.ts";
import { enter } from "./api/cluster-handlers.ts";
import { askPeer } from "./api/forwarding.ts";
import type { ApiContext, ApiServer } from "./api/handler.ts";
import { type Address, addressCommand } from "./machines/cluster.ts";

const INTERVAL = "500 millis";

/** The leader adds missing bootstrap members, and deletes removed servers. */
export function maintainAddressBook(
  server: ApiServer,
  configured: ReadonlyMap<ServerId, Address>,
  isRemoved: (id: ServerId) => boolean,
): Effect.Effect<void> {
  const check = Effect.gen(function* () {
    const { role, configuration } = server.status();
    if (role !== "leader") return;
    const { addresses } = server.stale();
    const missing = [...configured].filter(
      ([id]) => !addresses.has(id) && configuration.voters.includes(id),
    );
    for (const [id, address] of missing) {
      // Meanwhile the server itself may have announced its address.
      if (!server.stale().addresses.has(id))
        yield* effectOf(server.propose(addressCommand(id, address)));
    }
    const gone = [...addresses.keys()].filter(
      (id) => isRemoved(id) && !isMember(configuration, id),
    );
    for (const id of gone) yield* effectOf(server.propose(addressCommand(id, null)));
  });
  // After a failure the next leader tries again.
  return Effect.ignore(check).pipe(Effect.repeat(Schedule.spaced(INTERVAL)), Effect.asVoid);
}

/** A member that starts corrects its own row of the book, which also has its URL for clients. */
export function announceAddress(
  server: ApiServer,
  configured: ReadonlyMap<ServerId, Address>,
  peers: ApiContext["peers"],
): Effect.Effect<void> {
  const { id } = server;
  const own = configured.get(id);
  const attempt = Effect.gen(function* () {
    const { role, removedAt } = server.status();
    if (own === undefined || removedAt !== null) return true;
    const listed = (yield* effectOf(server.read)).addresses.get(id);
    if (listed?.peer === own.peer && listed.client === own.client) return true;
    if (role === "leader") return yield* Effect.as(enter(server, { id, ...own }), true);
    const { leaderId } = server.route();
    if (leaderId === null) return false;
    return (yield* askPeer(peers, leaderId, "cluster.addMember", { id, ...own })) !== null;
  });
  return Effect.suspend(() => {
    // The request that adds a new server carries its address.
    if (!isMember(server.status().configuration, id)) return Effect.void;
    return attempt.pipe(
      Effect.orElseSucceed(() => false),
      Effect.repeat({ schedule: Schedule.spaced(INTERVAL), until: (isDone) => isDone }),
      // At the same moment a leader may have filled the book with its own configured address.
      Effect.repeat({ schedule: Schedule.spaced(INTERVAL), times: 2 }),
      Effect.asVoid,
    );
  });
}

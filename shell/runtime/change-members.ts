/** A change of members, which waits out the moments in which the server itself is in the way. */
import * as Effect from "effect/Effect";
import type { ServerId } from "../../kernel/index.ts";
import type { Driver } from "../driver/driver.ts";
import {
  type MembersWanted,
  Refused,
  type RequestError,
  type Status,
} from "../interfaces/server.ts";

const POLL_MS = 10;
const CATCH_UP_MS = 100;

/**
 * A new voter's incarnation is bound within moments of its first connection: that may take
 * `bindingMs`. Such a record can put a learner that had caught up behind, for one round trip.
 */
export const changeMembers = Effect.fnUntraced(function* <S, R>(
  driver: Driver<S, R>,
  wanted: MembersWanted,
  bindingMs: number,
  propose: (members: Required<MembersWanted>) => Effect.Effect<void, RequestError>,
): Effect.fn.Return<void, RequestError> {
  const { force = false } = wanted;
  const voters = ownList(wanted.voters);
  const change = propose({ voters, learners: ownList(wanted.learners), force });
  if (force || !Array.isArray(voters)) return yield* change;
  let giveUpAt = CATCH_UP_MS;
  for (let waited = 0; ; waited += POLL_MS) {
    if (driver.awaitsIdentityOf(voters)) {
      const leaderId = driver.status.id;
      if (waited >= bindingMs) return yield* new Refused({ reason: "not-caught-up", leaderId });
      giveUpAt += POLL_MS;
    } else {
      const error = yield* Effect.catch(Effect.as(change, null), Effect.succeed);
      if (error === null) return;
      if (waited >= giveUpAt || !isBriefLag(error, driver.status, voters)) return yield* error;
    }
    yield* Effect.sleep(POLL_MS);
  }
});

function isBriefLag(error: RequestError, status: Status, voters: readonly ServerId[]): boolean {
  if (error._tag !== "Refused" || error.reason !== "not-caught-up") return false;
  return status.peers
    .filter(({ id }) => voters.includes(id) && status.configuration.learners.includes(id))
    .every(({ mode }) => mode === "replicate");
}

/** A defensive copy. A value that is no array is rejected later. */
function ownList(names: readonly ServerId[]): readonly ServerId[] {
  return Array.isArray(names) ? [...names] : names;
}

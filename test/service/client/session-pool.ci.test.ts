/** Clients with default options share the service's table of sessions. */
import { setImmediate } from "node:timers/promises";
import * as Effect from "effect/Effect";
import { expect, it } from "vitest";
import { makeSessionPool } from "../../../service/client/session-pool.ts";

/** A service that answers once in each round trip, and clients that always have more to write. */
function service() {
  const seen = { opened: 0, revision: 0, expiredUpTo: 0, refused: 0 };
  const waiting: (() => void)[] = [];
  const later = <A, E>(answer: () => Effect.Effect<A, E>) =>
    Effect.callback<A, E>((resume) => void waiting.push(() => resume(answer())));
  const open = later(() => Effect.succeed(++seen.opened));
  const put = (client: number) =>
    later<object, number>(() =>
      client > seen.expiredUpTo
        ? Effect.succeed({ revision: ++seen.revision })
        : Effect.fail(++seen.refused),
    );
  const addClient = (writes: number) => {
    const pool = makeSessionPool<number>(open, { least: 32, most: 256 }, () => true);
    const write = (count: number) => {
      for (let at = 0; at < count; at++) Effect.runFork(pool(put));
    };
    write(writes);
    return write;
  };
  /** Returns how many requests are under way afterwards. */
  const trips = async (count: number, writesOfOthers = 0) => {
    for (let trip = 0; trip < count; trip++) {
      seen.revision += writesOfOthers;
      for (const answer of waiting.splice(0)) answer();
      await setImmediate();
    }
    return waiting.length;
  };
  return { seen, addClient, trips };
}

it("a lone client grows to 256 sessions, and goes back to 32 in a crowd", async () => {
  const { seen, addClient, trips } = service();
  addClient(6000);
  expect(await trips(15)).toBe(256);
  expect(await trips(4, 2000)).toBe(32);
  expect(seen.opened).toBe(256);
});

it("fifty busy clients open no more sessions than 32 each", async () => {
  const { seen, addClient, trips } = service();
  for (let at = 0; at < 50; at++) addClient(300);
  await trips(7);
  expect(seen.opened).toBe(50 * 32);
});

it("a client whose idle sessions have all expired tries only one of them", async () => {
  const { seen, addClient, trips } = service();
  const write = addClient(1000);
  await trips(20);
  seen.expiredUpTo = seen.opened;
  write(1);
  await trips(3);
  expect(seen).toMatchObject({ refused: 1, revision: 1001 });
});

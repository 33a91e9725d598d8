/** Real servers of the service notice one whose keys have gone wrong, and leave healthy ones alone. */
import * as Effect from "effect/Effect";
import { afterEach, expect, it } from "vitest";
import type { Service } from "../../service/service.ts";
import { until } from "../tools/until.ts";
import { cleanUp, clientOf, freeAddress, inOrder, newFolder, run } from "./in-process.ts";

afterEach(cleanUp);

const keysAt = ({ server }: Service) => Effect.runSync(server.stale).sessions.machine.items;
const sealsOf = ({ server }: Service) => Effect.runSync(server.counters)["digests"] ?? 0;

it("a follower with another value rebuilds its keys, and only it raises an alarm", async () => {
  const members = { n1: await freeAddress(), n2: await freeAddress(), n3: await freeAddress() };
  const timing = { electionTimeout: 1500 };
  const start = (id: string) => run(id, members, { timing, dataDir: newFolder() });
  const all = await Promise.all(Object.keys(members).map(start));
  const [leader, healthy, wrong] = await inOrder(all);
  const client = clientOf(all, 60_000);
  const writeUntil = async (isDone: () => boolean) => {
    for (let count = 0; !isDone(); count++) {
      expect(count).toBeLessThan(20_000);
      await client.put(`key ${count % 50}`, `${count}`);
    }
  };
  const { revision } = await client.put("owner", "ann");
  await until(() => keysAt(wrong).get("owner") !== undefined);
  await writeUntil(() => all.every((it) => sealsOf(it) >= 2));
  const alarmsOf = ({ server }: Service) => Effect.runSync(server.status).alarms ?? [];
  expect(all.flatMap(alarmsOf)).toEqual([]);

  keysAt(wrong).set("owner", { value: "bob", revision });
  await writeUntil(() => keysAt(wrong).get("owner")?.value === "ann");
  await until(() => alarmsOf(wrong).length > 0);
  expect(Effect.runSync(leader.server.status).trouble).toBeUndefined();
  expect(alarmsOf(healthy)).toEqual([]);
});

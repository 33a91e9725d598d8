/**
 * A session must carry out what `retry-rule.ts` decides, and so keep its doubt. In each test here a
 * command has run at the leader, and the caller's server has not heard of that entry.
 */
import * as Effect from "effect/Effect";
import { expect, it } from "vitest";
import { LocalNetwork, memoryStorage, OutcomeUnknown, startServer } from "../../../shell/index.ts";
import { MAX_SESSIONS } from "../../../shell/machine/sessions.ts";
import { until } from "../../tools/until.ts";
import { owned } from "../api/servers.ts";
import { withLink } from "../parts.ts";
import type { Asked } from "../scripts.ts";
import { changedRequest } from "../scripts.ts";

const IDS = ["n1", "n2", "n3"];
const lost = Effect.fail(new OutcomeUnknown({ message: "the answer was lost" }));

/** No leader can send this response, so a follower must take it from its own machine. */
class Receipt {}

const stateMachine = {
  initial: 0,
  isImmutable: true,
  snapshot: String,
  restore: Number,
  apply: (paid: number, command: string) =>
    command === "pay"
      ? { state: paid + 1, response: new Receipt() }
      : { state: paid, response: null },
};

/** Three servers. `follower` is deaf, and `hooks.ask` changes its requests. */
async function cluster() {
  const network = new LocalNetwork();
  const hooks = { ask: (asked: Asked): Asked => asked, follower: "", isDeaf: false };
  const voters = { voters: IDS, outgoingVoters: [], learners: [] };
  const storages = new Map(IDS.map((id) => [id, memoryStorage(voters)]));
  const hears = ({ to }: { to: string }) => !hooks.isDeaf || to !== hooks.follower;
  const transport = (id: string) =>
    withLink(network.transport(id), (real) => ({
      send: (it) => (hears(it) ? real.send(it) : undefined),
      sendSnapshot: async (it, ...rest) => {
        await until(() => hears(it));
        await real.sendSnapshot(it, ...rest);
      },
      ask: (to, it) =>
        id === hooks.follower ? changedRequest(real.ask(to, it), hooks.ask) : real.ask(to, it),
    }));
  const start = async (id: string) =>
    owned(
      await startServer({
        id,
        stateMachine,
        peers: new Map(IDS.map((it) => [it, "here"])),
        storage: storages.get(id)!,
        transport: transport(id),
        timing: { electionTimeout: 1500 },
        snapshots: { trailing: 0 },
      }),
    );
  const all = await Promise.all(IDS.map(start));
  await Promise.all(all.map((it) => it.ready()));
  const leader = all.find((it) => it.status().role === "leader")!;
  const [follower, third] = all.filter((it) => it !== leader) as [typeof leader, typeof leader];
  await follower.session().propose("first");
  Object.assign(hooks, { follower: follower.id, isDeaf: true });
  const pay = async () => {
    const outcome = follower
      .session()
      .propose("pay")
      .catch((it: unknown) => it);
    await until(async () => (await leader.read()) > 0);
    return { outcome };
  };
  return { hooks, leader, follower, third, start, pay };
}

it("a server that stops does not deny a command whose answer was lost", async () => {
  const { hooks, follower, pay } = await cluster();
  hooks.ask = (asked) => Effect.andThen(asked, lost);
  const { outcome } = await pay();
  await follower.stop();
  expect(await outcome).toBeInstanceOf(OutcomeUnknown);
});

it("nor one of which the leader has said only that it has run", async () => {
  const { follower, pay } = await cluster();
  const reads = follower.counters()["reads"] ?? 0;
  const { outcome } = await pay();
  await until(() => (follower.counters()["reads"] ?? 0) > reads);
  await follower.crash();
  expect(await outcome).toBeInstanceOf(OutcomeUnknown);
});

it("a retry whose session has expired neither runs nor is denied", async () => {
  const { hooks, leader, follower, third, start, pay } = await cluster();
  hooks.ask = (asked) => Effect.andThen(asked, lost);
  const { outcome } = await pay();
  hooks.ask = () => lost;
  // One process opens at most 1,000 sessions.
  for (let [opened, other] = [0, third]; opened <= MAX_SESSIONS; opened += 1000) {
    await Promise.all(Array.from({ length: 1000 }, () => other.session().propose("other")));
    await other.crash();
    other = await start(third.id);
    await other.ready();
  }
  await leader.takeSnapshot();
  await until(() => leader.status().snapshotIndex > MAX_SESSIONS);
  hooks.isDeaf = false;
  await until(() => follower.status().appliedIndex > MAX_SESSIONS);
  hooks.ask = (asked) => asked;
  expect(String(await outcome)).toContain("its session expired");
  expect(await leader.read()).toBe(1);
});

/** The routes that change members and leaders, on servers in memory. */
import * as Effect from "effect/Effect";
import { afterEach, expect, it } from "vitest";
import { NotLeader } from "../../../shell/base/errors.ts";
import { withNames } from "../../../shell/base/names.ts";
import { LocalNetwork } from "../../../shell/testing/local-network.ts";
import { until } from "../../tools/until.ts";
import { committing, type Hosted, host, hostOwn } from "./host.ts";

const hosts: Hosted[] = [];
afterEach(async () => {
  for (const hosted of hosts.splice(0)) await hosted.close();
});

function asking(hosted: Hosted) {
  hosts.push(hosted);
  return async (method: string, path: string, body?: unknown, prefer?: string) => {
    const response = await fetch(`${hosted.api.url}/v1${path}`, {
      method,
      headers: {
        ...(body === undefined ? {} : { "content-type": "application/json" }),
        ...(prefer === undefined ? {} : { prefer }),
      },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    });
    return (await response.json()) as Record<string, unknown>;
  };
}

/** A leader n1, alone. `start` starts a server that waits to be added. */
async function leader() {
  const network = new LocalNetwork();
  const hosted = await hostOwn({}, network);
  const ask = asking(hosted);
  const start = async (id: string) => asking(await hostOwn({}, network, id));
  return { ask, start, server: hosted.server, members: () => ask("GET", "/members") };
}

const member = (id: string) => ({ id, peer: `${id}:1`, client: `http://${id}:2` });
const [n2, n3] = [member("n2"), member("n3")];
const done = { done: true };

it("transfers leadership to the most up-to-date voter", async () => {
  const { server, transfers } = committing();
  const ask = asking(await host(server));
  expect(await ask("POST", "/transfer", {})).toEqual({ leader: "n3" });
  expect(await ask("POST", "/transfer", { to: "n2" })).toEqual({ leader: "n2" });
  expect(await ask("POST", "/transfer", { to: 1 })).toMatchObject({ code: "malformed" });
  expect(transfers).toEqual(["n3", "n2"]);
});

it("adds a learner, moves it, and makes it a voter by force", async () => {
  const { ask, start, members } = await leader();
  await ask("POST", "/members", { ...n3, id: "n2" });
  await ask("POST", "/members", n2);
  expect(await members()).toMatchObject({ voters: ["n1"], learners: ["n2"], addresses: [n2] });
  expect(await ask("POST", "/members/n2/promote?force=false")).toMatchObject({ code: "silent" });
  expect(await ask("POST", "/members/n2/promote?force=yes")).toMatchObject({ code: "malformed" });
  const forced = ask("POST", "/members/n2/promote?force=true");
  while (((await members())["learners"] as string[]).length > 0);
  await start("n2");
  expect(await forced).toEqual(done);
  expect(await ask("POST", "/members/n2/promote")).toEqual(done);
  expect(await members()).toMatchObject({ voters: ["n1", "n2"], learners: [] });
});

it("a promotion that is asked to wait succeeds when the learner starts late", async () => {
  const { ask, start, server } = await leader();
  await ask("POST", "/members", n2);
  const reads = () => Effect.runSync(server.counters)["reads"] ?? 0;
  const before = reads();
  const promoted = ask("POST", "/members/n2/promote", undefined, "wait=50");
  // Each attempt begins with a read.
  await until(() => reads() > before + 3);
  await start("n2");
  expect(await promoted).toEqual(done);
});

it("a server that has not joined says that its members are stale, and makes no snapshot", async () => {
  const { start, members } = await leader();
  const ask = await start("n2");
  expect(await ask("GET", "/members")).toMatchObject({ isStale: true });
  expect(await ask("POST", "/snapshot")).toMatchObject({ code: "not-ready" });
  expect(await members()).not.toHaveProperty("isStale");
});

it("an outgoing voter still counts as a voter", async () => {
  const { server } = committing();
  const configuration = {
    voters: ["n1", "n2~directory:2"],
    outgoingVoters: ["n1", "n2", "n3"],
    learners: [],
  };
  const route = Effect.map(server.status, (it) => ({ ...it, configuration }));
  const status = Effect.map(route, (it) => ({ ...it, configuration: withNames(configuration) }));
  const ask = asking(await host({ ...server, status, route }));
  expect(await ask("GET", "/members")).toMatchObject({ returning: ["n2"] });
  expect(await ask("POST", "/members", n3)).toMatchObject({ code: "change-in-progress" });
  expect(await ask("POST", "/members/n3/replace", n2)).toEqual(done);
});

it("a name that was used before is refused, and gets no address", async () => {
  const { ask, server } = await leader();
  await ask("POST", "/members", n2);
  await ask("DELETE", "/members/n2");
  expect(await ask("DELETE", "/members/n2")).toMatchObject({ code: "not-found" });
  expect(await ask("POST", "/members", { ...n3, id: "n2" })).toMatchObject({ code: "malformed" });
  expect(Effect.runSync(server.stale).addresses.get("n2")?.peer).toBe(n2.peer);
});

it("a replacement reports the learner's progress when the client's wait ends, and goes on", async () => {
  const { ask, start, members } = await leader();
  await ask("POST", "/members", n2);
  const end = await ask("POST", "/members/n1/replace", n2, "a=b, WAIT = 0; c");
  expect(end).toMatchObject({ code: "outcome-unknown" });
  expect(String(end["detail"]).replace(/of \d+/, "of N")).toBe(
    "n2 was added as a learner, then: it has 0 of N entries so far and did not catch up in " +
      "time: it stays a learner, which is sent the log, and n1 a voter; see that n2 runs, is " +
      "reached at n2:1 and reaches the others, then ask again or remove it",
  );
  expect(await members()).toMatchObject({ voters: ["n1"], learners: ["n2"] });
  // What is no wish of that kind is none.
  const replaced = ask("POST", "/members/n1/replace", n2, "wait=soon, await=0");
  await start("n2");
  expect(await replaced).toEqual(done);
  expect(await members()).toMatchObject({ voters: ["n2"], learners: [], addresses: [n2] });
});

it("a replacement that fails is definite only before the learner was added", async () => {
  const { ask, server } = await leader();
  const lost = () => Effect.fail(new NotLeader({ leaderId: null }));
  const early = asking(await host({ ...server, addMember: lost }));
  expect(await early("POST", "/members/n1/replace", n2)).toMatchObject({ code: "not-leader" });
  for (const part of [{ propose: lost }, { replaceMember: lost }]) {
    const late = asking(await host({ ...server, ...part }));
    expect(await late("POST", "/members/n1/replace", n2)).toMatchObject({
      code: "outcome-unknown",
      detail: expect.stringMatching(/^n2 (is a member|was added as a learner), then: no leader/),
    });
  }
  expect(await ask("POST", "/members/n9/replace", n2)).toMatchObject({ code: "not-found" });
  expect(await ask("POST", "/members/n9/replace", { ...n2, id: "n9" })).toMatchObject({
    code: "malformed",
  });
});

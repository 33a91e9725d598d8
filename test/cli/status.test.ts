/** `quorate status` and `members`, whichever server is asked first. */
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { afterEach, expect, it } from "vitest";
import { quorate, quorateJson, reportOf } from "./run.ts";

const servers: Server[] = [];

afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

/** Answers that a server gives, by path. */
type Answers = Readonly<Record<string, object>>;

/** A server that says what `answers` gives for the URLs of all. Null for a port that is closed. */
async function play(
  answers: Readonly<Record<string, ((urls: Readonly<Record<string, string>>) => Answers) | null>>,
): Promise<Readonly<Record<string, string>>> {
  const urls: Record<string, string> = {};
  for (const [id, says] of Object.entries(answers)) {
    const server = createServer((request, response) => {
      const answer = says?.(urls)[request.url ?? ""];
      response.statusCode = answer === undefined || "code" in answer ? 403 : 200;
      response.setHeader("content-type", "application/json").end(JSON.stringify(answer ?? {}));
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    urls[id] = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    if (says === null) await new Promise((resolve) => server.close(resolve));
    else servers.push(server);
  }
  return urls;
}

/** The status response of `id`: its leader, its voters, and the addresses that it knows. */
function saying(
  id: string,
  leader: string | null,
  voters: readonly string[],
  told: readonly string[] = voters,
  more: object = {},
) {
  const configuration = { voters, outgoingVoters: [], learners: [] };
  return (urls: Readonly<Record<string, string>>): Answers => ({
    "/v1/status": {
      id,
      version: "0.11.0",
      role: id === leader ? "leader" : "follower",
      term: leader === null ? 9 : 3,
      leader: leader === null ? null : { id: leader, url: urls[leader] ?? null },
      commitIndex: 5,
      appliedIndex: 5,
      lastIndex: 5,
      snapshotIndex: 0,
      configuration,
      removedAt: null,
      peers: [],
      ...more,
    },
    "/v1/members": {
      ...configuration,
      addresses: told.map((it) => ({ id: it, peer: "127.0.0.1:1", client: urls[it] })),
    },
  });
}

const asking = (urls: readonly (string | undefined)[]) => ["--endpoints", urls.join(",")];

/** The report of `status`, without ports. */
async function statusAt(...urls: readonly (string | undefined)[]): Promise<string> {
  const report = await reportOf(["status", ...asking(urls)]);
  return report.replaceAll(/127\.0\.0\.1:\d+/g, "ADDRESS");
}

it("a removed server that is asked first does not hide the cluster", async () => {
  const [now, before] = [
    ["n2", "n3"],
    ["n1", "n2", "n3"],
  ];
  const { n1, n2 } = await play({
    n1: saying("n1", null, before, [], { removedAt: 4 }),
    n2: saying("n2", "n3", now),
    n3: saying("n3", "n3", now),
  });
  expect(await statusAt(n1, n2)).toMatchSnapshot();
  expect(await quorateJson(["members", ...asking([n1, n2])])).toMatchObject({
    voters: now,
    outgoingVoters: [],
    learners: [],
    addresses: now.map((id) => ({ id, client: expect.any(String) })),
  });
});

it("a server that has not joined yet leads to the others", async () => {
  const all = ["n1", "n2"];
  const { n4 } = await play({
    n1: saying("n1", "n1", all),
    n2: saying("n2", "n1", all),
    n4: saying("n4", null, [], all),
  });
  expect(await statusAt(n4)).toMatchSnapshot();
});

it("a server that came back alone answers, although nobody knows its address", async () => {
  const { n4, n5, n8 } = await play({
    n4: saying("n4", null, ["n4", "n5", "n8"], []),
    n5: null,
    n8: null,
  });
  expect(await statusAt(n4, n5, n8)).toMatchSnapshot();
});

it("a server that refuses the token is not called dead", async () => {
  const all = ["n1", "n2"];
  const no = { code: "forbidden", detail: "this needs the role read" };
  const { n1 } = await play({
    n1: saying("n1", "n2", all),
    n2: () => ({ "/v1/status": no, "/v1/members": no }),
  });
  expect(await statusAt(n1)).toMatchSnapshot();
});

it("the size of the data is shown beside its limit, with advice if it is nearly full", async () => {
  const all = ["n1", "n2", "n3"];
  const limited = (id: string, maxBytes: number) =>
    saying(id, "n1", all, all, { data: { bytes: 2 ** 21, maxBytes } });
  const { n1 } = await play({
    n1: limited("n1", 2 ** 20),
    n2: limited("n2", 2 ** 23),
    n3: saying("n3", "n1", all),
  });
  const { code, stdout } = await quorate(["status", ...asking([n1])]);
  expect(stdout.split("\n").filter((it) => it.includes("of data"))).toEqual([
    "n1 has 2 MiB of data, 200 % of its limit of 1 MiB: " +
      "delete keys, or add memory and raise --max-data-bytes",
    "n2 has 2 MiB of data, 25 % of its limit of 8 MiB",
  ]);
  expect(code).toBe(0);
});

it("a server that is half way back is not shown as a healthy voter", async () => {
  const all = ["n1", "n2"];
  const returning = (id: string) => (urls: Readonly<Record<string, string>>) => {
    const answers = saying(id, "n1", all)(urls);
    const members = { ...answers["/v1/members"], learners: ["n2"], returning: ["n2"] };
    return { ...answers, "/v1/members": members };
  };
  const { n1 } = await play({ n1: returning("n1"), n2: returning("n2") });
  expect(await quorate(["status", ...asking([n1])])).toMatchObject({ code: 1 });
  expect(await statusAt(n1)).toMatch(/n2 .* learner/);
  expect(await reportOf(["members", ...asking([n1])])).toMatch(/n2 +learner \(returning\)/);
});

it("a return is unfinished while the lost directory is an outgoing voter", async () => {
  const all = ["n1", "n2"];
  const joint = (id: string) => (urls: Readonly<Record<string, string>>) => {
    const answers = saying(id, "n1", all)(urls);
    const members = { ...answers["/v1/members"], outgoingVoters: all, returning: ["n2"] };
    return { ...answers, "/v1/members": members };
  };
  const { n1 } = await play({ n1: joint("n1"), n2: joint("n2") });
  expect(await quorate(["status", ...asking([n1])])).toMatchObject({ code: 1 });
});

it("a first endpoint that has lost its disk is unhealthy, and can be replaced", async () => {
  const all = ["n1", "n2"];
  const { n1, n2 } = await play({
    n1: (urls) => ({
      ...saying("n1", null, [], all)(urls),
      "/v1/members/n1/replace": { code: "not-leader", detail: "" },
    }),
    n2: (urls) => ({ ...saying("n2", "n2", all)(urls), "/v1/members/n1/replace": { done: true } }),
  });
  expect(await quorate(["status", ...asking([n1])])).toMatchObject({ code: 1 });
  expect(await reportOf(["members", "replace", "n1", ...asking([n1, n2])])).toContain("is back");
});

it("an old copy with a longer log does not name the members", async () => {
  const { n1, n2 } = await play({
    n1: saying("n1", "n1", ["n1"], [], { trouble: "an old copy", lastIndex: 9 }),
    n2: saying("n2", null, ["n2", "n3"], []),
  });
  expect(await quorateJson(["members", ...asking([n1, n2])])).toMatchObject({
    voters: ["n2", "n3"],
  });
});

it("only the word of a leader makes status advise to stop a server", async () => {
  const { n1, n2 } = await play({
    n1: saying("n1", null, ["n1", "n3"], [], { lastIndex: 9 }),
    n2: saying("n2", null, ["n1", "n2", "n3"], []),
  });
  expect(await statusAt(n1, n2)).not.toContain("stop it");
});

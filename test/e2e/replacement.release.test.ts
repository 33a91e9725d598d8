/** All three servers of a cluster are replaced, one after another, under load. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, it } from "vitest";
import { EXIT } from "../../cli/common/exit-codes.ts";
import { quorate } from "../cli/run.ts";
import { freePort } from "../tools/free-port.ts";
import { Load, leaderOf, request } from "./load.ts";
import { RealCluster } from "./real-cluster.ts";
import { ServerProcess, serve } from "./server-process.ts";

let cluster: RealCluster | null = null;
const joined: ServerProcess[] = [];

afterEach(async () => {
  for (const server of joined) await server.end("SIGTERM");
  await cluster?.stop();
  cluster?.remove();
});

/** Starts a server that is no member yet; gives how others name it, once it serves. */
async function joins(id: string, servers: RealCluster, members: string): Promise<string> {
  const [peer, client] = [await freePort(), await freePort()];
  const settings = {
    id,
    members,
    "data-dir": join(servers.directory, "data", id),
    journal: join(servers.journals, id),
    "peer-listen": `127.0.0.1:${peer}`,
    "client-listen": `127.0.0.1:${client}`,
  };
  const flags = Object.entries(settings).flatMap(([name, value]) => [`--${name}`, value]);
  const server = new ServerProcess(serve([...flags, "--join", "--insecure"]));
  joined.push(server);
  expect(await server.begun, server.said.join("\n")).toBe("serves");
  return `${id}=127.0.0.1:${peer}@http://127.0.0.1:${client}`;
}

/** As an operator does it: if nobody knows the outcome, look, and try again if need be. */
async function replace(
  old: string,
  id: string,
  member: string,
  endpoints: readonly string[],
): Promise<void> {
  const first = await quorate(["members", "replace", old, member, ...endpoints]);
  const errors = first.stderr.replace(/^quorate members: waits until .*\n/, "");
  if (first.code !== EXIT.unknown) expect([first.code, errors]).toEqual([0, ""]);
  for (let { code } = first; code !== 0;) {
    const { stdout } = await quorate(["members", "list", "--json", ...endpoints]);
    const { voters, outgoingVoters } = JSON.parse(stdout);
    if (voters.includes(id) && !voters.includes(old) && outgoingVoters.length === 0) return;
    ({ code } = await quorate(["members", "replace", old, member, ...endpoints]));
  }
}

describe("a cluster under load", () => {
  it("continues while each of its servers is replaced by another", async () => {
    const port = await freePort();
    const servers = new RealCluster(3, port);
    cluster = servers;
    await servers.said("ready", null);
    await leaderOf(servers.urls);
    const members = servers.urls
      .map((url, at) => `n${at + 1}=127.0.0.1:${port + 1000 + at}@${url}`)
      .join(",");
    const urls = [...servers.urls];
    const load = new Load(urls, 2);
    await load.progress(10);

    for (const [old, id] of [
      ["n1", "n4"],
      ["n2", "n5"],
      ["n3", "n6"],
    ] as const) {
      const member = await joins(id, servers, members);
      urls.push(member.split("@")[1] as string);
      const endpoints = ["--endpoints", urls.join(","), "--deadline", "1800"];
      await replace(old, id, member, endpoints);
      await load.progress(10);
    }

    await load.stop();
    const leader = await leaderOf(urls.slice(3));
    const reply = await request("GET", `${urls[Number(leader.slice(1)) - 1]}/v1/members`);
    expect(reply).toMatchObject({ body: { voters: ["n4", "n5", "n6"], outgoingVoters: [] } });
    for (const server of joined) expect((await server.end("SIGTERM")).code).toBe(0);
    expect(await servers.stop()).toBe(0);
    const history = join(servers.directory, "history.jsonl");
    writeFileSync(history, load.events.map((event) => `${JSON.stringify(event)}\n`).join(""));
    const journals = ["n1", "n2", "n3", "n4", "n5", "n6"].map((id) => join(servers.journals, id));
    const clients = ["--history", history, "--model", "key-value"];
    const audit = await quorate(["audit", ...journals, ...clients]);
    expect(audit.stderr + audit.stdout).toContain("Verified");
    expect(audit.code).toBe(0);
  });
});

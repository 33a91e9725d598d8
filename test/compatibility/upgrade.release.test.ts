/** A rolling upgrade under load from the latest release, which is built from git's history. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, expect, it } from "vitest";
import { quorate } from "../cli/run.ts";
import { Load, request } from "../e2e/load.ts";
import { ServerProcess, serve } from "../e2e/server-process.ts";
import { cleanUp, freeAddress, newFolder } from "../service/in-process.ts";
import { buildRelease } from "./clone.ts";
import { LATEST_RELEASE } from "./releases.ts";

const IDS = ["n1", "n2", "n3"];
const running = new Map<string, ServerProcess>();

afterEach(async () => {
  for (const server of running.values()) await server.end("SIGKILL");
  running.clear();
  await cleanUp();
});

/** Counts in a session, and sends each increment to one server after another, until it has two answers. */
function countInSession(urls: readonly string[]) {
  let [turn, count, isOver] = [0, 0, false];
  const post = async (path: string, headers = {}): Promise<Record<string, unknown>> => {
    while (running.size > 0) {
      await sleep(10);
      const init = { method: "POST", body: '{"by":1}', signal: AbortSignal.timeout(5000) };
      const reply = await fetch(urls[turn++ % urls.length] + path, {
        ...init,
        headers: { "content-type": "application/json", ...headers },
      })
        .then(async (it) => ({ status: it.status, text: await it.text() }))
        .catch(() => null);
      if (reply === null || reply.status >= 500) continue;
      expect(reply.status, reply.text).toBeLessThan(300);
      return JSON.parse(reply.text);
    }
    throw new Error("the test has ended");
  };
  const counting = (async () => {
    const { client } = await post("/v1/sessions");
    while (!isOver) {
      const headers = { "idempotency-key": `${client}.${++count}` };
      for (const _ of ["first", "retry"])
        expect(await post("/v1/kv/count/increment", headers)).toMatchObject({ value: count });
    }
  })();
  // `finish` reports the failure.
  counting.catch(() => {});
  return async function finish(): Promise<void> {
    isOver = true;
    await counting;
    expect(count).toBeGreaterThan(10);
  };
}

it("a cluster of the latest release is upgraded under load, and rolled back", async () => {
  const [root, folder] = [newFolder(), newFolder()];
  buildRelease(LATEST_RELEASE, root);
  const earlier = [join(root, "dist/cli/main.js")];
  const places = await Promise.all([...IDS, "n4"].map(freeAddress));
  const urls = places.map(({ client }) => client);
  const items = places.map(({ peer, client }, at) => `n${at + 1}=${peer}@${client}`);
  const urlOf = (id: string): string => urls[Number(id.slice(1)) - 1]!;
  const run = async (id: string, program?: readonly string[], disk = id): Promise<void> => {
    await running.get(id)?.end("SIGTERM");
    const members = id === "n4" ? [items.join(), "--join"] : [items.slice(0, 3).join()];
    const flags = ["--id", id, "--insecure", "--data-dir", join(folder, disk), "--members"];
    running.set(id, new ServerProcess(serve([...flags, ...members], program)));
  };
  const statusOf = async (id: string) => {
    const reply = await request("GET", `${urlOf(id)}/v1/status`);
    return reply.status === 200 ? reply.body : {};
  };
  const until = async (isTrue: () => Promise<unknown>): Promise<void> => {
    while (!(await isTrue())) await sleep(50);
  };
  const isReady = (id: string) =>
    until(async () => (await request("GET", `${urlOf(id)}/ready`)).status === 200);
  const ask = (...words: string[]) => quorate([...words, "--endpoints", urls.slice(0, 2).join()]);
  const isWell = async (ids: readonly string[]): Promise<void> => {
    await Promise.all(ids.map(isReady));
    await load.progress(100);
    // An election may come between.
    await until(async () => (await ask("status")).code !== 1);
    for (const { stdout, stderr } of [await ask("status"), await ask("members")]) {
      for (const id of ids) expect(stdout, stderr).toContain(urlOf(id));
    }
  };

  await Promise.all(IDS.map((id) => run(id, earlier)));
  const load = new Load(urls.slice(0, 3), 4, { staying: 3, restMs: 10 });
  await isWell(IDS);
  const finishCounting = countInSession(urls.slice(0, 3));
  for (const id of IDS) {
    await run(id);
    await isWell(IDS);
  }
  for (const id of IDS) await until(async () => (await statusOf(id))["clusterId"]);
  const { clusterId } = await statusOf("n1");

  const rollBack = async (id: string): Promise<void> => {
    await running.get(id)?.end(id === "n3" ? "SIGKILL" : "SIGTERM");
    await run(id, earlier);
    await isWell(IDS);
  };
  // A rollback of all servers makes the release lead on today's log.
  const rolledBack = ["n2", "n1", "n3"];
  for (const id of rolledBack) await rollBack(id);
  for (const id of rolledBack) {
    await run(id);
    await isWell(IDS);
  }
  await finishCounting();
  await run("n3", undefined, "empty");
  await until(async () => (await statusOf("n3"))["trouble"]);
  await run("n4");
  await until(async () => (await ask("members", "replace", "n3", items[3]!)).code === 0);
  await running.get("n3")?.end("SIGTERM");
  await isWell(["n1", "n2", "n4"]);
  for (const id of ["n2", "n4"]) expect(await statusOf(id)).toMatchObject({ clusterId });
  await load.stop();
  await load.readAll();

  const history = join(folder, "history.jsonl");
  writeFileSync(history, load.events.map((event) => `${JSON.stringify(event)}\n`).join(""));
  const { stdout, code } = await quorate(["linearizability", history, "--model", "key-value"]);
  expect([code, stdout]).toEqual([0, expect.stringContaining("Linearizable")]);
});

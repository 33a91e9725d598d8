/** Processes of the service under load, each of which runs the latest release or this tree. */
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished } from "vitest";
import { quorate } from "../cli/run.ts";
import { Load, request } from "../e2e/load.ts";
import { ServerProcess, serve } from "../e2e/server-process.ts";
import { freeAddress } from "../service/in-process.ts";
import { newFolder } from "../tools/folders.ts";
import { MAIN } from "../tools/server-command.ts";
import { until as untilTrue } from "../tools/until.ts";

export const FOUNDERS = ["n1", "n2", "n3"];
const IDS = [...FOUNDERS, "n4", "n5"];

export type Release = "earlier" | "today";

/** Like `until` of the tools, but it leaves the servers time between requests. */
export async function until(isTrue: () => unknown): Promise<void> {
  await untilTrue(async () => (await isTrue()) || sleep(50, false));
}

/** Counts in a session, and sends each increment to one server after another, until it has two answers. */
function countInSession(urls: readonly string[], signal: AbortSignal) {
  let [turn, count, isOver] = [0, 0, false];
  const post = async (path: string, headers = {}): Promise<Record<string, unknown>> => {
    while (!signal.aborted) {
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
    await Promise.race([counting, until(() => count > 10)]);
    isOver = true;
    await counting;
  };
}

/** Five places for servers. `earlier` is the script of the latest release's command. */
export async function serviceCluster(earlier: string) {
  const folder = newFolder();
  const places = await Promise.all(IDS.map(freeAddress));
  const urlOf = (id: string): string => places[IDS.indexOf(id)]!.client;
  const itemOf = (id: string): string => `${id}=${places[IDS.indexOf(id)]!.peer}@${urlOf(id)}`;
  const running = new Map<string, ServerProcess>();
  const stop = async (id: string, signal: "SIGTERM" | "SIGKILL" = "SIGTERM"): Promise<void> => {
    await running.get(id)?.end(signal);
    running.delete(id);
  };
  onTestFinished(async () => {
    for (const id of IDS) await stop(id, "SIGKILL");
  });
  const statusOf = async (id: string) => {
    const reply = await request("GET", `${urlOf(id)}/v1/status`);
    return reply.status === 200 ? reply.body : {};
  };
  const ask = (...words: string[]) =>
    quorate([...words, "--endpoints", [urlOf("n1"), urlOf("n2")].join()]);
  return {
    urlOf,
    itemOf,
    statusOf,
    stop,
    ask,
    /** Starts a server in the place of its process. Any but a founder waits to be added. */
    async run(id: string, release: Release, disk = id): Promise<void> {
      await stop(id);
      const members = [...new Set([...FOUNDERS, id])].map(itemOf).join();
      const flags = ["--id", id, "--insecure", "--data-dir", join(folder, disk)];
      const creates = release === "today" && !existsSync(join(folder, disk));
      const first = FOUNDERS.includes(id) ? (creates ? ["--create"] : []) : ["--join"];
      const program = ["--conditions=quorate-source", release === "today" ? MAIN : earlier];
      const server = new ServerProcess(serve([...flags, "--members", members, ...first], program));
      running.set(id, server);
      expect(await server.begun, server.said.join("\n")).toBe("serves");
    },
    ready: (id: string) =>
      until(async () => (await request("GET", `${urlOf(id)}/ready`)).status === 200),
    lead: (id: string) =>
      until(async () => {
        if ((await statusOf(id))["role"] === "leader") return true;
        await ask("transfer", id);
        return false;
      }),
  };
}

/** Starts clients that put, get, and count in a session, at each of the founders. */
export function startClients(urlOf: (id: string) => string, signal: AbortSignal) {
  const urls = FOUNDERS.map(urlOf);
  const load = new Load(urls, 4, { staying: 3, restMs: 10 });
  onTestFinished(() => load.stop());
  const history = join(newFolder(), "history.jsonl");
  return {
    progress: (more: number) => load.progress(more),
    finishCounting: countInSession(urls, signal),
    /** Reads each key once more, and checks the whole history. */
    async expectLinearizable(): Promise<void> {
      await load.stop();
      await load.readAll();
      writeFileSync(history, load.events.map((event) => `${JSON.stringify(event)}\n`).join(""));
      const { stdout, code } = await quorate(["linearizability", history, "--model", "key-value"]);
      expect([code, stdout]).toEqual([0, expect.stringContaining("Linearizable")]);
    },
  };
}

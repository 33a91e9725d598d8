/**
 * Servers of two releases in one cluster. `stored/serve-2026-12-17.mjs.gz` is `quorate serve` as it
 * was at commit bad7d53, in one file: `conductService(readServe({}, process.env, null), true)`,
 * bundled and minified by esbuild. It stays as it is.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { gunzipSync } from "node:zlib";
import { afterEach, expect, it } from "vitest";
import { VERSION } from "../../shell/version.ts";
import { quorate } from "../cli/run.ts";
import { Load, request } from "../e2e/load.ts";
import { ServerProcess, serve } from "../e2e/server-process.ts";
import { cleanUp, freeAddress, newFolder } from "./in-process.ts";

const PACKED = fileURLToPath(new URL("stored/serve-2026-12-17.mjs.gz", import.meta.url));
const IDS = ["n1", "n2", "n3"];
const running = new Map<string, ServerProcess>();

afterEach(async () => {
  for (const server of running.values()) await server.end("SIGKILL");
  await cleanUp();
});

/** Unpacks the earlier release; gives its program. */
function earlierRelease(folder: string): string {
  const program = join(folder, "serve.mjs");
  writeFileSync(program, gunzipSync(readFileSync(PACKED)));
  // It looks for its version here.
  const exports = { "./package.json": "./package.json" };
  writeFileSync(
    join(folder, "package.json"),
    JSON.stringify({ name: "quorate", version: "0", exports }),
  );
  return program;
}

it("a cluster is upgraded server by server under load, and one goes back", async () => {
  const folder = newFolder();
  const earlier = [earlierRelease(folder)];
  const addresses = await Promise.all(IDS.map(freeAddress));
  const urls = addresses.map(({ client }) => client);
  const members = IDS.map((id, at) => `${id}=${addresses[at]?.peer}@${urls[at]}`).join(",");
  /** Starts a server, in place of the process that it has. */
  const run = async (id: string, program?: readonly string[]): Promise<void> => {
    const ending = await running.get(id)?.end("SIGTERM");
    expect(ending?.code ?? 0).toBe(0);
    const settings = { ID: id, MEMBERS: members, INSECURE: "true", DATA_DIR: join(folder, id) };
    const variables = Object.entries(settings).map(([name, value]) => `QUORATE_${name}=${value}`);
    const server = new ServerProcess(["env", ...variables, ...serve([], program)]);
    running.set(id, server);
    expect(await server.begun, server.said.join("\n")).toBe("serves");
  };
  const isReady = async (id: string): Promise<void> => {
    const url = `${urls[IDS.indexOf(id)]}/ready`;
    while ((await request("GET", url)).status !== 200);
  };
  /** The leader fills the address book a moment after it has begun to serve. */
  const listsAllAddresses = async (url: string): Promise<boolean> => {
    const reply = await request("GET", `${url}/v1/members`);
    return reply.status === 200 && (reply.body["addresses"] as unknown[]).length === IDS.length;
  };
  const versionOf = async (id: string): Promise<unknown> => {
    const reply = await request("GET", `${urls[IDS.indexOf(id)]}/v1/status`);
    return reply.status === 200 ? reply.body["version"] : reply;
  };

  await Promise.all(IDS.map((id) => run(id, earlier)));
  const load = new Load(urls, 4, { staying: 3, restMs: 10 });
  await load.progress(50);
  for (const url of urls) while (!(await listsAllAddresses(url)));
  for (const id of IDS) {
    expect(await versionOf(id)).toBeUndefined();
    for (const command of ["status", "members"]) {
      const { stdout, stderr } = await quorate([command, "--endpoints", urls.join()]);
      for (const url of urls) expect(stdout, stderr).toContain(url);
    }
    await run(id);
    await isReady(id);
    expect(await versionOf(id)).toBe(VERSION);
    await load.progress(50);
  }
  await running.get("n2")?.end("SIGTERM");
  expect(await quorate(["migrate", join(folder, "n2"), "--back"])).toMatchObject({ code: 0 });
  await run("n2", earlier);
  await isReady("n2");
  await load.progress(50);
  await load.stop();
  await load.readAll();

  const history = join(folder, "history.jsonl");
  writeFileSync(history, load.events.map((event) => `${JSON.stringify(event)}\n`).join(""));
  const { stdout, code } = await quorate(["linearizability", history, "--model", "key-value"]);
  expect([code, stdout]).toEqual([0, expect.stringContaining("Linearizable")]);
});

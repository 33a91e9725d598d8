/** The load of `npm run bench -- writes` counts what it says it counts. */
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { afterEach, expect, it, onTestFinished } from "vitest";
import { type Run, runLoad } from "../../bench/shell/load.ts";
import { cleanUp, isInstalled, makeTempDirectory } from "../../bench/shell/process.ts";
import { VALUE } from "../../bench/shell/system.ts";

afterEach(cleanUp);

/** Puts a load on a server that refuses every so manieth request, 0 for none. */
async function load(refuseEvery: number, more: Partial<Run> = {}) {
  let connections = 0;
  const seen: { readonly url: string; readonly body: string }[] = [];
  const server = createServer((request, response) => {
    let body = "";
    request.on("data", (chunk: Buffer) => (body += chunk.toString()));
    request.on("end", () => {
      seen.push({ url: `${request.method} ${request.url}`, body });
      response.statusCode = refuseEvery > 0 && seen.length % refuseEvery === 0 ? 503 : 200;
      response.end("{}");
    });
  });
  server.on("connection", () => connections++);
  onTestFinished(() => void server.close().closeAllConnections());
  await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const template = { method: "PUT", path: "/kv/KEY", body: JSON.stringify({ value: VALUE }) };
  const run = { inFlight: 4, seconds: 1, keys: 10, ...more };
  return { point: await runLoad(url, template, run, makeTempDirectory()), seen, connections };
}

const withWrk = it.skipIf(!isInstalled("wrk"));

withWrk("every request is a put of the value to one of the keys", async () => {
  const { point, seen } = await load(0);
  expect(point.errors).toBe(0);
  expect(point.perSecond).toBeGreaterThan(0);
  expect(point.p99).toBeGreaterThanOrEqual(point.p50);
  for (const { url, body } of seen) {
    expect(url).toMatch(/^PUT \/kv\/00000000000[0-9]$/);
    expect(JSON.parse(body)).toEqual({ value: VALUE });
  }
  expect(new Set(seen.map(({ url }) => url)).size).toBeGreaterThan(1);
});

withWrk("what is refused counts as an error, and not as done", async () => {
  const { point, seen } = await load(2);
  // A few are in flight when the second is over.
  expect(point.errors).toBeGreaterThanOrEqual(Math.floor(seen.length / 2) - 4);
  expect(point.errors).toBeGreaterThan(0);
  expect(point.perSecond).toBeLessThan(seen.length * 0.6 + 4);
});

withWrk("each run draws other keys", async () => {
  const firstKeys = async () => (await load(0, { inFlight: 1, keys: 1e9 })).seen.slice(0, 3);
  expect(await firstKeys()).not.toEqual(await firstKeys());
});

withWrk("without keep-alive, each request has its own connection", async () => {
  const { point, seen, connections } = await load(0, { reconnects: true });
  expect(point.errors).toBe(0);
  expect(connections).toBeGreaterThanOrEqual(seen.length);
});

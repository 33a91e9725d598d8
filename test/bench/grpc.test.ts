/** The gRPC load of `npm run bench -- writes` speaks HTTP/2, and counts what it says it counts. */
import { once } from "node:events";
import { createServer, type ServerHttp2Stream } from "node:http2";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import { expect, it, onTestFinished } from "vitest";
import { runGrpcLoad } from "../../bench/shell/grpc.ts";

it("every call arrives whole, and one that fails counts as an error", async () => {
  const seen: string[] = [];
  let connections = 0;
  const server = createServer().on("session", (session) => {
    connections++;
    session.on("error", () => {});
  });
  onTestFinished(() => void server.close());
  server.on("stream", async (stream: ServerHttp2Stream, headers) => {
    const body = await buffer(stream.on("error", () => {}));
    const count = seen.push(`${headers[":path"]} ${body.readUInt32BE(1)} ${body.subarray(5, 6)}`);
    if (count % 3 === 0) return stream.respond({ "grpc-status": "14" }, { endStream: true });
    stream.respond({}, { waitForTrailers: true });
    stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" }));
    stream.end(Buffer.alloc(5));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const call = { path: "/a.B/C", request: (key: number) => Buffer.from(`${key}`.padEnd(9000)) };
  const point = await runGrpcLoad(url, call, { inFlight: 17, seconds: 0.5, keys: 10 }, 2);
  expect(connections).toBe(2);
  for (const it of seen) expect(it).toMatch(/^\/a\.B\/C 9000 \d$/);
  const failed = Math.floor(seen.length / 3);
  expect(failed).toBeGreaterThan(0);
  expect(point).toMatchObject({ done: seen.length - failed, errors: failed });
});

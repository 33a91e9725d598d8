/** Faulty and hostile clients harm only themselves. */
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import * as Effect from "effect/Effect";
import { afterEach, describe, expect, it } from "vitest";
import { tokenHash } from "../../../service/api/auth.ts";
import { type Hosted, type HostOptions, host, hostOwn, stub } from "./host.ts";

const open: { close(): Promise<void> | void }[] = [];
afterEach(async () => {
  for (const it of open.splice(0).reverse()) await it.close();
});

async function serve(options: HostOptions = {}, server = stub({})): Promise<Hosted> {
  const hosted = await host(server, options);
  open.push(hosted);
  return hosted;
}

/** A connection that sends `text`, and reads nothing unless `reads`. */
async function dial({ api }: Hosted, text: string | Buffer, reads = false): Promise<Socket> {
  const socket = connect(api.port, "127.0.0.1");
  socket.on("error", () => {});
  open.push({ close: () => void socket.destroy() });
  if (!reads) socket.pause();
  await once(socket, "connect");
  socket.write(text);
  return socket;
}

/** Reads until the server closes the connection. */
async function whole(socket: Socket): Promise<string> {
  let text = "";
  socket.on("data", (piece) => {
    text += piece;
  });
  socket.resume();
  if (!socket.closed) await once(socket, "close");
  return text;
}

async function metric(hosted: Hosted, line: string, token = "x"): Promise<boolean> {
  const headers = { authorization: `Bearer ${token}` };
  const response = await fetch(`${hosted.api.url}/metrics`, { headers });
  expect(response.status).toBe(200);
  return (await response.text()).includes(line);
}

const OPENAPI = "GET /openapi.json HTTP/1.1\r\nhost: x\r\n\r\n";
const tokens = [{ sha256: tokenHash("x"), role: "read" }] as const;

describe("responses that the client does not read", () => {
  it("do not keep others from being served, and end with their connection", async () => {
    const hosted = await serve({ tokens, limits: { timeout: 100, maxConcurrent: 4 } });
    for (let i = 0; i < 3; i++) await dial(hosted, OPENAPI.repeat(1580));
    for (let i = 0; i < 20; i++) await dial(hosted, OPENAPI.repeat(16));
    const url = `${hosted.api.url}/v1/status`;
    const { status } = await fetch(url, { headers: { authorization: "Bearer x" } });
    expect(status).toBe(200);
    // The question itself is one.
    while (!(await metric(hosted, "quorate_http_requests_in_flight 1\n")));
  });

  it("of a client with a token are limited, too", async () => {
    const own = await hostOwn({ limits: { timeout: 100 } });
    open.push(own);
    const headers = { "content-type": "application/json" };
    for (let i = 0; i < 40; i++) {
      const body = JSON.stringify({ value: "x".repeat(100_000) });
      await fetch(`${own.api.url}/v1/kv/${i}`, { method: "PUT", headers, body });
    }
    const list = "GET /v1/kv?limit=1000&consistency=stale HTTP/1.1\r\nhost: localhost\r\n\r\n";
    const sockets = await Promise.all(Array.from({ length: 9 }, () => dial(own, list.repeat(16))));
    // Who reads nothing learns only by writing that the server has closed the connection.
    while (sockets.some((socket) => !socket.destroyed)) {
      for (const socket of sockets) if (!socket.destroyed) socket.write("\r\n");
      expect(await metric(own, "quorate_http_requests_in_flight")).toBe(true);
    }
    expect(await metric(own, "quorate_http_requests_in_flight 1\n")).toBe(true);
  });
});

describe("connections", () => {
  it("a client beyond the limit evicts an idle one, and is served", async () => {
    const hosted = await serve({ limits: { maxConnections: 8 } });
    const idle = await Promise.all(Array.from({ length: 8 }, () => dial(hosted, "")));
    expect((await fetch(`${hosted.api.url}/health`)).status).toBe(200);
    await Promise.race(idle.map((socket) => once(socket.resume(), "close")));
    expect(idle.filter((socket) => !socket.closed)).toHaveLength(7);
  });
});

describe("DNS rebinding", () => {
  const asked = async (hosted: Hosted, name: string): Promise<string> => {
    const request = `GET /v1/status HTTP/1.1\r\nhost: ${name}\r\nconnection: close\r\n\r\n`;
    return (await whole(await dial(hosted, request, true))).slice(9, 12);
  };

  it("is refused, and names of this server are not", async () => {
    const addresses = new Map([["n1", { peer: "h:1", client: "http://db.example:8101" }]]);
    const hosted = await serve({ knownAddresses: addresses, allowedHosts: ["proxy.example"] });
    for (const name of ["localhost", "127.0.0.1:8101", "[::1]:8101", "DB.example:1"]) {
      expect(await asked(hosted, name), name).toBe("200");
    }
    expect(await asked(hosted, "proxy.example")).toBe("200");
    for (const name of ["evil.example:8101", "localhost.evil.example", "127.0.0.1.evil.example"]) {
      expect(await asked(hosted, name), name).toBe("403");
    }
  });

  it("cannot do anything where tokens are needed, so any name will do", async () => {
    expect(await asked(await serve({ tokens }), "any.example")).toBe("401");
  });
});

describe("a body", () => {
  const put = async (hosted: Hosted, body: string): Promise<{ detail: string; code: string }> => {
    const headers = { "content-type": "application/json" };
    const response = await fetch(`${hosted.api.url}/v1/kv/a`, { method: "PUT", headers, body });
    const text = await response.text();
    expect(text.length).toBeLessThan(2000);
    return JSON.parse(text);
  };

  it.each([
    ["nested lists", `{"value":${"[".repeat(100_000)}${"]".repeat(100_000)}}`, "value: expected"],
    ["nested objects", `{"by":${'{"a":'.repeat(50_000)}1${"}".repeat(50_000)}}`, "no such field"],
    ["a long name", JSON.stringify({ ["x".repeat(900_000)]: 1 }), "no such field"],
  ])("with %s is malformed, and the answer is short", async (_name, body, detail) => {
    const expected = { code: "malformed", detail: expect.stringContaining(detail) };
    expect(await put(await serve(), body)).toMatchObject(expected);
  });

  it("that is too long is refused, and the client sees why although it still sends", async () => {
    const hosted = await serve();
    const head = "PUT /v1/kv/a HTTP/1.1\r\nhost: localhost\r\ncontent-type: application/json\r\n";
    for (const length of ["content-length: 20000000\r\n", "transfer-encoding: chunked\r\n"]) {
      const socket = await dial(hosted, `${head}${length}\r\n`, true);
      const answer = whole(socket);
      const piece = length.startsWith("t") ? `F4240\r\n${" ".repeat(1e6)}\r\n` : " ".repeat(1e6);
      for (let i = 0; i < 20; i++) {
        await new Promise((sent) => socket.write(piece, sent));
      }
      if (length.startsWith("t")) socket.write("0\r\n\r\n");
      expect(await answer).toContain("HTTP/1.1 413");
    }
  });

  it("that is too long is refused before a client sends it, if it asks first", async () => {
    const socket = await dial(
      await serve(),
      "PUT /v1/kv/a HTTP/1.1\r\nhost: localhost\r\nexpect: 100-continue\r\n" +
        "content-type: application/json\r\ncontent-length: 20000000\r\n\r\n",
      true,
    );
    expect(await whole(socket)).toMatch(/^HTTP\/1.1 413/);
  });

  it("is taken from a client that asks first", async () => {
    const answer = { kind: "answered", response: { kind: "done", revision: 1, previous: 0 } };
    const propose = () => Effect.succeed(answer as never);
    const socket = await dial(
      await serve({}, stub({ propose })),
      "PUT /v1/kv/a HTTP/1.1\r\nhost: localhost\r\nexpect: 100-continue\r\nconnection: close\r\n" +
        'content-type: application/json\r\ncontent-length: 13\r\n\r\n{"value":"x"}',
      true,
    );
    expect(await whole(socket)).toMatch(/^HTTP\/1.1 100 Continue\r\n\r\nHTTP\/1.1 200/);
  });
});

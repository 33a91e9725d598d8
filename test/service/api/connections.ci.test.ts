/** Connections share the server's time, and end in good order. The clock moves only by work. */
import { once } from "node:events";
import { ServerResponse } from "node:http";
import { connect, type Socket } from "node:net";
import * as Effect from "effect/Effect";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { Connections } from "../../../service/api/connections.ts";
import { FairQueue } from "../../../service/api/fair-queue.ts";
import { until } from "../../tools/until.ts";
import { committing, type Hosted, host, stub } from "./host.ts";

let now = 0;
beforeEach(() => void vi.spyOn(performance, "now").mockImplementation(() => now));
afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});

/** Makes each call of a method take a millisecond. `longest` is the most in one turn of the loop. */
function charge<K extends string>(
  owner: Record<NoInfer<K>, (...args: never[]) => unknown>,
  name: K,
) {
  const original = owner[name];
  const cost = { total: 0, longest: 0 };
  let inTurn = 0;
  owner[name] = function (this: unknown, ...args) {
    if (inTurn++ === 0) setImmediate(() => (inTurn = 0));
    now++;
    cost.total++;
    cost.longest = Math.max(cost.longest, inTurn);
    return original.apply(this, args);
  };
  onTestFinished(() => {
    owner[name] = original;
  });
  return cost;
}

async function serve(server = committing().server, handoverMs = 0): Promise<Hosted> {
  const hosted = await host(server, { handoverMs });
  onTestFinished(hosted.close);
  return hosted;
}

interface Line {
  readonly socket: Socket;
  /** All that the server has sent, once it is so many answers or the connection has closed. */
  readonly heard: (count?: number) => Promise<readonly string[]>;
}

/** A connection that has had one answer, so the server knows it. */
async function dial({ api }: Hosted): Promise<Line> {
  const socket = connect(api.port, "127.0.0.1").on("error", () => {});
  onTestFinished(() => void socket.destroy());
  socket.write(get("/version"));
  await once(socket, "data");
  let text = "";
  socket.on("data", (piece) => (text += piece));
  const answers = () => text.split("HTTP/1.1 ").slice(1);
  const heard = (count = Infinity) =>
    until(() => socket.closed || answers().length >= count).then(answers);
  return { socket, heard };
}

const get = (path: string, more = ""): string =>
  `GET ${path} HTTP/1.1\r\nhost: localhost\r\n${more}\r\n`;
const put = (value: string): string =>
  "PUT /v1/kv/a HTTP/1.1\r\nhost: localhost\r\ncontent-type: application/json\r\n" +
  `content-length: ${value.length + 12}\r\n\r\n{"value":"${value}"}`;
const COOKIE = `cookie: ${"x".repeat(4400)}\r\n`;

describe("pipelined requests", () => {
  it.each([
    ["long headers", get("/version", COOKIE), "200"],
    ["an unknown Expect", get("/version", `expect: more\r\n${COOKIE}`), "417"],
    ["bodies", put("x".repeat(5000)), "200"],
  ])("with %s are all answered, a slice at a time", async (_, request, status) => {
    const { socket, heard } = await dial(await serve());
    const cost = charge(ServerResponse.prototype, "writeHead");
    socket.write(request.repeat(300));
    expect((await heard(300)).map((it) => it.slice(0, 3))).toEqual(Array(300).fill(status));
    expect(cost.longest).toBeLessThanOrEqual(20);
  });

  it("are answered although the client has ended its side", async () => {
    const { socket, heard } = await dial(await serve());
    charge(ServerResponse.prototype, "writeHead");
    socket.end(get("/version").repeat(30));
    expect(await heard()).toHaveLength(30);
  });

  it.each([
    ["plain", get("/version")],
    ["with an unknown Expect", get("/version", "expect: more\r\n")],
    ["without a host", "GET /version HTTP/1.1\r\n\r\n"],
  ])("beyond the limit, %s, are not even parsed", async (_, request) => {
    const { socket, heard } = await dial(await serve());
    const parsed = charge(Connections.prototype, "inTurn");
    socket.write(request.repeat(500));
    await heard();
    expect(parsed.total).toBe(34);
  });
});

describe.each([
  ["a space in its path", get("/v1/kv/a b"), "400"],
  ["too long a header", get("/version", COOKIE.repeat(4)), "431"],
  ["a bad chunk", put("x").replace(/content-length: \d+/, "transfer-encoding: chunked"), "400"],
])("a request with %s", (_, request, status) => {
  it("is refused", async () => {
    const { socket, heard } = await dial(await serve());
    socket.write(request);
    expect((await heard()).map((it) => it.slice(0, 3))).toEqual([status]);
  });

  it("does not deny the write before it", async () => {
    for (const write of [put("x"), get("/v1/kv/a").replace("GET", "DELETE")]) {
      const propose = vi.fn(() => Effect.never);
      const { socket, heard } = await dial(await serve(stub({ propose })));
      socket.write(write);
      await until(() => propose.mock.calls.length === 1);
      socket.write(request);
      expect(await heard()).toEqual([]);
    }
  });
});

describe("many connections", () => {
  const crowd = (hosted: Hosted) => Promise.all(Array.from({ length: 50 }, () => dial(hosted)));

  it("are not all parsed in one turn", async () => {
    const lines = await crowd(await serve());
    const parsed = charge(Connections.prototype, "inTurn");
    for (const { socket } of lines) socket.write(get("/version").repeat(8));
    for (const { heard } of lines) expect(await heard(8)).toHaveLength(8);
    expect(parsed.longest).toBeLessThan(60);
  });

  it("get the answers of a shared read a slice at a time", async () => {
    const round = Promise.withResolvers<void>();
    let waiting = 0;
    const joined = Effect.promise(() => {
      if (++waiting === 50) round.resolve();
      return round.promise;
    });
    const lines = await crowd(await serve(stub({ read: Effect.andThen(joined, stub({}).stale) })));
    const cost = charge(ServerResponse.prototype, "writeHead");
    for (const { socket } of lines) socket.write(get("/v1/kv"));
    for (const { heard } of lines) expect(await heard(1)).toHaveLength(1);
    expect(cost.longest).toBeLessThanOrEqual(20);
  });

  it("cost no write once their clients have given up", async () => {
    const server = { ...committing().server };
    const hosted = await serve(server);
    const lines = await crowd(hosted);
    const proposed = charge(server, "propose");
    for (const { socket } of lines) socket.end(put("x"));
    for (const { heard } of lines) await heard();
    await dial(hosted);
    expect(proposed.total).toBeLessThanOrEqual(30);
  });

  it("may wait long, unless a client has lately given up", async () => {
    const { propose } = committing().server;
    let meanwhile = (): unknown => null;
    const slowly = (command: string) => {
      now += 20;
      meanwhile();
      return propose(command);
    };
    const hosted = await serve(stub({ propose: slowly }));
    const refusals = async (isPatient: boolean): Promise<number> => {
      const lines = await crowd(hosted);
      const leavesAt = isPatient ? Infinity : now + 300;
      meanwhile = () => now < leavesAt || lines.at(-1)?.socket.destroy();
      for (const { socket } of lines) socket.write(put("x"));
      const answers = await Promise.all(lines.map(({ heard }) => heard(1)));
      return answers.flat().filter((it) => it.includes("overloaded")).length;
    };
    expect(await refusals(true)).toBe(0);
    expect(await refusals(false)).toBeGreaterThan(0);
    // Nor is a write made whose client left before its connection was accepted.
    const before = now;
    await once(connect(hosted.api.port, "127.0.0.1").end(put("x")).resume(), "close");
    expect(now).toBe(before);
    now += 2001;
    expect(await refusals(true)).toBe(0);
  });

  it("of one address do not make another address wait", async () => {
    const queue = new FairQueue();
    const served: string[] = [];
    for (const client of [...Array(100).fill("greedy"), "modest"]) {
      queue.run(client, () => {
        now++;
        served.push(client);
      });
    }
    await until(() => served.length === 101);
    expect(served.indexOf("modest")).toBe(11);
  });
});

it("a write that is refused as overloaded keeps its connection", async () => {
  const propose = vi.fn(() => Effect.never);
  const hosted = await host(stub({ propose }), { limits: { maxConcurrent: 1 } });
  onTestFinished(hosted.close);
  (await dial(hosted)).socket.write(put("waits"));
  await until(() => propose.mock.calls.length === 1);
  const { socket, heard } = await dial(hosted);
  socket.write(put("x".repeat(200_000)) + get("/version"));
  expect((await heard(2)).map((it) => it.slice(0, 3))).toEqual(["503", "200"]);
});

it("a server that stops answers the request under way, and the one on its way", async () => {
  const { propose } = committing().server;
  const committed = Promise.withResolvers<void>();
  const slowly = vi.fn((command: string) =>
    Effect.andThen(
      Effect.promise(() => committed.promise),
      propose(command),
    ),
  );
  const hosted = await serve(stub({ propose: slowly }), 800);
  const busy = await dial(hosted);
  const between = await dial(hosted);
  const idle = await dial(hosted);
  busy.socket.write(put("x"));
  await until(() => slowly.mock.calls.length === 1);
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  const closed = hosted.close();
  between.socket.write(put("y") + put("behind the last answer"));
  committed.resolve();
  const last = [expect.stringMatching(/^200.*connection: close/is)];
  expect([await busy.heard(), await between.heard()]).toEqual([last, last]);
  vi.advanceTimersByTime(250);
  expect(await idle.heard()).toEqual([]);
  await closed;
  expect(slowly).toHaveBeenCalledTimes(2);
});

/** Requests between servers: responses, and the outcome if none arrives. */

import { connect } from "node:net";
import * as Effect from "effect/Effect";
import { afterEach, expect, it } from "vitest";
import { Dismissed, NotServed } from "../../../shell/interfaces/link.ts";
import { encode } from "../../../shell/transport/codec.ts";
import { FRAME, frame } from "../../../shell/transport/frames.ts";
import { until } from "../../tools/until.ts";
import { closeAll, connected, hello, open, plain } from "./network.ts";

afterEach(closeAll);

it("each request gets its own answer, from the server that it was sent to", async () => {
  const [a, b] = [await open(plain("n1")), await open(plain("n2"))];
  await connected(a, b);
  const early = Effect.flip(a.requests.ask("n2", 0));
  expect(await Effect.runPromise(early)).toBeInstanceOf(NotServed);
  b.requests.serve((peer, request) =>
    // Later requests are answered first.
    Effect.as(Effect.sleep(request === 1 ? 5 : 0), { peer, request }),
  );
  const asked = [1, 2, "three"].map((it) => Effect.runPromise(a.requests.ask("n2", it)));
  expect(await Promise.all(asked)).toEqual(
    [1, 2, "three"].map((request) => ({ peer: "n1", request })),
  );
});

it("says whether a request without an answer was sent", async () => {
  const [a, b] = [await open(plain("n1")), await open(plain("n2"))];
  const fate = async () => (await Effect.runPromise(Effect.flip(a.requests.ask("n2", 1))))._tag;
  expect(await fate()).toBe("TransportError");
  await connected(a, b);
  b.requests.serve(() => {
    void b.close();
    return Effect.never;
  });
  expect(await fate()).toBe("OutcomeUnknown");
  expect(await fate()).toBe("TransportError");
});

it("a server that drains answers what it has taken, and certainly refuses the rest", async () => {
  const [a, b] = [await open(plain("n1")), await open(plain("n2"))];
  await connected(a, b);
  const answer = Promise.withResolvers<string>();
  const taken: unknown[] = [];
  b.requests.serve((_, request) => {
    taken.push(request);
    return Effect.promise(() => answer.promise);
  });
  const ask = (it: string) => Effect.runPromise(a.requests.ask("n2", it)).catch((error) => error);
  const early = ask("early");
  await until(() => taken.length === 1);
  const drained = Effect.runPromise(b.requests.drain);
  const received = b.counters()["bytes_received"]!;
  const late = ask("late".repeat(1000));
  await until(() => b.counters()["bytes_received"]! > received + 4000);
  const unread = ask("unread");
  answer.resolve("done");
  expect(await early).toBe("done");
  for (const it of [late, unread]) expect(await it).toBeInstanceOf(Dismissed);
  await drained;
  await until(() => b.counters()["inbound"] === 1);
  expect(await ask("on a new connection")).toBeInstanceOf(Dismissed);
  expect(taken).toEqual(["early"]);
});

it("a request that was taken stays unknown if the server ends before it has drained", async () => {
  const [a, b] = [await open(plain("n1")), await open(plain("n2"))];
  await connected(a, b);
  b.requests.serve(() => Effect.never);
  const asked = Effect.runPromise(Effect.flip(a.requests.ask("n2", 1)));
  await until(() => b.counters()["requests_received"] === 1);
  Effect.runFork(b.requests.drain);
  await b.close();
  expect((await asked)._tag).toBe("OutcomeUnknown");
});

it("what is too large is not sent", async () => {
  const limits = { maxFrameBytes: 4000 };
  const [a, b] = [await open(plain("n1", { limits })), await open(plain("n2"))];
  await connected(a, b);
  const large = a.requests.ask("n2", "x".repeat(4000));
  expect(await Effect.runPromise(Effect.flip(large))).toMatchObject({ _tag: "TransportError" });
});

it("an answer that is too large becomes null, and the connection stays", async () => {
  const limits = { maxFrameBytes: 4000 };
  const [a, b] = [await open(plain("n1", { limits })), await open(plain("n2", { limits }))];
  await connected(a, b);
  b.requests.serve((_, length) => Effect.succeed("x".repeat(Number(length))));
  const asked = [4000, 1].map((it) => Effect.runPromise(a.requests.ask("n2", it)));
  expect(await Promise.all(asked)).toEqual([null, "x"]);
});

it("answers that exceed the limit of the queue together all arrive", async () => {
  const limits = { maxQueuedBytes: 1 << 16 };
  const [a, b] = [await open(plain("n1")), await open(plain("n2", { limits }))];
  await connected(a, b);
  b.requests.serve(() => Effect.succeed("x".repeat(50_000)));
  for (let round = 0; round < 2; round++) {
    const asked = Array.from({ length: 50 }, () => Effect.runPromise(a.requests.ask("n2", 0)));
    expect((await Promise.all(asked)).join("")).toHaveLength(50 * 50_000);
  }
});

it("a peer that never reads the answers loses its connection", async () => {
  const node = await open(plain("n2", { limits: { maxQueuedBytes: 1 << 16, stallMs: 200 } }));
  node.requests.serve(() => Effect.succeed("x".repeat(1 << 20)));
  const socket = connect(node.port, "127.0.0.1").on("error", () => {});
  const ask = frame(FRAME.request, encode({ id: 1, request: null }));
  socket.write(hello("n1", "n2", { purpose: "requests" }));
  await until(() => node.counters()["accepts"] === 1);
  const asking = setInterval(() => socket.write(ask), 1);
  await until(() => node.counters()["inbound"] === 0);
  clearInterval(asking);
  socket.destroy();
});

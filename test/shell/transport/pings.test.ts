/** Silent connections are dialled again, and live ones are kept. The test fires the ping timers. */

import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import * as Effect from "effect/Effect";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { encode } from "../../../shell/transport/codec.ts";
import { FRAME, frame } from "../../../shell/transport/frames.ts";
import { until } from "../../tools/until.ts";
import { closeAll, heartbeat, hello, open, plain, raw, termsOf } from "./network.ts";

const STALL_MS = 3_600_000;
const INTERVAL_MS = STALL_MS / 5;

beforeEach(
  () => void vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "performance"] }),
);
afterEach(async () => {
  await closeAll();
  vi.useRealTimers();
});

async function listening(accept: (socket: Socket) => void): Promise<Map<string, string>> {
  const server = createServer((socket) => accept(socket.on("error", () => {})));
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return new Map([["n2", `127.0.0.1:${(server.address() as AddressInfo).port}`]]);
}

/** n1 reaches n2 through a proxy, which holds the bytes of a link in a direction that is cut. */
async function proxied() {
  const [a, b] = [await open(plain("n1")), await open(plain("n2"))];
  const links: { cut: "out" | "back" | null; held: Buffer[]; far: Socket; replies: number }[] = [];
  const peers = await listening((near) => {
    const far = connect(b.port, "127.0.0.1").on("error", () => {});
    const link: (typeof links)[number] = { cut: null, held: [], far, replies: 0 };
    links.push(link);
    near.on("data", (it: Buffer) => (link.cut === "out" ? link.held.push(it) : far.write(it)));
    far.on("data", (it) => link.cut === "back" || near.write(it, () => link.replies++));
    near.on("close", () => far.destroy());
  });
  a.transport.setPeers(peers);
  await until(() => a.counters()["outbound"] === 1);
  /** One interval passes, in which n2 answers on the latest link. */
  const answered = async (act: () => void = () => {}): Promise<void> => {
    const link = links.at(-1)!;
    const { replies } = link;
    vi.advanceTimersByTime(INTERVAL_MS);
    act();
    await until(() => link.replies > replies);
  };
  return { a, b, links, answered };
}

it("an idle connection stays", async () => {
  const { a, b, links, answered } = await proxied();
  for (let i = 0; i < 20; i++) await answered();
  a.transport.send(heartbeat("n1", "n2", 7));
  await until(() => termsOf(b).includes(7));
  expect([links.length, a.counters()["silent"]]).toEqual([1, undefined]);
});

it("a frame that trickles for longer than the limit keeps its connection", async () => {
  const { a, b, links, answered } = await proxied();
  const link = links[0]!;
  link.cut = "out";
  a.transport.send(heartbeat("n1", "n2", 7));
  await until(() => link.held.length > 0);
  const bytes = link.held[0]!;
  for (let at = 0; at < 20; at++) await answered(() => link.far.write(bytes.subarray(at, at + 1)));
  link.far.write(bytes.subarray(20));
  await until(() => termsOf(b).includes(7));
  expect([links.length, a.counters()["silent"]]).toEqual([1, undefined]);
});

it("a pre-vote hints its sender as down", async () => {
  const hinted: string[] = [];
  const node = await open(plain("n2"), { hint: (peer, isUp) => isUp || hinted.push(peer) });
  const { socket } = await raw(node);
  const candidate = { from: "n1", to: "n2", term: 7, lastLogIndex: 0, lastLogTerm: 0 };
  socket.write(hello("n1", "n2"));
  socket.write(frame(FRAME.message, encode({ kind: "pre-vote-request", ...candidate })));
  await until(() => termsOf(node).includes(7));
  expect(hinted).toEqual(["n1"]);
});

it.each(["out", "back"] as const)("a connection that is cut %s is dialled again", async (cut) => {
  const { a, b, links } = await proxied();
  links[0]!.cut = cut;
  vi.advanceTimersByTime(STALL_MS + INTERVAL_MS);
  await until(() => a.counters()["connects"] === 2 && a.counters()["outbound"] === 1);
  a.transport.send(heartbeat("n1", "n2", 7));
  await until(() => termsOf(b).includes(7));
  expect(a.told).toContain(`closes a connection on which n2 was silent for ${STALL_MS} ms`);
});

it("a request waits while its connection lives, and is unknown once that is silent", async () => {
  const { a, b, links, answered } = await proxied();
  b.requests.serve((_, request) => (request === "slow" ? Effect.never : Effect.succeed(request)));
  const slow = Effect.runPromise(Effect.flip(a.requests.ask("n2", "slow")));
  await until(() => b.counters()["requests_received"] === 1);
  for (let i = 0; i < 20; i++) await answered();
  expect(await Promise.race([slow, "open"])).toBe("open");
  links[1]!.cut = "out";
  vi.advanceTimersByTime(2 * STALL_MS);
  expect(await slow).toMatchObject({ _tag: "OutcomeUnknown" });
  expect(await Effect.runPromise(a.requests.ask("n2", "next"))).toBe("next");
});

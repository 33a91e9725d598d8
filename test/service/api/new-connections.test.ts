/** Clients without keep-alive. The clock moves only when a test says so. */
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { setImmediate as nextTurn } from "node:timers/promises";
import * as Effect from "effect/Effect";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { FairQueue } from "../../../service/api/fair-queue.ts";
import { LoadShedder } from "../../../service/api/load-shedder.ts";
import { committing, type Hosted, host, hostOwn } from "./host.ts";

let now = 0;
beforeEach(() => void vi.spyOn(performance, "now").mockImplementation(() => now));
afterEach(() => void vi.restoreAllMocks());

const PUT =
  "PUT /v1/kv/a HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n" +
  'content-type: application/json\r\ncontent-length: 13\r\n\r\n{"value":"v"}';

/** The server is in this process, so all connections wait in its backlog before it accepts one. */
async function expectAnswers({ api }: Hosted, clients: number): Promise<void> {
  const statuses = Array.from({ length: clients }, async () => {
    const socket = connect(api.port, "127.0.0.1");
    socket.write(PUT);
    return (await text(socket)).split(" ")[1];
  });
  expect(await Promise.all(statuses)).toEqual(Array(clients).fill("200"));
}

/** Makes each accept take time, so that a burst lasts for several slices. */
function chargeAccepts(): void {
  const tick = () => (now += 0.25);
  subscribe("net.server.socket", tick);
  onTestFinished(() => void unsubscribe("net.server.socket", tick));
}

it.each([
  ["", false],
  [", also after a client has given up", true],
])("writes on new connections share their proposals%s", async (_, isShedding) => {
  vi.spyOn(LoadShedder.prototype, "isActive", "get").mockReturnValue(isShedding);
  const hosted = await hostOwn();
  onTestFinished(hosted.close);
  const steps = () => Effect.runSync(hosted.server.counters)["kernel_steps"] as number;
  chargeAccepts();
  const before = steps();
  await expectAnswers(hosted, 200);
  // A write that is proposed alone takes two steps.
  expect(steps() - before).toBeLessThan(100);
});

it("a lone write on a new connection begins as soon as it is read", async () => {
  const hosted = await host(committing().server);
  onTestFinished(hosted.close);
  const { run } = FairQueue.prototype;
  const ranAtOnce: boolean[] = [];
  vi.spyOn(FairQueue.prototype, "run").mockImplementation(function (this: FairQueue, client, task) {
    const watched = vi.fn(task);
    run.call(this, client, watched);
    ranAtOnce.push(watched.mock.calls.length === 1);
  });
  await expectAnswers(hosted, 1);
  expect(new Set(ranAtOnce)).toEqual(new Set([true]));
});

it("a burst of more clients than there may be connections evicts none of them", async () => {
  const hosted = await host(committing().server, { limits: { maxConnections: 20 } });
  onTestFinished(hosted.close);
  await expectAnswers(hosted, 100);
});

it("a burst that is more than the server can begin waits outside, and is not refused", async () => {
  vi.spyOn(LoadShedder.prototype, "isActive", "get").mockReturnValue(true);
  chargeAccepts();
  const { server } = committing();
  const slowly = (command: string) => {
    now += 1;
    return server.propose(command);
  };
  const hosted = await host({ ...server, propose: slowly });
  onTestFinished(hosted.close);
  await expectAnswers(hosted, 300);
});

it("an endless stream of connections holds up a request for one slice only", async () => {
  const queue = new FairQueue();
  const task = vi.fn();
  const since = now;
  queue.accepted();
  queue.run("client", task);
  for (await nextTurn(); task.mock.calls.length === 0 && now < since + 100; await nextTurn()) {
    now++;
    queue.accepted();
  }
  expect(now - since).toBe(10);
});

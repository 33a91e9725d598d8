/** Load that lasts. The clock moves only when a test says so. */
import { request } from "node:http";
import * as Effect from "effect/Effect";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { LargeWrites } from "../../../service/api/large-writes.ts";
import { LoadShedder } from "../../../service/api/load-shedder.ts";
import { NotLeader } from "../../../shell/index.ts";
import { until } from "../../tools/until.ts";
import { committing, host, stub } from "./host.ts";

let now = 0;
beforeEach(() => void vi.spyOn(performance, "now").mockImplementation(() => now));
afterEach(() => void vi.restoreAllMocks());

it("one client that gave up costs the patient ones ten seconds", () => {
  const shedder = new LoadShedder();
  expect(shedder.sheds(200)).toBe(false);
  shedder.abandoned();
  let seconds = 0;
  for (; seconds < 60 && shedder.sheds(200); seconds++) now += 1000;
  expect(seconds).toBe(10);
});

const LARGE = 250_000;
const WINDOW = 16;

/** A server that commits only when it is told to, and has more large writes than one window. */
async function crowded(propose = committing().server.propose) {
  const commits: (() => void)[] = [];
  const held = (command: string) =>
    Effect.andThen(
      Effect.promise(() => new Promise<void>((it) => commits.push(it))),
      propose(command),
    );
  const { status, read } = committing().server;
  const peers = { ask: () => Effect.never, serve() {} };
  const { api, close } = await host(stub({ propose: held, status, read }), {
    peers,
    handoverMs: 10,
  });
  onTestFinished(close);
  const arrived = vi.spyOn(LargeWrites.prototype, "run");
  const statuses: unknown[] = [];
  // The body is chunked, so only its end tells its size.
  const put = (chars: number) => {
    const headers = { "content-type": "application/json" };
    const sent = request(`${api.url}/v1/kv/a`, { method: "PUT", headers, agent: false });
    sent.on("response", (it) => statuses.push(it.resume().statusCode)).on("error", () => {});
    sent.write(JSON.stringify({ value: "x".repeat(chars) }));
    return sent.end();
  };
  const puts = [];
  while (puts.length < WINDOW + 4) {
    puts.push(put(LARGE));
    await until(() => arrived.mock.calls.length === puts.length);
  }
  const answers = async (count: number) => {
    await until(() => {
      for (const commit of commits) commit();
      return statuses.length === count;
    });
    return statuses.toSorted();
  };
  return { commits, put, puts, answers };
}

it("large writes of patient clients wait for their turn, and a small one passes them", async () => {
  const { commits, put, answers } = await crowded();
  expect(commits).toHaveLength(WINDOW);
  put(1);
  await until(() => commits.length === WINDOW + 1);
  now += 5000;
  expect(await answers(WINDOW + 5)).toEqual(Array(WINDOW + 5).fill(200));
});

it("a small write that is given up gets no large one refused", async () => {
  const { commits, put, answers } = await crowded();
  const abandoned = vi.spyOn(LoadShedder.prototype, "abandoned");
  now += 200;
  commits[0]?.();
  const small = put(1);
  await until(() => commits.length === WINDOW + 2);
  small.destroy();
  await until(() => abandoned.mock.calls.length > 0);
  expect(await answers(WINDOW + 4)).toEqual(Array(WINDOW + 4).fill(200));
});

it("once a client gives up, its large write is dropped, and the late ones are refused", async () => {
  const { commits, puts, answers } = await crowded();
  const abandoned = vi.spyOn(LoadShedder.prototype, "abandoned");
  now += 200;
  commits[0]?.();
  await until(() => commits.length === WINDOW + 1);
  puts.at(-1)?.destroy();
  await until(() => abandoned.mock.calls.length === 2);
  expect(await answers(WINDOW + 3)).toEqual([...Array(WINDOW + 1).fill(200), 503, 503]);
  expect(commits).toHaveLength(WINDOW + 1);
});

it("a large write whose client has left keeps its room until its proposal ends", async () => {
  const sizes: number[] = [];
  const { propose } = committing().server;
  const { commits, put, puts, answers } = await crowded((command) => {
    sizes.push(command.length);
    return propose(command);
  });
  const abandoned = vi.spyOn(LoadShedder.prototype, "abandoned");
  puts[0]?.destroy();
  await until(() => abandoned.mock.calls.length > 0);
  put(1);
  await until(() => commits.length > WINDOW);
  expect(sizes.filter((it) => it > LARGE)).toHaveLength(WINDOW);
  expect(await answers(WINDOW + 4)).toEqual(Array(WINDOW + 4).fill(200));
});

it("a large write that has spent its time in the queue waits for no next leader", async () => {
  const { commits, answers } = await crowded(() => Effect.fail(new NotLeader({ leaderId: null })));
  now += 9000;
  expect(await answers(WINDOW + 4)).toEqual(Array(WINDOW + 4).fill(503));
  expect(commits).toHaveLength(2 * WINDOW + 4);
});

/** A driver does nothing that its participation forbids. */
import * as Effect from "effect/Effect";
import { expect, it, onTestFinished, vi } from "vitest";
import {
  type Durable,
  initialDurable,
  kernelConfig,
  type Message,
  noConfiguration,
} from "../../../kernel/index.ts";
import { defaultTiming } from "../../../shell/base/timers.ts";
import { Driver } from "../../../shell/driver/driver.ts";
import type { DriverOptions, Input } from "../../../shell/driver/driver-io.ts";
import { setUpAdmission } from "../../../shell/identity/admission-setup.ts";
import { sqliteStorage, startServer, tcpTransport } from "../../../shell/index.ts";
import type { Receiver } from "../../../shell/interfaces/link.ts";
import { emptyLedger } from "../../../shell/machine/ledger.ts";
import { openPeerRegistry } from "../../../shell/storage/peer-registry.ts";
import { newFolder } from "../../tools/folders.ts";
import { sum } from "../api/servers.ts";
import { withLink } from "../parts.ts";
import { plain } from "../transport/network.ts";
import { standIns } from "./stand-ins.ts";

function start(id: string, durable: Durable, more: Partial<DriverOptions<number, number>> = {}) {
  const rest = standIns<number, number>(id, 0, durable.snapshot.lastIndex);
  const io = {
    ...rest.io,
    send: vi.fn<(message: Message) => void>(),
    sendSnapshot: vi.fn(),
    write: vi.fn(),
    saveSnapshot: vi.fn(),
  };
  const options = {
    ...rest.options,
    config: kernelConfig(id, { preVote: false }),
    machine: sum,
    timing: defaultTiming,
    snapshots: { every: 1000, trailing: 0, expansion: 4, maxLogChars: 1e6 },
    maxRequests: 10,
    onApplied: () => {},
    ...more,
  };
  const { lastIndex: index, lastTerm: term } = durable.snapshot;
  const restored = { index, term, state: 0, ledger: emptyLedger };
  const boot = { durable, restored, run: id, now: 0, random: () => 0 };
  const driver = new Driver(options, io, null, boot);
  let now = 0;
  const give = (input: Input<number, number>): void => driver.handle([input], now);
  const wait = (timeouts: number): void => {
    const end = now + timeouts * defaultTiming.electionTimeout;
    for (; now <= end; now += defaultTiming.heartbeatInterval) give({ kind: "wake" });
  };
  const hear = (from: typeof io): void => {
    const message = from.send.mock.lastCall?.[0] as Message;
    give({ kind: "event", event: { kind: "message", message } });
  };
  return { driver, io, give, wait, hear };
}

it("a blank server does not campaign, and stops rather than persist", () => {
  const durable = initialDurable({ ...noConfiguration, voters: ["n1", "n2"] });
  const peerRegistry = openPeerRegistry(newFolder(), () => 1);
  onTestFinished(peerRegistry.close);
  const controller = setUpAdmission({
    id: "n1",
    peerRegistry,
    durable,
    data: null,
    log: () => {},
    wallClock: () => 0,
    exclude: () => {},
    fail: () => {},
  });
  const blank = start("n1", durable, { admission: controller });
  blank.wait(3);
  expect(blank.driver.parts.permissions.whyNot("ready")).toMatchObject({
    reason: "blank",
    code: "waiting-for-members",
  });
  const candidate = start("n2", durable);
  candidate.wait(1);
  candidate.give({ kind: "written" });
  // As if the receiver had let the request for a vote through.
  expect(() => blank.hear(candidate.io)).toThrow("a blank server never persists");
  expect(blank.driver.status.role).toBe("stopped");
  expect(blank.io.write).not.toHaveBeenCalled();
  expect(blank.io.send).not.toHaveBeenCalled();
});

it("a blank server takes no message from its transport", async () => {
  const { promise, resolve } = Promise.withResolvers<Receiver>();
  const founding = { ...noConfiguration, voters: ["n1", "n2"] };
  await using server = await startServer({
    id: "n1",
    stateMachine: sum,
    peers: new Map(),
    create: true,
    storage: sqliteStorage({ directory: newFolder(), cluster: "c", server: "n1", founding }),
    transport: withLink(tcpTransport(plain("n1", { cluster: "c" })), () => ({
      start: (receiver) => Effect.sync(() => resolve(receiver)),
      send: () => expect.unreachable("a blank server sends"),
    })),
    logger: { info() {}, warn() {}, error() {} },
  });
  const candidate = start("n2", initialDurable(founding));
  candidate.wait(1);
  candidate.give({ kind: "written" });
  const message = candidate.io.send.mock.lastCall?.[0] as Message;
  expect((await promise).receive({ kind: "message", message })).toBe(false);
  expect(server.status()).toMatchObject({ role: "follower", term: 0, awaits: ["n2"] });
});

it("a leader sends neither messages nor snapshots while its disk hangs, and both afterwards", () => {
  const configuration = { ...noConfiguration, voters: ["n1"], learners: ["n2"] };
  const snapshot = { lastIndex: 5, lastTerm: 1, configuration };
  const leader = start("n1", { currentTerm: 1, votedFor: null, snapshot, entries: [] });
  const learner = start("n2", initialDurable(noConfiguration));
  leader.wait(1);
  for (let done = 0; done < leader.io.write.mock.calls.length; done++)
    leader.give({ kind: "written" });
  learner.hear(leader.io);
  learner.give({ kind: "written" });
  leader.give({ kind: "request", request: { kind: "propose", command: "1", answer: () => {} } });
  leader.wait(6);
  expect(leader.driver.status.trouble).toMatch(/ \[disk-hangs\]$/);
  leader.io.send.mockClear();
  leader.hear(learner.io);
  leader.wait(1);
  expect(leader.io.send).not.toHaveBeenCalled();
  expect(leader.io.sendSnapshot).not.toHaveBeenCalled();
  leader.give({ kind: "written" });
  for (let round = 0; round < 3; round++) {
    leader.wait(1);
    learner.hear(leader.io);
    leader.hear(learner.io);
  }
  expect(leader.io.sendSnapshot).toHaveBeenCalled();
});

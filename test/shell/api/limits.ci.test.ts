/** What can never reach a peer is refused, or logged with its reason. Servers on loopback. */

import { expect, it } from "vitest";
import type { KernelConfig } from "../../../kernel/index.ts";
import { sqliteStorage, startServer, tcpTransport } from "../../../shell/index.ts";
import type { TransportLimits } from "../../../shell/transport/options.ts";
import type { StateMachine } from "../../../state-machine/index.ts";
import { freePort } from "../../compatibility/checkout.ts";
import { newFolder } from "../../tools/folders.ts";
import { until } from "../../tools/until.ts";
import { CLUSTER, plain } from "../transport/network.ts";
import { owned } from "./servers.ts";

const FRAME = 1 << 17;
const lengths: StateMachine<number, number> = {
  initial: 0,
  apply: (total, { length }) => ({ state: total + length, response: length }),
  snapshot: String,
  restore: Number,
};

interface Settings {
  readonly limits?: Partial<TransportLimits>;
  readonly kernel?: Partial<KernelConfig>;
  readonly stateMachine?: StateMachine<number, number>;
}

/** n1 leads alone, so no slow machine deposes it. `join` adds n2 as a learner. */
async function pair(first: Settings, second: Settings = first) {
  const ports = { n1: await freePort(), n2: await freePort() };
  const said: string[] = [];
  const note = (text: string): void => void said.push(text);
  const start = async (id: "n1" | "n2", { limits = {}, ...rest }: Settings) =>
    owned(
      await startServer({
        ...{ id, stateMachine: lengths, create: true, forwardProposals: true, ...rest },
        peers: new Map(Object.entries(ports).map(([it, port]) => [it, `127.0.0.1:${port}`])),
        storage: sqliteStorage({
          directory: newFolder(),
          cluster: CLUSTER,
          server: id,
          founding: { voters: id === "n1" ? [id] : [], outgoingVoters: [], learners: [] },
        }),
        transport: tcpTransport(
          plain(id, { listen: { host: "127.0.0.1", port: ports[id] }, limits }),
        ),
        logger: { info: () => {}, warn: note, error: note },
      }),
    );
  const leader = await start("n1", first);
  await leader.ready();
  const join = async () => {
    const learner = await start("n2", second);
    await leader.changeMembers({ voters: ["n1"], learners: ["n2"] });
    return learner;
  };
  const logs = (line: RegExp): Promise<void> => until(() => said.some((it) => line.test(it)));
  return { leader, join, said, logs };
}

it("the default limits fit each other", async () => {
  const { said } = await pair({});
  expect(said.filter((it) => it.includes("lowers"))).toEqual([]);
});

it("limits that leave no room for a record are refused, and the least that are taken suffice", async () => {
  await expect(pair({ limits: { maxFrameBytes: 2047 } })).rejects.toThrow("at least 2048 bytes");
  const apply: typeof lengths.apply = (total, command, index) =>
    command === "bad" ? expect.fail("\0".repeat(5000)) : lengths.apply(total, command, index);
  const { leader, join } = await pair({
    limits: { maxFrameBytes: 2048 },
    stateMachine: { ...lengths, apply },
  });
  const learner = await join();
  await learner.ready();
  await expect(leader.propose("bad")).rejects.toMatchObject({ _tag: "MachineFailed" });
  await learner.session().propose("good");
  expect(await learner.read()).toBe(4);
});

it.each([{ maxFrameBytes: FRAME }, { maxQueuedBytes: FRAME }])(
  "a command above %o is refused by its bytes, and smaller ones replicate",
  async (limits) => {
    const { leader, join, logs } = await pair({ limits });
    await logs(/^n1 lowers kernel.maxCommandChars from 1048576 to \d+: a message between peers/);
    const learner = await join();
    await learner.ready();
    const large = ["x".repeat(FRAME), "€".repeat(FRAME / 2), "\0".repeat(FRAME / 4)];
    for (const server of [leader, learner]) {
      for (const command of large) {
        await expect(server.propose(command)).rejects.toMatchObject({ reason: "too-large" });
      }
    }
    await leader.propose("x".repeat(FRAME - 2048));
    await learner.ready();
    expect(learner.stale()).toBe(FRAME - 2048);
  },
);

it("commands that fit only one by one are not sent as one message", async () => {
  const kernel = { maxCharsPerMessage: Infinity, maxEntriesPerMessage: Infinity };
  const { leader, join } = await pair({ limits: { maxFrameBytes: FRAME }, kernel });
  const commands = [...Array(20).fill("\0".repeat(FRAME / 16)), ...Array(3000).fill("")];
  await Promise.all(commands.map(leader.propose));
  const learner = await join();
  await learner.ready();
  expect(learner.stale()).toBe(leader.stale());
});

it("a server alone takes a command above the frame limit, and says if it cannot send it", async () => {
  const { leader, join, logs } = await pair({ limits: { maxFrameBytes: FRAME } });
  expect(await leader.propose("x".repeat(FRAME))).toBe(FRAME);
  await join();
  await logs(/^n1 cannot send n2 a message of \d+ bytes: limits.maxFrameBytes is 131072/);
});

it("a server with a lower frame limit than its leader says so", async () => {
  const { leader, join, logs } = await pair({}, { limits: { maxFrameBytes: FRAME } });
  await leader.propose("x".repeat(FRAME));
  await join();
  await logs(/^n2 refused .* at most 131072; give all servers the same limits.maxFrameBytes/);
});

it("a member without an address is logged", async () => {
  const { leader, logs } = await pair({ limits: { stallMs: 1 } });
  await leader.changeMembers({ voters: ["n1"], learners: ["n3"] });
  await logs(/^n1 cannot reach n3: it has no address/);
});

const restore = (): never => {
  throw new Error(`unknown schema version 7 ${"x".repeat(5000)}`);
};

it.each([
  ["unknown schema version 7", { stateMachine: { ...lengths, restore } }],
  ["\\d+ bytes, at most 1", { limits: { maxSnapshotBytes: 1 } }],
])("both servers log a snapshot that is refused for: %s", async (reason, second) => {
  const { leader, join, logs } = await pair({}, second);
  await leader.propose("x".repeat(10));
  await leader.takeSnapshot();
  await join();
  for (const id of ["n1", "n2"]) await logs(new RegExp(`^${id} .*snapshot.*${reason}`));
});

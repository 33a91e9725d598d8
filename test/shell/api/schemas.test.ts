/** Each way to propose a command runs the machine's schema once. */
import { join } from "node:path";
import { Effect, Layer } from "effect";
import { expect, it } from "vitest";
import { z } from "zod";
import {
  LocalNetwork,
  makeServer,
  memoryStorage,
  Storage,
  sqliteMachine,
} from "../../../shell/index.ts";
import { openSession, typedMachine, withSessions } from "../../../state-machine/index.ts";
import { Cluster } from "../../portable/cluster.ts";
import { newFolder } from "../../tools/folders.ts";
import { settled, virtualCluster } from "./virtual-time.ts";

const command = z.object({
  cents: z.int().default(1),
  hook: z
    .string()
    .refine((it) => new URL(it))
    .optional(),
});
const till = {
  command,
  initial: 0,
  apply: (sum: number, { cents }: { cents: number }) => ({
    state: sum + cents,
    response: sum + cents,
  }),
};
const sessions = { maxSessions: 5 };
const onDisk = (more: object) =>
  sqliteMachine({
    file: join(newFolder(), "till.db"),
    command,
    apply: (_, { cents }) => cents,
    ...more,
  }) as never;

async function expectRefusals(propose: (text: string) => Promise<unknown>) {
  const refusal = { name: "Refused", reason: "malformed" };
  await expect(propose('{"cents":"5"}')).rejects.toMatchObject(refusal);
  await expect(propose('{"hook":"no address"}')).rejects.toMatchObject({
    ...refusal,
    message: expect.stringContaining("Invalid URL"),
    cause: { code: "ERR_INVALID_URL" },
  });
}

it.each([
  ["in memory", () => withSessions(typedMachine(till), sessions)],
  ["on disk", () => onDisk({ sessions })],
])("sessions %s run the schema, at the leader and at a follower", async (_, make) => {
  const cluster = await virtualCluster(make, { forwardProposals: true }, ["a", "b"]);
  await settled(cluster.propose(openSession));
  for (const way of cluster.servers.flatMap((it) => [it, it.session()]))
    await expectRefusals((text) => settled(way.propose(`session 1 1 ${text}`)));
  const answer = await settled(cluster.propose("session 1 1 {}"));
  expect(answer).toEqual({ kind: "answered", response: 1 });
});

it("the portable server runs the schema", async () => {
  const cluster = new Cluster(typedMachine(till));
  const leader = await cluster.found(["a"]);
  await expectRefusals((text) => cluster.wait(leader.propose(text)));
  expect(await cluster.wait(leader.propose("{}"))).toBe(1);
});

it.each([
  ["in memory", () => typedMachine(till)],
  ["on disk", () => onDisk({})],
])("a server of Effect runs the schema of a machine %s", async (_, make) => {
  const storage = memoryStorage({ voters: ["a"], outgoingVoters: [], learners: [] });
  const parts = Layer.merge(Layer.succeed(Storage, storage), new LocalNetwork().transport("a"));
  const timing = { electionTimeout: 50 };
  const program = Effect.gen(function* () {
    const server = yield* makeServer({ id: "a", peers: new Map(), stateMachine: make(), timing });
    yield* Effect.promise(() => expectRefusals((it) => Effect.runPromise(server.propose(it))));
    return yield* server.session().propose("{}");
  });
  expect(await Effect.runPromise(Effect.provide(Effect.scoped(program), parts))).toBe(1);
});

it("a command that is a value meets the schema once, and is refused with what that throws", async () => {
  let runs = 0;
  const counted = command.refine(() => ++runs);
  const cluster = await virtualCluster({ ...till, command: counted }, {}, ["a"]);
  expect([await settled(cluster.propose({} as never)), runs]).toEqual([1, 1]);
  await expectRefusals((text) => settled(cluster.propose(JSON.parse(text))));
});

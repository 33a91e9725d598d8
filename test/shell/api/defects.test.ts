/** A store whose read of a snapshot ends in a defect, not in a `StorageError`. */
import { join } from "node:path";
import { afterEach, expect, it } from "vitest";
import { LocalNetwork, memoryStorage, sqliteMachine, startServer } from "../../../shell/index.ts";
import { cleanUp, newFolder } from "../../service/in-process.ts";
import { until } from "../../tools/until.ts";
import { withStore } from "../parts.ts";
import { owned, sum } from "./servers.ts";

afterEach(cleanUp);

/** n1 is the only voter. The first read of the server `broken` dies. */
function servers(broken: string) {
  const network = new LocalNetwork();
  const warnings: string[] = [];
  const start = async (id: string, machine: object) => {
    const voters = id === "n1" ? [id] : [];
    const sound = memoryStorage({ voters, outgoingVoters: [], learners: [] });
    let reads = 0;
    const checked = <A>(read: () => Promise<A>) =>
      id === broken && reads++ === 0 ? Promise.reject(new Error("connection reset")) : read();
    const storage = withStore(sound, (real) => ({
      readSnapshot: (snapshot) => checked(() => real.readSnapshot(snapshot)),
      openSnapshot: (snapshot) => checked(() => real.openSnapshot(snapshot)),
    }));
    const options = {
      id,
      peers: new Map(["n1", "n2"].map((it) => [it, it])),
      storage,
      transport: network.transport(id),
      snapshots: { trailing: 0 },
      timing: { electionTimeout: 100 },
      logger: { info() {}, error() {}, warn: (text: string) => warnings.push(text) },
    };
    return owned(await startServer({ ...options, stateMachine: sum, ...machine }));
  };
  const withSnapshot = async (machine: object) => {
    const leader = await start("n1", machine);
    await leader.ready();
    await leader.propose("1");
    await leader.takeSnapshot();
    return leader;
  };
  return { start, withSnapshot, warnings };
}

const withLearner = { voters: ["n1"], learners: ["n2"] };

it("a server stops with the error if it needs that snapshot for a rebuild", async () => {
  const exhaustStack = (): number => exhaustStack() + 1;
  const apply = (state: { total: number }, command: string) => {
    state.total++;
    return { state, response: command === "deep" ? exhaustStack() : state.total };
  };
  const initial = { total: 0 };
  const stateMachine = { initial, apply, snapshot: JSON.stringify, restore: JSON.parse };
  const server = await servers("n1").withSnapshot({ stateMachine });
  await expect(server.propose("deep")).rejects.toMatchObject({ _tag: "OutcomeUnknown" });
  expect((await server.failed).message).toContain("connection reset");
});

it("a server stops with the error if its stored machine installs that snapshot", async () => {
  const stored = () => ({
    stateMachine: sqliteMachine({ file: join(newFolder(), "machine"), apply: () => 0 }),
  });
  const { start, withSnapshot } = servers("n2");
  const leader = await withSnapshot(stored());
  const learner = await start("n2", stored());
  await leader.changeMembers(withLearner);
  expect((await learner.failed).message).toContain("connection reset");
});

it("a leader says so, and tries again, if it sends that snapshot", async () => {
  const { start, withSnapshot, warnings } = servers("n1");
  const leader = await withSnapshot({ stateMachine: sum });
  const learner = await start("n2", { stateMachine: sum });
  await leader.changeMembers(withLearner);
  await until(() => learner.status().snapshotIndex > 0);
  expect(warnings.join()).toContain("will try again after a failure: connection reset");
});

/**
 * A new learner is started twice, on two empty directories, before the cluster has bound its name.
 * No read may then show a command that was never committed.
 */
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { AdmissionController } from "../../../shell/identity/admission-controller.ts";
import { startServer } from "../../../shell/index.ts";
import { newFolder } from "../../tools/folders.ts";
import { freePort } from "../../tools/free-port.ts";
import { until } from "../../tools/until.ts";
import { owned } from "../api/servers.ts";

const VOTERS = ["n1", "n2", "n3"];
/** Two processes that both run as the learner L. */
const TWINS = ["first", "second"];

/** Makes the fsyncs in `folders` wait until the result is called. */
function holdFsyncsIn(...folders: string[]): () => void {
  const { fdatasync } = fs;
  const held: (() => void)[] = [];
  const holding = (file: number, done: fs.NoParamCallback) => {
    const path = fs.readlinkSync(`/proc/self/fd/${file}`);
    if (!folders.some((it) => path.startsWith(it))) fdatasync(file, done);
    else held.push(() => fdatasync(file, done));
  };
  const use = (it: unknown) => {
    Reflect.set(fs, "fdatasync", it);
    syncBuiltinESMExports();
  };
  use(holding);
  return () => {
    use(fdatasync);
    for (const goOn of held.splice(0)) goOn();
  };
}

/** Each process reaches each name through a proxy of its own, and only while the two are linked. */
async function network() {
  const ports = new Map<string, number>();
  for (const it of [...VOTERS, ...TWINS]) ports.set(it, await freePort());
  const links = new Map<string, Socket[]>();
  const pair = (a: string, b: string) => [a, b].sort().join();
  const pass = (from: Socket, to: Socket) =>
    from
      .on("error", () => {})
      .on("close", () => to.destroy())
      .pipe(to);
  async function proxy(from: string, name: string): Promise<string> {
    const server = createServer({ noDelay: true }, (socket) => {
      const to = (name === "L" ? TWINS : [name]).find((it) => links.has(pair(from, it)));
      if (to === undefined) return void socket.destroy();
      const onward = connect({ port: ports.get(to)!, host: "127.0.0.1", noDelay: true });
      links.get(pair(from, to))!.push(socket, onward);
      pass(socket, onward);
      pass(onward, socket);
    });
    onTestFinished(() => void server.close());
    await new Promise<void>((listening) => server.listen(0, "127.0.0.1", listening));
    return `127.0.0.1:${(server.address() as AddressInfo).port}`;
  }
  return {
    ports,
    proxy,
    link: (a: string, b: string) => links.set(pair(a, b), links.get(pair(a, b)) ?? []),
    cut(a: string, b: string) {
      for (const socket of links.get(pair(a, b)) ?? []) socket.destroy();
      links.delete(pair(a, b));
    },
  };
}

async function start(process: string, root: string, net: Awaited<ReturnType<typeof network>>) {
  const id = TWINS.includes(process) ? "L" : process;
  const addresses: Record<string, string> = {};
  for (const name of [...VOTERS, "L"]) addresses[name] = await net.proxy(process, name);
  addresses[id] = "127.0.0.1:0";
  const { L: _, ...voters } = addresses;
  const server = await startServer({
    id,
    cluster: "c",
    members: id === "L" ? addresses : voters,
    listen: `127.0.0.1:${net.ports.get(process)}`,
    create: true,
    join: id === "L",
    dataDir: join(root, process),
    machine: {
      initial: [] as string[],
      apply: (all: string[], it: string) => ({ state: [...all, it], response: null }),
    },
    // A promotion also waits for a comparison of states, which would hide the wait for the id.
    digest: false,
    // n1 leads first, and n2 after it. A disk that is held back does not count as hanging.
    timing: { electionTimeout: { n1: 500, n2: 3000 }[id] ?? 600_000, heartbeatInterval: 50 },
    kernel: { checkQuorum: false, preVote: false },
    logger: { info() {}, warn() {}, error() {} },
  });
  server.setPeers(addresses);
  return owned(server);
}

/** n1 leads three voters, and has added the learner L, which does not run yet. */
async function withAbsentLearner() {
  const [root, net] = [fs.realpathSync(newFolder()), await network()];
  for (const a of VOTERS) for (const b of VOTERS) net.link(a, b);
  const [n1, n2] = await Promise.all(VOTERS.map((it) => start(it, root, net)));
  await until(() => n1!.status().role === "leader" || n2!.transfer("n1").catch(() => false));
  await n1!.session().propose("before");
  await n1!.changeMembers({ voters: VOTERS, learners: ["L"] });
  await until(() =>
    n1!.status().peers.every((it) => it.id === "L" || it.appliedIndex === n1!.status().lastIndex),
  );
  return { root, net, n1: n1!, n2: n2! };
}

it.runIf(process.platform === "linux")(
  "a second directory of a learner commits nothing by the acknowledgements of the first",
  async () => {
    const { root, net, n1, n2 } = await withAbsentLearner();
    const [first, second] = await Promise.all(TWINS.map((it) => start(it, root, net)));

    // n1 loses both followers, and gives commands that it can never commit to one directory.
    for (const it of ["n2", "n3"]) net.cut("n1", it);
    net.link("n1", "first");
    for (let n = 0; n < 20; n++) n1.propose(`never-${n}`).catch(() => {});
    await until(() => first!.status().lastIndex >= n1.status().commitIndex + 20);
    net.cut("n1", "first");
    await n1.crash();
    for (let n = 0; n < 3; n++) await n2.session().propose(`acknowledged-${n}`);

    // The other directory answers n2, which cannot bind it while the disk of n3 is slow.
    const release = holdFsyncsIn(join(root, "n3"));
    onTestFinished(release);
    // Servers also show their directories by a timer, but safety must not depend on when it fires.
    const timer = vi.spyOn(AdmissionController.prototype, "tick").mockImplementation(() => {});
    onTestFinished(() => timer.mockRestore());
    net.link("n2", "second");
    const matchIndex = () => n2.status().peers.find((it) => it.id === "L")!.matchIndex;
    await until(() => matchIndex() >= n2.status().commitIndex);
    net.cut("n2", "second");
    await second!.crash();
    timer.mockRestore();

    net.link("n2", "first");
    const isRefused = () => n2.status().alarms?.some((it) => it.includes("another data directory"));
    await until(() => isRefused() || first!.stale().length > 1);
    expect(first!.stale().filter((it) => it.startsWith("never"))).toEqual([]);
  },
);

it.runIf(process.platform === "linux")(
  "a learner is not promoted until its id is bound",
  async () => {
    const { root, net, n1 } = await withAbsentLearner();
    await start("first", root, net);
    // Without the disks of n2 and n3, the record that binds the id is never committed.
    onTestFinished(holdFsyncsIn(join(root, "n2"), join(root, "n3")));
    net.link("n1", "first");
    await until(
      () => n1.status().peers.find((it) => it.id === "L")?.appliedIndex === n1.status().commitIndex,
    );
    let refusal: unknown;
    n1.changeMembers({ voters: [...VOTERS, "L"], learners: [] }).catch((error) => {
      refusal = error;
    });
    await until(() => refusal ?? n1.status().configuration.voters.includes("L"));
    expect(refusal).toMatchObject({ reason: "not-caught-up" });
  },
);

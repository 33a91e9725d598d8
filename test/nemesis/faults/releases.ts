/** Upgrades and rollbacks of the state machine and of quorate, half of them around another fault. */
import { setTimeout as wait } from "node:timers/promises";
import type { Cluster } from "../cluster.ts";
import type { Fault, Prng } from "../fault.ts";
import { versionOfRelease } from "../releases/machine.ts";
import type { Operator } from "../releases/operator.ts";
import type { Server } from "../server.ts";
import { diskFaults } from "./disks.ts";
import { networkFaults } from "./networks.ts";
import { processFaults } from "./processes.ts";

/** The faults that need no server to be well. */
const MEANWHILE: readonly Fault[] = [
  ...processFaults,
  ...networkFaults.filter(({ name }) => !name.includes("fall silent")),
  ...diskFaults.filter(({ name }) => /power|hangs/.test(name)),
];

/** One change of releases, and its description. */
class Rollout {
  readonly #cluster: Cluster;
  readonly #operator: Operator;
  readonly #random: Prng;
  readonly steps: string[] = [];
  /** The members, in the order of their restarts. */
  readonly servers: readonly Server[];
  readonly oldest: number;
  /** The release that some servers lack. */
  readonly next: number;

  constructor(cluster: Cluster, operator: Operator, random: Prng) {
    this.#cluster = cluster;
    this.#operator = operator;
    this.#random = random;
    const { servers } = cluster;
    const first = random.below(servers.length);
    this.servers = [...servers.slice(first), ...servers.slice(0, first)];
    const releases = servers.map(({ release }) => release);
    this.oldest = Math.min(...releases);
    this.next = Math.max(...releases, this.oldest + 1);
  }

  /** Restarts `servers` with `release`, each once the one before has caught up. */
  async roll(servers: readonly Server[], release: number): Promise<void> {
    const disturbedAt = this.#random.below(2 * servers.length);
    for (const [at, server] of servers.entries()) {
      if (server.release === release) continue;
      this.steps.push(`${server.id} to ${release}`);
      const signal = this.#random.oneOf(["SIGTERM", "SIGKILL"] as const);
      const mustStop = this.#mustStop(server, release);
      await this.#operator.deploy(server, release, mustStop ? "SIGTERM" : signal);
      if (at === disturbedAt) await this.#disturb();
      await wait(this.#random.below(1_000));
      await this.#operator.mendAll();
    }
  }

  /** The same with a release of quorate. */
  async rollQuorate(servers: readonly Server[], quorate: "earlier" | "current"): Promise<void> {
    const disturbedAt = this.#random.below(2 * servers.length);
    for (const [at, server] of servers.entries()) {
      if (server.runsEarlier === (quorate === "earlier")) continue;
      this.steps.push(`${server.id} to the ${quorate} quorate`);
      const signal = this.#random.oneOf(["SIGTERM", "SIGKILL"] as const);
      await this.#operator.switchQuorate(server, signal);
      if (at === disturbedAt) await this.#disturb();
      await wait(this.#random.below(1_000));
      await this.#operator.mendAll();
    }
  }

  /** Kills `servers` at once, and starts each with the other release of quorate. */
  async switchQuorate(servers: readonly Server[]): Promise<void> {
    this.steps.push(`${servers.map(({ id }) => id).join(" and ")} to the other quorate`);
    await Promise.all(servers.map((server) => this.#operator.switchQuorate(server, "SIGKILL")));
  }

  async allAtOnce(release: number): Promise<void> {
    this.steps.push(`all to ${release}`);
    if (this.servers.some((server) => this.#mustStop(server, release))) await this.#stopLeaders();
    await this.#cluster.killAll();
    const changed = this.servers.filter((server) => server.release !== release);
    await Promise.all(changed.map((server) => this.#operator.deploy(server, release, "SIGKILL")));
    await this.#cluster.startAll();
    await wait(this.#random.below(2_000));
  }

  /** Upgrades all servers in turn, and waits until the version of `release` is in force. */
  async upgradeAll(release: number): Promise<void> {
    await this.roll(this.servers, release);
    const version = versionOfRelease(release);
    await this.#cluster.until(`version ${version} comes into force`, async () => {
      await this.#operator.mendAll();
      await this.#finishUpgrade(release);
      return this.#operator.payments.version === version || null;
    });
  }

  /** Brings a version into force, and gives `server` a release that lacks it. */
  async rollBackTooFar(server: Server): Promise<void> {
    const declaring = this.next + (this.next % 2);
    await this.upgradeAll(declaring);
    // Without a snapshot, it might stop at an earlier command instead.
    await this.#cluster.takesSnapshot(server);
    await this.roll([server], declaring - 1);
  }

  /** A stopped replica may ask for its old release, and is then upgraded again. */
  async #finishUpgrade(release: number): Promise<void> {
    const behind = () => this.servers.filter((server) => server.release < release);
    while (behind().length > 0) await this.roll(behind(), release);
  }

  /** An earlier machine throws at more commands, so a crash before it may revoke a success. */
  #mustStop(server: Server, release: number): boolean {
    return release < server.release;
  }

  /** Stops each leader while a quorum is left to commit its last verdict. */
  async #stopLeaders(): Promise<void> {
    await this.#operator.mendAll();
    for (let left = this.servers.length; left > this.servers.length / 2; left--) {
      const leader = await this.#cluster.leader();
      await leader.process?.end("SIGTERM");
    }
  }

  async #disturb(): Promise<void> {
    const fault = this.#random.oneOf(MEANWHILE);
    // Some faults look for the leader, and stopped replicas announce none.
    await this.#operator.mendAll();
    const { heal } = await fault.inject(this.#cluster, this.#random);
    this.steps.push(`(${fault.name})`);
    await wait(500 + this.#random.below(2_000));
    await heal();
  }
}

type Act = (rollout: Rollout, random: Prng) => Promise<void>;

function releaseFault(name: string, act: Act): Fault {
  return {
    name: `release: ${name}`,
    staysAvailable: true,
    inject: async (cluster, random, operator) => {
      if (operator === undefined) throw new Error("the servers run only one release");
      const rollout = new Rollout(cluster, operator, random);
      operator.payments.areDisputed = true;
      await act(rollout, random);
      operator.payments.areDisputed = false;
      // No disputed payment must stop a server during the next fault.
      await cluster.pausedFor(() => operator.mendAll());
      return { what: rollout.steps.join(", "), heal: () => operator.payments.check() };
    },
  };
}

export const releaseFaults: readonly Fault[] = [
  releaseFault("a rolling upgrade", (rollout) => rollout.upgradeAll(rollout.next)),
  releaseFault("an upgrade stays unfinished during later faults", (rollout, random) =>
    rollout.roll(rollout.servers.slice(0, 1 + random.below(2)), rollout.next),
  ),
  releaseFault("an upgrade is rolled back", async (rollout, random) => {
    const upgraded = rollout.servers.slice(0, 1 + random.below(3));
    await rollout.roll(upgraded, rollout.next);
    await rollout.roll(upgraded, rollout.oldest);
  }),
  releaseFault("a server is rolled back below the version in force", (rollout, random) =>
    rollout.rollBackTooFar(random.oneOf(rollout.servers)),
  ),
  releaseFault("all servers are upgraded at once, and rolled back at once", async (rollout) => {
    await rollout.allAtOnce(rollout.next);
    await rollout.allAtOnce(rollout.oldest);
  }),
];

/** Later faults meet the mixture of releases that these leave. */
export const earlierFaults: readonly Fault[] = [
  releaseFault("quorate is upgraded", (rollout) => rollout.rollQuorate(rollout.servers, "current")),
  releaseFault("quorate is rolled back, and upgraded again", async (rollout, random) => {
    const earlier = rollout.servers.slice(0, 1 + random.below(3));
    await rollout.rollQuorate(earlier, "earlier");
    await rollout.rollQuorate(earlier, "current");
  }),
  releaseFault("servers crash, and start with the other quorate", async (rollout, random) => {
    await rollout.switchQuorate(rollout.servers.slice(0, 1 + random.below(3)));
  }),
];

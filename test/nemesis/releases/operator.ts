/** An operator who deploys releases, and does what the message of a stopped replica says. */
import type { Cluster } from "../cluster.ts";
import { adviceOf, hasLed, type LogEvent } from "../events.ts";
import type { Server } from "../server.ts";
import { Violation } from "../violation.ts";
import { versionOfRelease } from "./machine.ts";
import { Payments } from "./payments.ts";

/** What the machine of `machine.ts` throws. */
const THROW = /(payment\.\d+\.\d+) is too new/;

export class Operator {
  readonly #cluster: Cluster;
  readonly payments: Payments;
  /** Restarts of single servers, by their reason. */
  readonly counts = {
    upgrades: 0,
    rollbacks: 0,
    quorateUpgrades: 0,
    quorateRollbacks: 0,
    stoppedAtCommand: 0,
    stoppedAtVersion: 0,
    overruled: 0,
  };

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.payments = new Payments(cluster);
    cluster.mend = () => this.mendAll();
  }

  /** Restarts `server` with `release`. It may stop again at once. */
  async deploy(server: Server, release: number, signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    this.counts[release > server.release ? "upgrades" : "rollbacks"]++;
    await this.#restart(server, release, signal);
  }

  /** Restarts `server` with the other release of quorate, and the same machine. */
  async switchQuorate(server: Server, signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    this.counts[server.runsEarlier ? "quorateUpgrades" : "quorateRollbacks"]++;
    server.runsEarlier = !server.runsEarlier;
    await this.#restart(server, server.release, signal);
  }

  async #restart(server: Server, release: number, signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    await server.process?.end(signal);
    server.release = release;
    await this.#cluster.start(server);
  }

  /** Mends stopped replicas until all servers are well. @throws Violation */
  async mendAll(): Promise<void> {
    await this.#cluster.until("all servers follow the log", async () => {
      for (const server of this.#cluster.servers) {
        const ending = server.process?.isRunning === false ? await server.process.ended : null;
        const { id, complaint, process: own } = server;
        if (ending !== null && complaint === undefined) {
          throw new Violation(
            `${id} ended with ${JSON.stringify(ending)}: ${own?.said.join("\n")}`,
          );
        }
        if (complaint !== undefined) {
          await this.#restart(server, this.#releaseFor(server, complaint), "SIGTERM");
        }
      }
      return (await this.#cluster.areInStep()) || null;
    });
  }

  /** The release that `complaint` asks for. @throws Violation if the server's own would do. */
  #releaseFor({ id, release }: Server, complaint: LogEvent): number {
    const { code, message } = complaint;
    const advice = adviceOf(complaint);
    const { version = 0 } = advice;
    if (version > this.#cluster.commonVersion) {
      throw new Violation(`a version is in force that not all members had: ${message}`);
    }
    if (version > versionOfRelease(release)) {
      this.counts.stoppedAtVersion++;
      return 2 * version;
    }
    if (code === "revoked-success") {
      // `Payments.check` sees whether a client relies on that command.
      this.counts.overruled++;
      return release;
    }
    const [, key] = THROW.exec(message) ?? [];
    const asked = this.#cluster.runs.findLast(({ process }) => hasLed(process.events, advice));
    if (key === undefined || asked === undefined || asked.release <= release) {
      throw new Violation(`${id} stops, although release ${release} should do: ${message}`);
    }
    this.payments.cite(key);
    this.counts.stoppedAtCommand++;
    return asked.release;
  }
}

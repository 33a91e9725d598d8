/** A rolling deployment: the servers go from the release that runs today to the new one. */

import type { ServerId } from "../../kernel/index.ts";
import { unlessThrows } from "../../shell/base/error-message.ts";
import type { TextMachine } from "../../state-machine/command-codec.ts";
import type { Finding } from "../agreement.ts";
import { textFormOf } from "../encoded-commands.ts";
import type { Deployment } from "../plan.ts";
import { checkUpgrade } from "../upgrade-check.ts";
import type { Recorder } from "./recorder.ts";
import { machineOf, type Release } from "./release.ts";
import type { Scheduler } from "./scheduler.ts";
import type { Servers } from "./servers.ts";
import { sleep } from "./timers.ts";

/** How long a server is down, and how long the next waits at most for it to be ready, in ms. */
const DOWNTIME = 50;
const PATIENCE = 1000;
/** To compare two machines takes time that grows with the square of this. */
const MAX_COMPARED = 60;

export class Rollout {
  /** The commands that were proposed while some server had the old release. */
  readonly #proposed: { readonly command: unknown; readonly release: Release }[] = [];
  readonly #old: Release;
  readonly #new: Release;
  readonly #servers: Servers;
  readonly #scheduler: Scheduler;
  readonly #recorder: Recorder;

  constructor(
    [old, next]: readonly [Release, Release],
    servers: Servers,
    scheduler: Scheduler,
    recorder: Recorder,
  ) {
    this.#old = old;
    this.#new = next;
    this.#servers = servers;
    this.#scheduler = scheduler;
    this.#recorder = recorder;
    servers.onProposal = (command, release) => {
      if (!this.#isDone) this.#proposed.push({ command, release });
    };
  }

  /** Makes the deployments one at a time, and then upgrades the servers that are left. */
  async deploy(deployments: readonly Deployment[]): Promise<void> {
    const { ids } = this.#servers;
    const { root, now: began } = this.#scheduler;
    for (const { at, server, kind } of deployments) {
      await sleep(root, began + at - this.#scheduler.now);
      // Once all have the new release, its version may be in force, and nobody can go back.
      if (!this.#isDone) await this.#restart(ids[server % ids.length] as ServerId, kind);
    }
    for (const id of ids) await this.#restart(id, "upgrade");
  }

  /** Servers notice a changed machine by their seals, but cannot say which command shows it. */
  explained(finding: Finding | null): Finding | null {
    if (finding !== null && finding.rule !== "Replicas Agree") return finding;
    return this.#compareMachines() ?? finding;
  }

  /**
   * A restarted server replays its log with the new code. So the servers may end with equal states,
   * although the new machine has changed what the old one has answered. Null if it changes nothing.
   */
  #compareMachines(): Finding | null {
    if (this.#old.machine === this.#new.machine) return null;
    const [old, next] = [this.#old, this.#new].map(({ machine }) =>
      textFormOf(machineOf(machine, "n1")),
    ) as [TextMachine<unknown, unknown>, TextMachine<unknown, unknown>];
    const texts = this.#proposed.flatMap(({ command, release }) => {
      const { codec, machine } = release === this.#old ? old : next;
      const text = codec === null ? command : unlessThrows(() => codec.encode(command));
      if (typeof text !== "string") return [];
      return unlessThrows(() => machine.check?.(text) ?? null) === null ? [text] : [];
    });
    const commands = [...new Set(texts)].slice(0, MAX_COMPARED);
    return checkUpgrade(old.machine, next.machine, commands, []);
  }

  get #isDone(): boolean {
    return this.#servers.ids.every((id) => this.#servers.releaseOf(id) === this.#new);
  }

  async #restart(id: ServerId, kind: Deployment["kind"]): Promise<void> {
    const servers = this.#servers;
    const { root } = this.#scheduler;
    const release = kind === "upgrade" ? this.#new : this.#old;
    if (servers.releaseOf(id) === release) return;
    this.#recorder.count(kind);
    this.#recorder.trace(`${id} stops, and gets the ${kind === "upgrade" ? "new" : "old"} release`);
    const startAgain = servers.crash(id);
    servers.install(id, release);
    await sleep(root, DOWNTIME);
    startAgain();
    await Promise.race([servers.ready(id), sleep(root, PATIENCE)]);
  }
}

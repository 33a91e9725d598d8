/**
 * The controller and the kubelet of a StatefulSet, whose pods are processes. Every host name becomes
 * `localhost`, and there are no images, users, resources or nodes.
 */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { get } from "node:https";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import type { IContainer } from "kubernetes-models/v1/Container";
import type { IPodSpec } from "kubernetes-models/v1/PodSpec";
import { onTestFinished } from "vitest";
import { ServerProcess } from "../e2e/server-process.ts";
import { freePort } from "../tools/free-port.ts";
import { MAIN } from "../tools/server-command.ts";
import { until } from "../tools/until.ts";

type Probe = "startupProbe" | "livenessProbe" | "readinessProbe";

interface Template {
  readonly spec: IPodSpec;
  readonly restarts?: number;
}

interface Pod {
  readonly template: Template;
  /** Absent while the pod is pending, which it is until somebody waits for it. */
  server?: ServerProcess;
}

export class StatefulSet {
  /** The files of each secret. */
  readonly secrets = new Map<string, Readonly<Record<string, string>>>();
  readonly #pods: Pod[] = [];
  readonly #servers: ServerProcess[] = [];
  /** Deleted claims, which last as long as their pods. */
  readonly #terminating = new Set<number>();
  readonly #folder: string;
  readonly #firstPort: number;
  #template: Template = { spec: { containers: [] } };

  private constructor(folder: string, firstPort: number) {
    this.#folder = folder;
    this.#firstPort = firstPort;
    onTestFinished(async () => {
      this.#pods.length = 0;
      await Promise.all(this.#servers.map((it) => it.end("SIGKILL")));
    });
  }

  static async in(folder: string): Promise<StatefulSet> {
    return new StatefulSet(folder, await freePort());
  }

  get ordinals(): readonly number[] {
    return [...this.#pods.keys()];
  }

  get log(): string {
    return this.#servers.flatMap((it) => it.said).join("\n");
  }

  /** A word, with the paths and addresses that `pod` has on this machine. */
  here(word: string, pod: number): string {
    const portOf = (of: number, port: string) => this.#firstPort + of + Number(port) - 8101;
    return word
      .replaceAll("$(POD)", `quorate-${pod}`)
      .replace(/(?<=^|=)\/(secret|data|tmp)(?=\/|$)/, join(this.#folder, `pod-${pod}/$1`))
      .replace(/0\.0\.0\.0:(\d+)/, (_, port) => `127.0.0.1:${portOf(pod, port)}`)
      .replace(
        /quorate-(\d)\.quorate-peers:(\d+)/g,
        (_, of, port) => `localhost:${portOf(Number(of), port)}`,
      );
  }

  /** As `NAME=VALUE`. */
  variables(pod: number): readonly string[] {
    const { env = [] } = this.#container(pod);
    return env.map(({ name, value = "$(POD)" }) => `${name}=${this.here(value, pod)}`);
  }

  isRunning(pod: number): boolean {
    return this.#pods[pod]?.server?.isRunning ?? false;
  }

  async apply({ replicas, template }: { replicas: number; template: Template }): Promise<void> {
    this.#template = { ...this.#template, ...template };
    await Promise.all(this.#pods.splice(replicas).map((it) => it.server?.end("SIGTERM")));
    while (this.#pods.length < replicas) this.#pods.push({ template: this.#template });
  }

  restart(): void {
    this.#template = { ...this.#template, restarts: (this.#template.restarts ?? 0) + 1 };
  }

  /** From the last pod to the first, whether or not those before it are ready. */
  async rollOut(): Promise<void> {
    for (const pod of this.ordinals) this.start(pod);
    for (const pod of this.ordinals.toReversed()) {
      if (!isDeepStrictEqual(this.#pods[pod]?.template, this.#template)) await this.deletePod(pod);
      this.start(pod);
      await this.#untilPasses("startupProbe", pod);
      await this.#untilPasses("readinessProbe", pod);
    }
  }

  /** Does nothing unless the pod is pending. */
  start(pod: number): void {
    const own = this.#pods[pod];
    if (own === undefined || own.server !== undefined) return;
    mkdirSync(this.here("/data/lost+found", pod), { recursive: true });
    for (const path of ["/tmp", "/secret"]) {
      rmSync(this.here(path, pod), { recursive: true, force: true });
      mkdirSync(this.here(path, pod));
    }
    const secret = this.secrets.get(own.template.spec.volumes?.[0]?.secret?.secretName ?? "");
    for (const [name, text] of Object.entries(secret ?? {}))
      writeFileSync(this.here(`/secret/${name}`, pod), text, { mode: 0o440 });
    const words = (this.#container(pod).args ?? []).map((it) => this.here(it, pod));
    own.server = new ServerProcess([
      "env",
      ...this.variables(pod),
      process.execPath,
      MAIN,
      ...words,
    ]);
    this.#servers.push(own.server);
  }

  async deletePod(pod: number, signal: "SIGTERM" | "SIGKILL" = "SIGTERM"): Promise<void> {
    await this.#pods[pod]?.server?.end(signal);
    this.#pods[pod] = { template: this.#template };
    if (this.#terminating.delete(pod)) this.deleteClaim(pod);
  }

  deleteClaim(pod: number): void {
    if (this.isRunning(pod)) this.#terminating.add(pod);
    else rmSync(this.here("/data", pod), { recursive: true });
  }

  async loseVolume(pod: number): Promise<void> {
    this.deleteClaim(pod);
    await this.deletePod(pod, "SIGKILL");
    this.start(pod);
    await this.#untilPasses("startupProbe", pod);
  }

  /** Like the kubelet, it has no token, names the pod by an IP address, and checks no certificate. */
  passes(probe: Probe, pod: number): Promise<boolean> {
    const container = this.#container(pod);
    const { scheme, path, port } = container[probe]?.httpGet ?? {};
    const number = container.ports?.find(({ name }) => name === port)?.containerPort;
    const url = this.here(`${scheme}://0.0.0.0:${number}${path}`, pod);
    const options = { rejectUnauthorized: false, agent: false, headers: { host: "10.1.2.3:8101" } };
    return new Promise((done) => {
      get(url, options, (it) => done(it.resume().statusCode === 200)).on("error", () =>
        done(false),
      );
    });
  }

  #untilPasses(probe: Probe, pod: number): Promise<void> {
    return until(async () => {
      if (!this.isRunning(pod)) throw new Error(this.#pods[pod]?.server?.said.join("\n"));
      return (await this.passes(probe, pod)) || sleep(100);
    });
  }

  #container(pod: number): IContainer {
    return this.#pods[pod]?.template.spec.containers[0] as IContainer;
  }
}

/** Runs the pods of `deploy/kubernetes.yaml` as processes, with its own arguments and probes. */
import { mkdirSync, readFileSync, rmSync } from "node:fs";
import { get } from "node:https";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { onTestFinished } from "vitest";
import { parseAllDocuments } from "yaml";
import { ServerProcess } from "../e2e/server-process.ts";
import { freePort } from "../tools/free-port.ts";
import { until } from "../tools/until.ts";

export const MAIN = join(import.meta.dirname, "../../cli/main.ts");
const TEXT = readFileSync(join(import.meta.dirname, "../../deploy/kubernetes.yaml"), "utf8");
export const OBJECTS = parseAllDocuments(TEXT).map((it) => it.toJS());
const [container] = OBJECTS.find(({ kind }) => kind === "StatefulSet").spec.template.spec
  .containers;

type Named = Record<"name" | "value", string>;

export class StatefulSet {
  readonly pods = new Map<number, ServerProcess>();
  readonly #folder: string;
  readonly #ports: Record<string, number> = {};

  private constructor(folder: string) {
    this.#folder = folder;
    onTestFinished(() => this.stop([...this.pods.keys()], "SIGKILL"));
  }

  /** `folder` has the secret. */
  static async in(folder: string, mostReplicas: number): Promise<StatefulSet> {
    const set = new StatefulSet(folder);
    for (let pod = 0; pod < mostReplicas; pod++) {
      for (const port of [8101, 9101]) set.#ports[`${pod}:${port}`] = await freePort();
    }
    return set;
  }

  /** A text of the manifest, with the paths and addresses that `pod` has on this machine. */
  here(text: string, pod = 0): string {
    return text
      .replaceAll("$(POD)", `quorate-${pod}`)
      .replace(/\/secret|\/data/, (it) => join(this.#folder, it === "/data" ? `data-${pod}` : it))
      .replace(/0\.0\.0\.0:(\d+)/, (_, port) => `127.0.0.1:${this.#ports[`${pod}:${port}`]}`)
      .replace(/quorate-(\d)\.quorate-peers:(\d+)/g, (_, other, port) => {
        return `localhost:${this.#ports[`${other}:${port}`]}`;
      });
  }

  /** As `NAME=VALUE`. */
  variables(pod: number): string[] {
    return container.env.map(
      ({ name, value = "$(POD)" }: Named) => `${name}=${this.here(value, pod)}`,
    );
  }

  async start(pods: readonly number[]): Promise<void> {
    for (const pod of pods) {
      mkdirSync(this.here("/data/lost+found", pod), { recursive: true });
      const words = container.args.map((it: string) => this.here(it, pod));
      this.pods.set(
        pod,
        new ServerProcess(["env", ...this.variables(pod), process.execPath, MAIN, ...words]),
      );
    }
    await this.untilPass("startupProbe", pods);
  }

  async stop(pods: readonly number[], signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    await Promise.all(pods.map((pod) => this.pods.get(pod)?.end(signal)));
  }

  deleteVolume(pod: number): void {
    rmSync(this.here("/data", pod), { recursive: true });
  }

  /** Like the kubelet, it has no token, names the pod by an IP address, and checks no certificate. */
  passes(probe: string, pod: number): Promise<boolean> {
    const { scheme, path, port } = container[probe].httpGet;
    const { containerPort } = container.ports.find(({ name }: Named) => name === port);
    const url = this.here(`${scheme}://0.0.0.0:${containerPort}${path}`, pod);
    const options = { rejectUnauthorized: false, agent: false, headers: { host: "10.1.2.3:8101" } };
    return new Promise((done) => {
      get(url, options, (it) => done(it.resume().statusCode === 200)).on("error", () =>
        done(false),
      );
    });
  }

  async untilPass(probe: string, pods: readonly number[]): Promise<void> {
    for (const pod of pods) {
      const own = this.pods.get(pod) as ServerProcess;
      await until(async () => {
        if (!own.isRunning) throw new Error(own.said.join("\n"));
        return (await this.passes(probe, pod)) || sleep(100);
      });
    }
  }
}

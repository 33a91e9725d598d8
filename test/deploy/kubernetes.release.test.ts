/** The manifest is valid, and its cluster lives through the steps of `docs/kubernetes.md`. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { StatefulSet as SetModel } from "kubernetes-models/apps/v1/StatefulSet";
import { PodDisruptionBudget } from "kubernetes-models/policy/v1/PodDisruptionBudget";
import { Service } from "kubernetes-models/v1/Service";
import { expect, it, onTestFinished } from "vitest";
import { makePromiseClient, type PromiseClient } from "../../service/client/index.ts";
import { readBackup } from "../../shell/backups/backup-file.ts";
import { suiteFolder } from "../tools/folders.ts";
import { blocksOf } from "../tools/pages.ts";
import { until } from "../tools/until.ts";
import { objectsIn, shellWithKubectl } from "./kubectl.ts";
import { StatefulSet } from "./stateful-set.ts";

const GUIDE = readFileSync(join(import.meta.dirname, "../../docs/kubernetes.md"), "utf8");
const MODELS = { Service, PodDisruptionBudget, StatefulSet: SetModel };
const OBJECTS = objectsIn(join(import.meta.dirname, "../../deploy/kubernetes.yaml"));
/** The commands of each section that has some, by its title. */
const SECTIONS = new Map(
  GUIDE.split(/^## /m).flatMap((section) => {
    const commands = blocksOf(section)
      .filter(({ info }) => info !== "js")
      .map(({ text }) => text);
    return commands.length === 0 ? [] : [[section.split("\n")[0], commands.join("")] as const];
  }),
);
const folder = suiteFolder();

it.each(OBJECTS)("the $kind $metadata.name fits the schema of Kubernetes", (object) => {
  const Model = MODELS[object.kind as keyof typeof MODELS];
  expect(object.apiVersion).toBe(Model.apiVersion);
  expect(() => new Model(object).validate()).not.toThrow();
  const wrong = { ...object, spec: { ...object.spec, selector: 1 } };
  expect(() => new Model(wrong).validate()).toThrow(/selector/);
});

it("the pods need three nodes, so that no node has a majority", () => {
  const topologySpreadConstraints = [
    { maxSkew: 1, minDomains: 3, whenUnsatisfiable: "DoNotSchedule" },
  ];
  const set = OBJECTS.find(({ kind }) => kind === "StatefulSet");
  expect(set).toMatchObject({ spec: { template: { spec: { topologySpreadConstraints } } } });
});

it("every command of the guide succeeds, and no write is lost", async () => {
  const set = await StatefulSet.in(folder);
  const run = shellWithKubectl(folder, set);
  const unread = [...SECTIONS.keys()];
  const follow = (title: string): Promise<string> => {
    expect(unread.shift()).toBe(title);
    return run(SECTIONS.get(title) as string);
  };

  await follow("Start");
  for (const pod of set.ordinals) expect(set.variables(pod).join()).not.toContain("QUORATE_CREATE");
  const client = makePromiseClient({
    endpoints: [0, 1, 2].map((pod) => set.here(`https://quorate-${pod}.quorate-peers:8101`, pod)),
    token: await run('printf %s "$TOKEN"'),
    ca: readFileSync(join(folder, "secret/ca.pem"), "utf8"),
    deadline: 120_000,
  });
  onTestFinished(() => client.close());
  const expiry = async () => Date.parse((await client.status()).certificateExpires ?? "");
  const voters = async () => JSON.parse(await run("in_pod 0 quorate members --json")).voters;
  const writer = keepWriting(client);

  await follow("Upgrade");
  const before = await expiry();
  await follow("Renew the certificates");
  expect(await expiry()).toBeGreaterThan(before);
  expect(readdirSync(set.here("/secret", 0))).not.toContain("ca.key");
  await follow("Grow");
  await follow("Shrink");
  expect(await voters()).toHaveLength(3);
  expect(await follow("Replace a volume")).toContain("quorate-0 is back, and serves");
  // The removed names return.
  await run(SECTIONS.get("Grow") as string);
  expect(await voters()).toHaveLength(5);
  const revisions = await writer.stop();
  // A command that counted twice would leave a gap, and a lost one a repeated number.
  expect(revisions).toEqual(revisions.map((_, at) => at + 1));

  await follow("Back up");
  const { data } = await readBackup(join(folder, "books.backup"));
  expect(Buffer.from(data).toString()).toContain(`key-${revisions.length - 1}`);

  await until(() => set.passes("readinessProbe", 2));
  await Promise.all([0, 1, 3].map((pod) => set.loseVolume(pod)));
  expect(await set.passes("livenessProbe", 0)).toBe(true);
  expect(await set.passes("readinessProbe", 0)).toBe(false);
  await follow("Recover from a lost majority");
  for (const [at, revision] of revisions.entries())
    expect(await client.get(`key-${at}`)).toMatchObject({ revision });
  await run("in_pod 0 quorate put after recovery");
  expect(unread).toEqual([]);
  expect(set.log).not.toContain("~directory");
});

function keepWriting(client: PromiseClient) {
  const revisions: number[] = [];
  let isOver = false;
  const writing = (async () => {
    while (!isOver) {
      revisions.push((await client.put(`key-${revisions.length}`, "")).revision);
      await sleep(200);
    }
    return revisions;
  })();
  // `stop` reports a failure.
  writing.catch(() => {});
  const stop = () => {
    isOver = true;
    return writing;
  };
  return { stop };
}

/** The manifest is valid, and its cluster lives through the steps of `docs/kubernetes.md`. */
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { StatefulSet as SetModel } from "kubernetes-models/apps/v1/StatefulSet";
import { PodDisruptionBudget } from "kubernetes-models/policy/v1/PodDisruptionBudget";
import { Service } from "kubernetes-models/v1/Service";
import { expect, it, onTestFinished } from "vitest";
import { makePromiseClient } from "../../service/client/index.ts";
import { suiteFolder } from "../tools/folders.ts";
import { until } from "../tools/until.ts";
import { MAIN, OBJECTS, StatefulSet } from "./stateful-set.ts";

const GUIDE = readFileSync(join(import.meta.dirname, "../../docs/kubernetes.md"), "utf8");
const MODELS = { Service, PodDisruptionBudget, StatefulSet: SetModel };
const FIRST = [0, 1, 2];
const LATER = [3, 4];
const ALL = [...FIRST, ...LATER];
const run = promisify(execFile);
const folder = suiteFolder();

it.each(OBJECTS)("the $kind $metadata.name fits the schema of Kubernetes", (object) => {
  const Model = MODELS[object.kind as keyof typeof MODELS];
  expect(object.apiVersion).toBe(Model.apiVersion);
  expect(() => new Model(object).validate()).not.toThrow();
  const wrong = { ...object, spec: { ...object.spec, selector: 1 } };
  expect(() => new Model(wrong).validate()).toThrow(/selector/);
});

/** Runs the guide's first commands, and returns the token. */
async function makeSecret(): Promise<string> {
  const commands = /```sh\n([^`]*)/.exec(GUIDE)?.[1];
  const quorate = `quorate() { "${process.execPath}" "${MAIN}" "$@" >/dev/null; }`;
  const script = `${quorate}\n${commands}printf %s "$TOKEN"`;
  return (await run("sh", ["-ec", script], { cwd: folder })).stdout;
}

it("grows, shrinks, grows, loses each volume and restarts, under writes", {
  timeout: 600_000,
}, async () => {
  const token = await makeSecret();
  const set = await StatefulSet.in(folder, ALL.length);
  const members = async (...words: string[]) => {
    const command = [process.execPath, MAIN, "members", ...words, "--deadline", "60"];
    return (await run("env", [...set.variables(0), `QUORATE_TOKEN=${token}`, ...command])).stdout;
  };
  const urlOf = (pod: number) => set.here(`https://quorate-${pod}.quorate-peers:8101`);
  const ca = readFileSync(set.here("/secret/ca.pem"), "utf8");
  const client = makePromiseClient({ endpoints: FIRST.map(urlOf), token, ca, deadline: 120_000 });
  const waits = async (pod: number) => {
    expect(await set.passes("livenessProbe", pod)).toBe(true);
    expect(await set.passes("readinessProbe", pod)).toBe(false);
  };
  const loseVolume = async (pod: number) => {
    await set.stop([pod], "SIGKILL");
    set.deleteVolume(pod);
    await set.start([pod]);
    await until(() => set.pods.get(pod)?.said.join().includes(`members replace quorate-${pod}`));
    await waits(pod);
    expect(await members("replace", `quorate-${pod}`)).toBe(`quorate-${pod} is back, and serves\n`);
  };
  const grow = async (unlucky?: number) => {
    await set.start(LATER);
    for (const pod of LATER) {
      await waits(pod);
      await members(
        "add",
        set.here(`quorate-${pod}=quorate-${pod}.quorate-peers:9101@${urlOf(pod)}`),
      );
      if (pod === unlucky) {
        await set.untilPass("readinessProbe", [pod]);
        await loseVolume(pod);
        expect((await client.members.list()).learners).toEqual([`quorate-${pod}`]);
      }
      await members("promote", `quorate-${pod}`);
    }
    await set.untilPass("readinessProbe", ALL);
  };

  await set.start(FIRST);
  await set.untilPass("readinessProbe", FIRST);
  const revisions: number[] = [];
  let isOver = false;
  onTestFinished(() => {
    isOver = true;
  });
  const writing = (async () => {
    while (!isOver) {
      revisions.push((await client.put(`key-${revisions.length}`, "")).revision);
      await sleep(100);
    }
  })();

  await grow();
  for (const pod of LATER) await members("remove", `quorate-${pod}`);
  await set.stop(LATER, "SIGTERM");
  for (const pod of LATER) set.deleteVolume(pod);
  await grow(LATER[0]);
  for (const pod of ALL) {
    await loseVolume(pod);
    await set.untilPass("readinessProbe", ALL);
  }
  await set.stop(ALL, "SIGTERM");
  await set.start(ALL);
  await set.untilPass("readinessProbe", ALL);
  const before = revisions.length;
  await until(() => revisions.length > before);
  isOver = true;
  await writing;

  // A command that counted twice would leave a gap, and a lost one a repeated number.
  expect(revisions).toEqual(revisions.map((_, at) => at + 1));
  for (const [at, revision] of revisions.entries())
    expect(await client.get(`key-${at}`)).toMatchObject({ revision });
  const names = ALL.map((pod) => `quorate-${pod}`);
  const { voters, learners } = await client.members.list();
  expect([voters.toSorted(), learners]).toEqual([names, []]);
  expect([...set.pods.values()].flatMap((it) => it.said).join("\n")).not.toContain("~directory");
});

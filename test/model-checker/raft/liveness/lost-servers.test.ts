/**
 * Permanent server loss. The progress check restarts every server, so it misses a leader that makes
 * the cluster depend on a lost one. Here the survivors must commit whatever a leader accepts.
 */
import { describe, expect, it } from "vitest";
import { configurationOf, lastIndex, type ServerId } from "../../../../kernel/index.ts";
import { kernelWith } from "../../../../model-checker/raft/catalog/bugs/load.ts";
import { type Bounds, defaultBounds } from "../../../../model-checker/raft/model/bounds.ts";
import { canonicalWorld } from "../../../../model-checker/raft/model/canonical-world.ts";
import { type Kernel, realKernel } from "../../../../model-checker/raft/model/kernel.ts";
import {
  type Action,
  enabledActions,
  initialWorld,
  perform,
  type World,
} from "../../../../model-checker/raft/model/world.ts";

const bounds: Bounds = {
  ...defaultBounds,
  terms: 1,
  log: 4,
  proposals: 0,
  messages: 3,
  crashes: 0,
  preVote: false,
  checkQuorum: false,
};

interface Case {
  readonly bounds: Bounds;
  readonly lost: readonly ServerId[];
}

const cases: Readonly<Record<string, Case>> = {
  "a lost learner becomes a voter": {
    bounds: { ...bounds, servers: 1, learners: 1, changes: ["n1,n2"] },
    lost: ["n2"],
  },
  "a server is removed while another is lost": {
    bounds: { ...bounds, heartbeats: false, changes: ["n1,n3"] },
    lost: ["n3"],
  },
  "lost strangers become voters": {
    bounds: { ...bounds, servers: 1, joining: 2, changes: ["n1,n2,n3"] },
    lost: ["n2", "n3"],
  },
};

const leaderOf = ({ processes }: World) =>
  processes.find((it) => it.kind === "up" && it.state.role.kind === "leader");

/** Whether the leader has committed its whole log, and no membership change is in progress. */
function isDone(world: World): boolean {
  const leader = leaderOf(world);
  if (leader?.kind !== "up") return false;
  const { state } = leader;
  const isJoint = configurationOf(state).outgoingVoters.length > 0;
  return state.commitIndex === lastIndex(state.log) && !isJoint;
}

/** Nobody is asked whether the servers that must agree have answered. */
const alwaysForced = {
  name: "every-change-is-forced",
  find: "if (!force) {",
  replace: "if (false) {",
};

/** States that have a leader, and among them those from which it can never be done. */
function search({ bounds, lost }: Case, kernel: Kernel): { led: number; stuck: number } {
  const first = initialWorld(bounds, kernel);
  const survivors = first.configs.map(({ id }) => id).filter((id) => !lost.includes(id));
  const isPossible = (action: Action): boolean =>
    !("server" in action && lost.includes(action.server));
  const start: World = { ...first, network: { ...first.network, partition: [survivors] } };
  const numbers = new Map([[canonicalWorld(start), 0]]);
  const worlds = [start];
  const before: number[][] = [[]];
  for (const [from, world] of worlds.entries()) {
    for (const action of enabledActions(world).filter(isPossible)) {
      const outcome = perform(world, action);
      if ("refused" in outcome) continue;
      const text = canonicalWorld(outcome.world);
      const to = numbers.get(text) ?? worlds.push(outcome.world) - 1;
      numbers.set(text, to);
      before[to] = [...(before[to] ?? []), from];
    }
  }
  const reaching = new Set<number>();
  const open = [...worlds.keys()].filter((at) => isDone(worlds[at] as World));
  for (let at = open.pop(); at !== undefined; at = open.pop()) {
    if (reaching.has(at)) continue;
    reaching.add(at);
    open.push(...(before[at] ?? []));
  }
  const led = [...worlds.keys()].filter((at) => leaderOf(worlds[at] as World) !== undefined);
  return { led: led.length, stuck: led.filter((at) => !reaching.has(at)).length };
}

describe("whatever a leader accepts, it can commit without the servers that are lost", () => {
  it.each(Object.entries(cases))("%s", async (_, it) => {
    const right = search(it, realKernel);
    expect(right.led).toBeGreaterThan(1);
    expect(right.stuck).toBe(0);
    const broken = search(it, await kernelWith(alwaysForced));
    expect(broken.stuck).toBeGreaterThan(0);
  });
});

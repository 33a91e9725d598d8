/** A membership change waits for answers that are newer than the request. */
import type * as Effect from "effect/Effect";
import { expect, it } from "vitest";
import { Cluster } from "../driver/cluster.ts";

/** Three servers. The leader is asked to remove one follower just after `dying` died. */
function removal(dying: "nobody" | "the removed" | "the other") {
  const cluster = new Cluster({ servers: 3, seed: 1 });
  expect(cluster.stabilize(() => cluster.leader() !== undefined)).toBe(true);
  const leader = cluster.leader() as NonNullable<ReturnType<typeof cluster.leader>>;
  cluster.ask(leader, "write");
  expect(
    cluster.stabilize(() => cluster.outcomes.success === 1 && cluster.network.length === 0),
  ).toBe(true);
  const [removed = "", other = ""] = cluster.servers
    .map(({ id }) => id)
    .filter((id) => id !== leader.id);
  cluster.isolated = { nobody: null, "the removed": removed, "the other": other }[dying];
  const answers: unknown[] = [];
  cluster.input(leader, {
    kind: "request",
    request: {
      kind: "propose-configuration",
      voters: [leader.id, other],
      learners: [],
      answer: (outcome) => answers.push("error" in outcome ? outcome.error : "done"),
    },
  });
  return { cluster, leader, other, answers };
}

it.each(["nobody", "the removed"] as const)("a change is made if %s has just died", (dying) => {
  const { cluster, answers } = removal(dying);
  for (; answers.length === 0; cluster.pass(5)) cluster.round();
  expect(answers).toEqual(["done"]);
});

it("a change that needs a server that has just died is refused, and the cluster continues", () => {
  const { cluster, leader, other, answers } = removal("the other");
  for (; answers.length === 0; cluster.pass(5)) cluster.round();
  expect(answers).toMatchObject([{ reason: "silent", detail: other }]);
  cluster.ask(leader, "write");
  for (let round = 0; round < 10; round++) cluster.round();
  expect(cluster.outcomes.success).toBe(2);
});

it("a change that waits is answered once if the leader stops", () => {
  const { cluster, leader, answers } = removal("the other");
  cluster.crash(leader);
  expect(answers).toMatchObject([{ _tag: "Stopped" }]);
});

it("a change that has waited does not undo one that was made meanwhile", () => {
  const cluster = new Cluster({ servers: 3, seed: 1 });
  expect(cluster.stabilize(() => cluster.leader() !== undefined)).toBe(true);
  const leader = cluster.leader()!;
  cluster.ask(leader, "write");
  expect(cluster.stabilize(() => cluster.outcomes.success === 1)).toBe(true);
  const { voters } = leader.driver!.status.configuration;
  const basedOn = leader.driver!.route.configuration;
  const [late, other] = voters.filter((id) => id !== leader.id);
  const answers: Record<string, unknown> = {};
  const change = (name: string, members: object) => {
    const answer = (outcome: Effect.Effect<void, unknown>) => {
      answers[name] = "error" in outcome ? outcome.error : "done";
    };
    const request = { kind: "propose-configuration", learners: [], ...members, answer };
    cluster.input(leader, { kind: "request", request } as never);
  };
  // The removal needs an answer of `late`, which comes only after the addition is committed.
  cluster.isolated = late!;
  change("removal", { voters: voters.filter((id) => id !== other), basedOn });
  change("addition", { voters, learners: ["n9"], force: true });
  for (let round = 0; round < 100 && !("addition" in answers); round++) cluster.round();
  expect(answers).toEqual({ addition: "done" });
  expect(cluster.stabilize(() => "removal" in answers)).toBe(true);
  expect(answers["removal"]).toMatchObject({ reason: "change-in-progress" });
});

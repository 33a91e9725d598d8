/** Runs on the servers of `startServer`: each incident happens, and planted bugs are found. */
import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { ROOT } from "../../../bench/shell-bugs/bugs.ts";
import { keyValueMachine } from "../../../service/machines/key-value.ts";
import { allIncidents, type Incident, type IncidentKind } from "../../../simulator/incidents.ts";
import { SimulationError, simulate } from "../../../simulator/index.ts";
import { type Plan, planOf, tokenOf } from "../../../simulator/plan.ts";
import { runPlan } from "../../../simulator/run.ts";
import { counter } from "../machines.ts";

const orders = [700, 800, 900].map((at, client) => ({ at, client, command: "up" }));

function planWith(seed: number, kinds: readonly IncidentKind[], more: Partial<Plan> = {}): Plan {
  const incidents = kinds.map((kind): Incident => ({ kind, at: 750, lasts: 600, pick: seed }));
  return { seed, servers: 3, leases: false, orders, faults: [], incidents, ...more };
}

/** What must be counted in some run with the incident: the operator's remedy, if it needs one. */
const SIGNS: Record<IncidentKind, string> = {
  "slow-links": "runs on slow links",
  "slow-fsyncs": "runs with slow fsyncs",
  "full-disk": "disks mended",
  "disk-error": "disks mended",
  "power-cut": "power cuts",
  "connection-reset": "times of broken connections",
  pause: "pauses",
  restarts: "restarts",
  snapshot: "snapshots asked for",
  ambush: "ambushes",
  "failed-snapshot": "times without snapshots",
  burst: "bursts",
  "failing-burst": "failing bursts",
  redeploy: "redeploys",
  backlog: "backlogs",
  "lost-in-change": "servers lost in a change",
  "forgotten-join": "changes of members",
  "other-members": "foundings repeated",
  "wiped-founder": "founders wiped",
  upgrade: "upgrades",
  migration: "migrations",
  backup: "restores",
  "lost-disk": "servers replaced",
  "returning-name": "names that return",
  "old-copy": "disks put back",
  "stray-copy": "stray copies",
  "foreign-disk": "disks put back",
  "swapped-disks": "disks put back",
  "cut-log": "servers replaced",
  "damaged-file": "servers replaced",
  "wrong-state": "servers replaced",
  outage: "outages",
  "catch-up": "snapshots installed",
  "cold-start": "power cuts",
  "lost-majority": "restores",
  "late-restore": "second restores",
  "replaced-copies": "copies of replaced disks",
};

const seeds = (length: number) => Array.from({ length }, (_, at) => at + 1);

it.each(allIncidents)("a cluster serves after %s", (kind) => {
  const hasSign = seeds(20).some((seed) => {
    const plan = planWith(seed, kind === "ambush" ? [kind, "catch-up"] : [kind]);
    const { finding, counts } = runPlan({ machine: counter }, plan);
    expect(finding, tokenOf(plan)).toBeNull();
    return SIGNS[kind] in counts;
  });
  expect(hasSign).toBe(true);
});

it("a first start that is cut short anywhere can be repeated", () => {
  for (const pick of seeds(60)) {
    const incidents = [{ kind: "disk-error", at: 0, lasts: 50, pick }] as const;
    const plan = planWith(1, [], { servers: 1, orders: [], incidents });
    expect(runPlan({ machine: counter }, plan).finding, tokenOf(plan)).toBeNull();
  }
});

it("a log may grow as large as the snapshot of the machine under test", () => {
  const large = { ...counter, snapshot: (count: number) => String(count).padEnd(200_000) };
  const options = { commands: ["x".repeat(50_000)], length: 3, faults: [], seed: 4 };
  expect(simulate(large, { ...options, runs: 1, wholeServers: 1 }).runs).toBe(1);
});

it("new code meets the open commands of the old, and an earlier token of that never passes", () => {
  const replay =
    "4FclLCoAwDAXAu3T9BNNPEs8SsihVdFFEKr2_ONuxZVuTch" +
    "TJIBDMYRbaqO8VUCKDkhByZnfcs_d_53OOuh8BKgWUWKEc3f0D";
  const { counts } = simulate(counter, { commands: ["up"], replay });
  expect(counts["upgrades"]).toBeGreaterThan(0);
  const earlier = { commands: ["up"], replay: `2${replay.slice(1)}` };
  expect(() => simulate(counter, earlier)).toThrow("this token is from quorate 0.10.0");
});

it("a founder that has a log is not expected to notice other members", () => {
  const replay =
    "4FcpLCoQwEAXAu2T9Akmb71lCbwZ7GEETaSNeX6bW1ciV7ELJeQHBozFaM3Not49uUww8VaQSESIxo9_7_h_Pdspqv-" +
    "Puq6hBdAlLJFCqjGbG_InaQ46P6GWQq4cPAeSJmV8";
  const { counts } = simulate(keyValueMachine(), { commands: ["unused"], replay });
  expect(counts["skipped: other-members"]).toBe(1);
});

it("the operator takes no second voter away while the first is half way back", () => {
  const kinds = ["damaged-file", "outage"] as const;
  const incidents = kinds.map((kind) => ({ kind, at: 750, lasts: 100, pick: 1 }));
  const plan = planWith(1, [], { orders: [], incidents });
  const { finding, lines } = runPlan({ machine: counter }, plan);
  expect(finding).toBeNull();
  expect(lines.map(({ text }) => text).join("\n")).toMatch(
    /the members are n1~directory:2, n2, n3\n.*until the others have served/s,
  );
});

/** Loses a server during a change. Returns whether the learner had to lead after that. */
function hasLearnerLed(seed: number, ...kinds: IncidentKind[]): boolean {
  const incidents = [...kinds, "lost-in-change" as const].map((kind) => ({
    kind,
    at: 0,
    lasts: 100,
    pick: 0,
  }));
  const plan = planWith(seed, [], { orders: [], incidents });
  const { finding, lines } = runPlan({ machine: counter }, plan);
  expect(finding, tokenOf(plan)).toBeNull();
  const story = lines.map(({ text }) => text).filter((it) => /reaches only|leads term/.test(it));
  return /reaches only (n[4-6])\n\1 leads/.test(story.join("\n"));
}

it("a learner that must lead is elected over slow links", () => {
  expect(seeds(40).some((seed) => hasLearnerLed(seed, "slow-links"))).toBe(true);
});

it("a lone server with a stored machine, a journal and a next segment keeps few files open", () => {
  const replay =
    "4lZDBCsIwDIbfJecITZa21Fdpe5izeLDoDpsgw3cXik4rMuctCd___0n8hpW2jZAWRkKF3pNYgwphCnDuA2wD7FN" +
    "OQwqAAY7pWkZdgBtE9CSOkNfCuuEaPqShInczaZo_bJ1Deof7sbZtS3dp85hKLw8lK1kfw0rMckz3EcOz0uha-SX" +
    "meTqT_b1T-4LN-gO0kuX3z7bOWGQ8jTnHiD6WCn2Mdw";
  const { counts } = simulate(keyValueMachine(), { commands: ["unused"], replay });
  expect(counts["commands"]).toBeGreaterThan(0);
});

it("servers with slow disks and room for one session can add two members under load", () => {
  const replay =
    "4XczLDoIwEIXhd5n1kExbK5dXaWdRyqiJ3EJBJYZ3N7BSl1_yn-OM1cbanEo0SOicyu0ZNcLbwzB6qDyMy-wBPdx" +
    "lPRwPPUK7yGHysAGjU0VRIn0v49CNYZIs9E2W5Pel_nvRh-U1Spyl8VD1S9tuwIzOQSddLVMWb6G_CmBeEipNBg0" +
    "RM-7lXqV2eGaXtPYxARIqqwhPVjPzBw";
  const { counts } = simulate(keyValueMachine(), { commands: ["unused"], replay });
  expect(counts["calls of addMember"]).toBe(2);
});

it("a leader may keep its log while a slow follower lags", () => {
  const replay =
    "4rVXbrptADPyXfTbSeu_bXwEeCLg5UQkg2PQ0qvrv1ZKQACcXVPWNwTve8diGVEmupHdoQANCmiJwaE51nUMq_f0ZB" +
    "QcxAcHdDIhIYb8z1nYZ-5axPYWMQcZ-0HnEu4z9YeNBNWNJBDFnle2xK3pKiqZKhq8ZIGM_i_pEIxYjpl8dlYGq8RV" +
    "Ol2gLOM97aMqejtQsM5Yj2kWAF541_1FPLHJMKzVfmvNYTrGWo1Av5VRUU6A16XrW3H1VFgFvwPFllu70yIZ7IZOL2" +
    "vil7DWx-OrAhWjtdhvXSeRTG7X3r2ds8sIgLtv__KBfCt04J0atlLxojNWzNXHq3wbTGf269PJ6mzPmdbPXU8uvRK8" +
    "3LjByZbbUsFvXgNy4t-N8uwXF-9mfikaBainpXdXqxnTy3h2Uzj1FiwVD5fm2hqAdl2HiOcm3r8Z6MdWzL14OacqON" +
    "AzFnpKK6uLMwDqQ0UMucojB4476pPwomj0xEEYDCiPBSHUJX7g9dVQEBkY7cFqD1D6Gu6IPh3BoGwYWBWD8oGn9KLF" +
    "FBV47UNI8igoOqLQGgWJ-7SRZxNzOA3IewwOFcGj2w50vOaC0Eqwa-XU7hOSzPwRi4KUCFNyD5DbPR8OjK0Pdfibfh" +
    "3NTDgw4OO9ASBvJPVXU1e35Uq3iHqwYA2URyo_k1LGogwPGv4nRmOf5Xw";
  const { counts } = simulate(keyValueMachine(), { commands: ["unused"], replay });
  expect(counts["commands"]).toBeGreaterThan(0);
});

describe("a planted bug is found", () => {
  const options = { commands: ["up"], seed: 1, runs: 5, length: 5, wholeServers: 1 };

  function failureOf(more: object): SimulationError {
    try {
      simulate(counter, { ...options, ...more });
    } catch (error) {
      if (error instanceof SimulationError) return error;
      throw error;
    }
    throw new Error("nothing was found");
  }

  it.each([
    { bugs: { neverSyncs: true }, what: "starts from state" },
    { bugs: { writeTimeout: 1 }, what: "reports a write" },
  ])("in a disk with $bugs; the run shrinks, and its token repeats it", ({ bugs, what }) => {
    const { report, replay } = failureOf({ bugs });
    expect(report).toMatch(new RegExp(`^Assumptions Hold: n\\d ${what} that is not durable`));
    expect(planOf(replay)).toMatchObject({ orders: [], faults: [], incidents: [] });
    expect(report).toContain(failureOf({ bugs, replay }).report);
  });

  it("in a machine, and is shown on bare drivers", () => {
    const { rule, replay } = failureOf({ invariant: (count: number) => count < 2 });
    expect([rule, planOf(replay).incidents]).toEqual(["Your Invariant", undefined]);
  });

  it("in the shell, between identity and Raft", () => {
    const words = ["bench/shell-bugs/run.ts", "late-founders-elect-each-other"];
    const report = execFileSync(process.execPath, words, { cwd: ROOT, encoding: "utf8" });
    expect(report).toMatch(/has other members at entry \d+ than its cluster\nfound 1 of 1/);
  });
});

describe("the share of whole servers", () => {
  const whole = (more: object) =>
    simulate(counter, { commands: ["up"], seed: 1, length: 2, faults: [], ...more }).counts[
      "runs on whole servers"
    ];

  it("is a tenth, unless it is given or an incident is named", () => {
    expect(whole({ runs: 30 })).toBe(3);
    expect(whole({ runs: 2, wholeServers: 0 })).toBeUndefined();
    expect(whole({ runs: 2, faults: ["pause"] })).toBe(2);
  });

  it("must make sense", () => {
    expect(() => whole({ wholeServers: true })).toThrow("not a share from 0 to 1");
    expect(() => whole({ wholeServers: 0, faults: ["pause"] })).toThrow(
      "pause needs whole servers",
    );
  });
});

it("a drill that does not fit is refused if it is named, and otherwise counted", () => {
  expect(() => simulate(counter, { commands: ["up"], servers: 2, faults: ["outage"] })).toThrow(
    "outage needs 3 servers, but servers is 2",
  );
  const { counts } = runPlan({ machine: counter }, planWith(1, ["outage"], { servers: 2 }));
  expect(counts["skipped: outage"]).toBe(1);
});

it("a token with an unknown incident is refused", () => {
  const plan = planWith(1, ["backup"]);
  expect(planOf(tokenOf(plan))).toEqual(plan);
  expect(() => planOf(tokenOf(planWith(1, ["flood" as never])))).toThrow("damaged");
});

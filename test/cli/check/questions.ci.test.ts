/** A question gets its answer at once, and the answer means what it says. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { IN_PACKAGE, suiteFolder } from "../../tools/folders.ts";
import { quorate, quorateJson, refusalOf } from "../run.ts";

const folder = suiteFolder(IN_PACKAGE);
let files = 0;

function fileOf(text: string, ending = "txt"): string {
  const file = join(folder, `${++files}.${ending}`);
  writeFileSync(file, text);
  return file;
}

function asking(...properties: string[]): string[] {
  const imports = 'import { invariant, reachable } from "quorate/spec";';
  return ["check", "--with", fileOf(`${imports}\nexport default [${properties.join()}];`, "mjs")];
}

const flags = (text: string) => text.split(" ");
const SMALL = flags("--servers 2 --proposals 0 --no-heartbeats --loss --no-conform --workers 1");
const RANDOM = flags("--random --runs 300");
const MODES = [
  ["a full search", [...SMALL, "--crashes", "0"]],
  ["random runs", [...RANDOM, "--servers", "2"]],
] as const;

const leads = (id: string) =>
  `reachable("server", "${id} Leads", "", (it) => it.id === "${id}" && it.state?.role.kind === "leader")`;
const NEVER = 'reachable("server", "Never", "", () => false)';
const NO_TERM = 'invariant("server", "No Term", "", (_, it) => it.durable.currentTerm === 0)';
const commitRises = (view: string) =>
  `invariant("${view}", "Rises", "", (_, it) => it.after.commitIndex >= it.before.commitIndex)`;

describe("random runs", () => {
  it("give a shrunk run for each goal and each broken invariant, which replays", async () => {
    const asked = asking(leads("n1"), NO_TERM, commitRises("restart"));
    const trace = join(folder, "random.trace");
    const result = await quorateJson([...asked, ...RANDOM, "--trace", trace]);
    expect(result).toMatchObject({ code: 1, verdict: "violated", open: [], stoppedBy: null });
    expect(result.runs[0].schedule.length).toBeLessThan(8);
    expect(result.violations.map((it: { property: string }) => it.property)).toEqual([
      "No Term",
      "Rises",
    ]);
    const again = await quorate(["replay", join(folder, "random.rises.trace"), ...asked.slice(1)]);
    expect(again.stdout).toMatch(/^Violated: Rises.*also violates No Term/s);
  });

  it("give the named file to the first violation, also after a goal", async () => {
    const starts = 'reachable("server", "Starts", "", (it) => it.state !== null)';
    const command = [...asking(starts, NO_TERM), ...RANDOM, "--trace", join(folder, "both.trace")];
    const { stdout } = await quorate(command);
    expect(stdout).toMatch(
      /Reached: Starts.*has moved to \S+both.starts.trace.*Violated: No Term/s,
    );
    expect(readFileSync(join(folder, "both.trace"), "utf8")).toContain("No Term");
    expect(readFileSync(join(folder, "both.starts.trace"), "utf8")).toContain("Starts");
  });

  it('are not "tested" in JSON if a property was never evaluated', async () => {
    const command = [...asking(commitRises("restart")), ...flags("--random --runs 5 --crashes 0")];
    expect(await quorateJson(command)).toMatchObject({ code: 1, verdict: "incomplete" });
  });

  it("are incomplete if no run commits anything", async () => {
    const idle = fileOf("export const step = (_, state) => ({ state, effects: [] });", "mjs");
    const own = flags("--random --runs 20 --properties own --kernel");
    const { code, stdout } = await quorate([...asking(NEVER), ...own, idle]);
    expect([code, stdout]).toEqual([1, expect.stringMatching(/^Incomplete.*no run committed/m)]);
  });

  it("soon begin a request while others are under way", async () => {
    const overlap = `reachable("server", "Overlap", "", ({ state }) => {
      if (state?.role.kind !== "leader" || state.role.transferTo === null) return false;
      const { voters, outgoingVoters } = state.configurations.at(-1).configuration;
      const isVoter = [...voters, ...outgoingVoters].includes(state.role.transferTo);
      return !isVoter && state.role.reads.round !== null;
    })`;
    const result = await quorateJson([...asking(overlap), "--random"]);
    expect(result).toMatchObject({ code: 0, verdict: "reached" });
  });

  it('say "Tested" of a goal that they do not reach, and never "no"', async () => {
    const { code, stdout } = await quorate([
      ...asking(NEVER),
      "--random",
      "--runs",
      "5",
      "--quiet",
    ]);
    expect([code, stdout]).toEqual([0, 'Tested: 5 random runs did not reach "Never"\n']);
  });

  it("are the same for a seed, and keep the bounds that are given", async () => {
    const command = [...asking(leads("n2")), ...RANDOM, ...flags("--servers 5 --pre-vote")];
    const { runs } = await quorateJson([...command, "--seed", "7"]);
    expect(runs[0].bounds).toMatchObject({ servers: 5, preVote: true });
    expect((await quorateJson([...command, "--seed", "7"])).runs).toEqual(runs);
  });

  it("soon reach Figure 8, in which a leader lacks an entry that a majority stores", async () => {
    const figure8 = `reachable("cluster", "Figure 8", "", (all) => {
      const firstTerm = ({ durable }) => durable.entries.find(({ index }) => index === 1)?.term;
      return all.some((it) => it.state?.role.kind === "leader" && firstTerm(it) > 1 &&
        all.filter((other) => firstTerm(other) === 1).length === 2);
    })`;
    const cluster = flags("--servers 3 --learners 0 --joining 0");
    const result = await quorateJson([
      ...asking(figure8),
      ...cluster,
      ...flags("--random --runs 2000"),
    ]);
    expect(result).toMatchObject({ code: 0, verdict: "reached" });
  });

  it("soon let a server campaign whose removal is committed", async () => {
    const removed = `reachable("cluster", "Removed", "", (all) => all.some(({ state: leader }) => {
      if (leader?.role.kind !== "leader") return false;
      const { index, configuration: { voters, outgoingVoters, learners } } = leader.configurations.at(-1);
      return index <= leader.commitIndex && all.some(({ id, state }) =>
        state?.role.kind === "candidate" && state.currentTerm > leader.currentTerm &&
        state.configurations.at(-1).index <= index && ![voters, outgoingVoters, learners].flat().includes(id));
    }))`;
    const result = await quorateJson([...asking(removed), ...flags("--random --runs 1000")]);
    expect(result).toMatchObject({ code: 0, verdict: "reached" });
  });

  it("end by their number, unless a time limit is given", async () => {
    const command = [...asking(NEVER), ...flags("--random --servers 1 --learners 0 --joining 0")];
    expect(await quorateJson(command)).toMatchObject({ stoppedBy: "runs", schedules: 3000 });
    expect((await quorate([...command, "--max-seconds", "0.2"])).stdout).toMatch(/raise\s+--max-s/);
  });

  it("report a fault of the kernel, and go on with the questions", async () => {
    const two = `reachable("history", "Two", "", (it) => it.leaders.some((all) => all.length > 1))`;
    const result = await quorateJson([
      ...asking(two),
      ...flags("--random --runs 5000 --bug vote-twice"),
    ]);
    expect(result).toMatchObject({ code: 1, runs: [{ property: "Two" }], open: [] });
    expect(result.trace.own).toBeUndefined();
  });
});

describe("a full search", () => {
  it("prints the run to a goal before it ends", async () => {
    const exits = `reachable("server", "Exits", "", (it) => it.durable.currentTerm > 1 && it.state?.role.kind === "leader" && process.exit())`;
    const { code, stdout } = await quorate([...asking(leads("n1"), exits), ...SMALL]);
    expect([code, stdout]).toEqual([2, expect.stringContaining("Reached: n1 Leads, by 3 actions")]);
  });

  it("ends at the last goal with --until-reached, and claims nothing else", async () => {
    const command = [...asking(leads("n1")), "--until-reached", "--workers", "1"];
    expect(await quorateJson(command)).toMatchObject({
      code: 0,
      stoppedBy: "goals",
      properties: [{ name: "n1 Leads", result: "reached" }],
    });
    expect(await refusalOf([...asking(NO_TERM), "--until-reached"])).toContain("needs a goal");
  });

  it("names the features that were off, if it misses a goal", async () => {
    const { stdout } = await quorate([...asking(NEVER), ...SMALL, "--terms", "1"]);
    expect(stdout).toMatch(/These bounds leave out snapshots, membership changes.*--random/s);
  });

  it("decides a goal of a faulty kernel with --properties own", async () => {
    const two = `reachable("history", "Two", "", (it) => it.leaders.some((all) => all.length > 1))`;
    const command = [
      ...asking(two),
      ...flags("--bug vote-twice --messages 4 --workers 1 --until-reached"),
    ];
    expect((await quorate(command)).stdout).toMatch(/add\s+--properties\s+own/);
    const result = await quorateJson([...command, "--properties", "own"]);
    expect(result).toMatchObject({ code: 0, runs: [{ property: "Two", properties: "own" }] });
    expect(await refusalOf(["check", "--properties", "own"])).toContain("add --with FILE");
  });

  it("claims nothing of our properties after a replay without them", async () => {
    const trace = fileOf("quorate trace 4\nproperty none\nproperties own\ntimeout n1\n");
    const { stdout } = await quorate(["replay", trace, ...asking(NEVER).slice(1)]);
    expect(stdout).toContain("no invariant of yours is violated");
  });

  it.for([
    [leads("n1"), "--terms 1", /^Reached: n1 Leads\n/],
    [
      NEVER,
      "--terms 1",
      /^Incomplete: all \d+ reachable states were visited, but no run reaches "Never"/,
    ],
    [NEVER, "--terms 4 --max-states 2", /^Stopped at .*: [\d,]+ states visited so far\n/],
    [
      `${leads("n1")}, ${commitRises("step")}`,
      "--terms 1",
      /^Verified: every invariant of yours holds/,
    ],
  ] as const)("speaks of your invariants only if you have one: %#", async ([asked, more, says]) => {
    const own = flags(`${more} --properties own --quiet`);
    expect((await quorate([...asking(asked), ...SMALL, ...own])).stdout).toMatch(says);
  });

  it("counts the goals among what it has checked", async () => {
    const command = [...asking(leads("n1")), ...SMALL, ...flags("--terms 1 --properties own")];
    expect((await quorate(command)).stdout).toContain("Checked 1 goal, in");
  });
});

describe.for([
  ["a full search", [...SMALL, "--terms", "1"]],
  ["random runs", RANDOM],
] as const)("restarts, in %s", ([, mode]) => {
  it("are seen by their view", async () => {
    const { code, trace } = await quorateJson([...asking(commitRises("restart")), ...mode]);
    expect([code, trace.schedule.at(-1)]).toEqual([1, expect.stringMatching(/^restart/)]);
  });

  it("must happen, or else a property over them does not pass", async () => {
    const command = [...asking(commitRises("restart")), ...mode, ...flags("--crashes 0 --quiet")];
    expect(await quorate(command)).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(
        /^Incomplete.*"Rises" was never evaluated, because no server r/,
      ),
    });
  });

  it("are named in the verdict on a property over steps", async () => {
    const command = [...asking(commitRises("step")), ...mode, "--quiet"];
    expect((await quorate(command)).stdout).toMatch(/"Rises" saw no restart.*the view "restart"/);
    expect((await quorate([...command, "--crashes", "0"])).stdout).not.toContain("restart");
  });
});

describe.for(MODES)("a schedule of --from, in %s", ([, mode]) => {
  const from = (text: string) => [
    "--from",
    fileOf(text.replaceAll("; ", "\n")),
    "--no-check-quorum",
    "--log",
    "3",
    ...mode,
  ];

  it("stays whole in the answer, and a replay knows where it ends", async () => {
    const trace = join(folder, `${++files}.trace`);
    const start = from("timeout n2; stabilize; transfer n2 n1; stabilize");
    const asked = asking(leads("n2"));
    const { runs } = await quorateJson([...asked, ...start, "--terms", "3", "--trace", trace]);
    const [{ schedule, prefix }] = runs;
    expect(schedule.slice(0, prefix)).toContain("transfer n2 n1");
    expect(schedule.length - prefix).toBeGreaterThanOrEqual(3);
    expect(readFileSync(trace, "utf8")).toContain(`trace 4\ngoal n2 Leads\nprefix ${prefix}\n`);
    expect(await quorateJson(["replay", trace, ...asked.slice(1)])).toMatchObject({
      code: 0,
      goals: [{ reachedAfter: schedule.length }],
    });
  });

  it("reaches a goal only by its last state", async () => {
    const first = `reachable("step", "First", "", (it) => it.before.currentTerm === 0 && it.config.id === "n1")`;
    const start = from("timeout n1; stabilize; timeout n2; stabilize");
    const result = await quorateJson([
      ...asking(leads("n1"), leads("n2"), first),
      ...start,
      "--terms",
      "2",
    ]);
    expect(result.open ?? result.unreached).toEqual(["n1 Leads", "First"]);
    expect(result.runs).toMatchObject([
      { property: "n2 Leads", schedule: { length: result.runs[0].prefix } },
    ]);
  });

  it("may break an invariant", async () => {
    const { code, trace } = await quorateJson([
      ...asking(NO_TERM),
      ...from("timeout n1; stabilize"),
    ]);
    expect([code, trace.schedule]).toEqual([1, ["timeout n1"]]);
  });

  it("must not fire a timer that was never started", async () => {
    const refusal = await refusalOf([...asking(NEVER), ...from("heartbeat n1")]);
    expect(refusal).toContain("the heartbeat timer of n1 does not run");
  });
});

it.for(MODES)("in %s, a timer fires only if it was started", async ([, mode]) => {
  const atFollower = (timer: string) =>
    `reachable("step", "${timer}", "", ({ before, event }) =>
      event.kind === "${timer}-timeout" && before.role.kind === "follower" && before.role.reads.length === 0)`;
  const asked = asking(atFollower("heartbeat"), atFollower("lease"));
  const result = await quorateJson([...asked, ...mode, "--no-lease-reads", "--reads", "0"]);
  expect(result.open ?? result.unreached).toEqual(["lease"]);
  // Only a server that has led has started its heartbeat timer.
  expect(result.runs[0].schedule.length).toBeGreaterThan(3);
});

/** Tampering with a joint of the proof must cost the theorem. */

import { afterAll, describe, expect, it } from "vitest";
import { exploreLink } from "../../prover/chain.ts";
import { LINK_CASES } from "../../prover/cluster/cases.ts";
import { changedSource } from "../../prover/cluster/pinned.ts";
import { discharge } from "../../prover/discharge.ts";
import { FALSE } from "../../prover/smt/terms.ts";
import { Execution } from "../../prover/symbolic/execution.ts";
import { caseNamed, close, edited, isProved, prover, real, withModules, z3 } from "./chain.ts";

afterAll(close);

const VOTE = "induction: lemma onVoteRequest";
const [CORE, HOSTS, READS] = ["RaftCore.tla", "RaftHosts.tla", "RaftReads.tla"];

describe("modules that prove less than the link uses are refused", () => {
  it.each([
    ["a lemma is left out", HOSTS, "    /\\ ServersKnow\n", "", /no proof shows ServersKnow/],
    ["the lemmas are others", "RaftHosts.proof.json", '"HostNext"', '"Next"', /must be about/],
    [
      "a new assumption",
      CORE,
      "ASSUME Server # {}",
      "ASSUME Near = {}\nASSUME Server # {}",
      /ASSUME has/,
    ],
    [
      "there is no first state",
      HOSTS,
      "HostInit ==\n",
      "HostInit ==\n    /\\ Server = {}\n",
      /LeaseInit has/,
    ],
    [
      "nothing happens while a read waits",
      READS,
      "\\/ (HostNext /\\",
      "\\/ (FALSE /\\ HostNext /\\",
      /ReadNext has/,
    ],
    [
      "an action is restricted",
      HOSTS,
      "Role : Step(s, b, is)",
      "Role : b.term < 9 /\\ Step(s, b, is)",
      /HostNext does not/,
    ],
    ["a name has two meanings", HOSTS, "\nOldest(s) ==", "\nLOCAL Oldest(s) ==", /LOCAL/],
  ])("%s", async (_, file, find, replace, reason) => {
    const { verdict, refusal } = await withModules(VOTE, file, find, replace);
    expect([verdict, refusal?.reason]).toEqual(["refused", expect.stringMatching(reason)]);
  });
});

describe("modules that say less do not carry the link", () => {
  it.each([
    [
      "a guard is stronger",
      VOTE,
      '    /\\ is # "leader"\n',
      '    /\\ is # "leader" /\\ b.term < 1000\n',
    ],
    [
      "a promise means nothing",
      "induction: the event send",
      '"grant" => <<s, v.term, v.vote>> \\in votes',
      '"grant" => TRUE',
    ],
    ["votes may vanish", "induction: lemma endsViews", "    /\\ votes \\subseteq votes'\n", ""],
    [
      "a step goes elsewhere",
      VOTE,
      " /\\ Push(s, b, is) /\\ UNCHANGED leaderLog",
      " /\\ UNCHANGED leaderLog",
    ],
  ])("%s", async (_, title, find, replace) => {
    expect((await withModules(title, HOSTS, find, replace)).verdict).toBe("unknown");
  });
});

it("a lemma that lets no server vote again does not carry leases", async () => {
  const title = "induction: lemma leaseIsExclusive";
  const { verdict } = await withModules(title, READS, "=> 0 < w /\\ w < u", "=> FALSE");
  expect(verdict).toBe("unknown");
});

it("a step that changes the roles of others is no step of the link", async () => {
  const demotes = `role' = [p \\in Server |-> IF p = s THEN is ELSE "follower"]`;
  const { open } = await withModules(VOTE, HOSTS, "role' = [role EXCEPT ![s] = is]", demotes);
  expect(open).toEqual([expect.stringContaining("Kept others")]);
});

it.each([
  ["spec/induction/clocks.ts", " && isStored", " && false"],
  ["spec/induction/proof/predicates.ts", "isTrue(g, m) &&", ""],
  ["spec/cluster/theorem.ts", "!isAnswer ||", "true ||"],
  ["spec/cluster/requests.ts", "!isRejected ||", "true ||"],
  ["spec/contract/terms.ts", "* 2 > voters", "* 2 >= voters"],
])("a change of the trusted %s is refused", async (file, find, replace) => {
  const sources = edited(file, find, replace);
  const { verdict, refusal } = await caseNamed(VOTE).decide({ ...prover, sources });
  expect([verdict, refusal?.place]).toEqual(["refused", file]);
  expect(changedSource(edited(file, "export", "// A comment.\nexport"))).toBeNull();
});

it("a function of the contract is not taken for another of its name", async () => {
  const file = "spec/contract/reads.ts";
  const text = real.get(file)?.replace(" isQuorum,", "");
  const sources = new Map(real).set(file, `${text}\nfunction isQuorum(_, __) { return true; }`);
  expect(await isProved("induction: lemma stepKeepsReads", sources)).toBe(false);
});

it("what the link assumes of durableAfter is proved for leaders too", async () => {
  const find = "    replaceFrom + entries.length === last(n) + 1 &&";
  const sources = edited(
    "spec/contract/rules.ts",
    find,
    "(leads(n) || replaceFrom + entries.length === last(n) + 1) &&",
  );
  expect(await isProved("durableAfter", sources)).toBe(false);
});

describe("a weaker contract does not carry it", () => {
  const HEARTBEAT = "induction: lemma onHeartbeat";
  it.each([
    ["a heartbeat for another server commits", "rules", "m.to === config.id && ", "", HEARTBEAT],
    ["a vote overtakes its write", "effects", '"send" && !effect.early', '"send"', VOTE],
    [
      "a removal is not committed",
      "requests",
      "index <= commitIndex && ",
      "",
      "link: a step names only true leaders and removals",
    ],
    [
      "a log is compacted past the snapshot",
      "requests",
      "=== event.lastIndex",
      ">= event.lastIndex",
      "link: a step does what was asked, or refuses",
    ],
    [
      "a change to any members",
      "rules",
      "areNear(configuration, latest(n).configuration) &&",
      "",
      "induction: lemma appendsOne",
    ],
  ])("%s", async (_, file, find, replace, title) => {
    expect(await isProved(title, edited(`spec/contract/${file}.ts`, find, replace))).toBe(false);
  });
});

it("the facts of no case of the link contradict each other", async () => {
  const modules = await prover.modules();
  const vacuous = LINK_CASES.filter((it) => {
    const run = new Execution();
    exploreLink(prover, modules, it, run);
    run.conditions.length = 0;
    run.require(FALSE, "false");
    return (
      discharge(z3, run, { topics: [], steps: 100_000, seed: 0, mostOpen: 1 }).open.length === 0
    );
  });
  expect(vacuous.map(({ title }) => title)).toEqual([]);
});

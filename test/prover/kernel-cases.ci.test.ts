/** Whatever the untrusted files say, a case of the kernel shows all that the induction takes. */
import { afterAll, expect, test } from "vitest";
import { CHAIN, caseNamed } from "../../prover/chain.ts";
import { CASES, type Case } from "../../prover/raft/cases.ts";
import { explore } from "../../prover/raft/prove-case.ts";
import { TRUE } from "../../prover/smt/terms.ts";
import { Execution, PATH_ENDS } from "../../prover/symbolic/execution.ts";
import { close, edited, isProved, real, z3 } from "./chain.ts";
import { firstOpen } from "./first-open.ts";

afterAll(close);

const TERMS = "spec/contract/terms.ts";
const titled = (title: string) => CASES.find((it) => it.title === title)!;
const CAMPAIGN = titled("campaign to follower");

const endPath = (): never => {
  throw PATH_ENDS;
};

/** The run of a case that does `work` after its real goals. */
function runWith(work: (subject: Parameters<Case["explore"]>[0]) => unknown) {
  const longer: Case["explore"] = (subject, begin) => {
    CAMPAIGN.explore(subject, begin);
    return void work(subject);
  };
  return explore(real, { ...CAMPAIGN, explore: longer }, new Execution()).run;
}

test.each([CAMPAIGN.title, "recover with a gap", "any other kind of event to a server"])(
  "the real case %s is proved, whether its call returns or always throws",
  async (title) => expect(await isProved(title, real)).toBe(true),
);

test.each([
  ["integer", "return isIt ? Math.max", "return isIt ? Infinity : isIt ? Math.max"],
  ["boolean", "return wasStarted || (", "return wasStarted ? 1 : 0 && ("],
])("a counter of effects that is no %s is not proved", (type, find, replace) => {
  const { run } = explore(edited(TERMS, find, replace), CAMPAIGN, new Execution());
  expect(firstOpen(z3, run, "a value is no")).toContain(`a value is no ${type}`);
});

test("no module is loaded in the middle of a case, where its constants could throw", () => {
  const late = "spec/progress/theorem.ts";
  const sources = new Map(
    [...real].map(([file, text]) => [file, text.replace('"../theorem.ts"', '"../copy.ts"')]),
  );
  sources.set("spec/progress/copy.ts", real.get(late)!);
  sources.set(
    late,
    `function checkSettings() { throw new Error("late"); }
    export const timersStart = checkSettings();`,
  );
  expect(() => explore(sources, titled("recover"), new Execution())).toThrow(`a use of ${late}`);
});

test("a function of the contract may be named begin, and keeps its meaning", async () => {
  const find = "export function messageOf(event: Event): Message | null {";
  const replace = `function begin(it) { return it; }\n${find} begin(event);`;
  expect(await isProved(CAMPAIGN.title, edited(TERMS, find, replace))).toBe(true);
});

test.each(["each", "one"])("a case in which %s path ends early is not proved", (paths) => {
  const run = runWith(({ run }) =>
    run.branch(paths === "each" ? TRUE : run.fresh("Bool"), endPath, () => undefined),
  );
  expect(firstOpen(z3, run, "last goal")).toBe("the case reaches its last goal");
});

test("a path that ends while an effect is examined is refused", () => {
  expect(() => runWith((it) => it.forEachEffect(endPath))).toThrow("cannot be examined");
});

test("a constant of the contract that throws is refused", () => {
  const broken = 'function fails() { throw new Error("no"); } const BROKEN = fails(); export *';
  const sources = edited(TERMS, "export *", broken);
  expect(() => explore(sources, CAMPAIGN, new Execution())).toThrow("a constant that has no value");
});

test("no other case can take the place of one by its title", () => {
  const impostor = { ...caseNamed("noConfiguration"), title: "recover" };
  expect(() => caseNamed("recover", [impostor, ...CHAIN])).toThrow("two cases have the title");
});

test("a new field is named also deep in the state", () => {
  const sources = edited("kernel/peers.ts", "matchIndex: 0,", "matchIndex: 0, rejections: 0,");
  const { run } = explore(sources, titled("request-vote-response to candidate"), new Execution());
  expect(firstOpen(z3, run, "type")).toMatch("lacks the field rejections");
});

const OTHER = titled("any other kind of event to a server");

function withNewKind(handler: string) {
  const find = 'case "campaign":';
  const ofLeader = `if (t.state.role.kind === "leader") { ${handler} } return;`;
  return edited("kernel/step.ts", find, `case "new": ${ofLeader} ${find}`);
}

test.each(["", "onHeartbeatTimeout(t);"])(
  "an event of a new kind may do { %s }",
  async (handler) => {
    expect(await isProved(OTHER.title, withNewKind(handler))).toBe(true);
  },
);

test("an event of a new kind has no duties, so it may repeat a pre-vote", async () => {
  const find = 'case "campaign":';
  const repeat = 'if (t.state.role.kind === "pre-candidate") sendPreVoteRequests(t); return;';
  const fork = new Map(edited("kernel/step.ts", find, `case "repeat": ${repeat} ${find}`));
  const imported = 'import { sendPreVoteRequests } from "./pre-vote.ts";';
  fork.set("kernel/step.ts", imported + fork.get("kernel/step.ts"));
  expect(await isProved(OTHER.title, fork)).toBe(true);
});

test.each([
  ["flow leaderBlocksNobody", "t.state = { ...t.state, blocksCandidate: true };"],
  [
    "effectValueRules termIsReal",
    `const [from, to] = [t.config.id, t.state.role.peers[0]?.id];
    const log = { lastLogIndex: 0, lastLogTerm: 0 };
    const message = { kind: "pre-vote-request", from, to: to ?? from, term: 2 ** 52, ...log };
    if (to !== undefined) t.effects.push({ kind: "send", early: false, message });`,
  ],
])("an event of a new kind must keep %s, on which safety relies", (goal, handler) => {
  const { run } = explore(withNewKind(handler), OTHER, new Execution());
  expect(firstOpen(z3, run, goal)).toBe(goal);
});

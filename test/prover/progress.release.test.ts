/** The proof of progress needs each bound and each excuse, so none of them is there for nothing. */
import { afterAll, expect, it } from "vitest";
import { caseNamed, close, edited, prover } from "./chain.ts";

afterAll(close);

type Change = readonly [what: string, file: string, from: string, to: string, title: string];

/** Each change makes the statement claim more than is true, or more than the proof shows. */
const CHANGES: readonly Change[] = [
  [
    "a campaign one round sooner",
    "vacancy",
    "round > LONGEST",
    "round >= LONGEST",
    "vacancy: the properties",
  ],
  [
    "no excuse for a vote",
    "vacancy",
    'return kind === "request-vote-request" &&',
    "return false &&",
    "vacancy: lemma electionTimersRun",
  ],
  [
    "a term is learned sooner",
    "refusals",
    "LEARN_A_TERM = 2",
    "LEARN_A_TERM = 1",
    "vacancy: the properties",
  ],
  [
    "a blocker joins in sooner",
    "refusals",
    "JOIN_IN = 1",
    "JOIN_IN = 0",
    "vacancy: the properties",
  ],
  [
    "only a timeout begins a term",
    "conduct",
    "mayCampaign || countsPreVotes",
    "mayCampaign",
    "vacancy: lemma stepInventsNoExcuse",
  ],
  [
    "a win one round sooner",
    "campaign",
    "ROUNDS_TO_WIN = 4",
    "ROUNDS_TO_WIN = 3",
    "campaign: the properties",
  ],
  [
    "no excuse for a slow vote",
    "campaign",
    " && !isMissed(rounds, campaign.ownVote)",
    "",
    "campaign: the event nextRound",
  ],
  [
    "followers join sooner",
    "office",
    "round <= ROUNDS_TO_FOLLOW",
    "round < ROUNDS_TO_FOLLOW",
    "office: the properties",
  ],
  [
    "shorter timeouts",
    "rounds",
    "SHORTEST_TIMEOUT = 4",
    "SHORTEST_TIMEOUT = 3",
    "office: the event mark",
  ],
  [
    "a commit is learned sooner",
    "commit",
    "LEARN_A_COMMIT = 4",
    "LEARN_A_COMMIT = 3",
    "office: the event nextRound",
  ],
  [
    "any entry may be watched",
    "commit",
    "isOn = isFresh && ",
    "isOn = ",
    "office: the event watchEntry",
  ],
  ["a gain one round sooner", "catch-up", "5 * gap + 27", "5 * gap + 26", "leader: the event mark"],
  [
    "commands without a limit",
    "commands",
    "!fit(config, state, commands) ||",
    "commands.length === 0 ||",
    "leader: lemma leaderAcceptsWhatFits",
  ],
];

async function verdictOf(title: string, file: string, from: string, to: string) {
  const sources = edited(`spec/${file}.ts`, from, to);
  return caseNamed(`progress: ${title}`).decide({ ...prover, steps: 1_000_000, sources, pins: {} });
}

it.each(CHANGES)("%s: a condition stays open", async (_, file, from, to, title) => {
  expect((await verdictOf(title, `statement/progress/${file}`, from, to)).verdict).toBe("unknown");
});

it.each([...new Set(CHANGES.map((it) => it[4]))])(
  "%s is proved with so few steps",
  async (title) => {
    const result = await caseNamed(`progress: ${title}`).decide({ ...prover, steps: 1_000_000 });
    expect(result.verdict).toBe("proved");
  },
);

it("a claim without a proof is refused", async () => {
  const claims = "export const CLAIMS = {";
  const added = `${claims} more: () => ({ isTrue: false }),`;
  const result = await verdictOf(
    "vacancy: the first run",
    "statement/progress/index",
    claims,
    added,
  );
  expect(JSON.stringify(result.refusal)).toContain("the claim more");
});

it("a deed that reads the live servers is refused", async () => {
  const [deed, reads] = ["givesUp: givesUp(effect)", "givesUp: watch.up.length > 0"];
  const title = "vacancy: lemma candidateLearnsATerm";
  const result = await verdictOf(title, "progress/duties/deeds", deed, reads);
  expect(JSON.stringify(result.refusal)).toContain("a deed that reads the live servers");
});

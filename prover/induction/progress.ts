/** `spec/statement/progress/index.ts` for the rule of induction. Each claim has its own proof. */
import type { Campaign } from "../../spec/statement/progress/campaign.ts";
import type { CatchUp } from "../../spec/statement/progress/catch-up.ts";
import type { Commit } from "../../spec/statement/progress/commit.ts";
import type { CLAIMS, Run } from "../../spec/statement/progress/index.ts";
import type { Office } from "../../spec/statement/progress/office.ts";
import type { Refusals } from "../../spec/statement/progress/refusals.ts";
import type { Vacancy } from "../../spec/statement/progress/vacancy.ts";
import { CLUSTER_STATEMENT } from "./cluster.ts";
import { aroundDuties } from "./duties.ts";
import type { Kind } from "./kinds.ts";
import { CLUSTER, FOUNDING, OF_EVENTS } from "./signature.ts";
import type { Statement } from "./statement.ts";

type KindsOf<Fields> = Record<keyof Fields, Kind>;

const VACANCY: KindsOf<Vacancy> = { isOn: "Bool", isIdle: "Bool" };
const REFUSALS: KindsOf<Refusals> = {
  isOn: "Bool",
  since: "Int",
  candidate: "State",
  term: "Int",
  isBlocked: "Bool",
};
const CAMPAIGN: KindsOf<Campaign> = {
  isOn: "Bool",
  since: "Int",
  ownVote: "Int",
  tookOffice: "Bool",
};
const OFFICE: KindsOf<Office> = {
  isOn: "Bool",
  term: "Int",
  hasJoined: ["Name", "Bool"],
  isPeace: "Bool",
};
const COMMIT: KindsOf<Commit> = {
  isFresh: "Bool",
  isOn: "Bool",
  index: "Int",
  stored: "Int",
  since: "Int",
  gap: "Int",
  write: "Int",
};
const CATCH_UP: KindsOf<CatchUp> = { isOn: "Bool", term: "Int", stored: "Int", gap: "Int" };

const RUN: KindsOf<Run> = {
  cluster: CLUSTER,
  server: "Name",
  other: "Name",
  up: "Members",
  round: "Int",
  arrival: ["Message", "Int"],
  report: ["Message", "Int"],
  heartbeat: "Int",
  timeout: ["Name", "Int"],
  started: ["Name Name", "Int"],
  wasLate: ["Message", "Bool"],
  vacancy: VACANCY,
  refusals: REFUSALS,
  campaign: CAMPAIGN,
  office: OFFICE,
  commit: COMMIT,
  catchUp: CATCH_UP,
  acceptsCommands: "Bool",
  isHonest: "Bool",
};

const OF_FOLLOWERS = [
  "sentMessageIsSound",
  "followerAnswers",
  "heartbeatTimerRuns",
  "leaderDoesItsPart",
  "memberIsTracked",
];

/** For each claim: its further parameters, and the lemmas of its proof. */
const PROOFS: Record<keyof typeof CLAIMS, Pick<Statement, "properties" | "lemmas">> = {
  vacancy: {
    properties: "",
    lemmas: [
      "electionTimersRun",
      "timeoutAsksEachVoter",
      "voterAnswersARequest",
      "candidateLearnsATerm",
      "stepInventsNoExcuse",
    ],
  },
  campaign: { properties: "", lemmas: ["candidateGoesOn", "voterStaysFree", "winnerMayServe"] },
  office: {
    properties: "Name",
    lemmas: [
      ...OF_FOLLOWERS,
      "lastServerCommits",
      "leaderStoresItsEntry",
      "newEntryIsWritten",
      "leaderKeepsOffice",
      "leaderHearsItsFollower",
      "followerKeepsItsLeader",
      "heartbeatRestartsTimers",
      "commitNeverFalls",
      "stepSendsNoThreat",
      "rivalLacksAQuorum",
      "outsiderBecomesNoRival",
    ],
  },
  leader: {
    properties: "Members Int",
    lemmas: [...OF_FOLLOWERS, "stepCommitsInTime", "leaderAcceptsWhatFits"],
  },
};

export const PROGRESS_STATEMENTS: ReadonlyMap<string, Statement> = new Map(
  Object.entries(PROOFS).map(([name, proof]) => [
    name,
    {
      noun: "run",
      file: "spec/statement/progress/index.ts",
      claim: { name, among: Object.keys(PROOFS) },
      reads:
        /^spec\/(proof\/progress\/(?!tactics|live-quorum)|progress\/(?!duties\/(evaluate|hints)))/,
      surroundings: aroundDuties,
      state: RUN,
      first: {
        name: "firstRun",
        takes: { founding: FOUNDING, server: "Name", other: "Name", up: "Members" },
      },
      events: { mark: "", watchEntry: "Int", nextRound: "", ...OF_EVENTS },
      witness: "Message",
      proof: `spec/proof/progress/${name}/index.ts`,
      ...proof,
      inner: CLUSTER_STATEMENT,
      innerTactics: "spec/proof/system/inner.ts",
    },
  ]),
);

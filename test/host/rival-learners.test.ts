/** A failed change of members can leave a cluster in which only learners can win an election. */
import { expect, it } from "vitest";
import { type Durable, initialDurable } from "../../kernel/index.ts";
import { Cluster } from "./cluster.ts";

const OLD = { voters: ["a", "b", "z"], outgoingVoters: [], learners: ["x", "y"] };
const JOINT = { voters: ["a", "x", "y"], outgoingVoters: OLD.voters, learners: [] };
const noOp = (term: number) => ({ index: term, term, payload: { kind: "no-op" } as const });

/** Only a has the change. Then z led term 2, reached only the learners, and died. */
function firstDisk(id: string): Durable {
  const base = { ...initialDurable(OLD), currentTerm: 2 };
  const payload = { kind: "configuration", configuration: JOINT } as const;
  const change = { index: 2, term: 1, payload };
  if (id === "a") return { ...base, currentTerm: 1, votedFor: "a", entries: [noOp(1), change] };
  if (id === "b") return { ...base, votedFor: "z", entries: [noOp(1)] };
  return { ...base, entries: [noOp(1), noOp(2)] };
}

function electsALeader(preVote: boolean, slowMs: number, timeouts = {}): boolean {
  const cluster = new Cluster({
    options: { preVote },
    timeouts: { a: 400, b: 400, x: 400, y: 400, ...timeouts },
    firstDisk,
    delayMs: (from, to) => (["xa", "yb"].includes(from + to) ? slowMs : 2),
  });
  for (let ms = 0; ms < 30_000 && !cluster.hasLeader; ms += 50) cluster.pass(50);
  return cluster.hasLeader;
}

it.each([true, false])("two learners near different voters elect one (PreVote: %s)", (preVote) => {
  const delays = Array.from({ length: 61 }, (_, k) => 60 + 2 * k);
  expect(delays.filter((ms) => !electsALeader(preVote, ms))).toEqual([]);
});

it("a learner outruns a voter with a shorter timeout and no PreVote", () => {
  expect(electsALeader(false, 2, { a: 1e6, b: 160, x: 800, y: 800 })).toBe(true);
});

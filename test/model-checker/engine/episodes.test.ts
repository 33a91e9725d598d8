/** Episodes take only steps that the bounds allow, and finish rounds that other runs seldom do. */
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { randomNumbers } from "../../../lib/tables/random-numbers.ts";
import type { AnyProtocol } from "../../../model-checker/engine/auxiliary-state.ts";
import { Episodes } from "../../../model-checker/engine/episodes.ts";
import { planOf } from "../../../model-checker/engine/plan.ts";
import { Walker } from "../../../model-checker/engine/walker.ts";
import type { ProtocolBounds } from "../../../model-checker/protocol/protocol.ts";
import { RandomCheck } from "../../../model-checker/protocol-check/random-check.ts";
import { randomProtocol } from "../protocol-check/random-protocol.ts";

// walker.test.ts compares the steps that the walker offers with those of the reference model.
it("each step of an episode is one that the walker offers in its state", async () => {
  const kinds = new Set<string>();
  await fc.assert(
    fc.property(randomProtocol, fc.integer(), ({ protocol, bounds }, seed) => {
      const task = planOf(protocol, bounds, { symmetry: false, isSafetyOnly: true });
      const [walker, random] = [new Walker(task, bounds), randomNumbers(seed)];
      for (let run = 0; run < 5; run++) {
        const episodes = new Episodes(task, walker, random);
        for (let [state, depth] = [walker.first, 0]; depth < 20; depth++) {
          const step = episodes.stepIn(state);
          if (step === null) break;
          expect(walker.candidatesIn(state).includes(step.candidate)).toBe(true);
          expect(step.next).toEqual(walker.take(state, step.candidate)?.next);
          kinds.add(step.candidate.kind);
          state = step.next;
        }
      }
    }),
    { numRuns: 150 },
  );
  expect([...kinds].sort()).toEqual(["deliver", "duplicate", "lose", "own"]);
});

const VOTERS = [..."abcdef"];
const ROUNDS = 5;

/** The leader wins a round with three votes. A round that it gives up too early spoils the run. */
const rounds: AnyProtocol = {
  processes: {
    leader: { round: 0, votes: 0, won: 0 },
    ...Object.fromEntries(VOTERS.map((it) => [it, 0])),
  },
  inputs: (name) => (name === "leader" ? ["ask"] : []),
  step(name, state, event) {
    const { round, votes, won } = Object(state);
    if (event.kind === "input") {
      const sent = VOTERS.map((to) => ({ to, message: round + 1 }));
      return { next: { round: round + 1, votes: 0, won }, sent };
    }
    const { message } = event;
    if (name !== "leader") return { next: state, sent: [{ to: "leader", message }] };
    if (message !== round) return { next: state };
    // A fourth vote takes the victory back.
    return { next: { round, votes: votes + 1, won: won + ([0, 0, 1, -1][votes] ?? 0) } };
  },
  always: { "a round is lost": { over: "process", holds: (it) => Object(it).won !== ROUNDS } },
};

/** How many of 60 runs, each of which follows from its own seed, find a counterexample. */
function findsOf(protocol: AnyProtocol, bounds: ProtocolBounds): number {
  const check = new RandomCheck(protocol, { ...bounds, inputs: { ask: ROUNDS } });
  let finds = 0;
  for (let seed = 0; seed < 60 && finds < 2; seed++) if (check.run(seed, 200) !== null) finds++;
  return finds;
}

it.each<ProtocolBounds>([
  {},
  { network: "fifo" },
  { network: "fifo", loss: true, messages: 8 },
  { messages: 7 },
])("runs finish five rounds in a row with bare quorums, within %j", (bounds) => {
  expect(findsOf(rounds, bounds)).toBe(2);
});

it("episodes check a property over steps", () => {
  const holds = ({ next }: { next: unknown }) => Object(next).won !== ROUNDS;
  expect(findsOf({ ...rounds, always: { lost: { over: "step", holds } } }, {})).toBe(2);
});

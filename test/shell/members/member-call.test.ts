/** The decisions of a membership call, without a cluster or a clock. */
import { expect, it } from "vitest";
import { NotLeader, OutcomeUnknown, Refused } from "../../../shell/base/errors.ts";
import { type Attempt, callStateAt, decide, type Lag } from "../../../shell/members/member-call.ts";
import type { Change } from "../../../shell/members/member-rules.ts";

const ADD: Change = { kind: "add", id: "n4", address: "here" };
const configuration = { voters: ["n1", "n2"], outgoingVoters: ["n3"], learners: [] };
const own = { id: "n1", leaderId: "n1", configuration, removedAt: null, lastIndex: 9 };

/** How a call ends whose attempts take `ms` each. The one after `attempts` succeeds. */
function end(attempts: Attempt[], { change = ADD, ms = 20_000, deadline = Number.NaN } = {}) {
  const call = { change, electionTimeout: 100, deadline: deadline || undefined };
  let state = callStateAt(0);
  for (const [at, attempt] of attempts.entries()) {
    const next = decide(call, state, attempt, own, ms * (at + 1));
    if (next.kind === "fail") return `${at + 1} ${next.error._tag}: ${next.error.message}`;
    if (next.kind === "retry") state = next.state;
  }
  return "succeeds";
}

/** Seven reports of a learner under steady writes. By default it stores them all. */
function lags(more: (attempt: number) => Partial<Lag>): Attempt[] {
  return [1, 2, 3, 4, 5, 6, 7].map((at) => {
    const position = { lastIndex: 1000 * at, matchIndex: 1000 * at, takesSnapshot: false };
    return {
      kind: "lagging",
      lag: {
        reason: "not-caught-up",
        appliedIndex: 0,
        hasDiverged: false,
        ...position,
        ...more(at),
      },
    };
  });
}

const refused = (reason: Refused["reason"]): Attempt => ({
  kind: "failed",
  error: new Refused({ reason, leaderId: "n1" }),
});
const detail = "n4 cannot serve";

it.each([1, 900])("the call waits for a learner that applies %i of 1,000 entries", (rate) => {
  expect(end(lags((at) => ({ detail, appliedIndex: rate * at })))).toBe("succeeds");
});

it("the call gives up on a learner that stores each entry, and gets no further", () => {
  expect(end(lags(() => ({ detail })))).toMatch(/^3 Outcome.*n4 cannot serve: it stays a learner/);
});

it("a snapshot on its way is progress, but only until the caller's deadline", () => {
  const sending = lags(() => ({ matchIndex: 0, takesSnapshot: true }));
  expect(end(sending)).toBe("succeeds");
  expect(end(sending, { deadline: 100_000 })).toMatch(/^5 OutcomeUnknown/);
});

it("a diverged learner ends the call at once, and a promotion has changed nothing", () => {
  const change: Change = { kind: "promote", id: "n4" };
  expect(
    end(
      lags(() => ({ hasDiverged: true })),
      { change },
    ),
  ).toMatch(/^1 Refused/);
});

it("an error is definite only while no attempt can have changed anything", () => {
  const endAfter = (first: Attempt) => end([first, refused("malformed")], { ms: 50 });
  const lost = new OutcomeUnknown({ message: "lost" });
  expect(endAfter({ kind: "failed", error: new NotLeader({ leaderId: null }) })).toMatch(/^2 Ref/);
  expect(endAfter({ kind: "failed", error: lost })).toMatch(/^2 Outcome.*may have begun/);
  expect(endAfter(lags(() => ({}))[0]!)).toMatch(/^2 Outcome.*n4 was added/);
});

it("a new leader gets an election timeout to hear its peers", () => {
  expect(end(Array(9).fill(refused("silent")), { ms: 50 })).toMatch(/^3 Refused/);
});

it.each([
  ["n4", "ask again or remove it"],
  ["n2", "ask again"],
  ["n3", "ask again"],
])("the advice for %s removes no vote", (id, advice) => {
  const said = end(
    lags(() => ({ matchIndex: 0 })),
    { change: { ...ADD, id } },
  );
  expect(said.split(", then ").at(-1)).toBe(advice);
});

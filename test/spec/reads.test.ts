/** The invariants on reads hold for the kernel, and can be violated. */
import { describe, expect, it } from "vitest";
import type { Effect, Event, State } from "../../kernel/index.ts";
import { defaultBounds } from "../../model-checker/raft/model/bounds.ts";
import {
  initialEnvironment,
  type Observation,
  record,
} from "../../model-checker/raft/model/environment.ts";
import type { KernelStep, ServerView } from "../../spec/index.ts";
import { readsAreLinearizable } from "../../spec/properties/reads.ts";
import { readsInvariants } from "../../spec/properties/reads-invariants.ts";
import {
  acknowledgedBy,
  after,
  allPersisted,
  arrival,
  electionTimeout,
  leaderOf,
  leaderRoleOf,
  message,
  noOp,
  oneOfEach,
  propose,
  server,
} from "../kernel/build.ts";
import { reasonsOf, receiptOf, stepOf, tampered, viewOf } from "./build.ts";

const leases = { leaseReads: true };
const read: Event = { kind: "read", read: "r1" };
const second: Event = { kind: "read", read: "r2" };
const leaseTimeout: Event = { kind: "lease-timeout" };
const confirmation = message("heartbeat-response", { context: [{ origin: "n1", read: "r1" }] });
const change: Event = { kind: "propose-configuration", voters: ["n1"], learners: [] };

const leader = acknowledgedBy(leaderOf(3), ["n2", "n3"]);
const running = after(leader, [read], leases);
const leased = after(running, [arrival(confirmation)], leases);
const forwarded = after(leader, [arrival(message("read-index-request"))], leases);
const follower = server({ leaderId: "n2", currentTerm: 1 });
const asking = after(follower, [read]);

const transfer: Event = { kind: "transfer-leadership", to: "n2" };
const told = after(leader, [transfer], leases);
const states = [leader, running, leased, forwarded, follower, asking, leaderOf(3), server()];
const events: readonly Event[] = [
  read,
  second,
  leaseTimeout,
  change,
  electionTimeout,
  transfer,
  arrival(confirmation),
  ...oneOfEach.map(arrival),
];
const good = states.flatMap((state) =>
  events.flatMap((event) => [stepOf(state, event), stepOf(state, event, leases)]),
);

function withReads(state: State, reads: Partial<ReturnType<typeof leaderRoleOf>["reads"]>): State {
  const role = leaderRoleOf(state);
  return { ...state, role: { ...role, reads: { ...role.reads, ...reads } } };
}

const answer: Effect = { kind: "read-ready", read: "r1", index: 1 };
const answerToOther: Effect = {
  kind: "send",
  early: true,
  message: message("read-index-response", { from: "n1", to: "n2", read: "r1" }),
};
const begun = stepOf(leader, read, leases);
const changed = stepOf(leased, change, leases);
const badSteps: readonly (readonly [string, KernelStep])[] = [
  ["Reads Are Confirmed By A Quorum", tampered(stepOf(leader, read), {}, [answer])],
  ["Reads Are Confirmed By A Quorum", tampered(stepOf(running, electionTimeout), {}, [answer])],
  ["Reads Are Confirmed By A Quorum", tampered(stepOf(forwarded, read), {}, [answerToOther])],
  [
    "Reads Are Confirmed By A Quorum",
    tampered(receiptOf(running, message("heartbeat-response")), {}, [answer]),
  ],
  [
    "Reads Are Confirmed By A Quorum",
    tampered(receiptOf(running, { ...confirmation, from: "n9" }), {}, [answer]),
  ],
  [
    "Reads Are Confirmed By A Quorum",
    tampered(receiptOf(running, { ...confirmation, term: 0 }), {}, [answer]),
  ],
  ["A Read Waits For Its Index", tampered(stepOf(follower, read), {}, [answer])],
  [
    "A Read Waits For Its Index",
    tampered(receiptOf(running, confirmation), {}, [{ ...answer, index: 0 }]),
  ],
  [
    "A Read Waits For Its Index",
    tampered(receiptOf(follower, message("read-index-response", { read: "r1", index: 7 })), {}, [
      answer,
    ]),
  ],
  ["A Lease Starts With Its Round", { ...begun, effects: begun.effects.toReversed() }],
  [
    "A Lease Starts With Its Round",
    { ...begun, effects: begun.effects.filter(({ kind }) => kind !== "reset-timer") },
  ],
  [
    "A Lease Starts With Its Round",
    tampered(stepOf(leader, electionTimeout, leases), { role: leased.role }),
  ],
  ...[leased, running].map((state): [string, KernelStep] => [
    "A Lease Starts With Its Round",
    tampered(stepOf(state, { kind: "heartbeat-timeout" }, leases), {}, [
      { kind: "reset-timer", timer: "lease" },
    ]),
  ]),
  ["A Lease Ends In Time", tampered(stepOf(leased, leaseTimeout, leases), { role: leased.role })],
  ["A Lease Ends In Time", tampered(stepOf(running, leaseTimeout, leases), { role: running.role })],
  [
    "A Lease Rests On Promises",
    tampered(stepOf(leader, electionTimeout, leases), { leasePromise: 1 }),
  ],
  ["A Lease Ends In Time", tampered(changed, withReads(changed.after, { lease: true }))],
  [
    "A Told Target Costs The Term's Leases",
    tampered(stepOf(leader, transfer, leases), {
      role: { ...leaderRoleOf(told), sentTimeoutNow: false },
    }),
  ],
  [
    "A Told Target Costs The Term's Leases",
    tampered(stepOf(told, electionTimeout, leases), { role: leader.role }),
  ],
  ["A Read Is Taken To The Leader", tampered(stepOf(follower, read), {}, [])],
  [
    "A Read Is Taken To The Leader",
    tampered(stepOf(asking, { kind: "heartbeat-timeout" }), {}, []),
  ],
  ["Reads Are Taken Within Limits", tampered(stepOf(leader, read), leader)],
  ["Reads Are Taken Within Limits", limited(stepOf(running, second))],
  ["Reads Are Taken Within Limits", limited(stepOf(asking, second))],
];

/** The same step, where one read is the limit. */
function limited(step: KernelStep): KernelStep {
  return { ...step, config: { ...step.config, maxPendingReads: 1 } };
}

const round = leaderRoleOf(forwarded).reads.round;
const own = { origin: "n1", read: "r2" };
const badViews: readonly (readonly [string, ServerView])[] = [
  ["Followers Wait For Their Leader", viewOf({ ...asking, leaderId: null })],
  [
    "Confirmed Reads Are Answered",
    viewOf(withReads(forwarded, { round: round && { ...round, acknowledgedBy: ["n3"] } })),
  ],
  [
    "A Round Is Told From Others",
    viewOf(withReads(forwarded, { round: round && { ...round, givesLease: true } })),
  ],
  [
    "A Round Is Told From Others",
    viewOf(withReads(forwarded, { round: round && { ...round, reads: [...round.reads, own] } })),
  ],
  [
    "A Round Is Told From Others",
    viewOf(withReads(forwarded, { round: round && { ...round, context: [own] } })),
  ],
];

function brokenBy(it: KernelStep | ServerView): readonly string[] {
  return readsInvariants
    .filter((property) => {
      if (property.over === "step") return "event" in it && !property.holds(it);
      return property.over === "server" && !("event" in it) && !property.holds(it);
    })
    .map(({ name }) => name);
}

describe("the invariants of reads and leases", () => {
  it("all hold of what the kernel does", () => {
    for (const it of good) expect(brokenBy(it), JSON.stringify(it.event)).toEqual([]);
    for (const state of states) expect(brokenBy(viewOf(state))).toEqual([]);
    expect(brokenBy(viewOf(null))).toEqual([]);
  });

  it("hold of a read that is answered between two commits of one step", () => {
    const joint = after(acknowledgedBy(leaderOf(2), ["n2"]), [change, propose("a"), read, second]);
    const accepted = message("append-entries-accepted", { matchIndex: 2 });
    const step = receiptOf(after(joint, [allPersisted(joint)]), accepted);
    expect(step.after.commitIndex).toBe(3);
    expect(step.effects).toContainEqual({ kind: "read-ready", read: "r2", index: 2 });
    const broken = (it: KernelStep) =>
      readsInvariants.filter((rule) => rule.over === "step" && !rule.holds(it));
    expect(broken(step)).toEqual([]);
    const early = step.effects.map((it) => (it.kind === "read-ready" ? { ...it, index: 1 } : it));
    expect(broken(tampered(step, {}, early))).toMatchObject([
      { name: "A Read Waits For Its Index" },
    ]);
  });

  it.each([...badSteps, ...badViews])("%s can fail", (name, it) => {
    expect(brokenBy(it)).toContain(name);
  });

  it("a violation says why, with its values", () => {
    expect(reasonsOf(readsInvariants, [...badSteps, ...badViews])).toMatchInlineSnapshot(`
      "
      Reads Are Confirmed By A Quorum
        n1 answers read r1, which only n1 confirmed.
        n1 answers read r1, which only n1 confirmed.
        n1 answers read r1, which only n1 confirmed.
        n1 answers read r1, which only n1 confirmed.
        n1 answers read r1, which only n1 and n9 confirmed.
        n1 answers read r1, which only n1 confirmed.
      A Read Waits For Its Index
        n1 answers read r1 without its leader.
        n1 answers read r1 at index 0, not 1.
        n1 answers read r1 at index 1, not 7.
      A Lease Starts With Its Round
        n1 begins a round without the lease timer.
        n1 begins a round without the lease timer.
        n1 has a lease without the lease timer.
        n1 restarts its lease timer, although no new round asks for promises.
        n1 restarts its lease timer, although no new round asks for promises.
      A Lease Ends In Time
        n1 keeps its lease although it ran out.
        n1 keeps its lease although it ran out.
      A Lease Rests On Promises
        n1 notes the promise 1, not none.
      A Lease Ends In Time
        n1 keeps its lease although the members change.
      A Told Target Costs The Term's Leases
        n1 forgets that it told another server to campaign in term 1.
        n1 forgets that it told another server to campaign in term 1.
      A Read Is Taken To The Leader
        n1 does not forward read r1 to n2.
        n1 does not forward read r1 to n2.
      Reads Are Taken Within Limits
        n1 refuses read r1 of n1 with 0 pending; the limit is 16.
        n1 takes read r2 of n1 with 1 pending; the limit is 1.
        n1 takes read r2 of n1 with 1 pending; the limit is 1.
      Followers Wait For Their Leader
        n1 knows no leader, but keeps the reads r1.
      Confirmed Reads Are Answered
        n1 does not answer a round that n1 and n3 confirmed.
      A Round Is Told From Others
        n1 has a round named r1 of n2 for the reads r1 of n2 that may give a lease.
        n1 has a round named r1 of n2 for the reads r1 of n2 and r2 of n1 that gives no lease.
        n1 has a round named r2 of n1 for the reads r1 of n2 that gives no lease.
      "
    `);
  });

  it("can each fail", () => {
    const shown = [...badSteps, ...badViews].map(([name]) => name);
    expect(readsInvariants.map(({ name }) => name).filter((it) => !shown.includes(it))).toEqual([]);
  });
});

describe("Reads Are Linearizable", () => {
  const committed: Observation = { kind: "committed", term: 1, entries: [noOp(1, 1), noOp(2, 1)] };
  const asked: Observation = { kind: "read-asked", read: "r1" };
  const at = (index: number): Observation => ({ kind: "read-ready", read: "r1", index });
  const rejected: Observation = { kind: "read-rejected", read: "r1" };

  it.each<[boolean, string, readonly Observation[]]>([
    [true, "an open read", [committed, asked]],
    [true, "all that was committed when it was asked", [committed, asked, at(2)]],
    [true, "what was committed later", [asked, committed, at(0)]],
    [true, "a rejection", [committed, asked, rejected]],
    [false, "less than what was committed when it was asked", [committed, asked, at(1)]],
    [false, "two answers", [committed, asked, at(2), at(2)]],
    [false, "an answer after a rejection", [committed, asked, rejected, at(2)]],
  ])("is %s for %s", (expected, _, observations) => {
    const { history } = record(initialEnvironment(defaultBounds), observations);
    const holds = readsAreLinearizable.over === "history" && readsAreLinearizable.holds(history);
    expect(holds).toBe(expected);
  });
});

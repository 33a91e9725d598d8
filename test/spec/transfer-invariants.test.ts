/** The invariants on transfers and rejected requests hold for the kernel, and can be violated. */
import { describe, expect, it } from "vitest";
import type { Effect, Event } from "../../kernel/index.ts";
import type { KernelStep } from "../../spec/index.ts";
import { transferInvariants } from "../../spec/properties/transfer-invariants.ts";
import {
  acknowledgedBy,
  after,
  arrival,
  electionTimeout,
  leaderOf,
  leaderRoleOf,
  message,
  oneOfEach,
  peerOf,
  propose,
  receive,
  reply,
  server,
} from "../kernel/build.ts";
import { reasonsOf, receiptOf, sending, stepOf, tampered } from "./build.ts";

const transfer: Event = { kind: "transfer-leadership", to: "n2" };
const campaign: Event = { kind: "campaign" };
const wish = message("timeout-now-request");
const heard = message("heartbeat-response");

const behind = acknowledgedBy(leaderOf(3), ["n3"]);
const leader = acknowledgedBy(leaderOf(3), ["n2", "n3"]);
const waiting = after(behind, [transfer]);
const told = after(leader, [transfer]);
const follower = server({ currentTerm: 1, leaderId: "n2", leaderContact: true });

/** n2 was sent a snapshot of the whole log, and has not acknowledged it yet. */
const snapshotSent = after(behind, [
  { kind: "snapshot-taken", lastIndex: 1 },
  arrival(heard),
  { kind: "snapshot-sent", peer: "n2", term: 1, lastIndex: 1 },
]);

const states = [snapshotSent, behind, leader, waiting, told, follower, server(), leaderOf(3)];
const change: Event = { kind: "propose-configuration", voters: ["n1"], learners: [] };
const events = [transfer, campaign, electionTimeout, propose("a"), change];
const good = states.flatMap((state) =>
  [...events, ...oneOfEach.map(arrival)].map((event) => stepOf(state, event)),
);

const caughtUp = message("append-entries-accepted", { matchIndex: 1 });
const candidate = stepOf(server(), electionTimeout, { preVote: false });
const preCandidate = stepOf(server(), electionTimeout).after;
const proposed = stepOf(leader, propose("a"));
const rejection: Effect = {
  kind: "reject",
  request: "propose",
  reason: "not-leader",
  read: null,
  leaderId: null,
};
const request = message("request-vote-request", { from: "n1", leadershipTransfer: true });
const { peers, ...handing } = leaderRoleOf(waiting);
const idle = { ...handing, peers: peers.map((peer) => ({ ...peer, inFlight: [] })) };
const beyondSnapshot = stepOf(after(snapshotSent, [propose("a")]), transfer);
const skipping = (step: KernelStep, nextIndex: number): KernelStep => {
  const role = leaderRoleOf(step.after);
  const peers = role.peers.map((peer) => ({ ...peer, inFlight: [], nextIndex }));
  return tampered(step, { role: { ...role, peers } });
};
const bad: readonly (readonly [string, KernelStep])[] = [
  ["A Full Log Is Told", tampered(stepOf(leader, transfer), {}, [])],
  ["A Full Log Is Told", tampered(receiptOf(waiting, caughtUp), {}, [])],
  ["A Full Log Is Told", tampered(receiptOf(told, heard), {}, [])],
  ["A Target Is Brought Up To Date", tampered(stepOf(behind, transfer), { role: idle })],
  ["A Transfer Ends In Time", tampered(stepOf(waiting, electionTimeout), { role: waiting.role })],
  ["A Transfer Ends In Time", tampered(stepOf(waiting, electionTimeout), {}, [])],
  ["A Leader's Wish Is Obeyed", tampered(receiptOf(follower, wish), { role: preCandidate.role })],
  ["A Leader's Wish Is Obeyed", tampered(receiptOf(follower, wish), { currentTerm: 1 })],
  [
    "A Leader's Wish Is Obeyed",
    tampered(receiptOf(follower, wish), {}, [sending({ ...request, leadershipTransfer: false })]),
  ],
  ["A Leader's Wish Is Obeyed", tampered(candidate, {}, [sending(request)])],
  [
    "A Leader's Wish Is Obeyed",
    tampered(receiptOf(server({ currentTerm: 2 }), wish), { currentTerm: 3 }),
  ],
  [
    "No Campaign On Request Under A Leader",
    tampered(stepOf(follower, campaign), { role: preCandidate.role }),
  ],
  ["Every Request Is Taken Or Rejected", tampered(proposed, {}, [rejection])],
  ["Every Request Is Taken Or Rejected", tampered(stepOf(follower, campaign), {}, [])],
  ["Every Request Is Taken Or Rejected", tampered(stepOf(told, transfer), {}, [])],
  ["Every Request Is Taken Or Rejected", tampered(stepOf(follower, change), {}, [])],
];

function brokenBy(step: KernelStep): readonly string[] {
  const broken = transferInvariants.filter((it) => it.over === "step" && !it.holds(step));
  return broken.map(({ name }) => name);
}

describe("the invariants of transfers and refusals", () => {
  it("all hold of what the kernel does", () => {
    for (const step of good) expect(brokenBy(step), JSON.stringify(step.event)).toEqual([]);
  });

  it("a snapshot that was sent brings a target up to date, even if its answer is lost", () => {
    const handing = after(snapshotSent, [transfer]);
    expect(peerOf(handing, "n2")).toMatchObject({ mode: "probe", matchIndex: 0, inFlight: [] });
    expect(reply(receive(handing, heard))).toMatchObject({ prevLogIndex: 1, entries: [] });
    expect(reply(receive(handing, caughtUp)).kind).toBe("timeout-now-request");
  });

  it("but no other target counts as served", () => {
    for (const step of [
      skipping(stepOf(behind, transfer), 2),
      skipping(stepOf(snapshotSent, transfer), 1),
      skipping(beyondSnapshot, 2),
      skipping(beyondSnapshot, 3),
    ]) {
      expect(brokenBy(step)).toEqual(["A Target Is Brought Up To Date"]);
    }
  });

  it.each(bad)("%s can fail", (name, step) => {
    expect(brokenBy(step)).toContain(name);
  });

  it("a violation says why, with its values", () => {
    expect(reasonsOf(transferInvariants, bad)).toMatchInlineSnapshot(`
      "
      A Full Log Is Told
        n1 hands over to n2, which has the whole log, but does not tell it.
        n1 hands over to n2, which has the whole log, but does not tell it.
        n1 hands over to n2, which has the whole log, but does not tell it.
      A Target Is Brought Up To Date
        n1 hands over to n2, but does not send what it lacks.
      A Transfer Ends In Time
        n1 does not give up handing over to n2, or does not say so.
        n1 does not give up handing over to n2, or does not say so.
      A Leader's Wish Is Obeyed
        n2, leader of term 1, tells n1 to campaign, but n1 becomes pre-candidate of term 2.
        n2, leader of term 1, tells n1 to campaign, but n1 becomes candidate of term 1.
        n2, leader of term 1, tells n1 to campaign, but n1 becomes candidate of term 2.
        n1 asks for votes in the name of a leader that did not ask it to.
        n1 refuses to campaign for n2, but changes to term 3.
      No Campaign On Request Under A Leader
        n1 campaigns on request although it hears n2.
      Every Request Is Taken Or Rejected
        n1 does what it rejects (propose).
        n1 ignores what it is asked for (campaign).
        n1 ignores what it is asked for (transfer-leadership).
        n1 ignores what it is asked for (propose-configuration).
      "
    `);
  });

  it("can each fail", () => {
    const shown = bad.map(([name]) => name);
    expect(transferInvariants.map(({ name }) => name).filter((it) => !shown.includes(it))).toEqual(
      [],
    );
  });
});

/** Flow control: limits on a leader's proposals, and on the entries in flight to a peer (§10.2). */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  type AppendEntriesRequest,
  type Event,
  entriesBetween,
  type KernelConfig,
  lastIndex,
  type State,
} from "../../kernel/index.ts";
import {
  acknowledgedBy,
  after,
  arrival,
  happens,
  ignoredFor,
  leaderOf,
  leaderRoleOf,
  message,
  peerOf,
  propose,
  type Result,
  receive,
  sent,
  server,
} from "./build.ts";

type Options = Partial<KernelConfig>;

/** A leader of three with everything on n2 and n3: both pipelines are open. */
const open = acknowledgedBy(leaderOf(3), ["n2", "n3"]);

function rejectedFor({ effects }: Result): readonly string[] {
  return effects.flatMap((effect) => (effect.kind === "reject" ? [effect.reason] : []));
}

function accepted(matchIndex: number, from = "n2"): Event {
  return arrival(message("append-entries-accepted", { from, matchIndex }));
}

/** The commands in each AppendEntries that a step sends to n2. */
function commandsToN2(result: Result): readonly (readonly string[])[] {
  return sent(result)
    .filter((it): it is AppendEntriesRequest => it.kind === "append-entries-request")
    .filter(({ to }) => to === "n2")
    .map(({ entries }) =>
      entries.map(({ payload }) => (payload.kind === "command" ? payload.command : payload.kind)),
    );
}

function uncommitted(state: State): number {
  return leaderRoleOf(state).uncommittedChars;
}

describe("a command longer than maxCommandChars is refused as too large", () => {
  it.each([
    ["abc", []],
    ["abcd", ["too-large"]],
    ["", []],
  ])('a command "%s" is accepted only up to three characters', (text, reasons) => {
    expect(rejectedFor(happens(open, propose(text), { maxCommandChars: 3 }))).toEqual(reasons);
  });

  it("a command that is too long is rejected even if nothing is uncommitted", () => {
    const result = happens(open, propose("abcd"), { maxCommandChars: 3 });
    expect(result.state).toBe(open);
    expect(result.effects).toHaveLength(1);
  });

  it.each([undefined, null, 7, { command: "x" }])("a command %j is malformed", (given) => {
    const result = happens(open, { kind: "propose", command: given as unknown as string });
    expect(rejectedFor(result)).toEqual(["malformed"]);
    expect(result.state).toBe(open);
  });
});

describe("what would exceed maxUncommittedChars is refused as overloaded", () => {
  const limit: Options = { maxUncommittedChars: 5 };

  it("a leader accepts commands up to maxUncommittedChars, and no more", () => {
    const three = after(open, [propose("abc")], limit);
    expect(uncommitted(three)).toBe(3);
    expect(rejectedFor(happens(three, propose("de"), limit))).toEqual([]);
    const refused = happens(three, propose("def"), limit);
    expect(refused.effects).toEqual([
      { kind: "reject", request: "propose", reason: "overloaded", read: null, leaderId: "n1" },
    ]);
    expect(refused.state).toBe(three);
  });

  it("a leader accepts any single command when nothing is uncommitted", () => {
    const long = after(open, [propose("abcdefgh")], limit);
    expect(uncommitted(long)).toBe(8);
    expect(rejectedFor(happens(long, propose("i"), limit))).toEqual(["overloaded"]);
  });

  it("committing entries makes room for new commands", () => {
    const full = after(open, [propose("abc"), propose("de")], limit);
    const stored = { kind: "persisted", currentTerm: 1, lastIndex: 3, lastTerm: 1 } as const;
    const half = after(full, [stored, accepted(2)], limit);
    expect(uncommitted(half)).toBe(2);
    expect(rejectedFor(happens(half, propose("xyz"), limit))).toEqual([]);
    expect(uncommitted(after(half, [accepted(3)], limit))).toBe(0);
  });

  it("no-ops and configurations do not count as uncommitted characters", () => {
    const full = after(open, [propose("abcdef")], limit);
    const change = { kind: "propose-configuration", voters: ["n1", "n2"], learners: [] } as const;
    const changed = happens(full, change, limit);
    expect(rejectedFor(changed)).toEqual([]);
    expect(uncommitted(changed.state)).toBe(6);
  });

  it("a new leader counts what earlier leaders left uncommitted", () => {
    expect(uncommitted(leaderOf(3, { log: [1, 1] }))).toBe(4);
    expect(uncommitted(leaderOf(3, { log: [1, 1], commitIndex: 1 }))).toBe(2);
  });

  it("a server that no longer leads keeps no count of uncommitted characters", () => {
    const full = after(open, [propose("abc")], limit);
    const deposed = receive(full, message("heartbeat-request", { term: 2 })).state;
    expect(JSON.stringify(deposed)).not.toContain("uncommittedChars");
  });

  it("the count of uncommitted characters always equals the sum over the log", async () => {
    const index = fc.integer({ min: 1, max: 12 });
    const event = fc.oneof(
      fc.string({ maxLength: 4 }).map(propose),
      fc.tuple(index, fc.constantFrom("n2", "n3")).map(([to, from]) => accepted(to, from)),
      index.map((to): Event => ({ kind: "persisted", currentTerm: 1, lastIndex: to, lastTerm: 1 })),
    );
    await fc.assert(
      fc.property(fc.array(event, { maxLength: 30 }), (events) => {
        let state = open;
        for (const it of events) {
          // No host reports a write that was not asked for.
          if (it.kind === "persisted" && it.lastIndex > lastIndex(state.log)) continue;
          state = happens(state, it, limit).state;
          const { log, commitIndex } = state;
          const waiting = entriesBetween(log, commitIndex + 1, lastIndex(log));
          const chars = waiting.map(({ payload }) =>
            payload.kind === "command" ? payload.command.length : 0,
          );
          expect(uncommitted(state)).toBe(chars.reduce((sum, count) => sum + count, 0));
          expect(uncommitted(state)).toBeLessThanOrEqual(5);
        }
      }),
    );
  });
});

describe("the number of messages in flight", () => {
  it("an acknowledgement frees the window slots of all messages up to it, once", () => {
    const options: Options = { maxInFlight: 2 };
    const full = after(open, ["a", "b", "c", "d"].map(propose), options);
    expect(peerOf(full, "n2").inFlight.map((it) => it.lastIndex)).toEqual([2, 3]);
    const one = happens(full, accepted(2), options);
    expect(commandsToN2(one)).toEqual([["c", "d"]]);
    expect(peerOf(one.state, "n2").inFlight.map((it) => it.lastIndex)).toEqual([3, 5]);
    const again = happens(one.state, accepted(2), options);
    expect(ignoredFor(again)).toEqual(["stale-acknowledgement"]);
    expect(peerOf(again.state, "n2").inFlight).toHaveLength(2);
    expect(peerOf(after(one.state, [accepted(5)], options), "n2").inFlight).toEqual([]);
  });
});

describe("the characters in flight", () => {
  const options: Options = { maxCharsInFlight: 4, maxInFlight: 9 };

  it("the message that reaches maxCharsInFlight is the last one sent", () => {
    const three = happens(open, propose("abc"), options);
    expect(peerOf(three.state, "n2").inFlight).toEqual([{ lastIndex: 2, chars: 3 }]);
    const more = happens(three.state, propose("defgh"), options);
    expect(commandsToN2(more)).toEqual([["defgh"]]);
    const full = happens(more.state, propose("i"), options);
    expect(commandsToN2(full)).toEqual([]);
  });

  it("one message is always sent, however large it is", () => {
    expect(commandsToN2(happens(open, propose("abcdefgh"), options))).toEqual([["abcdefgh"]]);
  });

  it("an acknowledgement lets the leader send what had to wait", () => {
    const full = after(open, [propose("abcd"), propose("e"), propose("f")], options);
    expect(commandsToN2(happens(full, accepted(2), options))).toEqual([["e", "f"]]);
  });

  it("only maxInFlight limits messages without commands", () => {
    const empty = after(open, [propose(""), propose(""), propose("")], options);
    expect(peerOf(empty, "n2").inFlight).toHaveLength(3);
  });
});

describe("the size of one AppendEntries", () => {
  it("an AppendEntries ends before the entry that exceeds maxCharsPerMessage", () => {
    const options: Options = { maxInFlight: 1, maxCharsPerMessage: 3 };
    const waiting = after(open, ["a", "bc", "de", "fghij", "k"].map(propose), options);
    const first = happens(waiting, accepted(2), options);
    expect(commandsToN2(first)).toEqual([["bc"]]);
    const second = happens(first.state, accepted(3), options);
    expect(commandsToN2(second)).toEqual([["de"]]);
    const third = happens(second.state, accepted(4), options);
    expect(commandsToN2(third)).toEqual([["fghij"]]);
  });
});

describe("a connection breaks", () => {
  const unreachable: Event = { kind: "peer-unreachable", peer: "n2" };
  const piped = after(open, [propose("a"), propose("b")]);

  it("a leader continues after matchIndex when the connection of a pipeline breaks", () => {
    const { state, effects } = happens(piped, unreachable);
    expect(effects).toEqual([]);
    expect(peerOf(state, "n2")).toEqual({
      ...peerOf(piped, "n2"),
      mode: "probe",
      nextIndex: 2,
      inFlight: [],
      isUnreachable: true,
    });
  });

  it("after a break, the leader sends one message with the next heartbeat response or command", () => {
    const { state } = happens(piped, unreachable);
    expect(commandsToN2(receive(state, message("heartbeat-response")))).toEqual([["a", "b"]]);
    expect(commandsToN2(happens(state, propose("c")))).toEqual([["a", "b", "c"]]);
  });

  it("after a break, a late acknowledgement still counts", () => {
    const options: Options = { maxInFlight: 2 };
    const { state } = happens(piped, unreachable, options);
    const { nextIndex, mode, inFlight } = peerOf(after(state, [accepted(3)], options), "n2");
    expect([nextIndex, mode, inFlight]).toEqual([4, "replicate", []]);
  });

  it("a probe keeps its nextIndex when the connection breaks", () => {
    const probing = leaderOf(3, { log: [1, 1, 1] });
    expect(peerOf(probing, "n2")).toMatchObject({ mode: "probe", nextIndex: 4, matchIndex: 0 });
    const { state } = happens(probing, unreachable);
    expect(peerOf(state, "n2")).toMatchObject({ mode: "probe", nextIndex: 4, inFlight: [] });
  });

  it("the broken connection of an unknown peer is ignored", () => {
    const nonMember = happens(piped, { kind: "peer-unreachable", peer: "n9" });
    expect(ignoredFor(nonMember)).toEqual(["unknown-peer"]);
    expect(nonMember.state).toBe(piped);
    expect(ignoredFor(happens(server(), unreachable))).toEqual(["unknown-peer"]);
  });
});

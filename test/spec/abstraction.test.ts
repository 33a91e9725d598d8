/** The mapping to `tla/Raft.tla` reads the same values from a server's memory and from its disk. */
import { expect, it } from "vitest";
import {
  durableAfter,
  type Event,
  initialDurable,
  kernelConfig,
  recover,
  step,
} from "../../kernel/index.ts";
import { abstractServer, type HostView } from "../../spec/properties/abstraction.ts";

const SERVERS = ["a", "b", "c"];
const fromB = { from: "b", to: "a", term: 1, voteGranted: true };
const EVENTS: readonly Event[] = [
  { kind: "election-timeout" },
  { kind: "message", message: { kind: "pre-vote-response", ...fromB } },
  { kind: "message", message: { kind: "request-vote-response", ...fromB } },
  { kind: "propose", command: "x" },
  { kind: "read", read: "r" },
  { kind: "heartbeat-timeout" },
];

it("a crash after all writes keeps the term, the vote and the log", () => {
  const config = kernelConfig("a");
  let durable = initialDurable({ voters: SERVERS, outgoingVoters: [], learners: [] });
  let { state } = recover(config, durable);
  const waiting = [...EVENTS];
  for (let event = waiting.shift(); event !== undefined; event = waiting.shift()) {
    const result = step(config, state, event);
    state = result.state;
    const write = result.effects.find((it) => it.kind === "persist");
    const sends = result.effects.filter((it) => it.kind === "send");
    const stream: HostView["stream"] = write ? [write, ...sends] : [];
    const up = abstractServer({ id: "a", state, durable, stream }, SERVERS);
    expect(up.pending).toHaveLength(write ? 1 : 0);
    if (write) {
      durable = durableAfter(durable, write);
      const { currentTerm, lastIndex, lastTerm } = write;
      waiting.unshift({ kind: "persisted", currentTerm, lastIndex, lastTerm });
    }
    const down = abstractServer({ id: "a", state: null, durable, stream: [] }, SERVERS);
    const { currentTerm, votedFor, log } = up;
    expect(down).toMatchObject({ role: "down", currentTerm, votedFor, log });
  }
  expect([state.role.kind, durable.entries.length]).toEqual(["leader", 2]);
});

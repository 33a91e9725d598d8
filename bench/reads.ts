/**
 * The cost of 10,000 clients that wait for a read at one follower: with one ReadIndex request each,
 * and with one for all, as the driver does.
 */
import {
  type Event,
  initialDurable,
  kernelConfig,
  type Message,
  recover,
  type State,
  step,
} from "../kernel/index.ts";
import { nanoseconds } from "./measure.ts";

export const READERS = 10_000;

export interface ReadCost {
  readonly name: string;
  /** The reads that the kernels know. */
  readonly pending: number;
  /** The JSON of one heartbeat. */
  readonly heartbeatBytes: number;
  /** Nanoseconds for the heartbeats to two peers. */
  readonly heartbeat: number;
  /** Nanoseconds to take one more read. */
  readonly oneMore: number;
}

const config = kernelConfig("n1", {
  preVote: false,
  checkQuorum: false,
  maxPendingReads: Number.POSITIVE_INFINITY,
});

function arrival(message: Message): Event {
  return { kind: "message", message };
}

function forwarded(read: string): Event {
  return arrival({ kind: "read-index-request", from: "n2", to: "n1", term: 1, read });
}

/** n1 leads, and runs a round for `count` reads of n2. */
function leaderWith(count: number): State {
  const bootstrap = { voters: ["n1", "n2", "n3"], outgoingVoters: [], learners: [] };
  const head = { from: "n2", to: "n1", term: 1 } as const;
  const first = { origin: "n2", read: "first" };
  const events: readonly Event[] = [
    { kind: "election-timeout" },
    { kind: "persisted", currentTerm: 1, lastIndex: 0, lastTerm: 0 },
    arrival({ kind: "request-vote-response", ...head, voteGranted: true }),
    { kind: "persisted", currentTerm: 1, lastIndex: 1, lastTerm: 1 },
    arrival({ kind: "append-entries-accepted", ...head, matchIndex: 1 }),
    // The others come while the first round runs, so the next one is for all of them.
    forwarded(first.read),
    ...Array.from({ length: count }, (_, i) => forwarded(`run.${i}`)),
    arrival({ kind: "heartbeat-response", ...head, context: [first] }),
  ];
  const { state } = recover(config, initialDurable(bootstrap));
  return events.reduce((before, event) => step(config, before, event).state, state);
}

export function readCosts(): readonly ReadCost[] {
  const rows = [
    { name: "a name for each client", pending: READERS },
    { name: "one name for all, as the driver asks", pending: 1 },
  ];
  return rows.map(({ name, pending }) => {
    const state = leaderWith(pending);
    const { effects } = step(config, state, { kind: "heartbeat-timeout" });
    const [sent] = effects.flatMap((it) => (it.kind === "send" ? [it.message] : []));
    const times = (event: Event) => (count: number) => {
      let last: unknown;
      for (let i = 0; i < count; i++) last = step(config, state, event);
      return last;
    };
    const works = [times({ kind: "heartbeat-timeout" }), times(forwarded("one more"))];
    const [heartbeat = 0, oneMore = 0] = nanoseconds(works, 200);
    return { name, pending, heartbeatBytes: JSON.stringify(sent).length, heartbeat, oneMore };
  });
}

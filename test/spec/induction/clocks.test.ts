/** The statement has reads under a lease, and they are stale if a host breaks its rules on time. */
import { expect, it } from "vitest";
import {
  type Event,
  type KernelConfig,
  kernelConfig,
  type Message,
} from "../../../kernel/index.ts";
import { falseIn } from "../../../spec/contract/evaluate.ts";
import { keepsRulesOfReads, properties, writeOf } from "../../../spec/statement/cluster.ts";
import { votersNamed, Walk } from "./walk.ts";

const LEASES = { leaseReads: true, checkQuorum: true, minimumElectionTimeout: 400 };

/** Three servers, of which a leads. Only b hears a. */
class Run extends Walk {
  constructor(ofLeader: Partial<KernelConfig> = LEASES) {
    super(votersNamed("a", "b", "c"), () => votersNamed("a", "b", "c"));
    for (const id of "abc") this.demand("start", id, kernelConfig(id, id === "a" ? ofLeader : {}));
    this.settle("ab", "a", { kind: "election-timeout" });
  }

  /** Sends the messages of the last turn that may leave. */
  messagesOf(id: string): Message[] {
    return this.lastOf(id).effects.flatMap((it, position) =>
      it.kind === "send" && this.attempt("send", id, this.cluster.lastTurn(id), position)
        ? it.message
        : [],
    );
  }

  /** Takes a step, and all that follow from it among the `connected` servers. */
  settle(connected: string, id: string, event: Event): void {
    this.demand("step", id, event, this.cluster.lastTurn(id));
    while (this.attempt("write", id));
    const [write, messages] = [writeOf(this.lastOf(id)), this.messagesOf(id)];
    if (write !== null) this.settle(connected, id, { ...write, kind: "persisted" });
    for (const message of messages.filter(({ to }) => connected.includes(to)))
      this.settle(connected, message.to, { kind: "message", message });
  }

  withRound(): this {
    this.settle("ab", "a", { kind: "read", read: "first" });
    return this;
  }

  restart(id: string): void {
    this.demand("crash", id);
    this.demand("start", id, kernelConfig(id));
  }

  /** b becomes the leader, and commits an entry that a lacks. */
  electB(timeout: "election-timeout" | "minimum-election-timeout" = "election-timeout"): void {
    this.settle("bc", "b", { kind: timeout });
    if (timeout !== "election-timeout") this.settle("bc", "b", { kind: "campaign" });
    expect(this.lastOf("b").state.commitIndex).toBeGreaterThan(this.lastOf("a").state.commitIndex);
  }

  /** What a does with a read, and what would be false if nothing were assumed of time. */
  read() {
    this.demand("step", "a", { kind: "read", read: "last" }, 0);
    this.judge("a");
    const { config, state, effects } = this.lastOf("a");
    const clocks = { ...this.cluster.clocks, areRulesKept: true };
    return {
      answers: effects.some(({ kind }) => kind === "read-ready"),
      keepsRules: keepsRulesOfReads(this.cluster),
      breaks: falseIn(properties({ ...this.cluster, clocks }, "a", config, state)),
    };
  }
}

const WAITS = { answers: false, keepsRules: true, breaks: [] };
const STALE = { answers: true, keepsRules: false, breaks: ["linearizableReads"] };

it("a leader answers alone until any clock has advanced by its timeout", () => {
  const run = new Run();
  run.demand("tick", "b", 5000);
  run.withRound().demand("tick", "b", 5399);
  expect(run.attempt("tick", "b", 5398)).toBe(false);
  expect(run.read()).toEqual({ answers: true, keepsRules: true, breaks: [] });
});

it.each(["election-timeout", "minimum-election-timeout"] as const)(
  "a promise may end by the %s once its time has passed, and no sooner",
  (timeout) => {
    const [timely, early] = [new Run().withRound(), new Run().withRound()];
    timely.demand("tick", "b", 400);
    timely.electB(timeout);
    timely.demand("step", "a", { kind: "lease-timeout" }, 0);
    early.demand("tick", "b", 399);
    early.electB(timeout);
    expect([timely.read(), early.read()]).toEqual([WAITS, STALE]);
  },
);

it("a follower's clock that runs too fast makes a read stale", () => {
  const run = new Run().withRound();
  run.demand("tick", "a", 200);
  run.demand("tick", "b", 400);
  run.electB();
  expect(run.cluster.clocks.areRulesKept).toBe(true);
  expect(run.read()).toEqual(STALE);
});

it("so does a restart that forgets to hold the timers back", () => {
  const run = new Run().withRound();
  run.restart("b");
  run.electB();
  expect(run.read()).toEqual(STALE);
});

it("so does a leader that does not say for how long it needs promises", () => {
  const run = new Run({ leaseReads: true, checkQuorum: true }).withRound();
  run.electB();
  expect(run.read()).toEqual(STALE);
});

it("so does a response that overtakes the write of its promise", () => {
  const run = new Run();
  run.demand("step", "a", { kind: "read", read: "first" }, 0);
  run.demand("step", "b", { kind: "message", message: run.messagesOf("a")[0]! }, 0);
  run.demand("step", "a", { kind: "message", message: run.messagesOf("b")[0]! }, 0);
  run.restart("b");
  run.electB();
  expect(run.read()).toEqual(STALE);
});

it("a response may overtake a write that only appends", () => {
  const run = new Run().withRound();
  for (const event of [{ kind: "propose", command: "x" }, { kind: "heartbeat-timeout" }] as const) {
    run.demand("step", "a", event, 0);
    run.demand("step", "b", { kind: "message", message: run.messagesOf("a")[0]! }, 0);
  }
  expect(writeOf(run.cluster.turn("b", run.cluster.lastDurable("b") + 1))).not.toBeNull();
  expect(run.messagesOf("b")).toMatchObject([{ kind: "heartbeat-response" }]);
  expect(run.cluster.clocks.areRulesKept).toBe(true);
});

it("without leases, reads are judged whatever the clocks have done", () => {
  const run = new Run({}).withRound();
  run.cluster = { ...run.cluster, clocks: { ...run.cluster.clocks, areRulesKept: false } };
  run.electB();
  expect(run.read()).toEqual(WAITS);
});

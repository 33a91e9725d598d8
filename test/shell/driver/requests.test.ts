/** Requests that race with other events: one real driver, n1 of three, and scripted peers. */
import { describe, expect, it } from "vitest";
import type { Message, ServerId, Snapshot } from "../../../kernel/index.ts";
import type { Answer, Result } from "../../../shell/base/task.ts";
import type { ServerRequest } from "../../../shell/calls/requests.ts";
import { Cluster, type Register, registerMachine } from "./cluster.ts";

type Parts<K extends Message["kind"]> = Omit<
  Extract<Message, { kind: K }>,
  "kind" | "from" | "to" | "term"
>;

/** n1 among scripted peers. Its messages go nowhere. */
function lone() {
  const kernel = { preVote: false, checkQuorum: false };
  const cluster = new Cluster({ servers: 3, seed: 1, kernel });
  const [n1] = cluster.servers as [Cluster["servers"][number]];
  const status = () => {
    if (n1.driver === null) throw new Error("n1 is down");
    return n1.driver.status;
  };
  const store = (): void => {
    while (n1.writing !== null) cluster.completeWrite(n1);
  };
  /** n1 hears a message. */
  const hear = <K extends Message["kind"]>(
    kind: K,
    from: ServerId,
    term: number,
    parts: Parts<K>,
    data: Uint8Array | null = null,
  ): void => {
    const message = { kind, from, to: "n1", term, ...parts } as unknown as Message;
    cluster.deliver({ message, data });
  };
  /** n1 is elected by the vote of n3, and what it appended is on n2's disk, too. */
  const lead = (): void => {
    cluster.input(n1, { kind: "event", event: { kind: "election-timeout" } });
    store();
    const { term } = status();
    hear("request-vote-response", "n3", term, { voteGranted: true });
    store();
    expect(status()).toMatchObject({ role: "leader", term });
    hear("append-entries-accepted", "n2", term, { matchIndex: status().lastIndex });
  };
  /** Asks n1; gives how that went, null while it has not. */
  const ask = <A>(make: (answer: Answer<A>) => ServerRequest<Register, number>) => {
    let result: Result<A> | null = null;
    const answer: Answer<A> = (outcome) => {
      expect(result).toBeNull();
      result = outcome;
    };
    cluster.input(n1, { kind: "request", request: make(answer) });
    return (): unknown => {
      if (result === null) return null;
      if ("value" in result) return result.value ?? "done";
      const { _tag, message } = result.error;
      return `${_tag}: ${message}`;
    };
  };
  return { cluster, n1, status, store, hear, lead, ask };
}

describe("a transfer of leadership", () => {
  /** n1 leads and hands over to n2, which campaigns: n1 follows nobody yet. */
  function campaigned() {
    const all = lone();
    all.lead();
    const outcome = all.ask<void>((answer) => {
      return { kind: "transfer-leadership", to: "n2", answer };
    });
    const sent = all.cluster.network.at(-1)?.message;
    expect(sent).toMatchObject({ kind: "timeout-now-request", to: "n2" });
    expect(outcome()).toBeNull();
    const { term, lastIndex: lastLogIndex } = all.status();
    const last = { lastLogIndex, lastLogTerm: term, leadershipTransfer: true };
    all.hear("request-vote-request", "n2", term + 1, last);
    all.store();
    expect(all.status()).toMatchObject({ role: "follower", leaderId: null, term: term + 1 });
    expect(outcome()).toBeNull();
    const leads = (id: ServerId, ofTerm: number): void =>
      all.hear("heartbeat-request", id, ofTerm, { leaderCommit: 0, context: [] });
    return { ...all, outcome, leads, term };
  }

  it("is not answered while its leader leads on", () => {
    const { cluster, n1, lead, hear, status, ask } = lone();
    lead();
    const outcome = ask<void>((answer) => ({ kind: "transfer-leadership", to: "n3", answer }));
    hear("heartbeat-response", "n2", status().term, { context: [] });
    cluster.input(n1, { kind: "wake" });
    expect([status().role, outcome()]).toEqual(["leader", null]);
  });

  it("succeeds once the target leads", () => {
    const { outcome, leads, term } = campaigned();
    leads("n2", term + 1);
    expect(outcome()).toBe("done");
  });

  it("is unknown once another leads", () => {
    const { outcome, leads, term } = campaigned();
    leads("n3", term + 2);
    expect(outcome()).toBe("OutcomeUnknown: n3 was elected, not n2");
  });

  it("is unknown once the old leader is elected again", () => {
    const { outcome, lead, status, term } = campaigned();
    lead();
    expect(status().term).toBe(term + 2);
    expect(outcome()).toBe("OutcomeUnknown: n1 was elected, not n2");
  });

  it("is unknown where the server stops before anybody is known to lead", () => {
    const { outcome, n1 } = campaigned();
    n1.driver?.stop({ message: "the disk is full" });
    expect(outcome()).toBe("OutcomeUnknown: the server stopped meanwhile: the disk is full");
  });
});

it("what a server had appended before it was removed is unknown once it learns that", () => {
  const { lead, hear, store, status, ask } = lone();
  lead();
  const command = ask<number>((answer) => ({ kind: "propose", command: "a", answer }));
  const change = ask<void>((answer) => {
    return { kind: "propose-configuration", voters: ["n1", "n2"], learners: [], answer };
  });
  const { term, lastIndex } = status();
  hear("request-vote-response", "n2", term, { voteGranted: false, removedAt: lastIndex });
  store();
  const unknown = "OutcomeUnknown: this server was removed meanwhile";
  expect([command(), change()]).toEqual([unknown, unknown]);
});

it("a change that was made for other members than the present ones is refused", () => {
  const { lead, status, ask } = lone();
  lead();
  const { configuration, lastIndex } = status();
  const wanted = { voters: configuration.voters, learners: ["n4"], force: true };
  const basedOn = { ...configuration, voters: ["n1", "n2"] };
  const change = ask<void>((answer) => ({
    kind: "propose-configuration",
    ...wanted,
    basedOn,
    answer,
  }));
  expect(change()).toMatch(/^Refused.*change/);
  expect(status().lastIndex).toBe(lastIndex);
});

describe("a snapshot", () => {
  const configuration = { voters: ["n1", "n2", "n3"], outgoingVoters: [], learners: [] };
  /** The snapshot of `taken` commands, up to the entry of that index. */
  function received(lastIndex: number): { snapshot: Snapshot; data: Uint8Array } {
    const state = { value: `v${lastIndex}`, taken: lastIndex };
    const data = new TextEncoder().encode(registerMachine.snapshot(state));
    return { snapshot: { lastIndex, lastTerm: 1, configuration }, data };
  }

  function install({ hear }: ReturnType<typeof lone>, lastIndex: number): void {
    const { snapshot, data } = received(lastIndex);
    hear("install-snapshot-request", "n2", 1, { snapshot }, data);
  }

  /** How far n1's machine is: its index, and how many commands it says that it has taken. */
  function machine({ n1, status }: ReturnType<typeof lone>) {
    return [status().appliedIndex, n1.driver?.machineState.taken];
  }

  const installs = ({ n1 }: ReturnType<typeof lone>) => n1.driver?.counters["snapshots_installed"];

  it("that is received replaces the state at once, and is acknowledged when it is stored", () => {
    const all = lone();
    const isAcknowledged = () =>
      all.cluster.network.some(({ message }) => message.kind === "append-entries-accepted");
    install(all, 5);
    expect([machine(all), installs(all), isAcknowledged()]).toEqual([[5, 5], undefined, false]);
    all.store();
    expect([machine(all), installs(all), isAcknowledged()]).toEqual([[5, 5], 1, true]);
  });

  it("that is received answers no read until it is stored", () => {
    const all = lone();
    const nothing = { prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 };
    all.hear("append-entries-request", "n2", 1, nothing);
    all.store();
    const answer = all.ask<Register>((answer) => ({ kind: "read", answer }));
    const sent = all.cluster.network.map(({ message }) => message);
    const { read } = sent.find((it) => it.kind === "read-index-request")!;
    all.hear("read-index-response", "n2", 1, { read, index: 5 });
    install(all, 5);
    expect(answer()).toBeNull();
    all.store();
    expect(answer()).toMatchObject({ value: "v5" });
  });

  it("that comes while an earlier one is being stored is not undone by that one", () => {
    const all = lone();
    install(all, 5);
    install(all, 9);
    all.cluster.completeWrite(all.n1);
    expect([machine(all), installs(all)]).toEqual([[9, 9], 1]);
    all.store();
    expect([machine(all), installs(all)]).toEqual([[9, 9], 2]);
  });

  it("that comes too late, while a later one is being stored, is not taken for that one", () => {
    const all = lone();
    install(all, 9);
    install(all, 5);
    all.store();
    expect(machine(all)).toEqual([9, 9]);
    // Nor is it kept for the next one.
    install(all, 12);
    all.store();
    expect(machine(all)).toEqual([12, 12]);
  });

  /** n1 leads, and has applied its no-op, its opening and one command. */
  function applied() {
    const all = lone();
    all.lead();
    all.ask((answer) => ({ kind: "propose", command: "a", answer }));
    all.store();
    const { term, lastIndex } = all.status();
    all.hear("append-entries-accepted", "n2", term, { matchIndex: lastIndex });
    expect(machine(all)).toEqual([3, 1]);
    const take = () => all.ask<Snapshot>((answer) => ({ kind: "take-snapshot", answer }));
    return { ...all, take, term };
  }

  it("asked for while one is being stored is that one, unless entries were applied since", () => {
    const all = applied();
    const [first, same] = [all.take(), all.take()];
    expect(all.n1.saving?.snapshot.lastIndex).toBe(3);
    all.ask((answer) => ({ kind: "propose", command: "c", answer }));
    all.store();
    all.hear("append-entries-accepted", "n2", all.term, { matchIndex: 4 });
    const second = all.take();
    expect([first(), second(), all.status().appliedIndex]).toEqual([null, null, 4]);
    all.cluster.completeSnapshot(all.n1);
    const snapshot = { lastIndex: 3, lastTerm: all.term, configuration };
    expect(all.status().snapshotIndex).toBe(3);
    // A restart would not begin at it yet.
    expect(first()).toBeNull();
    all.store();
    expect([first(), same(), second()]).toEqual([snapshot, snapshot, null]);
    all.cluster.completeSnapshot(all.n1);
    all.store();
    expect(second()).toEqual({ ...snapshot, lastIndex: 4 });
    expect(all.n1.driver?.counters["snapshots_taken"]).toBe(2);
  });

  it("asked for again where nothing came since is the one that there is", () => {
    const all = applied();
    all.take();
    all.cluster.completeSnapshot(all.n1);
    all.store();
    const again = all.take();
    expect(all.n1.saving).toBeNull();
    expect(again()).toEqual({ lastIndex: 3, lastTerm: all.term, configuration });
  });

  it("asked for where one is stored, and the log not compacted yet, is that one", () => {
    const all = applied();
    for (const command of ["c", "d"]) all.ask((answer) => ({ kind: "propose", command, answer }));
    all.store();
    all.hear("append-entries-accepted", "n2", all.term, { matchIndex: 5 });
    all.hear("append-entries-accepted", "n3", all.term, { matchIndex: 5 });
    all.cluster.input(all.n1, { kind: "wake" });
    expect(all.n1.saving?.snapshot.lastIndex).toBe(5);
    all.cluster.completeSnapshot(all.n1);
    expect(all.status().snapshotIndex).toBe(0);
    const taken = all.take();
    expect(all.n1.saving).toBeNull();
    all.store();
    expect(taken()).toEqual({ lastIndex: 5, lastTerm: all.term, configuration });
    expect(all.status().snapshotIndex).toBe(5);
  });

  it("asked for while a received one is being stored waits for that", () => {
    const all = lone();
    install(all, 5);
    const early = all.ask<Snapshot>((answer) => ({ kind: "take-snapshot", answer }));
    expect(early()).toBeNull();
    all.store();
    expect(early()).toEqual(received(5).snapshot);
    const then = all.ask<Snapshot>((answer) => ({ kind: "take-snapshot", answer }));
    expect(then()).toEqual(received(5).snapshot);
  });

  it("that is being stored when the server stops fails its request", () => {
    const all = applied();
    const outcome = all.take();
    all.n1.driver?.stop({ message: "the disk is full" });
    expect(outcome()).toBe("Stopped: the disk is full");
  });
});

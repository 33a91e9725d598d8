/** What an audit says of the theorem's assumptions: of healthy clusters, and of planted faults. */
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import {
  type Durable,
  type Effect,
  type Event,
  kernelConfig,
  recover,
  type SendEffect,
  step,
} from "../../../../kernel/index.ts";
import { audit } from "../../../../model-checker/raft/audit/audit.ts";
import type { AuditReport } from "../../../../model-checker/raft/audit/report.ts";
import { previousRun } from "../../../../shell/journal/journal.ts";
import { JournalWriter } from "../../../../shell/journal/writer.ts";
import { ASSUMPTIONS } from "../../../../spec/statement/assumptions.ts";
import { quorate } from "../../../cli/run.ts";
import type { ClusterOptions } from "../../../shell/driver/cluster.ts";
import {
  busyWorkload,
  contentsOf,
  type Files,
  inDirectory,
  journaledCluster,
  withLines,
  write,
} from "./journals.ts";

const HEALTHY = {
  names: "not visible",
  founders: "checked",
  states: "checked",
  order: "not visible",
  writes: "checked",
  messages: "checked",
  snapshots: "not visible",
  reads: "checked",
  timers: "checked",
  drift: "checked",
};
const PARTLY = Object.fromEntries(
  Object.entries(HEALTHY).map(([name, it]) => [name, it === "checked" ? "partly checked" : it]),
);

function summaryOf({ verdict, assumptions }: AuditReport) {
  return { verdict, ...Object.fromEntries(assumptions.map((it) => [it.name, it.status])) };
}

const auditOf = (directory: string) => audit({ directories: [directory], conformance: false });

function audited(files: Files): Promise<AuditReport> {
  return inDirectory((directory) => {
    write(directory, files);
    return auditOf(directory);
  });
}

/** Every server restarts once, and has several files. */
function lived(options: Partial<ClusterOptions> = {}): Promise<Files> {
  return inDirectory((directory) => {
    const { cluster, seal } = journaledCluster(directory, {
      servers: 3,
      joining: 1,
      seed: 1,
      ...options,
    });
    busyWorkload(cluster, 150, 0);
    for (const server of cluster.servers) {
      cluster.crash(server);
      cluster.start(server);
    }
    busyWorkload(cluster, 150, 0);
    seal();
    return contentsOf(directory);
  });
}

const healthy = await lived();

function diskOf(...voters: string[]): Durable {
  const configuration = { voters, outgoingVoters: [], learners: [] };
  return {
    currentTerm: 0,
    votedFor: null,
    snapshot: { lastIndex: 0, lastTerm: 0, configuration },
    entries: [],
  };
}

/** Starts a run of a host that does whatever it is told, and writes it into its journal. */
function hostIn(directory: string, server: string, disk = diskOf("n1", "n2")) {
  const writer = new JournalWriter(
    { directory, cluster: "test", server },
    previousRun(directory, server),
  );
  const config = kernelConfig(server, { preVote: false });
  const host = {
    state: recover(config, disk).state,
    take(event: Event) {
      const { state, effects } = step(config, host.state, event);
      host.state = state;
      writer.stepped(event, state, effects);
      writer.flush();
      return effects;
    },
    close: () => writer.close(),
  };
  writer.started(config, disk, host.state);
  writer.flush();
  return host;
}

type Start = (server: string, disk?: Durable) => ReturnType<typeof hostIn>;

/** The audit of the runs that `act` starts. The latest run of each server is sealed. */
function acted(act: (start: Start) => void): Promise<AuditReport> {
  return inDirectory((directory) => {
    const latest = new Map<string, ReturnType<Start>>();
    act((server, disk) => {
      const host = hostIn(directory, server, disk);
      latest.set(server, host);
      return host;
    });
    for (const host of latest.values()) host.close();
    return auditOf(directory);
  });
}

const READ = { kind: "read", read: "r" } as const;
const CAMPAIGN = { kind: "campaign" } as const;
const WRITTEN = { kind: "persisted", currentTerm: 1, lastIndex: 0, lastTerm: 0 } as const;

describe("an audit accuses no healthy cluster", () => {
  it("with restarts, reads and several files in a run", async () => {
    const reading = [...healthy].filter(([, text]) => text.includes('{"kind":"read"'));
    expect(new Set(reading.map(([name]) => name.slice(3, 9))).size).toBe(2);
    expect([...healthy.keys()]).toContainEqual(expect.stringContaining("-0002.jsonl"));
    expect(summaryOf(await audited(healthy))).toEqual({ verdict: "verified", ...HEALTHY });
  });

  it.each([
    ["a server", "n2-", "incomplete"],
    ["an old run", "n2-000001-", "verified"],
  ])("without the journal of %s", async (_, prefix, verdict) => {
    const files = new Map([...healthy].filter(([name]) => !name.startsWith(prefix)));
    expect(summaryOf(await audited(files))).toEqual({ verdict, ...PARTLY });
  });

  it("without the last lines of a sender", async () => {
    const last = [...healthy.keys()].findLast((it) => it.startsWith("n1-")) ?? "";
    const files = withLines(healthy, last, (lines) => lines.slice(0, 1));
    const expected = { verdict: "verified", ...HEALTHY, messages: "partly checked" };
    expect(summaryOf(await audited(files))).toEqual(expected);
  });

  it("in format version 1", async () => {
    const report = await auditOf(join(import.meta.dirname, "version-1", "cluster"));
    expect(report.verdict).toBe("verified");
    expect(report.assumptions.map(({ status }) => status)).not.toContain("broken");
  });

  it("that repeats a pending read, which is outside the theorem", async () => {
    const report = await acted((start) => {
      const host = start("n1", diskOf("n1"));
      // The read waits for the first commit of the new leader.
      for (const event of [CAMPAIGN, WRITTEN, READ, READ]) host.take(event);
    });
    expect(summaryOf(report)).toEqual({ verdict: "verified", ...HEALTHY, reads: "outside" });
  });

  it("whose founders are in another order, and whose servers give a read the same name", async () => {
    const report = await acted((start) => {
      start("n1").take(READ);
      start("n2", diskOf("n2", "n1")).take(READ);
    });
    expect(summaryOf(report)).toEqual({ verdict: "verified", ...HEALTHY });
  });

  it("with leases, whose clocks no journal shows", async () => {
    const report = await audited(await lived({ kernel: { leaseReads: true } }));
    const ofTime = { timers: "not visible", drift: "not visible" };
    expect(summaryOf(report)).toEqual({ verdict: "verified", ...HEALTHY, ...ofTime });
  });

  it("that was restored from a backup, which is outside the theorem", async () => {
    const empty = diskOf("n1");
    const snapshot = { ...empty.snapshot, lastIndex: 7, lastTerm: 2 };
    const report = await acted((start) =>
      start("n1", { ...empty, currentTerm: 2, snapshot }).take(CAMPAIGN),
    );
    expect(summaryOf(report)).toEqual({ verdict: "verified", ...PARTLY, founders: "outside" });
  });
});

/** The request for a vote that a campaign makes wait for its write. */
function requestOf(host: ReturnType<Start>): Event {
  const send = host.take(CAMPAIGN).find((it) => it.kind === "send");
  if (send === undefined) throw new Error("no request");
  return { kind: "message", message: send.message };
}

const PLANTED: readonly (readonly [string, string, string, (start: Start) => void])[] = [
  [
    "two processes of one server",
    "names",
    "Hash Chain",
    (start) => {
      const first = start("n1");
      start("n1");
      first.take(READ);
    },
  ],
  [
    "other founders",
    "founders",
    "Snapshots Are Committed",
    (start) => {
      start("n1");
      start("n2", diskOf("n2"));
    },
  ],
  [
    "a step from an old state",
    "states",
    "Reproducible Step",
    (start) => {
      const host = start("n1");
      const { state } = host;
      host.take(CAMPAIGN);
      host.state = state;
      host.take(CAMPAIGN);
    },
  ],
  [
    "a message that overtook a lost write",
    "order",
    "Messages Were Sent",
    (start) => {
      start("n2").take(requestOf(start("n1")));
      start("n1");
    },
  ],
  ["a report of no write", "writes", "Durable State", (start) => start("n1").take(WRITTEN)],
  [
    "a disk that was rolled back",
    "writes",
    "Durable State",
    (start) => {
      const host = start("n1");
      host.take(CAMPAIGN);
      host.take(WRITTEN);
      start("n1");
    },
  ],
  [
    "a lease promise that a restart has lost",
    "writes",
    "Durable State",
    (start) => {
      start("n1", { ...diskOf("n1", "n2"), leasePromise: 0 });
      start("n1");
    },
  ],
  [
    "a lease promise that a restart has shortened",
    "writes",
    "Durable State",
    (start) => {
      for (const leasePromise of [400, 399]) start("n1", { ...diskOf("n1", "n2"), leasePromise });
    },
  ],
  [
    "a message that nobody sent",
    "messages",
    "Messages Were Sent",
    (start) => {
      start("n1");
      const message = {
        kind: "heartbeat-request",
        from: "n1",
        to: "n2",
        term: 1,
        leaderCommit: 0,
        context: [],
      } as const;
      start("n2").take({ kind: "message", message });
    },
  ],
  [
    "the name of a read, again after a restart",
    "reads",
    "Reads Have New Names",
    (start) => {
      start("n1").take(READ);
      start("n1").take(READ);
    },
  ],
];

it.each(PLANTED)(
  "an audit names the assumption that is broken by %s",
  async (_, name, rule, act) => {
    const { fault, assumptions } = await acted(act);
    expect(fault?.rule).toBe(rule);
    expect(assumptions.filter(({ status }) => status === "broken").map((it) => it.name)).toEqual([
      name,
    ]);
    expect(assumptions.map(({ status }) => status)).not.toContain("checked");
  },
);

it("a message may arrive once its write was reported", async () => {
  const report = await acted((start) => {
    const sender = start("n1");
    const request = requestOf(sender);
    sender.take(WRITTEN);
    start("n2").take(request);
  });
  expect(summaryOf(report)).toEqual({ verdict: "verified", ...HEALTHY });
});

it.each([
  ["only appends", "verified", true],
  ["has its term", "violated", false],
])("a heartbeat response overtakes a lost write that %s: %s", async (_, verdict, isTermStored) => {
  const report = await acted((start) => {
    const [n1, n2, n3] = ["n1", "n2", "n3"].map((id) => start(id, diskOf("n1", "n2", "n3")));
    const to = (id: string, effects: readonly Effect[]): Event => {
      const send = effects.find((it) => it.kind === "send" && it.message.to === id);
      return { kind: "message", message: (send as SendEffect).message };
    };
    const requests = n1!.take(CAMPAIGN);
    n1!.take(WRITTEN);
    const vote = n2!.take(to("n2", requests));
    n2!.take(WRITTEN);
    const entries = n1!.take(to("n1", vote));
    const [id, follower] = isTermStored ? ["n2", n2!] : ["n3", n3!];
    follower.take(to(id, entries));
    n1!.take(to("n1", follower.take(to(id, n1!.take({ kind: "heartbeat-timeout" })))));
  });
  expect(report.verdict).toBe(verdict);
});

it("a run that ends on a full file is no violation", () =>
  inDirectory(async (directory) => {
    const options = { directory, cluster: "test", server: "n1", maxFileBytes: 1 };
    const [config, disk] = [kernelConfig("n1"), diskOf("n1")];
    const writer = new JournalWriter(options, null);
    writer.started(config, disk, recover(config, disk).state);
    writer.close();
    expect(await auditOf(directory)).toMatchObject({
      fault: null,
      gaps: ["the journals have no step"],
    });
  }));

it("the command lists each assumption, as text and as JSON", () =>
  inDirectory(async (directory) => {
    write(directory, healthy);
    const args = ["audit", directory, "--replay-only"];
    const { stdout } = await quorate(args);
    for (const [name, status] of Object.entries(HEALTHY))
      expect(stdout).toMatch(new RegExp(`^ {2}${name} +${status} `, "m"));
    const { assumptions } = JSON.parse((await quorate([...args, "--json"])).stdout) as AuditReport;
    expect(assumptions.map(({ assumes }) => assumes)).toEqual(Object.values(ASSUMPTIONS));
  }));

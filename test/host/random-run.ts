/** Three cores on a bad network, with slow disks and machines. A model watches each. */
import { ok, strictEqual } from "node:assert";
import type * as Core from "../../host/index.ts";
import { defaultTiming } from "../../host/index.ts";
import {
  initialDurable,
  kernelConfig,
  type Message,
  recover,
  transferOf,
} from "../../kernel/index.ts";
import { randomNumbers } from "../../lib/tables/random-numbers.ts";
import { type EverySetting, serverSettings } from "../../model-checker/raft/model/bounds.ts";
import { type Input, Model } from "./model.ts";

const IDS = ["n1", "n2", "n3"];

interface Server {
  readonly settings: Core.HostSettings;
  readonly model: Model;
  /** What the machine has not done yet. */
  readonly backlog: Core.Action[];
  host: Core.HostState<number>;
  isWriting: boolean;
  appliedIndex: number;
}

/** The kernel's settings in the run of `seed`. Half of the runs have the switches of our servers. */
export function settingsOf(seed: number): EverySetting {
  const random = randomNumbers(~seed);
  const oneOf = <T>(...values: T[]): T => values[Math.floor(random() * values.length)]!;
  const isServer = oneOf(true, false);
  const drawn = (ofServers: boolean): boolean => (isServer ? ofServers : oneOf(true, false));
  return {
    preVote: drawn(serverSettings.preVote),
    checkQuorum: drawn(serverSettings.checkQuorum),
    pairReads: drawn(serverSettings.pairReads),
    leaseReads: seed % 2 === 0,
    minimumElectionTimeout: defaultTiming.electionTimeout,
    maxEntriesPerMessage: oneOf(2, 64, 512),
    maxCharsPerMessage: oneOf(8, 1 << 15, 1 << 20),
    maxInFlight: oneOf(2, 16, 64),
    maxCharsInFlight: oneOf(30, 1 << 20, 1 << 23),
    maxCommandChars: oneOf(3, 1 << 20),
    maxUncommittedChars: 60,
    maxPendingReads: oneOf(2, 16, 16),
  };
}

/** Throws `AssertionError` if a core differs from its model, or lies. Returns what it answered. */
export function randomRun(core: typeof Core, seed: number, moves = 1500): readonly string[] {
  const random = randomNumbers(seed);
  const below = (limit: number): number => Math.floor(random() * limit);
  const network: Message[] = [];
  const answers: Core.Answer<number, string>[] = [];
  const committed = new Set<number>();
  /** The kind of each request, by ticket. */
  const kinds: string[] = [];
  const ticketFor = (kind: string): number => kinds.push(kind) - 1;
  // Otherwise a deposed leader mostly gets a snapshot, and never applies its rival's entries.
  const keepsLog = seed % 3 === 0;
  // Chance alone seldom lets a rival displace a leader's proposals within a short run.
  let losesFirstLeader = seed % 6 === 3;
  let now = 0;
  let cutOff: string | undefined;
  const clockNow = (): Core.Clock => ({ now, wall: now, jitterMs: below(400) });

  const servers = IDS.map((id): Server => {
    const config = kernelConfig(id, settingsOf(seed));
    const settings = core.hostSettings(config, id);
    const durable = initialDurable({ voters: IDS, outgoingVoters: [], learners: [] });
    const clock = clockNow();
    const model = new Model(id, durable, recover(settings.config, durable).effects, clock);
    const host = core.startHost<number>(settings, durable, clock);
    return { settings, model, host, backlog: [], isWriting: false, appliedIndex: 0 };
  });

  function feed(server: Server, input: Input): void {
    const clock = clockNow();
    const result = core.stepHost(server.settings, server.host, input, clock);
    server.model.check(input, clock, result);
    server.host = result.host;
    strictEqual(core.needsFlush(server.host), server.model.needsFlush);
    answers.push(...result.answers);
    for (const action of result.actions) {
      if ("message" in action) network.push(action.message);
      if (action.kind === "persist") server.isWriting = true;
      if (action.kind === "apply" || action.kind === "install-snapshot")
        server.backlog.push(action);
      if (action.kind !== "send-snapshot") continue;
      feed(server, {
        kind: "event",
        event: { kind: "snapshot-sent", ...transferOf(action.message) },
      });
    }
  }

  function apply(server: Server): void {
    const action = server.backlog.shift();
    if (action?.kind === "install-snapshot") {
      server.appliedIndex = action.snapshot.lastIndex;
      feed(server, { kind: "installed", ...action.snapshot });
    } else if (action?.kind === "apply") {
      const entries = action.entries.map(({ index, term, payload }) => {
        return { index, term, response: payload.kind === "command" ? payload.command : "none" };
      });
      for (const { response } of entries) committed.add(Number(response));
      server.appliedIndex += entries.length;
      feed(server, { kind: "applied", entries });
    }
    feed(server, { kind: "serve-reads", appliedIndex: server.appliedIndex });
  }

  function request(server: Server): Input {
    const some = (kind: string) => Array.from({ length: 1 + below(3) }, () => ticketFor(kind));
    const draw = below(100);
    if (draw < 40) {
      const proposals = some("proposal").map((ticket) => ({ ticket, command: `${ticket}` }));
      return { kind: "propose", proposals };
    }
    if (draw < 70) return { kind: "read", tickets: some("read") };
    if (draw < 82) {
      const learners = below(4) === 0 ? [IDS[below(3)]!] : [];
      const voters = IDS.filter((id) => !learners.includes(id));
      if (below(2) === 0) learners.push("absent");
      return {
        kind: "propose-configuration",
        ticket: ticketFor("change"),
        voters,
        learners,
        force: true,
      };
    }
    if (draw < 86)
      return { kind: "transfer-leadership", ticket: ticketFor("transfer"), to: IDS[below(3)]! };
    if (draw < 87) return { kind: "abandon" };
    if (draw < 90 || keepsLog) return { kind: "abandon-reads", count: below(5) };
    return { kind: "event", event: { kind: "snapshot-taken", lastIndex: server.appliedIndex } };
  }

  function write(server: Server): void {
    if (!server.isWriting) return;
    server.isWriting = false;
    feed(server, { kind: "written" });
  }

  function flush(server: Server): void {
    while (core.needsFlush(server.host)) feed(server, { kind: "flush" });
  }

  /** The first leader stays cut off until there is a second. */
  function cutOffFirstLeader(): void {
    const leaders = IDS.filter((_, at) => servers[at]!.host.kernel.role.kind === "leader");
    cutOff = leaders.length === 1 ? leaders[0] : undefined;
    losesFirstLeader = leaders.length < 2;
  }

  for (let move = 0; move < moves; move++) {
    const server = servers[below(3)]!;
    now += below(12);
    if (below(200) === 0) cutOff = IDS[below(4)];
    if (losesFirstLeader) cutOffFirstLeader();
    for (const message of network.splice(below(2), 3)) {
      const receiver = servers[IDS.indexOf(message.to)];
      if (!receiver || cutOff === message.to || cutOff === message.from) continue;
      feed(receiver, { kind: "event", event: { kind: "message", message } });
    }
    if (below(server.host.kernel.role.kind === "leader" ? 2 : 8) === 0)
      feed(server, request(server));
    if (below(3) === 0) write(server);
    if (below(3) === 0) apply(server);
    if (below(2) === 0) feed(server, { kind: "tick", mayCampaign: below(10) > 0 });
    if (move % 61 === 0) feed(server, { kind: "hint", peer: IDS[move % 3]!, isUp: move % 4 === 0 });
    if (below(5) > 0) flush(server);
  }

  for (const server of servers) {
    for (flush(server); server.isWriting; flush(server)) write(server);
    feed(server, { kind: "abandon" });
    feed(server, { kind: "abandon-reads", count: Infinity });
  }
  strictEqual(answers.length, kinds.length);
  strictEqual(new Set(answers.map(({ ticket }) => ticket)).size, kinds.length);
  for (const it of answers) {
    if (it.kind === "applied") strictEqual(it.response, `${it.ticket}`);
    if (it.kind === "rejected" || it.kind === "displaced") ok(!committed.has(it.ticket));
  }
  return answers.map((it) => `${kinds[it.ticket]} ${it.kind === "unknown" ? it.reason : it.kind}`);
}

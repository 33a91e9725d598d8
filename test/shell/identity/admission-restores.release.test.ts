/**
 * The first start after a restore, model-checked on the real functions. A member is late for as
 * long as it gets no message. Any server that has admitted a peer has a majority, and may commit a
 * record. With one message in flight none is overtaken, as on a connection.
 */
import { expect, it } from "vitest";
import { noConfiguration } from "../../../kernel/index.ts";
import {
  checkProtocol,
  formatCounterexample,
  type Protocol,
} from "../../../model-checker/index.ts";
import * as admission from "../../../shell/identity/admission.ts";
import {
  type AdmissionState,
  awaitsId,
  type Peer,
} from "../../../shell/identity/admission-state.ts";
import type { Introduction, StoredIdentity } from "../../../shell/interfaces/identity.ts";
import { sorted } from "./scenarios.ts";

const VOTERS = ["n1", "n2", "n3"];
const SECOND_DISK = "no id takes part from a second disk";

interface Server {
  readonly self: AdmissionState;
  /** What a crash leaves of `self.stored`. */
  readonly durable: StoredIdentity;
  /** Whether each peer had a cluster id when it was last heard. Only a seeded bug keeps this. */
  readonly hadId: Readonly<Record<string, boolean>>;
}

interface Code extends Pick<typeof admission, "meet" | "mustBeDurable"> {
  /** A rule by which the restored server alone decides whether it invites a blank one. */
  readonly invites?: (server: Server, to: string) => boolean;
}

/** `n3` may lose its disk once, and `n1` may crash at any time. */
const RESTORED = {
  "all are restored": VOTERS,
  "two are restored, and one of them loses its disk": ["n1", "n3"],
  "two are restored, and the third loses its disk": ["n1", "n2"],
  "one is restored, and another loses its disk": ["n1"],
  "one is restored, and loses its disk": ["n3"],
};

function withVoters(self: AdmissionState): AdmissionState {
  return { ...self, configuration: { ...noConfiguration, voters: VOTERS }, snapshotVoters: VOTERS };
}

function boot(id: string, directory: string, stored: StoredIdentity): Server {
  const data = { directory, run: directory, found: 1, writes: 1, earlier: [] };
  const joins = { bootstrapMembers: [], bootstrapHash: "", isAlone: false };
  const self = admission.started({ id, data, stored, ...joins });
  return { self: directory === "restored" ? withVoters(self) : self, durable: stored, hadId: {} };
}

const takesPart = ({ self }: Server) => self.blank === null && self.excluded === null;

function recordOf({ id, data, stored }: AdmissionState) {
  const met = [...Object.entries(stored.peers), [id, data] as const];
  const incarnations = Object.fromEntries(met.map(([name, it]) => [name, it.directory]));
  return { id: "second", incarnations, isLogged: true };
}

function inputs(id: string, server: Server): string[] {
  const { data, stored, snapshotVoters } = server.self;
  const all = VOTERS.filter((it) => it !== id).map((it) => `tell ${it}`);
  if (takesPart(server) && Object.keys(stored.peers).length > 0)
    all.push(snapshotVoters.length === 0 ? "install" : "record");
  if (id === "n1") all.push("crash");
  if (id === "n3" && data.directory !== "wiped") all.push("wipe");
  return all;
}

function introductionOf(server: Server, to: string, { invites }: Code): Introduction {
  const isMember = server.self.snapshotVoters.length > 0 && (invites?.(server, to) ?? true);
  const whole = admission.introduction(server.self, to, isMember ? "voter" : null);
  const { mustHear, ...unconditional } = whole;
  return invites ? unconditional : whole;
}

function become(server: Server, next: AdmissionState, code: Code): Server {
  // No write is counted here, so these would only multiply the states.
  const { witnessed, ...stored } = next.stored;
  const durable = code.mustBeDurable(server.self, next) ? stored : server.durable;
  const excluded = next.excluded && "excluded";
  return { ...server, self: { ...next, stored, excluded, witnesses: {} }, durable };
}

function afterInput(server: Server, input: string, code: Code): Server {
  const { self, durable } = server;
  if (input === "wipe") return boot(self.id, "wiped", { peers: {} });
  if (input === "crash") return boot(self.id, self.data.directory, durable);
  if (input === "install") return { ...server, self: withVoters(self) };
  return become(server, admission.afterRecord(self, recordOf(self)), code);
}

/** The history has the directories of `n3` from which a peer has taken Raft's messages. */
type Restore = Protocol<Server, Peer, string, string, readonly string[]>;

function protocolOf(restored: readonly string[], code: Code = admission): Restore {
  const first = (id: string) =>
    restored.includes(id)
      ? boot(id, "restored", { peers: {}, backup: "monday" })
      : boot(id, "empty", { peers: {} });
  return {
    processes: sorted(Object.fromEntries(VOTERS.map((id) => [id, first(id)]))),
    inputs,
    step(id, server, event) {
      if (event.kind === "message") {
        const { id: from, data, identity } = event.message;
        const { next: self, refusal } = code.meet(server.self, event.message);
        const keeps = code.invites && id === "n2" && from === "n1";
        const hadId = keeps ? { n1: identity?.cluster !== undefined } : server.hadId;
        const next = sorted({ ...become(server, self, code), hadId });
        const passes = refusal === null && takesPart(next) && identity?.founding === undefined;
        return { next, seen: passes && from === "n3" ? [data!.directory] : [] };
      }
      const [input, to] = event.input.split(" ") as [string, string];
      if (input !== "tell") return { next: sorted(afterInput(server, input, code)) };
      const message = { id, data: server.self.data, identity: introductionOf(server, to, code) };
      return { next: server, sent: [{ to, message: sorted(message) }] };
    },
    history: { initial: [], after: (all, directory) => [...new Set([...all, directory])].sort() },
    always: {
      [SECOND_DISK]: { over: "history", holds: (all) => all.length <= 1 },
      "only the wiped disk is ever excluded": {
        over: "process",
        holds: ({ self }) => self.excluded === null || self.data.directory === "wiped",
      },
    },
  };
}

async function expectExhausted(protocol: Restore): Promise<void> {
  const { verdict, violation, unreached, gaps } = await checkProtocol(protocol, { messages: 1 });
  expect(
    violation && [violation.property, ...formatCounterexample(protocol, violation.steps)],
  ).toBeNull();
  expect({ verdict, unreached, gaps }).toEqual({ verdict: "exhausted", unreached: [], gaps: [] });
}

it.each(Object.entries(RESTORED))("all holds if %s", (_, restored) =>
  expectExhausted({
    ...protocolOf(restored),
    sometimes: {
      "the wiped disk waits for a new id": { over: "process", holds: ({ self }) => awaitsId(self) },
      "all three are bound": {
        over: "process",
        holds: ({ self }) => Object.keys(self.stored.cluster?.incarnations ?? {}).length === 3,
      },
    },
  }),
);

it.each([
  { restored: ["n1"], running: VOTERS },
  { restored: ["n1", "n2"], running: VOTERS },
  { restored: ["n1", "n2"], running: ["n1", "n2"] },
])("$running get an id in every fair run, if $restored are restored", ({ restored, running }) =>
  expectExhausted({
    ...protocolOf(restored),
    inputs: (id, server) =>
      inputs(id, server).filter((it) => running.includes(id) && it !== "wipe" && it !== "crash"),
    eventually: {
      "all have an id": {
        over: "all",
        holds: (all) => running.every((id) => all[id]?.self.stored.cluster !== undefined),
      },
    },
  }),
);

it.each<[string, Partial<Code>]>([
  ["one restored server's word lets an empty one in", { invites: () => true }],
  [
    "a restored server invites an empty one as soon as it has a cluster id",
    { invites: ({ self }) => self.stored.cluster !== undefined },
  ],
  [
    "a restored server invites an empty one if it has heard all others without a cluster id",
    { invites: ({ hadId }) => hadId["n1"] === false },
  ],
  [
    "a crash before the first record forgets a directory",
    { mustBeDurable: (before, next) => before.stored.cluster !== next.stored.cluster },
  ],
])("a seeded bug is caught: %s", async (_, bug) => {
  const protocol = protocolOf(VOTERS, { ...admission, ...bug });
  const { violation } = await checkProtocol(protocol, { messages: 1 });
  expect(violation?.property).toBe(SECOND_DISK);
});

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
import type { StoredIdentity } from "../../../shell/interfaces/identity.ts";
import { sorted } from "./scenarios.ts";

const VOTERS = ["n1", "n2", "n3"];
const SECOND_DISK = "no id takes part from a second disk";

type Code = Pick<typeof admission, "started" | "meet" | "mustBeDurable">;

/** `voted` is a restored directory with which 0.10.0 has voted, without a bootstrap. */
type Directory = "restored" | "voted" | "restored again" | "of another backup" | "wiped";

interface Server {
  readonly self: AdmissionState;
  /** What a crash leaves of `self.stored`. */
  readonly durable: StoredIdentity;
}

/** `lost` may lose its disk once, and `n2` may crash at any time. */
interface Scenario {
  readonly voted: readonly string[];
  readonly lost: string;
}

const SCENARIOS = {
  "the coordinator loses its disk": { voted: [], lost: "n1" },
  "another member loses its disk": { voted: [], lost: "n3" },
  "two have voted without a bootstrap, and one loses its disk": { voted: ["n1", "n3"], lost: "n3" },
  "two have voted without a bootstrap, and the third loses its disk": {
    voted: ["n1", "n2"],
    lost: "n3",
  },
  "all have voted without a bootstrap": { voted: VOTERS, lost: "n3" },
} satisfies Record<string, Scenario>;

function boot(id: string, directory: Directory, code: Code, found?: StoredIdentity): Server {
  const writes = directory === "voted" ? 2 : 1;
  const data = { directory, run: directory, found: writes, writes, earlier: [] };
  const isWiped = directory === "wiped";
  const backup = directory === "of another backup" ? "tuesday" : "monday";
  const stored = found ?? { peers: {}, ...(!isWiped && { backup }) };
  const voters = isWiped ? [] : VOTERS;
  const bootstrap = { bootstrapMembers: voters, bootstrapHash: voters.join(), isAlone: false };
  const self = code.started({ id, data, stored, ...bootstrap });
  const configuration = { ...noConfiguration, voters };
  return { self: { ...self, configuration, hasTerm: !isWiped }, durable: stored };
}

const takesPart = ({ self }: Server) => self.blank === null && self.excluded === null;
const isFirst = ({ self }: Server) => ["restored", "voted"].includes(self.data.directory);

function recordOf({ id, data, stored }: AdmissionState) {
  const met = [...Object.entries(stored.peers), [id, data] as const];
  const incarnations = Object.fromEntries(met.map(([name, it]) => [name, it.directory]));
  return { id: "second", incarnations, isLogged: true };
}

function healthyInputs(id: string, server: Server): string[] {
  const { cluster, peers } = server.self.stored;
  const mayLead = takesPart(server) && (cluster !== undefined || Object.keys(peers).length > 0);
  const told = VOTERS.filter((it) => it !== id).map((it) => `tell ${it}`);
  return mayLead ? [...told, "record"] : told;
}

function become(server: Server, next: AdmissionState, code: Code): Server {
  // No write is counted here, so these would only multiply the states.
  const { witnessed, ...stored } = next.stored;
  const durable = code.mustBeDurable(server.self, next) ? stored : server.durable;
  const excluded = next.excluded && "excluded";
  return { self: { ...next, stored, excluded, witnesses: {} }, durable };
}

function afterInput(server: Server, input: string, code: Code): Server {
  const { self, durable } = server;
  if (input === "wipe") return boot(self.id, "wiped", code);
  if (input === "restore") return boot(self.id, "restored again", code);
  if (input === "misrestore") return boot(self.id, "of another backup", code);
  if (input === "crash") return boot(self.id, self.data.directory as Directory, code, durable);
  return become(server, admission.afterRecord(self, recordOf(self)), code);
}

/** The history has the directories of `lost` from which a peer has taken Raft's messages. */
type Restore = Protocol<Server, Peer, string, string, readonly string[]>;

function protocolOf({ voted, lost }: Scenario, code: Code = admission): Restore {
  const first = (id: string) => boot(id, voted.includes(id) ? "voted" : "restored", code);
  return {
    processes: sorted(Object.fromEntries(VOTERS.map((id) => [id, first(id)]))),
    inputs: (id, server) => [
      ...healthyInputs(id, server),
      ...(id === "n2" ? ["crash"] : []),
      ...(id === lost && isFirst(server) ? ["wipe", "restore", "misrestore"] : []),
    ],
    step(id, server, event) {
      if (event.kind === "message") {
        const { id: from, data, identity } = event.message;
        const { next: self, refusal } = code.meet(server.self, event.message);
        const next = sorted(become(server, self, code));
        const passes = refusal === null && takesPart(next) && identity.founding === undefined;
        return { next, seen: passes && from === lost ? [data.directory] : [] };
      }
      const [input, to] = event.input.split(" ") as [string, string];
      if (input !== "tell") return { next: sorted(afterInput(server, input, code)) };
      const { self } = server;
      const role = self.configuration.voters.includes(to) ? "voter" : null;
      const message = { id, data: self.data, identity: admission.introduction(self, to, role) };
      return { next: server, sent: [{ to, message: sorted(message) }] };
    },
    history: { initial: [], after: (all, directory) => [...new Set([...all, directory])].sort() },
    always: {
      [SECOND_DISK]: { over: "history", holds: (all) => all.length <= 1 },
      "another backup never takes part": {
        over: "process",
        holds: (it) => it.self.data.directory !== "of another backup" || !takesPart(it),
      },
      "only a second disk is ever excluded": {
        over: "process",
        holds: (it) => it.self.excluded === null || !isFirst(it),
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

const waitsForId = (directory: Directory) =>
  ({
    over: "process",
    holds: ({ self }: Server) => self.data.directory === directory && awaitsId(self),
  }) as const;

it.each(Object.entries<Scenario>(SCENARIOS))("all holds if %s", (_, scenario) =>
  expectExhausted({
    ...protocolOf(scenario),
    sometimes: {
      "the wiped disk waits for a new id": waitsForId("wiped"),
      "the second restore waits for a new id": waitsForId("restored again"),
      "a second restore takes the place of a first that never took part": {
        over: "process",
        holds: (it) => it.self.data.directory === "restored again" && takesPart(it),
      },
    },
  }),
);

it.each([[[]], [["n1"]], [["n2", "n3"]]])(
  "all get an id in every fair run, if %j have voted without a bootstrap",
  (voted) =>
    expectExhausted({
      ...protocolOf({ voted, lost: "n3" }),
      inputs: healthyInputs,
      eventually: {
        "all have an id": {
          over: "all",
          holds: (all) => VOTERS.every((id) => all[id]?.self.stored.cluster !== undefined),
        },
      },
    }),
);

it.each<[string, keyof typeof SCENARIOS, Partial<Code>]>([
  [
    "a restored server starts without a bootstrap",
    "another member loses its disk",
    {
      started: (start) => ({
        ...admission.started(start),
        ...(start.stored.backup && { blank: null }),
      }),
    },
  ],
  [
    "an empty server takes the place of an unknown voter",
    "all have voted without a bootstrap",
    {
      meet: (self, { identity, ...peer }) =>
        admission.meet(self, {
          ...peer,
          identity: { ...identity, isMember: true, isNewVoter: true },
        }),
    },
  ],
  [
    "a crash before the first record forgets a directory",
    "all have voted without a bootstrap",
    { mustBeDurable: (before, next) => before.stored.cluster !== next.stored.cluster },
  ],
])("a seeded bug is caught: %s", async (_, scenario, bug) => {
  const protocol = protocolOf(SCENARIOS[scenario], { ...admission, ...bug });
  const always = { [SECOND_DISK]: protocol.always![SECOND_DISK]! };
  const { violation } = await checkProtocol({ ...protocol, always }, { messages: 1 });
  expect(violation?.property).toBe(SECOND_DISK);
});

/**
 * The handshake by which a name returns, model-checked on the real functions. `n1` leads, and may
 * give `n3` a new id at any time. `n2` learns of that late. Two processes run as `n3`: one on an
 * empty disk, and one that loses its disk and may get it back.
 */
import { expect, it } from "vitest";
import { noConfiguration } from "../../../kernel/index.ts";
import { checkProtocol, type Protocol } from "../../../model-checker/index.ts";
import { nextId, numberOf } from "../../../shell/base/names.ts";
import { afterRecord, introduction, meet, started } from "../../../shell/identity/admission.ts";
import type { AdmissionState, Peer } from "../../../shell/identity/admission-state.ts";
import { type Disk, emptyDisk, memberDisk } from "./model.ts";
import { sorted } from "./scenarios.ts";

const FOUNDERS = ["n1", "n2", "n3"];

interface Server {
  readonly self: AdmissionState;
  /** The ids of `n3` in its configuration. `outgoing` votes too, until a promotion commits. */
  readonly ids: Readonly<Record<"outgoing" | "voter" | "latest", string>>;
  /** The directory that it has last admitted as the learner. */
  readonly met: string | null;
  /** The directory whose votes it has counted, for each id. */
  readonly counted: Readonly<Record<string, readonly string[]>>;
  readonly starts: number;
}
type Message = Peer & Pick<Server, "ids">;

function boot(id: string, { directory, writes, earlier, stored, joins }: Disk, starts = 1): Server {
  const data = { directory, writes, earlier, found: writes, run: directory };
  const founders = joins ? [] : FOUNDERS;
  const founding = { bootstrapMembers: founders, bootstrapHash: founders.join() };
  const self = started({ id, data, stored, isAlone: false, ...founding });
  const configuration = { ...noConfiguration, voters: directory === "real/n3" ? FOUNDERS : [] };
  const ids = { outgoing: "n3", voter: "n3", latest: "n3" };
  return { self: { ...self, configuration }, ids, met: null, counted: {}, starts };
}
const founder = (id: string, starts = 1) => boot(id, memberDisk("real", id, FOUNDERS), starts);
const bindingOf = ({ self, ids }: Server) => self.stored.cluster?.incarnations[ids.latest];

function inputs(process: string, server: Server): string[] {
  const { ids, met, starts } = server;
  if (process.startsWith("n3"))
    return ["tell n1 n1", "tell n2 n2", ...(process === "n3" && starts < 3 ? ["swap"] : [])];
  const tells = [...new Set(Object.values(ids))].flatMap((id) => [
    `tell n3 ${id}`,
    `tell n3' ${id}`,
  ]);
  if (process === "n2") return tells.sort();
  if (ids.outgoing !== ids.voter) return [...tells.sort(), "tell n2 n2", "commit"];
  const next = bindingOf(server) ? ["promote"] : met ? ["bind"] : [];
  return [...tells.sort(), "tell n2 n2", ...next, ...(numberOf(ids.latest) < 3 ? ["renew"] : [])];
}

function afterInput(server: Server, input: string): Server {
  const { self, ids, met, starts } = server;
  if (input === "swap") return starts === 1 ? boot("n3", emptyDisk("second"), 2) : founder("n3", 3);
  if (input === "promote") {
    // Only the first disk comes back, so the removal of a later one commits at once.
    const outgoing = ids.voter === "n3" ? "n3" : ids.latest;
    return { ...server, ids: { ...ids, outgoing, voter: ids.latest } };
  }
  if (input === "commit") return { ...server, ids: { ...ids, outgoing: ids.voter } };
  if (input === "renew")
    return { ...server, met: null, ids: { ...ids, latest: nextId("n3", [ids.latest]) } };
  const record = { id: "real", incarnations: { [ids.latest]: met as string }, isLogged: true };
  return { ...server, met: null, self: afterRecord(self, record) };
}

function afterMessage(server: Server, message: Message, code: typeof meet): Server {
  const { next: met, refusal } = code(server.self, message);
  // The wording of an exclusion would only multiply the states.
  const excluded = met.excluded && "excluded";
  const stored = { ...met.stored, ...(met.stored.excluded && { excluded: "excluded" }) };
  const self = { ...met, excluded, stored };
  const { id, data, identity } = message;
  const next = { ...server, self };
  if (refusal !== null || identity?.founding !== undefined || self.id.startsWith("n3")) return next;
  if (id === "n1") return { ...next, ids: message.ids };
  const { directory } = data!;
  if (id === server.ids.voter || id === server.ids.outgoing) {
    const all = [...new Set([...(server.counted[id] ?? []), directory])];
    return { ...next, counted: { ...server.counted, [id]: all } };
  }
  const isUnbound = self.id === "n1" && id === server.ids.latest && !bindingOf(server);
  return isUnbound ? { ...next, met: directory } : next;
}

function protocolOf(code: typeof meet): Protocol<Server, Message, string> {
  const founders = Object.fromEntries(FOUNDERS.map((id) => [id, founder(id)]));
  return {
    processes: sorted({ ...founders, "n3'": boot("n3", emptyDisk("twin", true)) }),
    inputs,
    step(_, server, event) {
      if (event.kind === "message")
        return { next: sorted(afterMessage(server, event.message, code)) };
      const [input, to, id] = event.input.split(" ") as [string, string, string];
      if (input !== "tell") return { next: sorted(afterInput(server, input)) };
      const { self, ids } = server;
      const role = id === ids.latest && id !== ids.voter ? "learner" : "voter";
      const identity = introduction({ ...self, liveIds: Object.values(ids) }, id, role);
      const message = { id: self.id, data: self.data, identity, ids };
      return { next: server, sent: [{ to, message: sorted(message) }] };
    },
    always: {
      "no id votes from a second disk": {
        over: "pair",
        holds: (one, other) =>
          Object.entries(one.counted).every(
            ([id, own]) => new Set([...own, ...(other.counted[id] ?? [])]).size === 1,
          ),
      },
      "a directory that has joined keeps its id": {
        over: "step",
        holds: ({ before, next }) =>
          before.self.blank !== null ||
          before.starts < next.starts ||
          before.self.id === next.self.id,
      },
      "its id outlasts a restart": {
        over: "process",
        holds: ({ self }) => FOUNDERS.includes(self.id) || self.stored.id === self.id,
      },
      "a replaced directory stays out once it has heard of its successor": {
        over: "step",
        holds: ({ event, next: { self } }) => {
          if (event.kind !== "message" || self.data.directory !== "real/n3") return true;
          const { identity, ids } = event.message;
          return identity?.receiver !== ids.outgoing || self.stored.excluded !== undefined;
        },
      },
      // The leader is the first to know of each binding and each commit.
      "a bound directory is not excluded before its removal is committed": {
        over: "pair",
        holds: ({ self: one, ids }, { self: other }) =>
          one.id !== "n1" ||
          (other.id !== "n2" && numberOf(other.id) < numberOf(ids.outgoing)) ||
          one.stored.cluster?.incarnations[other.id] !== other.data.directory ||
          other.excluded === null,
      },
    },
    sometimes: {
      "three directories have voted": {
        over: "process",
        holds: ({ counted }) => Object.keys(counted).length === 3,
      },
      "two directories have taken one id": {
        over: "pair",
        holds: (one, other) => one.self.id !== "n3" && one.self.id === other.self.id,
      },
    },
  };
}

it("all holds while a name returns twice", async () => {
  const { verdict, violation, unreached, gaps } = await checkProtocol(protocolOf(meet), {
    messages: 1,
  });
  expect([verdict, violation?.property, unreached, gaps]).toEqual(["exhausted", undefined, [], []]);
});

it.each<[string, string, typeof meet]>([
  [
    "a later id is admitted with any directory",
    "no id votes from a second disk",
    (self, peer) => (numberOf(peer.id) > 1 ? { next: self, refusal: null } : meet(self, peer)),
  ],
  [
    "a directory with data takes a new id",
    "a directory that has joined keeps its id",
    (self, peer) => {
      const id = peer.identity?.receiver;
      return meet(id && !self.blank ? { ...self, id, stored: { ...self.stored, id } } : self, peer);
    },
  ],
  [
    "a replaced directory only refuses the peer that says so",
    "a replaced directory stays out once it has heard of its successor",
    (self, peer) => meet(self, { ...peer, identity: { ...peer.identity!, isSuccessor: false } }),
  ],
  [
    "a promotion excludes the earlier directory before it is committed",
    "a bound directory is not excluded before its removal is committed",
    (self, peer) => {
      const isSuccessor = peer.identity?.isVoter === true;
      return meet(self, { ...peer, identity: { ...peer.identity!, isSuccessor } });
    },
  ],
  [
    "the id is not stored",
    "its id outlasts a restart",
    (self, peer) => {
      const { next, refusal } = meet(self, peer);
      const { id, ...stored } = next.stored;
      return { next: { ...next, stored }, refusal };
    },
  ],
])("a seeded bug is caught: %s", async (_, property, code) => {
  const { violation } = await checkProtocol(protocolOf(code), { messages: 1 });
  expect(violation?.property).toBe(property);
});

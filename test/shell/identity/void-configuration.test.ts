/** What a server makes of a directory whose first configuration may be void. */
import { expect, it, onTestFinished } from "vitest";
import {
  type Configuration,
  type Durable,
  kernelConfig,
  noConfiguration,
  recover,
} from "../../../kernel/index.ts";
import { meet, started } from "../../../shell/identity/admission.ts";
import { setUpAdmission } from "../../../shell/identity/admission-setup.ts";
import { votersHash } from "../../../shell/identity/void-configuration.ts";
import type { Introduction } from "../../../shell/interfaces/identity.ts";
import { fullParticipation, next, whyNot } from "../../../shell/participation/participation.ts";
import { openPeerRegistry } from "../../../shell/storage/peer-registry.ts";
import { newFolder } from "../../tools/folders.ts";

const three = { ...noConfiguration, voters: ["n1", "n2", "n3"] };
const alone = { ...noConfiguration, voters: ["n1"] };
const cluster = { id: "first", incarnations: {}, isLogged: true };

/** Starts the late founder n2 on a snapshot of three voters, which `logged` follow. */
function start(logged: readonly Configuration[], removed: readonly string[] = []) {
  const durable: Durable = {
    currentTerm: 1,
    votedFor: null,
    snapshot: { lastIndex: 4, lastTerm: 1, configuration: three },
    entries: logged.map((configuration, at) => ({
      index: 5 + at,
      term: 1,
      payload: { kind: "configuration", configuration },
    })),
  };
  const peerRegistry = openPeerRegistry(newFolder(), () => 5);
  onTestFinished(peerRegistry.close);
  peerRegistry.identity.write({ peers: {}, cluster, isAdded: true }, true);
  peerRegistry.remove(removed);
  const controller = setUpAdmission({
    ...{ id: "n2", peerRegistry, durable, data: null },
    ...{ log: () => {}, wallClock: () => 0, exclude: () => {}, fail: () => {} },
  });
  let participation = fullParticipation;
  controller.reportTo((fact) => {
    participation = next(participation, fact);
  });
  const mayCampaign = (): boolean => whyNot(participation, "campaign") === null;
  return { mayCampaign, controller, peerRegistry, durable: controller.starting(durable) };
}

it("a real snapshot and a real removal stay as they are", () => {
  const two = { ...noConfiguration, voters: ["n1", "n2"] };
  const { mayCampaign, peerRegistry, durable } = start(
    [{ ...two, outgoingVoters: three.voters }, two],
    ["n3"],
  );
  expect(durable.snapshot.configuration).toEqual(three);
  expect(peerRegistry.removed()).toEqual(["n3"]);
  expect(mayCampaign()).toBe(true);
});

it("the next configuration gives a void snapshot its real voters, and frees a stranger's name", () => {
  const logged = [["n2", "n4"], ["n2"]].map((learners) => ({ ...alone, learners }));
  const { mayCampaign, peerRegistry, durable } = start(logged, ["n3", "n4"]);
  expect(durable.snapshot.configuration).toEqual(alone);
  expect(peerRegistry.removed()).toEqual(["n4"]);
  expect(mayCampaign()).toBe(true);
});

const voter = { isVoter: true };

it.each<[string, boolean, Record<string, Partial<Introduction>>, string | null]>([
  ["a peer that is sure of the same voters", true, { n3: { votersHash: votersHash(three) } }, null],
  ["all other voters", true, { n1: voter, n3: voter }, null],
  ["a leader, from before it was sure of its voters", false, { n1: voter }, "n1"],
  ["one peer that may have void voters too", false, { n3: voter }, null],
  ["a leader that has it as a learner", false, { n1: { isVoter: false }, n3: voter }, "n1"],
  [
    "a leader that has it as a voter by force",
    false,
    { n1: { ...voter, votersHash: votersHash({ ...three, outgoingVoters: ["n1"] }) } },
    "n1",
  ],
])("the word of %s confirms a snapshot: %s", (_, isConfirmed, peers, leaderId) => {
  const { mayCampaign, controller, durable } = start([]);
  controller.stepped({ ...recover(kernelConfig("n2"), durable).state, leaderId });
  for (const [id, said] of Object.entries(peers)) {
    const data = { directory: id, run: id, found: 5, writes: 5 };
    expect(
      controller.meet(id, { data, identity: { cluster, isMember: true, ...said } }),
    ).toBeNull();
  }
  expect(mayCampaign()).toBe(isConfirmed);
});

it.each(["n1", "n3"])("a blank server is late if %s has bound it only by the log", (id) => {
  const self = started({
    ...{ id: "n2", bootstrapMembers: three.voters, bootstrapHash: "three", isAlone: false },
    data: { directory: "d2", run: "r2", found: 1, writes: 1 },
    stored: { peers: {} },
  });
  const { next } = meet(self, {
    id,
    data: { directory: "d", run: "r", found: 5, writes: 5 },
    identity: { cluster: { ...cluster, incarnations: { [id]: "d", n2: "d2" } }, isMember: true },
  });
  expect(next).toMatchObject({ blank: null, stored: { isAdded: true } });
});

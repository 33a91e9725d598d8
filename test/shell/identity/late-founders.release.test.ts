/** n1 founds a cluster alone. Others start without `join`, and with more `members` than it had. */
import { describe, expect, it } from "vitest";
import { type Message, noConfiguration } from "../../../kernel/index.ts";
import { audit } from "../../../model-checker/raft/audit/audit.ts";
import { until } from "../../tools/until.ts";
import { NO_ELECTION, Site, THREE } from "./hosts.ts";

const LATE = ["n2", "n3"];
const WRITES = 5;
/** Where the late founders stop catching up: before some writes, and the entry that adds them. */
const PART = 4;

function isBeyondPart(message: Message): boolean {
  return message.kind === "append-entries-request" && message.entries.some((it) => it.index > PART);
}

async function haveApplied(site: Site, ids: readonly string[], index: number): Promise<void> {
  await until(() => ids.every((id) => site.server(id).status().appliedIndex >= index));
}

/** `late` are learners with a part of the log. They get the rest once n1 has restarted. */
async function catchingUp(late: readonly string[], isJournaled = false): Promise<Site> {
  const site = await Site.of(THREE, { isJournaled, kernel: { maxEntriesPerMessage: 1 } });
  await site.start(["n1"], { members: { n1: site.addresses["n1"]! }, loses: isBeyondPart });
  await site.write(WRITES);
  // The first run ends while they are blank.
  await site.start(late);
  await site.start(late);
  site.server("n1").setPeers(new Map(Object.entries(site.addresses)));
  await site.atLeader((it) => it.changeMembers({ voters: ["n1"], learners: late }));
  await haveApplied(site, late, PART);
  return site;
}

/** Without `isAdded`, a server keeps its void voters. Stops all servers. */
async function storeVoidSnapshots(site: Site, late: readonly string[]): Promise<void> {
  await site.stop(late);
  for (const id of late) site.edit(id, ({ isAdded, ...rest }) => rest);
  await site.start(late, NO_ELECTION);
  await haveApplied(site, late, PART);
  for (const id of late) expect(await compact(site, id)).toEqual(THREE);
  await site.stop();
  for (const id of late) site.edit(id, (stored) => ({ ...stored, isAdded: true }));
}

/** Returns the voters of the new snapshot, once the durable log begins at it. */
async function compact(site: Site, id: string): Promise<readonly string[]> {
  const before = site.writesOf(id);
  const { configuration } = await site.server(id).takeSnapshot();
  await until(() => site.writesOf(id) > before);
  return configuration.voters;
}

async function promote(site: Site, voters: readonly string[]): Promise<void> {
  await site.atLeader((it) => it.changeMembers({ voters, learners: [] }));
}

/** n2 leads, and adds n3, which was never a member. */
async function addStranger(site: Site): Promise<void> {
  await promote(site, ["n1", "n2"]);
  await site.atLeader(async (it) => it.id === "n2" || it.transfer("n2"));
  await site.start(["n3"], { join: true });
  expect(site.stored("n2")).toMatchObject({ removed: [] });
  await site.atLeader((it) => it.changeMembers({ voters: ["n1", "n2"], learners: ["n3"] }));
  expect(await site.serves()).toBe(WRITES);
}

describe("a late founder", () => {
  it("has no voters until its log has some, and its journal passes the audit", async () => {
    const site = await catchingUp(LATE, true);
    for (const id of LATE) {
      expect(site.server(id).status().configuration).toEqual(noConfiguration);
      await expect(site.server(id).takeSnapshot()).rejects.toMatchObject({ reason: "not-ready" });
    }
    await site.stop();
    await site.start(LATE);
    await until(() => LATE.every((id) => site.server(id).counters()["ignored_not-a-voter"]));
    await site.start(["n1"]);
    expect(await site.serves()).toBe(WRITES);
    await site.stop();
    const report = await audit({ directories: [site.path("journals")] });
    expect(report).toMatchObject({ verdict: "verified" });
  });

  it("takes none of its void voters for removed", async () => {
    const site = await catchingUp(["n2"]);
    await site.start(["n1", "n2"]);
    await addStranger(site);
  });
});

describe("late founders that have become voters, with just their bootstrap members", () => {
  async function grown(): Promise<Site> {
    const site = await catchingUp(LATE);
    await site.start(["n1"]);
    await promote(site, THREE);
    await site.write(0);
    await site.serves();
    for (const id of LATE) expect(await compact(site, id)).toEqual(THREE);
    await site.stop();
    return site;
  }

  it("elect a leader without the founder", async () => {
    const site = await grown();
    await site.start(LATE);
    expect(await site.serves(LATE)).toBe(WRITES);
  });

  it("do so on snapshots with void voters too, once one of them has met the founder", async () => {
    const site = await grown();
    for (const id of LATE) site.edit(id, ({ configuredFrom, ...rest }) => rest);
    await site.start(["n1"], NO_ELECTION);
    await site.start(["n2"]);
    expect(await site.serves(["n1", "n2"])).toBe(WRITES);
    await site.stop();
    await site.start(["n2"], NO_ELECTION);
    await site.start(["n3"]);
    await until(() => site.stored("n3").configuredFrom);
    await site.start(["n2"]);
    expect(await site.serves(LATE)).toBe(WRITES);
  });
});

describe("a stored snapshot with void voters", () => {
  it("elects nobody, and is replaced when the leader is back", async () => {
    const site = await catchingUp(LATE);
    await storeVoidSnapshots(site, LATE);
    const sent: Message[] = [];
    const loses = (message: Message): boolean => {
      sent.push(message);
      return false;
    };
    await site.start(LATE, { loses, timing: { electionTimeout: 50 } });
    // An alarm names only n1 once the two have met.
    for (const id of LATE) await site.alarmOf(id, "voters that never were; start n1, so");
    // In this process their timers run out several times before that of a slower server does.
    await (await Site.serving(["n1"])).stop();
    expect(sent).toEqual([]);
    await site.start(THREE);
    expect(await site.serves()).toBe(WRITES);
    await until(() => LATE.every((id) => site.server(id).status().snapshotIndex > PART));
    await promote(site, THREE);
    await site.serves();
    await site.stop(["n1"]);
    expect(await site.serves(LATE)).toBe(WRITES);
  });

  it("makes no stranger a removed server", async () => {
    const site = await catchingUp(["n2"]);
    await storeVoidSnapshots(site, ["n2"]);
    await site.start(["n1", "n2"]);
    await addStranger(site);
  });
});

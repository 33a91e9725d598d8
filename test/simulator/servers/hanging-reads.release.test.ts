/** Disks whose log works while the read of a snapshot hangs, in virtual time. */
import { describe, expect, it } from "vitest";
import { propose, takeSnapshot, transfer } from "../../../simulator/servers/calls.ts";
import type { Computer } from "../../../simulator/servers/computer.ts";
import { commitNote, healthy } from "../../../simulator/servers/health.ts";
import type { Site } from "../../../simulator/servers/site.ts";
import type { Script } from "../../../simulator/servers/stage.ts";
import { followersOf, play, T } from "./scenario.ts";

/** Holds each call but the fsyncs, from the time at which `hasBegun`. */
function hang({ drive }: Computer, hasBegun = () => true) {
  const wait = drive.wait.bind(drive);
  const held: (() => void)[] = [];
  drive.wait = (isSync, done) =>
    isSync || !hasBegun() ? wait(isSync, done) : void held.push(done);
  const end = () => {
    drive.wait = wait;
    for (const done of held) done();
  };
  return { held, end };
}

/** What a command has changed before it exhausted the stack is undone by a rebuild. */
function* hangRebuild(leader: Computer): Script<ReturnType<typeof hang>> {
  yield* takeSnapshot(leader);
  const disk = hang(leader);
  for (const kind of ["overflow", "note"] as const) propose(leader.run!, { kind });
  return disk;
}

/** Restarts `follower` behind the leader's log. `atLast` runs just before its start. */
function* fallBehind(site: Site, follower: Computer, atLast = () => {}): Script {
  yield* follower.downFor("kill", function* () {
    for (let left = site.leader!.settings.snapshots.trailing + 3; left > 0; left--) {
      yield* commitNote(site);
    }
    yield 3 * T;
    yield* takeSnapshot(site.leader!);
    atLast();
  });
}

describe("a leader whose rebuild waits for its disk", () => {
  it("goes on leading if the read ends within five timeouts, however often", () =>
    play({ servers: 3, seed: 6, form: "in-place" }, function* (site) {
      const leader = site.leader!;
      const { term } = leader.run!.status!;
      for (let left = 3; left > 0; left--) {
        const disk = yield* hangRebuild(leader);
        yield 4 * T;
        expect(disk.held).toHaveLength(1);
        disk.end();
        yield* healthy(site);
      }
      expect(site.leader!.run!.status!.term).toBe(term);
    }));

  it("gives way, and its log still counts for the quorum", () =>
    play({ servers: 3, seed: 6, form: "in-place" }, function* (site) {
      const leader = site.leader!;
      const disk = yield* hangRebuild(leader);
      yield 6 * T;
      expect(site.leader).not.toBe(leader);
      const third = followersOf(site).find((it) => it !== leader)!;
      yield* third.downFor("kill", () => commitNote(site));
      disk.end();
      yield* healthy(site);
    }));

  it("does not give way again for a read that is as slow as its last", () =>
    play({ servers: 3, seed: 6, form: "in-place" }, function* (site) {
      const leader = site.leader!;
      for (const stays of [false, true]) {
        if (site.leader !== leader) yield* transfer(site.leader!.run!, leader.id);
        yield* healthy(site);
        const disk = yield* hangRebuild(leader);
        yield 8 * T;
        expect([disk.held.length, site.leader === leader]).toEqual([1, stays]);
        disk.end();
        yield* healthy(site);
      }
    }));

  it("answers in the end if it is the only voter", () =>
    play({ servers: 1, seed: 6, form: "in-place" }, function* (site) {
      const leader = site.leader!;
      const disk = yield* hangRebuild(leader);
      const outcomes: object[] = [];
      propose(leader.run!, { kind: "note" }, (it) => outcomes.push(it));
      yield 20 * T;
      expect([disk.held.length, outcomes]).toEqual([1, []]);
      disk.end();
      yield T;
      expect(outcomes).toEqual([{ value: expect.anything() }]);
    }));
});

describe("a server that is elected while its install hangs", () => {
  function* hangInstall(site: Site, follower: Computer): Script<ReturnType<typeof hang>> {
    const isInstalling = () => {
      const status = follower.run?.status;
      return (status?.snapshotIndex ?? 0) > (status?.appliedIndex ?? 0);
    };
    yield* fallBehind(site, follower);
    const disk = hang(follower, isInstalling);
    yield 8 * T;
    expect(isInstalling()).toBe(true);
    return disk;
  }
  const lastLeaders = (site: Site, count: number) => [...site.log.leaders.values()].slice(-count);

  it("is not the choice of a leader that stops", () =>
    play({ servers: 3, seed: 3, form: "stored" }, function* (site) {
      const leader = site.leader!;
      const [follower, third] = followersOf(site);
      const disk = yield* hangInstall(site, follower!);
      yield* leader.downFor("stop", function* () {
        yield T / 2;
        expect(lastLeaders(site, 2)).toEqual([leader.id, third!.id]);
      });
      disk.end();
      yield* healthy(site);
    }));

  it.each([3, 4, 8])("gives way at once, and not to a leader that stops (seed %i)", (seed) =>
    play({ servers: 3, seed, form: "stored" }, function* (site) {
      const leader = site.leader!;
      const [follower, third] = followersOf(site);
      const disk = yield* hangInstall(site, follower!);
      yield* transfer(leader.run!, follower!.id);
      yield* leader.downFor("stop", function* () {
        yield T / 2;
        expect(lastLeaders(site, 3)).toEqual([leader.id, follower!.id, third!.id]);
        yield* commitNote(site);
      });
      disk.end();
      yield* healthy(site);
    }),
  );

  it("gives leadership back in the end if no other voter answers", () =>
    play({ servers: 3, seed: 7, form: "stored" }, function* (site) {
      const leader = site.leader!;
      const [follower, third] = followersOf(site);
      const disk = yield* hangInstall(site, follower!);
      yield* third!.downFor("kill", function* () {
        yield 3 * T;
        yield* transfer(leader.run!, follower!.id);
        yield 6 * T;
        expect(lastLeaders(site, 2)).toEqual([follower!.id, leader.id]);
        yield* commitNote(site);
      });
      disk.end();
      yield* healthy(site);
    }));
});

it.each(["immutable", "stored"] as const)(
  "a write ends if its quorum needs a snapshot that the leader cannot read (%s)",
  (form) =>
    play({ servers: 3, seed: 8, form }, function* (site) {
      const leader = site.leader!;
      const [behind, other] = followersOf(site);
      let disk!: ReturnType<typeof hang>;
      yield* fallBehind(site, behind!, () => {
        disk = hang(leader);
      });
      yield 5 * T;
      expect(disk.held).toHaveLength(1);
      const outcomes: object[] = [];
      yield* other!.downFor("kill", function* () {
        propose(leader.run!, { kind: "note" }, (it) => outcomes.push(it));
        yield 140 * T;
        expect(outcomes).toEqual([]);
        yield 20 * T;
      });
      expect(outcomes).toMatchObject([{ error: { _tag: "OutcomeUnknown" } }]);
      disk.end();
      yield* healthy(site);
    }),
);

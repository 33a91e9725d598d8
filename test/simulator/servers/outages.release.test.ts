/** What a fault costs, in virtual time, and that no hint deposes a leader that works. */
import { describe, expect, it } from "vitest";
import { changeMembers, propose, read, takeSnapshot } from "../../../simulator/servers/calls.ts";
import type { Computer } from "../../../simulator/servers/computer.ts";
import { type Attempt, commitNote, healthy } from "../../../simulator/servers/health.ts";
import { Operator } from "../../../simulator/servers/operator.ts";
import type { Site } from "../../../simulator/servers/site.ts";
import type { Script } from "../../../simulator/servers/stage.ts";
import { followersOf, play, T } from "./scenario.ts";

const write: Attempt = (run, done) => propose(run, { kind: "note" }, done);
const termOf = (site: Site) => site.leader?.run?.status?.term;

/** Repeats a call at `computer` until it succeeds. Returns how long that took, in timeouts. */
function* gap(computer: Computer, attempt = write): Script<number> {
  const { stage } = computer.site;
  const began = stage.now;
  let state = "idle";
  while (state !== "served" && stage.now < began + 20 * T) {
    if (state === "idle" && computer.run?.server) {
      state = "waiting";
      attempt(computer.run, (it) => {
        state = "value" in it ? "served" : "idle";
      });
    }
    yield 5;
  }
  return (stage.now - began) / T;
}

describe.each([
  { servers: 3, seed: 1 },
  { servers: 5, seed: 2 },
])("$servers voters", (scenario) => {
  it("serve writes and reads a fifth of a timeout after their leader is killed", () =>
    play(scenario, function* (site) {
      for (const attempt of [write, read, write]) {
        const follower = followersOf(site).at(-1)!;
        yield* site.leader!.downFor("kill", function* () {
          expect(yield* gap(follower, attempt)).toBeLessThan(0.2);
        });
        yield* healthy(site);
      }
    }));

  it("fail no read at a follower while their leader stops", () =>
    play(scenario, function* (site) {
      const outcomes: object[] = [];
      let isOver = false;
      for (const { run } of followersOf(site)) {
        const again = () =>
          read(run!, (outcome) => {
            outcomes.push(outcome);
            if (!isOver && "value" in outcome) again();
          });
        again();
      }
      yield* site.leader!.downFor("stop", function* () {
        isOver = true;
        yield T;
      });
      expect(outcomes.length).toBeGreaterThan(10);
      expect(outcomes.filter((it) => !("value" in it))).toEqual([]);
    }));

  it("fail no write of a follower that is busy while its leader stops", () =>
    play(scenario, function* (site) {
      for (const busyMs of [150, 400, 800]) {
        const busy = followersOf(site).at(-1)!;
        const outcomes: object[] = [];
        yield* gap(busy);
        // The leader then hands over to another follower.
        site.network.isCut = (from) => from === busy.id;
        yield* commitNote(site);
        busy.run!.process.spend(busyMs);
        site.network.isCut = () => false;
        for (let left = 3; left > 0; left--) write(busy.run!, (it) => outcomes.push(it));
        yield* site.leader!.downFor("stop", () => site.stage.suffer(T));
        expect(outcomes).toEqual(Array(3).fill({ value: expect.anything() }));
        yield* healthy(site);
      }
    }));

  it("serve soon after all have restarted, however far apart", () =>
    play(scenario, function* (site) {
      for (const computer of site.computers) computer.end("lost");
      for (const computer of site.computers.slice(scenario.servers >> 1)) {
        yield 2.5 * T;
        computer.start();
      }
      expect(yield* gap(site.computers.at(-1)!)).toBeLessThan(0.3);
    }));

  it("serve within one and a half timeouts after their leader froze", () =>
    play(scenario, function* (site) {
      for (let left = 8; left > 0; left--) {
        const [follower] = followersOf(site);
        const frozen = site.leader!;
        const frozenAt = site.stage.now;
        frozen.run!.process.spend(3 * T);
        yield* site.stage.expect(() => site.leader === frozen && "no other leader");
        yield* gap(follower!);
        expect((site.stage.now - frozenAt) / T).toBeLessThan(1.5);
        yield 4 * T;
      }
    }));

  it("end a write that a frozen leader holds as soon as another leads", () =>
    play(scenario, function* (site) {
      const [follower] = followersOf(site);
      const frozen = site.leader!;
      yield* gap(follower!);
      frozen.run!.process.spend(10 * T);
      let endedAt = Infinity;
      write(follower!.run!, () => {
        endedAt = site.stage.now;
      });
      yield* site.stage.expect(() => site.leader === frozen && "no other leader");
      const electedAt = site.stage.now;
      yield T;
      expect(endedAt - electedAt).toBeLessThan(50);
    }));

  it("serve within three timeouts after all connections fell silent", () =>
    play(scenario, function* (site) {
      const [follower] = followersOf(site);
      yield* gap(follower!);
      site.network.silentBefore = site.stage.now;
      expect(yield* gap(follower!)).toBeLessThan(3);
    }));

  it("serve soon after a partition that has held back the heartbeats of their last leader", () =>
    play(scenario, function* (site) {
      // The old connections must deliver before new ones replace them, which is a race.
      for (const ms of [3200, 3230, 3260]) {
        const [follower] = followersOf(site);
        yield 50;
        site.network.isCut = () => true;
        yield ms;
        site.network.isCut = () => false;
        expect(yield* gap(follower!)).toBeLessThan(0.5);
      }
    }));

  it("apply a lone write within round trips, and are quiet afterwards", () =>
    play(scenario, function* (site) {
      for (const pause of [310, 420, 530]) {
        yield pause;
        yield* gap(site.leader!);
        const { appliedIndex } = site.leader!.run!.status!;
        yield 20;
        for (const { status } of site.runs)
          expect(status!.appliedIndex).toBeGreaterThanOrEqual(appliedIndex);
      }
      const { process, server } = site.leader!.run!;
      const steps = () => process.peek(() => server!.counters()["kernel_steps"]!)!;
      yield 3 * T;
      const before = steps();
      yield T;
      expect(steps() - before).toBeLessThanOrEqual(5 * scenario.servers);
    }));

  it("keep their leader through resets, restarts of followers and a link that fails one way", () =>
    play(scenario, function* (site) {
      const term = termOf(site);
      for (const pause of [3, 15, 20, 25, 40, 70, 100, 300]) {
        for (const { process } of site.runs) process.dropConnections();
        yield pause;
      }
      for (const follower of followersOf(site)) {
        yield* follower.downFor("kill", () => undefined);
        yield* healthy(site);
      }
      const ends = [site.leader!.id, followersOf(site)[0]!.id];
      for (const [cutFrom, cutTo] of [ends, ends.toReversed()]) {
        site.network.isCut = (from, to) => from === cutFrom && to === cutTo;
        site.leader!.run!.process.dropConnections();
        yield 3 * T;
        yield* commitNote(site);
      }
      expect(termOf(site)).toBe(term);
    }));
});

it.each([3, 4])("%i voters split no vote on links that are slower than a turn", (servers) =>
  play({ servers, seed: 5 }, function* (site) {
    const [follower] = followersOf(site);
    const term = termOf(site)!;
    yield T;
    site.network.latency = () => 60;
    site.leader!.end("kill");
    yield* gap(follower!);
    expect(termOf(site)).toBe(term + 1);
  }),
);

it("a forwarded write outlasts a busy leader that nobody can replace", () =>
  play({ servers: 2, seed: 5 }, function* (site) {
    const [follower] = followersOf(site);
    const outcomes: unknown[] = [];
    yield* gap(follower!);
    write(follower!.run!, (it) => outcomes.push(it));
    site.leader!.run!.process.spend(3.5 * T);
    yield 5 * T;
    expect(outcomes).toEqual([{ value: expect.anything() }]);
  }));

describe("a leader that makes a snapshot", () => {
  const scenario = { servers: 3, seed: 5, form: "in-place" } as const;
  function* beginSnapshot(site: Site): Script {
    yield* commitNote(site);
    const { process, server } = site.leader!.run!;
    const taken = () => process.peek(() => server!.counters()["snapshots_taken"]);
    const before = taken();
    site.stage.spawn(takeSnapshot(site.leader!) as Script<never>);
    while (taken() === before) yield 0.01;
  }

  it.each([
    [4, "keeps", 0],
    [8, "loses", 1],
  ])("and is blocked for %i timeouts %s its place", (timeouts, _, newTerms) =>
    play(scenario, function* (site) {
      const term = termOf(site)!;
      yield* beginSnapshot(site);
      site.leader!.run!.process.spend(timeouts * T);
      yield 10 * T;
      expect(termOf(site)).toBe(term + newTerms);
    }),
  );

  it("is replaced as soon as ever if it freezes afterwards", () =>
    play(scenario, function* (site) {
      const term = termOf(site)!;
      yield* beginSnapshot(site);
      yield T;
      site.leader!.run!.process.spend(2 * T);
      yield 3 * T;
      expect(termOf(site)).toBe(term + 1);
    }));
});

it("with leases, the next leader comes just after the promises have run out", () =>
  play({ servers: 3, seed: 3, kernel: { leaseReads: true } }, function* (site) {
    const [follower] = followersOf(site);
    yield* gap(site.leader!);
    site.leader!.end("kill");
    const took = yield* gap(follower!);
    expect(took).toBeGreaterThan(0.98);
    expect(took).toBeLessThan(1.2);
  }));

it("a server without `join` that was made a voter by force names a way out that works", () =>
  play({ servers: 1, seed: 4 }, function* (site) {
    const { id } = site.add();
    const wanted = { voters: ["n1", id], learners: [], force: true };
    site.stage.spawn(changeMembers(site.leader!.run!, wanted) as Script<never>);
    yield 100;
    site.forgotJoinAt = site.stage.now;
    site.stage.spawn(new Operator(site).rounds());
    yield* healthy(site);
    expect(site.stage.lines.map((it) => it.text)).toContain("n2 refuses, and is started with join");
    expect(site.members.voters).toEqual(wanted.voters);
  }));

/** A server that is cut short leaves files that the next start can read, and a power cut undo. */
import { expect, it } from "vitest";
import { takeSnapshot } from "../../../simulator/servers/calls.ts";
import type { Computer } from "../../../simulator/servers/computer.ts";
import { commitNote, healthy } from "../../../simulator/servers/health.ts";
import type { Site } from "../../../simulator/servers/site.ts";
import type { Script } from "../../../simulator/servers/stage.ts";
import { DATA, MACHINE, SNAPSHOTS, volumeWith } from "../../../simulator/servers/volume.ts";
import { play } from "./scenario.ts";

const alone = { servers: 1, seed: 1, form: "stored" } as const;
const only = (site: Site) => site.computers[0] as Computer;

type Fault = (computer: Computer) => "EIO" | null;

const failCall: Fault = () => "EIO";
const kill: Fault = (computer) => {
  computer.end("kill");
  return null;
};
/** The system has written the deletions of snapshots back, and nothing else. */
const cutPower: Fault = (computer) => {
  computer.volume.disk.syncDirectory(SNAPSHOTS);
  computer.end("lost");
  return null;
};

/** Strikes after `calls` more calls on files, unless `work` ends first. Says whether it did. */
function* strike(computer: Computer, calls: number, fault: Fault, work: Script<unknown>) {
  computer.drive.failAfterCalls = { calls, act: () => fault(computer) };
  yield* work;
  const hasStruck = computer.drive.failAfterCalls === null;
  computer.drive.failAfterCalls = null;
  computer.end("kill");
  return hasStruck;
}

function* start(computer: Computer): Script {
  computer.start();
  const isStarting = () => computer.run?.server === null && computer.run.failure === null;
  yield* computer.site.stage.expect(() => isStarting() && "it does not start");
}

/** After the snapshot, only the machine has the write. */
function* keepsWrites(site: Site): Script {
  yield* commitNote(site);
  expect(yield* takeSnapshot(only(site))).toBe(true);
  yield* only(site).downFor("lost", () => undefined);
  yield* healthy(site);
}

/** Runs with 0, 1, 2 and more calls, until the fault is too late. Returns how many it has hit. */
function atEachCall(run: (calls: number) => boolean): number {
  let calls = 0;
  while (run(calls)) calls++;
  return calls;
}

it("directories that an operator has just made survive a power cut", () => {
  const prelude = function* (site: Site): Script {
    only(site).volume = volumeWith([DATA, MACHINE]);
    yield 0;
  };
  play({ ...alone, prelude }, keepsWrites);
});

it.each([
  { name: "an error of the disk", fault: failCall },
  { name: "a kill", fault: kill },
])("writes survive a power cut, wherever $name has ended the first start", ({ fault }) => {
  const hits = atEachCall((calls) => {
    let hasStruck = false;
    const prelude = function* (site: Site): Script {
      only(site).volume = volumeWith([]);
      hasStruck = yield* strike(only(site), calls, fault, start(only(site)));
    };
    play({ ...alone, prelude }, keepsWrites);
    return hasStruck;
  });
  expect(hits).toBeGreaterThan(20);
});

it("a kill during a compaction, and a power cut during the next start, leave a whole log", () => {
  const hits = atEachCall((callsOfSnapshot) => {
    let wasKilled = false;
    atEachCall((callsOfStart) => {
      let wasCut = false;
      play({ ...alone, form: "immutable" }, function* (site) {
        const computer = only(site);
        yield* takeSnapshot(computer);
        yield* commitNote(site);
        wasKilled = yield* strike(computer, callsOfSnapshot, kill, takeSnapshot(computer));
        wasCut = yield* strike(computer, callsOfStart, cutPower, start(computer));
        computer.start();
        yield* healthy(site);
      });
      return wasCut;
    });
    return wasKilled;
  });
  expect(hits).toBeGreaterThan(5);
});

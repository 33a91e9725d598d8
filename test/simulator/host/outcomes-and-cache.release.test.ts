import { describe, expect, it } from "vitest";
import {
  type CachedDisk,
  type HostOutcome,
  type HostRule,
  type HostWithOutcomes,
  type SimulatedHostEnvironment,
  simulateHost,
} from "../../../simulator/index.ts";
import { PlantedHost } from "./hosts.ts";
import { LogHost } from "./log-host.ts";
import { Host as ReleasedHost } from "./released-host.ts";

const OPTIONS = { seed: 1, shrink: false };

it("the host of a release passes, whatever it gives to acknowledge", () => {
  class Talkative extends ReleasedHost {
    override propose(command: string, acknowledge: (it?: object) => void, ...more: []): void {
      expect(more).toEqual([]);
      super.propose(command, () => acknowledge({ kind: "refused" }));
    }
  }
  const { counts } = simulateHost((env) => new Talkative(env), { seed: 1, runs: 5 });
  expect(counts).toHaveProperty("commands");
  expect(counts).not.toHaveProperty("responses");
});

describe("a host that tells outcomes", () => {
  class Telling extends PlantedHost implements HostWithOutcomes {
    proposeWithOutcome(command: string, reply: (outcome: HostOutcome) => void): void {
      this.submit(command, reply);
    }
  }

  it("passes without a mistake", () => {
    const { counts } = simulateHost((env) => new Telling(env), { seed: 1, runs: 8 });
    expect(Object.keys(counts)).toEqual(expect.arrayContaining(["responses", "refusals"]));
  });

  it.each<[string, HostRule]>([
    ["one-response-a-batch", "Responses Match Commands"],
    ["response-from-index", "Responses Match Commands"],
    ["no-response", "Responses Match Commands"],
    ["answer-by-index", "Acknowledged Means Committed"],
    ["refuses-when-deposed", "Refused Means Never Committed"],
    ["refuses-at-snapshot", "Refused Means Never Committed"],
    ["reject-refuses-all", "Refused Means Never Committed"],
  ])("with %s breaks %s", (mistake, rule) => {
    expect(() => simulateHost((env) => new Telling(env, mistake), OPTIONS)).toThrow(`${rule}: `);
  });

  it("must not refuse after a timeout that is longer than any drawn fault", () => {
    const start = (env: SimulatedHostEnvironment) => new Telling(env, "refuses-after-30-seconds");
    expect(() => simulateHost(start, { ...OPTIONS, runs: 1 })).toThrow(
      "Refused Means Never Committed: ",
    );
  });

  it("fails with an outcome of no known kind", () => {
    class Vague extends Telling {
      override proposeWithOutcome(_: string, reply: (outcome: HostOutcome) => void): void {
        reply({ kind: "lost" } as never);
      }
    }
    expect(() => simulateHost((env) => new Vague(env), OPTIONS)).toThrow(
      "is not ok, refused or unknown",
    );
  });
});

describe.each([
  { style: "replaces a file", Host: PlantedHost, file: "state" },
  { style: "appends to a log", Host: LogHost, file: "log" },
  { style: "blocks on its writes", Host: ReleasedHost, file: "log" },
])("behind a page cache, a host that $style", ({ Host, file }) => {
  type Prepare = (disk: CachedDisk) => void;
  const startAfter = (prepare: Prepare) => (env: SimulatedHostEnvironment) => {
    prepare(env.cachedDisk);
    return new Host({ ...env, disk: env.cachedDisk });
  };

  it.each<[string, Prepare]>([
    ["syncs", (disk) => disk.sync(file)],
    ["writes again", (disk) => disk.read(file) && disk.write(file, disk.read(file) ?? "")],
  ])("passes if it %s what it recovers", (_, prepare) => {
    const { counts } = simulateHost(startAfter(prepare), {
      seed: 1,
      runs: 3,
      faults: ["crash", "slow-disk"],
    });
    expect(Object.keys(counts)).toEqual(
      expect.arrayContaining(["crash", "restarts from the page cache"]),
    );
  });

  it.each<[string, Prepare]>([
    ["never syncs", () => {}],
    ["syncs another file", (disk) => disk.sync("snapshot-0")],
    ["does not wait for the sync", (disk) => disk.sync(file, () => {})],
    [
      "syncs only a file with commands",
      (disk) => disk.read(file)?.includes('"command"') && disk.sync(file),
    ],
  ])("fails if it %s", (_, prepare) => {
    expect(() => simulateHost(startAfter(prepare), OPTIONS)).toThrow("Sync Before Recover: ");
  });
});

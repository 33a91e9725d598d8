/** No server starts with impossible settings or stored state, and the error names the field. */
import { describe, expect, it } from "vitest";
import {
  type Durable,
  initialDurable,
  type KernelConfig,
  kernelConfig,
  noConfiguration,
  recover,
} from "../../kernel/index.ts";
import { cluster, command, configurationEntry } from "./build.ts";

const defaults = kernelConfig("n1");
const bootstrapped = initialDurable(cluster(3));
const settings = Object.keys(defaults).filter((name) => name !== "id");

describe("a setting", () => {
  it.each(settings)("%s gets its default if it is undefined", (name) => {
    expect(kernelConfig("n1", { [name]: undefined })).toEqual(defaults);
  });

  const bad: readonly (readonly [string, unknown])[] = [
    ...[...settings, "minimumElectionTimeout"].flatMap((name) =>
      [null, "1", -1, 1.5, Number.NaN].map((it) => [name, it] as const),
    ),
    ["maxEntriesPerMessage", 0],
    ["maxInFlight", 0],
    ["maxPendingReads", 0],
    ["minimumElectionTimeout", Number.POSITIVE_INFINITY],
  ];
  it.each(bad)("%s is refused as %o", (name, value) => {
    const error = new RegExp(`^${name}: `);
    expect(() => kernelConfig("n1", { [name]: value })).toThrow(error);
    expect(() => recover({ ...defaults, [name]: value }, bootstrapped)).toThrow(error);
  });

  it("must give the server a name", () => {
    expect(() => kernelConfig("")).toThrow('id: "" is not a name');
  });

  it("may be unlimited, and `maxPendingReads` may be missing", () => {
    const { maxPendingReads: _, ...partial } = kernelConfig("n1", {
      maxInFlight: Number.POSITIVE_INFINITY,
    });
    expect(recover(partial as KernelConfig, bootstrapped).state.role.kind).toBe("follower");
  });
});

describe("stored state", () => {
  const twice = cluster(0, { voters: ["n1", "n1", "n2"] });
  const based = (change: object) => ({ snapshot: { ...bootstrapped.snapshot, ...change } });

  it.each([
    ["snapshot.configuration: voters names n1 twice", initialDurable(twice)],
    ["snapshot.configuration: n1 is both", initialDurable(cluster(2, { learners: ["n1"] }))],
    [
      "snapshot.configuration: learners is not a list",
      based({ configuration: { voters: ["n1"], outgoingVoters: [] } }),
    ],
    [
      "snapshot.configuration: there are no voters",
      based({ lastIndex: 1, lastTerm: 1, configuration: noConfiguration }),
    ],
    ["snapshot.lastIndex", based({ lastIndex: "0" })],
    ["snapshot.lastTerm", based({ lastIndex: 3, lastTerm: 2 })],
    ["snapshot is not", { snapshot: null }],
    ["currentTerm", { currentTerm: "1" }],
    ["currentTerm", { currentTerm: Number.NaN }],
    ["votedFor", { votedFor: undefined }],
    ["leasePromise", { leasePromise: null }],
    ["entries is not", { entries: undefined }],
    ["entries[1].index", { entries: [command(1, 1), command(3, 1)] }],
    ["entries[0].term", { entries: [command(1, 2)] }],
    ["entries[0] has a malformed payload", { entries: [{ index: 1, term: 1, payload: "x" }] }],
    ["entries[0] has a malformed configuration", { entries: [configurationEntry(1, 1, twice)] }],
  ])("is refused: %s", (field, change) => {
    const durable = { ...bootstrapped, currentTerm: 1, ...change } as Durable;
    expect(() => recover(defaults, durable)).toThrow(field);
  });

  it("of a server that waits to be added is accepted", () => {
    expect(recover(defaults, initialDurable(noConfiguration)).state.currentTerm).toBe(0);
  });
});

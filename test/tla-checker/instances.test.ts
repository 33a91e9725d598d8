/** What the shipped configurations have in common, and what they cover together. */
import { readdirSync } from "node:fs";
import { expect, it } from "vitest";
import { parseConfig } from "../../tla-checker/syntax/config.ts";
import { FOLDERS } from "../tools/tla-cases.ts";
import { read } from "./link.ts";

const CONFIGS = readdirSync(FOLDERS.raft).filter((name) => name.endsWith(".cfg"));

it("no configuration has a keyword that TLC 1.7.4 lacks", () => {
  const isTooNew = (config: string): boolean =>
    /\b(_POSSIBLE|ALIAS|POSTCONDITIONS?)\b/.test(read(config).replace(/\\\*.*/g, ""));
  expect(CONFIGS.length).toBeGreaterThan(0);
  expect(CONFIGS.filter(isTooNew)).toEqual([]);
});

const witnessesOf = (config: string): readonly string[] =>
  parseConfig(config, read(config)).witnesses.map(({ name }) => name);

const stringsIn = (text = ""): readonly string[] => text.match(/(?<=")\w[\w -]*(?=")/g) ?? [];

/** The strings of the set with which a definition of RaftFeatures.tla begins. */
function featuresOf(name: string): readonly string[] {
  const definition = RegExp(String.raw`^${name} ==\s+(?:Meet\()?\{([^}]*)\}`, "m");
  return stringsIn(definition.exec(read("RaftFeatures.tla"))?.[1]);
}

it("every pair of features meets in a witness of some instance", () => {
  const features = featuresOf("Features");
  const met = CONFIGS.flatMap(witnessesOf).map(featuresOf);
  const pairs = features.flatMap((a, i) => features.slice(i + 1).map((b) => [a, b]));
  const apart = pairs.filter((pair) => !met.some((set) => pair.every((it) => set.includes(it))));
  expect(features.length).toBeGreaterThan(10);
  expect(apart).toEqual([]);
});

it("one instance turns on every switch and every request of Raft.tla", () => {
  const [module, config] = [read("Raft.tla"), read("RaftImplementsCoreAllFeatures.cfg")];
  const assumed = module.match(/^ASSUME .*/gm)?.join("\n") ?? "";
  const switches = assumed.match(/\w+(?= \\in BOOLEAN)/g) ?? [];
  expect(switches).toContain("PreVoteEnabled");
  for (const name of switches) expect(config).toContain(`${name} = TRUE`);
  expect(stringsIn(/Requests = .*/.exec(config)?.[0])).toEqual(stringsIn(assumed));
});

it.each(["RaftImplementsCore", "RaftWalks", "RaftLiveness"])(
  "in an instance of %s, a server learns of a change from a snapshot",
  (family) => {
    const configs = CONFIGS.filter((name) => name.startsWith(family));
    expect(configs.flatMap(witnessesOf)).toContain("InstallsChange");
  },
);

/** The replay tokens of `simulateHost` from before `stored.json.gz` had one. */
import { simulateHost } from "quorate/simulator";
import { expect, it } from "vitest";
import { PlantedHost } from "../simulator/host/hosts.ts";
import tokens from "./releases/0e11c4f/host-tokens.json" with { type: "json" };

it.each(tokens)("a token gives the same report of $mistake", ({ mistake, replay, report }) => {
  expect(() => simulateHost((env) => new PlantedHost(env, mistake), { replay })).toThrow(
    expect.objectContaining({ report: report.join("\n") }),
  );
});

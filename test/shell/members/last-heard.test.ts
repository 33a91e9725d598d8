/** A peer counts as silent once it has missed two heartbeats. */
import { expect, it } from "vitest";
import { defaultTiming } from "../../../shell/base/timers.ts";
import { LastHeard } from "../../../shell/members/last-heard.ts";

it("only peers that have missed heartbeats are silent, one never heard since the start", () => {
  const lastHeard = new LastHeard({ ...defaultTiming, heartbeatInterval: 100 }, 1000);
  lastHeard.heard("n2", 1800);
  lastHeard.heard("n3", 1799);
  const peers = ["n2", "n3", "n4"].map((id) => ({ id, matchIndex: 1, mode: "replicate" as const }));
  const silences = lastHeard.annotate(peers, 2000).map(({ silentMs }) => silentMs);
  expect(silences).toEqual([undefined, 201, 1000]);
});

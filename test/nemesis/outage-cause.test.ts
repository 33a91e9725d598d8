/** The nemesis tells the causes of outages apart. */
import { expect, it } from "vitest";
import type { LogEvent } from "./events.ts";
import { causeOf } from "./outage-cause.ts";

const link = (event: string, server: string, peer: string): LogEvent => {
  return { level: "info", event, server, peer, message: "" };
};
const CONNECTED = [link("peer-found", "a", "b"), link("peer-found", "b", "a")];
const idle = {
  role: "follower",
  term: 1,
  commitIndex: 5,
  appliedIndex: 5,
  lastIndex: 5,
  leader: null,
};
const seen = (id: string, own: object | null, events = CONNECTED) => {
  return { id, events, status: own && { id, ...idle, ...own } };
};

it.each([
  [null, "too busy"],
  [{}, "nobody campaigns"],
  [{ leader: { id: "c" } }, "a lost leader"],
  [{ role: "pre-candidate" }, "pre-votes"],
  [{ role: "candidate" }, "lacks votes"],
  [{ trouble: "its disk hangs" }, "takes no part"],
  [{ role: "leader", appliedIndex: 2 }, "applying"],
  [{ role: "leader", lastIndex: 9 }, "a quorum"],
  [{ role: "leader" }, "do not reach"],
])("%j beside an idle follower", (own, cause) => {
  expect(causeOf([seen("a", own), seen("b", {})])).toContain(cause);
});

it("a connection counts from its last event", () => {
  const lost = [...CONNECTED, link("peer-lost", "a", "b")];
  expect(causeOf([seen("a", {}, lost), seen("b", {})])).toContain("a connection");
  expect(causeOf([seen("a", {}, [...lost, ...CONNECTED]), seen("b", {})])).toContain("nobody");
});

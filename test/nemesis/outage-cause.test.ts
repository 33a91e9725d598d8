/** The nemesis tells the causes of outages apart. */
import { expect, it } from "vitest";
import { causeOf } from "./outage-cause.ts";

const CONNECTED = ["a reaches b at x:1", "b reaches a at y:1"];
const idle = {
  role: "follower",
  term: 1,
  commitIndex: 5,
  appliedIndex: 5,
  lastIndex: 5,
  leader: null,
};
const seen = (id: string, own: object | null, said = CONNECTED) => {
  return { id, said, status: own && { id, ...idle, ...own } };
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

it("a connection counts from its last line", () => {
  const lost = [...CONNECTED, "a lost the connection to b"];
  expect(causeOf([seen("a", {}, lost), seen("b", {})])).toContain("a connection");
  expect(causeOf([seen("a", {}, [...lost, ...CONNECTED]), seen("b", {})])).toContain("nobody");
});

/** The network may hold the hello of a coordinator's run until its next run has been met. */
import { expect, it } from "vitest";
import { AdmissionController } from "../../../shell/identity/admission-controller.ts";
import { PeerCheck } from "../../../shell/transport/peer-check.ts";

function founder(id: string, run: string) {
  const host = {
    own: () => ({ directory: `of ${id}`, run, found: 1, writes: 1 }),
    store: { read: () => ({ peers: {} }), write: () => {} },
    fail: () => expect.fail("failed"),
    isRemoved: () => false,
    log: () => {},
    wallClock: () => 0,
    exclude: () => expect.fail("excluded"),
  };
  const start = {
    id,
    bootstrapMembers: ["n1", "n2"],
    bootstrapHash: "both",
    isAlone: false,
  };
  const admission = new AdmissionController(host, start, null);
  return { admission, check: new PeerCheck(admission) };
}

it.each([0, 1, 2])("two founders get one id if it comes before step %i", (position) => {
  const late = founder("n1", "ended").check.greeting("n2");
  const n1 = founder("n1", "present");
  const n2 = founder("n2", "only");
  const steps = [
    () => n2.check.meet("n1", n1.check.greeting("n2"), false),
    () => n1.check.meet("n2", n2.check.credentials("n1"), true),
    () => n2.check.meet("n1", n1.check.credentials("n2"), true),
  ];
  steps.splice(position, 0, () => n2.check.meet("n1", late, true));
  for (const step of steps) expect(step()).toBeNull();
  expect([n1.admission.clusterId, n2.admission.clusterId]).toEqual(["present", "present"]);
});

/** A subscriber that follows events and gaps has the server's state, however slowly it reads. */
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { Subscriptions } from "../../../shell/machine/subscriptions.ts";

const steps = fc.array(fc.constantFrom("apply", "apply", "install", "read"), { size: "medium" });
const kinds = fc.constantFrom("immutable", "in-place");

it("each command reaches a subscriber once: as an event, or in the state of a gap", async () => {
  const property = fc.property(steps, kinds, fc.nat(4), async (plan, kind, spare) => {
    let at = { index: 0, state: [] as number[] };
    const all = new Subscriptions<number[], null>(at, kind);
    const subscription = all.open({ capacity: 1 + spare });
    let seen: number[] = [];
    let readUpTo = 0;
    async function read() {
      const event = (await subscription.next())!;
      seen = event.kind === "gap" ? [...event.state] : [...seen, event.index];
      readUpTo = event.index;
      expect(seen).toEqual(at.state.slice(0, readUpTo));
    }
    for (const step of plan) {
      if (step === "read") {
        if (readUpTo < at.index) await read();
        continue;
      }
      const index = at.index + 1;
      at = { index, state: step === "apply" && kind === "in-place" ? at.state : [...at.state] };
      at.state.push(index);
      const entry = { index, term: 1, payload: { kind: "command", command: "" } } as const;
      if (step === "apply") all.applied(entry, { failure: null, response: null }, at);
      else all.installed(at);
    }
    while (readUpTo < at.index) await read();
  });
  await fc.assert(property, { numRuns: 300 });
});

/** A leader that has lost committed data must not stop the server that still has it. */
import { expect, it } from "vitest";
import { initialDurable, kernelConfig, recover, type State } from "../../kernel/index.ts";
import { NEW_RECORD } from "../../state-machine/seals/record.ts";
import { Seals } from "../../state-machine/seals/seals.ts";

/** n1 has applied entry 1 of `termOfEntry`. The leader of term 2 has another state there. */
function isOutvotedWith(termOfEntry: number): boolean {
  const members = { voters: ["n1", "n2", "n3"], outgoingVoters: [], learners: [] };
  const entry = { index: 1, term: termOfEntry, payload: { kind: "command", command: "" } } as const;
  const durable = { ...initialDurable(members), currentTerm: 2, entries: [entry] };
  const state: State = { ...recover(kernelConfig("n1"), durable).state, commitIndex: 1 };
  const seals = new Seals<number>({
    id: "n1",
    sealer: {
      kind: "values",
      isImmutable: true,
      *print({ state: sum }) {
        yield* [];
        return { way: "values", sum };
      },
    },
    record: NEW_RECORD,
    index: 0,
    electionTimeout: 100,
    remedies: { change: "", save: "", replace: "" },
    now: () => 0,
    stopwatch: () => 0,
  });
  seals.applied(entry, null);
  const verdict = { seal: { way: "values", sum: 2, at: 1 }, by: "majority" } as const;
  const call = { term: 2, number: 1, at: 1, from: "", isOld: false, verdict };
  seals.heard("n2", { call }, state);
  seals.prepare({ state: 1 }, "idle", () => true);
  // An outvoted server first rebuilds its state, and refuses if that does not mend it.
  return seals.rebuild !== undefined;
}

it("a verdict on the entry that a server has committed binds it", () => {
  expect(isOutvotedWith(2)).toBe(true);
});

it("a verdict on another entry with that index does not", () => {
  expect(isOutvotedWith(1)).toBe(false);
});

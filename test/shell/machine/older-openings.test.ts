/** A follower begins from a snapshot that does not say whether its term has a judge. */
import { expect, it } from "vitest";
import type { Entry } from "../../../kernel/index.ts";
import { emptyLedger, type Ledger, ledgerCommand } from "../../../shell/machine/ledger.ts";
import { Replica } from "../../../shell/machine/replica.ts";
import type { StateMachine } from "../../../state-machine/index.ts";

const machine: StateMachine<string, null> = {
  initial: "",
  apply: (state, command) => ({ state: state + command, response: null }),
  snapshot: String,
  restore: String,
};
const leadership = { term: 2, isOwn: false, appliedByPeers: 0 };

const entryOf = (index: number, command: string): Entry => ({
  index,
  term: 2,
  payload: { kind: "command", command },
});
const deposit = entryOf(6, "deposit");

function followerAt(ledger: Ledger) {
  const at = { index: 5, term: 2, state: "", ledger };
  const replica = new Replica(machine, { kind: "immutable", source: "" }, at);
  replica.committed(deposit);
  return replica;
}

it.each([
  ["no ledger", emptyLedger],
  ["an opening of its term without a judge", { ...emptyLedger, index: 4, term: 2 }],
])("after a snapshot with %s, a command waits for its outcome record", (_, ledger) => {
  const replica = followerAt(ledger);
  expect(replica.mayTry(deposit, leadership)).toBe(false);
  const record = { after: 5, upTo: 6, failure: { message: "a bug", isExhausted: false } };
  replica.committed(entryOf(7, ledgerCommand("id", { kind: "checkpoint", verdict: record })));
  expect(replica.mayTry(deposit, leadership)).toBe(true);
  replica.try(deposit, leadership);
  expect(replica.release(leadership)?.step.outcome?.failure?.message).toBe("a bug");
  expect(replica.at.state).toBe("");
});

it("a snapshot with the opening of an earlier term shows that its own has no judge", () => {
  const replica = followerAt({ ...emptyLedger, index: 2, term: 1 });
  expect(replica.mayTry(deposit, leadership)).toBe(true);
});

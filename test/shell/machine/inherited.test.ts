/** A leader has crashed with open commands, and its successor decides them. */
import { describe, expect, it } from "vitest";
import type { Entry, Payload } from "../../../kernel/index.ts";
import { applyEntry, beginningOf, type Restored } from "../../../shell/machine/apply-entry.ts";
import { type LedgerRecord, ledgerCommand } from "../../../shell/machine/ledger.ts";
import { Replica } from "../../../shell/machine/replica.ts";
import { resumeStored, type Tried } from "../../../shell/machine/replica-state.ts";
import type { StateMachine } from "../../../state-machine/index.ts";

type Code = "old" | "new";

const machineOf = (code: Code): StateMachine<string, null> => ({
  initial: "",
  version: code === "old" ? 1 : 0,
  apply(state, command) {
    if (command === "bad" || (command === "mended" && code === "old")) throw new Error("a bug");
    return { state: `${state}${command};`, response: null };
  },
  snapshot: String,
  restore: String,
});

const opening = (isPrompt: boolean, version = 0): LedgerRecord => ({
  kind: "opening",
  version,
  by: "n1",
  code: 1,
  isRehearsed: false,
  isInSnapshots: true,
  judge: { source: "old", isPrompt },
});
const PROMPT = opening(true);
const DEFERRED = opening(false);
const CHECKPOINT: LedgerRecord = { kind: "checkpoint" };

const payloadOf = (item: string | LedgerRecord): Payload => ({
  kind: "command",
  command: typeof item === "string" ? item : ledgerCommand("id", item),
});
const logOf = (items: readonly (string | LedgerRecord)[]): Entry[] =>
  items.map((item, at) => ({ index: at + 1, term: 1, payload: payloadOf(item) }));

/** Leads the next term of `log` as far as it can, and tries `slice` entries at a time. */
function lead(log: Entry[], code: Code, slice: number, disk?: Restored<string>, id = "n2") {
  const machine = machineOf(code);
  const settings = {
    kind: disk ? "stored" : "immutable",
    source: code,
  } as const;
  const replica = new Replica(machine, settings, disk ?? beginningOf(machine));
  if (disk) resumeStored(replica.state, id, log);
  const term = log.at(-1)!.term + 1;
  const leadership = { term, isOwn: true, appliedByPeers: 0 };
  const released: Tried<string, null>[] = [];
  let commits = 0;
  const release = () => {
    for (let it = replica.release(leadership); it; it = replica.release(leadership))
      released.push(it);
  };
  log.push({ index: log.length + 1, term, payload: { kind: "no-op" } });
  for (let round = 0; round < 30; round++) {
    for (const entry of log.slice(replica.state.outcomes.index)) replica.committed(entry);
    for (let left = slice; left > 0; left--) {
      release();
      const entry = log[replica.next - 1];
      if (entry && replica.mayTry(entry, leadership)) replica.try(entry, leadership);
    }
    release();
    const due = replica.dueRecords(leadership, id === "n1" ? "periodic" : "paused");
    if (due.length > 0) commits++;
    for (const record of due) {
      const payload = payloadOf({ kind: "checkpoint", verdict: record });
      log.push({ index: log.length + 1, term, payload });
      replica.appended(record, term);
    }
  }
  return { halt: replica.halt, state: replica.at.state, released, commits };
}

describe.each([1, 20])("in slices of %i entries, new code", (slice) => {
  it.each([
    { between: "nothing", items: [PROMPT, "mended", "bad"] },
    { between: "a checkpoint", items: [PROMPT, "mended", CHECKPOINT, "bad"] },
    { between: "an opening", items: [DEFERRED, "mended", PROMPT, "bad"] },
  ])("decides a success and a throw, with $between between them", ({ items }) => {
    const log = logOf([...items, "last"]);
    expect(lead(log, "new", slice)).toMatchObject({ halt: null, state: "mended;last;" });
    expect(lead(log, "old", slice).halt).toContain("the code that the leader ran in term 2");
  });

  it("decides nothing under a version that it lacks", () => {
    const log = logOf([PROMPT, "first", opening(true, 1), "mended", "last"]);
    expect(lead(log, "new", slice).halt).toContain("is in force");
    expect(lead(log, "old", slice)).toMatchObject({ halt: null, state: "first;last;" });
  });

  it("passes a stored checkpoint between open commands", () => {
    const log = logOf([PROMPT, "mended", CHECKPOINT, "last"]);
    expect(lead(log, "new", slice)).toMatchObject({ halt: null, state: "mended;last;" });
  });
});

it("the failures that a successor inherits share a commit, except on disk", () => {
  const burst = () => logOf([PROMPT, "bad", "first", "bad", "bad", "last"]);
  const state = "first;last;";
  expect(lead(burst(), "new", 20)).toMatchObject({ state, commits: 1 });
  const blank = beginningOf(machineOf("new"));
  expect(lead(burst(), "new", 20, blank)).toMatchObject({ state, commits: 4 });
});

it.each([[[]], [["last"]]])("a leader records what its disk held at a crash, before %j", (rest) => {
  const log = logOf([DEFERRED, "mended", ...rest]);
  const machine = machineOf("new");
  const blank = beginningOf(machine);
  const disk = log.slice(0, 2).reduce((at, entry) => applyEntry(machine, at, entry).at, blank);
  const { state, halt } = lead(log, "old", 20, disk, "n1");
  expect(halt).toBeNull();
  expect(lead(log, "old", 20, blank).halt).toContain("with the code that n1 ran in term 1");
  expect(lead(log, "new", 20, blank)).toMatchObject({ halt: null, state });
});

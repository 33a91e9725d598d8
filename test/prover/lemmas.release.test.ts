/** A wrong host core and a wrong rule of sessions get no proof. `bench/proof-edits/` has more. */
import { afterAll, expect, it } from "vitest";
import { HOST_LEMMAS } from "../../prover/lemmas/host-cases.ts";
import { proveLemma } from "../../prover/lemmas/prove-lemma.ts";
import { caseNamed, close, edited, prover } from "./chain.ts";

afterAll(close);

const SESSIONS = "state-machine/sessions.ts";
const COMMAND = "sessions: any command";

const decide = (title: string, file: string, find: string, replace: string) =>
  caseNamed(title).decide({ ...prover, sources: edited(file, find, replace) });

it.each([
  [
    "appliedIsCommitted",
    "host: takes applied",
    "host/proposals.ts",
    "entry?.term !== term",
    "!entry",
  ],
  [
    "readWaitsForTheMachine",
    "host: takes serve-reads",
    "host/reads.ts",
    ", appliedIndex)",
    ", appliedIndex + 1)",
  ],
  [
    "timeoutsAreDue",
    "host: takes hint",
    "host/early-election.ts",
    " || state.leasePromise !== undefined",
    "",
  ],
  ["proposalHasItsPlace", "host: takes abandon", "host/step.ts", "proposals: [], ", ""],
  [
    "recoversFromItsDisk",
    "host: starts",
    "host/state.ts",
    "(config, durable)",
    "(config, { ...durable, votedFor: null })",
  ],
  ["runsOnlyWhatIsNew", COMMAND, SESSIONS, "sequence === session.sequence", "false"],
  [
    "closesAllSessions",
    "sessions: the restore of a backup",
    SESSIONS,
    "opened, table: emptySessionTable",
    "opened, table: state.table",
  ],
])("Node breaks %s", async (clause, title, file, find, replace) => {
  const { verdict, refutation } = await decide(title, file, find, replace);
  expect(verdict).toBe("refuted");
  expect(refutation?.broken).toContain(clause);
});

it.each([
  "entry.response ?? null",
  "entry.response || null",
  "entry.response === 0 ? 1 : entry.response",
  'typeof entry.response === "bigint" ? 1 : entry.response',
  "Array.isArray(entry.response) ? 1 : entry.response",
  "[].concat(entry.response)[0]",
  "{ ...entry.response }",
  "entry.other ? 1 : entry.response",
])("refuses to look into what may have any type: %s", async (code) => {
  const { refusal } = await decide(
    "host: takes applied",
    "host/proposals.ts",
    "entry.response",
    code,
  );
  expect(refusal?.place).toContain("host/proposals.ts:");
});

it.each([
  [
    "an input of a new kind",
    "host: takes any other input",
    "host/step.ts",
    'case "abandon":',
    'case "abandon": case "forget":',
    "failsOnlyForACause",
  ],
  [
    "a new field of the state",
    "host: starts",
    "host/state.ts",
    "change: null,",
    "change: null, isHasty: true,",
    "has its type",
  ],
  [
    "a core that always throws",
    "host: takes serve-reads",
    "host/step.ts",
    "input.appliedIndex >= 0",
    "false",
    "isImpossible",
  ],
  [
    "a ticket that nobody gave",
    "host: takes serve-reads",
    "host/reads.ts",
    '"readable", ticket,',
    '"readable", ticket: count > 3 ? index : ticket,',
    "inventsNoTicket",
  ],
  [
    "a false hint",
    "host: takes serve-reads",
    "spec/contract/host/invariants/loops.ts",
    "isUpTo(queue, end, index)",
    "isUpTo(queue, end, index - 1)",
    "countUpTo 1",
  ],
])("does not prove %s", async (_, title, file, find, replace, label) => {
  // Four times what these cases need. More would only prolong the search for a refutation.
  const brief = { ...prover, steps: 300_000, sources: edited(file, find, replace) };
  const { verdict, open } = await caseNamed(title).decide(brief);
  expect(verdict).toBeOneOf(["unknown", "refuted"]);
  expect(open.join()).toContain(label);
});

it.each([
  [
    "outlives a call",
    "  const check =",
    "let calls = 0; const open = () => calls++; const check =",
  ],
  ["its own restore", "maxSessions),\n  };", "maxSessions), restore: () => sessions.initial };"],
  ["another machine", "Snapshots(machine,", "Snapshots({ ...machine },"],
  ["a copy of a value", "sessionOf(state.table,", "sessionOf({ ...state.table, byClient: null },"],
  [
    "the field byClient",
    "=== session.sequence",
    "=== session.sequence && !emptySessionTable.byClient",
  ],
])("refuses sessions that a lemma would take for others: %s", async (reason, find, replace) => {
  const { refusal } = await decide(COMMAND, SESSIONS, find, replace);
  expect(refusal?.reason).toContain(reason);
});

it("one witness that breaks a goal in Node refutes a proof, though the next would not", async () => {
  // Only Node runs `tryLemma`, so it disagrees with the prover, and only once.
  const find = "  return trial;\n}";
  const replace = `if (trial.unmet.length === 0) trial.broken.push(...planted.splice(0));
    ${find} const planted = ["planted"];`;
  const sources = edited("spec/contract/lemmas/words.ts", find, replace);
  const lemma = HOST_LEMMAS.find(({ title }) => title === "takes abandon")!;
  const { verdict, refutation } = await proveLemma({ ...prover, sources }, lemma.title, lemma);
  expect([verdict, refutation?.broken]).toEqual(["refuted", ["planted"]]);
});

it("lets no hint take a premise", async () => {
  const find = "export function hostHints(scene: Scene): object {";
  const replace = `import { given } from "../../lemmas/words.ts"; ${find} given(hasBounds, scene.books().state);`;
  const { refusal } = await decide(
    "host: takes abandon",
    "spec/contract/host/invariants/loops.ts",
    find,
    replace,
  );
  expect(refusal?.reason).toContain("a premise or a goal in this place");
});

it("proves no true answers from a contract that lets a committed proposal be displaced", async () => {
  const [title, file] = ["clients: the silent step exit", "spec/contract/host/answer-rules.ts"];
  const { open } = await decide(title, file, "!isInLog &&", "");
  expect(open).toEqual([expect.stringContaining("denied")]);
});

it("refuses a change of the table of sessions, which it only models", async () => {
  const file = "state-machine/session-table.ts";
  const { refusal } = await decide(COMMAND, file, "size + 1", "size");
  expect(refusal?.place).toBe(file);
});

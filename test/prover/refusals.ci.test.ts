/** Edits of the real code that the prover's model of JavaScript would get wrong. */
import { afterAll, expect, test } from "vitest";
import { loadZ3 } from "../../lib/z3.ts";
import { HOST_LEMMAS } from "../../prover/lemmas/host-cases.ts";
import { LemmaRun } from "../../prover/lemmas/lemma.ts";
import { proveLemma } from "../../prover/lemmas/prove-lemma.ts";
import { SESSION_LEMMAS } from "../../prover/lemmas/session-cases.ts";
import { CASES } from "../../prover/raft/cases.ts";
import { LEMMA_BOUNDS } from "../../prover/raft/input-bounds.ts";
import { explore, proveCase, refusedForRounding } from "../../prover/raft/prove-case.ts";
import { kernelOf, sourcesOf } from "../../prover/raft/sources.ts";
import { Execution } from "../../prover/symbolic/execution.ts";
import { firstOpen } from "./first-open.ts";

const z3 = await loadZ3();
afterAll(z3.close);

function proverWith(file: string, find: string, replace: string, added = "") {
  const sources = new Map(sourcesOf());
  expect(sources.get(file)).toContain(find);
  sources.set(file, sources.get(file)!.replace(find, replace) + added);
  return { z3, sources, load: () => kernelOf(sources, "the kernel"), steps: 4_000_000, seed: 0 };
}

const titled = <T extends { title: string }>(all: readonly T[], title: string) =>
  all.find((it) => it.title === title)!;
const VOTE = titled(CASES, "request-vote-request to follower");

test("a kernel that votes twice, through an alias in the fourth round of a loop", async () => {
  const added = `function changesUnseen(names) {
    const seen = [0];
    let kept = [0], phase = null, hasChanged = false;
    for (const _ of names) {
      const size = kept.length;
      seen.push(1);
      if (kept.length !== size) hasChanged = true;
      kept = phase === "late" ? seen : [0];
      phase = phase === null ? 0 : "late";
    }
    return hasChanged;
  }`;
  const find = "votedFor === null || votedFor === message.from";
  const replace = `${find} || changesUnseen(configurationOf(t.state).voters)`;
  const { refusal } = await proveCase(proverWith("kernel/election.ts", find, replace, added), VOTE);
  expect(refusal?.reason).toContain("a second name");
});

test.each([
  "names.map(grow)",
  "names.filter(grow)",
  "names.reduce(grow, 0)",
  "let n = 0; names.some(() => n++ > 0 && grow())",
  "[3, 1, 2].toSorted((a, b) => a - b + grow())",
])("a callback that leaves an alias for its next call to change, in %s", (call) => {
  const added = `function growsUnseen(names) {
    let list = [0];
    const copy = list.slice();
    const grow = () => { list.push(1); list = copy; return 0; };
    ${call};
    return copy.length > 1;
  }`;
  const replace = "growsUnseen(configurationOf(t.state).voters) || $&";
  const { sources } = proverWith("kernel/election.ts", "votedFor === null ||", replace, added);
  expect(() => explore(sources, VOTE, new Execution())).toThrow("a callback that changes");
});

test.each(["copy = list", "list = copy"])("a comparator that makes an alias by %s", (alias) => {
  const added = `function sortsUnseen() {
    let list = [2, 1];
    let copy = list.slice();
    list.sort((a, b) => { ${alias}; return a - b; });
    return copy[0] === list[0];
  }`;
  const replace = "sortsUnseen() || $&";
  const { sources } = proverWith("kernel/election.ts", "votedFor === null ||", replace, added);
  expect(() => explore(sources, VOTE, new Execution())).toThrow("may have an alias");
});

test("a begin that begins a second transition, whose effects no host would get", () => {
  const find = "return { config, state, effects: [],";
  const replace = "$& spare: state === null ? null : begin(config, null),";
  const { sources } = proverWith("kernel/transition.ts", find, replace);
  expect(() => explore(sources, VOTE, new Execution())).toThrow("not the one of its step");
});

test.each(["const of = 1\nof", "const one = i ? 1 : function () {}"])(
  "a division after %j, which the parser takes for a regular expression",
  (dividend) => {
    const body = `let result = false; const i = 1; ${dividend}
      /1; result = true; 1/i;
      return result;`;
    expect(new Function(body)()).toBe(true);
    const [replace, added] = ["hides() || $&", `function hides() { ${body} }`];
    const { sources } = proverWith("kernel/election.ts", "votedFor === null ||", replace, added);
    expect(() => explore(sources, VOTE, new Execution())).toThrow("begins with a slash");
  },
);

test.each([
  "const flag = [false] as const\n[0]; return flag;",
  "const flag = [false]\ntype T = 1\ntype U = 1\n;[0]; return flag;",
])("a kernel that votes twice only once it is compiled, by %j", (body) => {
  const [replace, added] = ["hides() || $&", `function hides() { ${body} }`];
  const { sources } = proverWith("kernel/election.ts", "votedFor === null ||", replace, added);
  const last = sources.get("kernel/election.ts")!.split("\n").length;
  const lines = body.split("\n").map((_, at) => last - at);
  const message = new RegExp(`read it differently near line (${lines.join("|")}):`);
  expect(() => explore(sources, VOTE, new Execution())).toThrow(message);
});

test("a kernel that packs a term and an index into one number", async () => {
  const added = `function isAsNew(log, index, term) {
    const span = 2 ** 48;
    if (index >= span || lastIndex(log) >= span) return isLogUpToDate(log, index, term);
    return term * span + index >= lastTerm(log) * span + lastIndex(log);
  }`;
  const prover = proverWith("kernel/election.ts", "isLogUpToDate(log,", "isAsNew(log,", added);
  const { refusal } = await proveCase(prover, VOTE);
  expect(refusal?.reason).toContain("could reach 2^53");
  expect(refusal?.place).toMatch(/^kernel\/election\.ts:\d+$/);
});

test("sessions that calculate with their numbers as if those were small", async () => {
  const find = "counter + MARGIN";
  const prover = proverWith("state-machine/continued-above.ts", find, `counter * 8 - 7 * ${find}`);
  const { refusal } = await proveLemma(
    prover,
    "",
    titled(SESSION_LEMMAS, "the restore of a backup"),
  );
  expect(refusal?.reason).toContain("could reach 2^53");
});

test.each([
  [
    "kernel/commit.ts",
    "leader.uncommittedChars -",
    "2 * $&",
    "persisted to leader",
    "state.role.uncommittedChars",
  ],
  [
    "kernel/replication.ts",
    "lastIndex: last",
    "$& * 32",
    "propose to leader",
    "inFlight[].lastIndex",
  ],
  [
    "kernel/pre-vote.ts",
    "lastLogIndex:",
    "$& 32 *",
    "election-timeout to follower",
    "effect.message.lastLogIndex",
  ],
  ["kernel/settings.ts", "1 << 23", "2 ** 52", "kernelConfig", "config.maxCharsInFlight"],
  [
    "kernel/snapshot.ts",
    "peer: to, term, lastIndex:",
    "$& 32 *",
    "transferOf",
    "transfer.lastIndex",
  ],
])("a large number that %s leaves for a later step", (file, find, replace, title, field) => {
  const { sources } = proverWith(file, find, replace);
  const { run } = explore(sources, titled(CASES, title), new Execution());
  expect(refusedForRounding(title, run)?.refusal?.reason).toContain(field);
});

test.each([
  ["host/early-election.ts", "until: start", "$& * 32", "takes hint", "host.turns.until"],
  [
    "host/queue.ts",
    "? emptyQueue",
    "? emptyVector(queue.length * 2)",
    "takes serve-reads",
    "a vector",
  ],
])("a large number that %s leaves for a later input", (file, find, replace, title, what) => {
  const { sources } = proverWith(file, find, replace);
  const { run } = new LemmaRun(sources, titled(HOST_LEMMAS, title), new Execution());
  expect(refusedForRounding(title, run, LEMMA_BOUNDS)?.refusal?.reason).toContain(what);
});

test("a kernel that votes twice, by a constant that is first read on another path", async () => {
  const added = `const ODD = Number("1") === 2;
    const EARLY = ODD ? TWICE : false;
    const TWICE = ODD ? false : true;`;
  const prover = proverWith("kernel/election.ts", "votedFor === null ||", "TWICE || $&", added);
  expect((await proveCase(prover, VOTE)).refusal?.reason).toContain("TWICE before its declaration");
});

test("a recover whose result has more than its type, which a contract could ask for", () => {
  const runWith = (result: string) => {
    const { sources } = proverWith("kernel/recover.ts", "return { state, effects }", result);
    return explore(sources, titled(CASES, "recover"), new Execution()).run;
  };
  expect(() => runWith("return { state, effects, config }")).toThrow("the field config");
  const odd = '{ kind: "reset-timer", timer: "election", extra: 1 }';
  const run = runWith(`return { state, effects: [...effects, ${odd}] }`);
  expect(firstOpen(z3, run, "first effects")).toBe("the first effects have their type");
});

test.each(["[ticket].join()", "String([[ticket]])", '["a", "b"].join(ticket)'])(
  "a host that turns a ticket into text by %s, which throws for a symbol",
  (text) => {
    const replace = `"readable", ticket: [ticket, ${text}][0],`;
    const { sources } = proverWith("host/reads.ts", '"readable", ticket,', replace);
    const lemma = titled(HOST_LEMMAS, "takes serve-reads");
    expect(() => new LemmaRun(sources, lemma, new Execution())).toThrow("ticket as text");
  },
);

const ERASE = 'Reflect.set(config, "id", "")';

test.each([
  ["in an argument", `new RangeError("", { cause: ${ERASE} })`, "", "Reflect"],
  ["in a field", "new Odd()", `class Odd extends Error { cause = ${ERASE}; }`, "no plain error"],
  ["in a base", "new Odd()", `function f() { ${ERASE}; } class Odd extends f {}`, "no plain error"],
  ["in toJSON", `JSON.stringify({ toJSON: () => ${ERASE} })`, "", "toJSON"],
  ["in a replacer", `JSON.stringify(0, () => ${ERASE})`, "", "further arguments"],
])("an allowed throw with a side effect %s", (_, error, added, reason) => {
  const { sources } = proverWith("kernel/settings.ts", "throw new", `throw ${error}; $&`, added);
  expect(() => explore(sources, titled(CASES, "recover"), new Execution())).toThrow(reason);
});

test("a side effect that only an unknown option brings about", () => {
  const replace = `([key, value]) => key === "odd" ? ${ERASE} :`;
  const { sources } = proverWith("kernel/settings.ts", "([, value]) =>", replace);
  expect(() => explore(sources, titled(CASES, "kernelConfig"), new Execution())).toThrow("Reflect");
});

test("a kernel that asks for a key of the prover's own, which no record has in Node", async () => {
  const replace = '"(other fields)" in t.config || $&';
  const prover = proverWith("kernel/election.ts", "votedFor === null ||", replace);
  expect((await proveCase(prover, VOTE)).refusal?.reason).toContain("the prover reserves");
});

test("a loop in a hint, whose summary would be a fact before the hint is proved", async () => {
  const added = "function ends(list) { for (const it of list) if (it.index) break; return true; }";
  const hint = "$& dispatch: (t) => ({ ends: ends(t.state.configurations) }),";
  const prover = proverWith("prover/raft/hints.ts", "lemmasBefore = {", hint, added);
  expect((await proveCase(prover, VOTE)).refusal?.reason).toContain("in a formula, a loop");
});

test.each([
  [
    "a rank that understates the number of rounds",
    "let x = 0; while (i < 4296015872) { i += 1; x += 2097144; }",
    '"rounds 1": ({ round }) => count(4296015872 - round, () => true),',
  ],
  [
    "a first rank that the model can no longer follow after the run",
    `const names = ["a"];
     const end = () => { (names.indexOf("a") === 0 ? "s" : null) + 1; return 8; };
     let x = 0; while (i < end()) { i += 1; x += 2 ** 50; }
     names.toSorted();`,
    "",
  ],
  [
    "a vector that a loop makes longer than any input",
    `let v = emptyVector(2 ** 44); while (i < 2) { v = append(v, 0); i += 1; }
     const x = v.length + (Number.MAX_SAFE_INTEGER - 2 ** 44 - 1);`,
    "",
  ],
])("rounding behind %s", (_, body, rank) => {
  const added = `import { append, emptyVector } from "./vector.ts";
    function rounds() { let i = 0; ${body} return x + 1 === x; }`;
  const { sources } = proverWith(
    "kernel/election.ts",
    "votedFor === null ||",
    "rounds() || $&",
    added,
  );
  const hints = "prover/raft/hints.ts";
  sources.set(hints, sources.get(hints)!.replace("ranks = {", `$& ${rank}`));
  const { run } = explore(sources, VOTE, new Execution());
  expect(refusedForRounding("", run)?.refusal?.reason).toContain("2^53");
});

test.each([
  [
    "a hidden field of a vector, through a merge with a record that lists it",
    "return (n < 5 ? log.entries : { shift: undefined }).shift !== undefined;",
    "the field shift",
  ],
  [
    "the order of keys, through the pattern of a loop",
    `let last = 0;
     const note = (it) => { last = it; return "length"; };
     for (const { length, [note(length)]: _ } in n > 5 ? { a: 0, bb: 0 } : { bb: 0, a: 0 }) {}
     return last === 1;`,
    "a pattern for the key",
  ],
])("a kernel that reads %s", async (_, body, reason) => {
  const [replace, added] = [
    "odd(log, message.lastLogIndex) || $&",
    `function odd(log, n) { ${body} }`,
  ];
  const prover = proverWith("kernel/election.ts", "votedFor === null ||", replace, added);
  expect((await proveCase(prover, VOTE)).refusal?.reason).toContain(reason);
});

test("a recover with a write after its first effect, which the statement would overlook", () => {
  const write = `effects.push({ kind: "persist", currentTerm, votedFor: null, snapshot: null,
    replaceFrom: 1, entries: [], lastIndex: 0, lastTerm: 0 }); $&`;
  const { sources } = proverWith("kernel/recover.ts", "return { state, effects }", write);
  const { run } = explore(sources, titled(CASES, "recover"), new Execution());
  expect(firstOpen(z3, run, "be a write")).toBe("only the first effect may be a write");
});

test("a kernel whose last round of a loop the model can follow less far than the others", async () => {
  // Once the list has been sorted, the model no longer computes `indexOf` as a constant.
  const added = `function leavesUnseen(term) {
    const names = ["a"];
    let i = 0;
    while (i < 1) {
      (names.indexOf("a") === 0 ? "s" : null) + 1;
      names.toSorted();
      if (term === 777) return true;
      i++;
    }
    return false;
  }`;
  const replace = "leavesUnseen(message.term) || $&";
  const prover = proverWith("kernel/election.ts", "votedFor === null ||", replace, added);
  expect((await proveCase(prover, VOTE)).open.join()).toContain("a value is no integer");
});

test("a large index in a loop, among the peers of a role that is no leader", async () => {
  const added = `function rounds(t) {
    const { state } = t;
    const peer = { id: "a", matchIndex: 2 ** 52, nextIndex: 0, mode: "probe", inFlight: [] };
    t.state = { ...state, role: { kind: "odd", peers: [{ ...peer, silentFor: 0 }] } };
    let i = 0;
    while (i < 1) { i += 1; t.state = { ...t.state }; }
    const x = t.state.role.peers[0].matchIndex * 4;
    t.state = state;
    return x + 1 === x;
  }`;
  const replace = "(rounds(t) && message.term === 777) || $&";
  const prover = proverWith("kernel/election.ts", "votedFor === null ||", replace, added);
  for (const file of ["prover/raft/hints.ts", "spec/progress/duties/hints.ts"]) {
    const text = prover.sources.get(file)!;
    prover.sources.set(file, text.replace(/function ofPeers.*/, "$& return {};"));
  }
  expect((await proveCase(prover, VOTE)).open.join()).toContain("areSmall at first");
});

test("a kernel that relies on few voters, although an earlier call could store many", () => {
  const added = "function rounds({ length }) { const x = length * 2 ** 36; return x + 1 === x; }";
  const replace = "rounds(configurationOf(t.state).voters) || $&";
  const { sources } = proverWith("kernel/election.ts", "votedFor === null ||", replace, added);
  const { run } = explore(sources, VOTE, new Execution());
  expect(refusedForRounding("", run)?.refusal?.reason).toContain("2^53");
});

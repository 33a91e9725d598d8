/** Both kinds of session are proved, and no fault in their code or their statements is. */
import { afterAll, describe, expect, it } from "vitest";
import { loadZ3 } from "../../lib/z3.ts";
import { CHAIN } from "../../prover/chain.ts";
import { discharge } from "../../prover/discharge.ts";
import { FALSE } from "../../prover/smt/terms.ts";
import { Execution } from "../../prover/symbolic/execution.ts";
import { caseNamed, close, edited, prover, z3 } from "./chain.ts";

afterAll(close);

const CASES = CHAIN.filter(({ link }) => link === "sessions");
const OBLIGATIONS = CASES.filter(({ title }) => /(withSessions|server\.session): /.test(title));

it.each(CASES)("$title is proved", async ({ decide }) => {
  expect(await decide(prover)).toMatchObject({ verdict: "proved", open: [] });
});

it.each(OBLIGATIONS)("the premises of $title do not contradict each other", async ({ argue }) => {
  const run = new Execution();
  await argue(prover, run);
  run.conditions.length = 0;
  run.require(FALSE, "false");
  expect(discharge(z3, run, { topics: [], steps: 1e6, seed: 0, mostOpen: 1 }).open).toHaveLength(1);
});

/** `words` are in the first open condition, or in the reason for the refusal. */
type Fault = [title: string, words: string, find: string, replace: string];

describe.each<[statement: string, file: string, faults: Fault[]]>([
  [
    "server.session",
    "state-machine/server-sessions.ts",
    [
      ["event commit", "runsAtMostOnce", "<= known.sequence", "< known.sequence"],
      ["event commit", "runsAtMostOnce", "<= known.sequence", "=== known.sequence"],
      ["event commit", "runsAtMostOnce", "since < expiredUpTo", "since + 1 < expiredUpTo"],
      ["event commit", "runIsRemembered", "response: index", "response: since"],
      ["event expire", "runIsRemembered", "Math.max(expiredUpTo, usedAt)", "usedAt"],
      ["event expire", "runIsRemembered", "expiredUpTo, usedAt)", "expiredUpTo, usedAt - 1)"],
    ],
  ],
  [
    "server.session",
    "state-machine/retry-rule.ts",
    [
      ["first world", "sinceIsCommitted", "since: 0", "since: 1"],
      ["event begin", "deniedCommandIsOver", "sequence: sequence + 1", "sequence"],
      ["event begin", "headersNeverFall", "+ 1, since }", "+ 1, since: 0 }"],
      [
        "event send",
        "senderKnowsItsDoubt",
        "(command.isInDoubt)",
        "(command.isInDoubt && isStopping)",
      ],
      [
        "event send",
        "liveAttemptIsNotDenied",
        "(command.isInDoubt)",
        "(command.isInDoubt && !isStopping)",
      ],
      ["event send", "headersNeverFall", "applied <= since", "applied === since"],
      ["event send", "sinceIsCommitted", "since: applied", "since: applied + 1"],
      ["event fail", "liveAttemptIsNotDenied", 'action: "look"', 'action: "deny"'],
      ["event fail", "senderKnowsItsDoubt", "header, isInDoubt: true", "header, isInDoubt"],
      ["event fail", "senderKnowsItsDoubt", "isInDoubt: next.isInDoubt", "isInDoubt"],
      ["event fail", "senderKnowsItsDoubt", "call.isInDoubt || ending", "ending"],
      ["event fail", "liveAttemptIsNotDenied", 'isInDoubt ? "doubt"', 'call.isInDoubt ? "doubt"'],
      ["event fail", "senderKnowsItsDoubt", '"retry", isInDoubt }', '"retry", isInDoubt: false }'],
    ],
  ],
  [
    "server.session",
    "spec/statement/server-sessions.ts",
    [
      ["event send", "sinceIsCommitted", " || applied > world.committed", ""],
      ["event fail", "runHasItsAttempt", 'isRefused && attempt.fate === "ran"', "false"],
      ["event commit", "runHasItsAttempt", 'fate !== "open"', 'fate === "void"'],
      ["properties", "event wipe", "  commitOther: (", "  wipe: (it) => it,\n  commitOther: ("],
    ],
  ],
  [
    "withSessions",
    "state-machine/sessions.ts",
    [
      ["first world", "canBeRestored", "opened: 0", "opened: 1"],
      ["event apply", "takesEffectAtMostOnce", "sequence === session.sequence", "false"],
      ["event apply", "takesEffectAtMostOnce", "sequence < session.sequence", "false"],
      [
        "event apply",
        "takesEffectAtMostOnce",
        "  // Once `apply`",
        "  machine.apply(state.machine, command.command, index, version);\n  //",
      ],
      [
        "event apply",
        "getsItsFirstResponse",
        "if (!isKept(session.response))",
        "if (isKept(session.response))",
      ],
      ["event apply", "getsItsFirstResponse", "? response : given", "? given : given"],
      ["event apply", "runIsRemembered", "{ client, sequence, response: undefined }", "session"],
      [
        "event apply",
        "runIsRemembered",
        "{ client, sequence, response });",
        "isKept(response) ? { client, sequence, response } : session);",
      ],
      [
        "event apply",
        "responseIsRemembered",
        "{ client, sequence, response });",
        "{ client, sequence, response: given });",
      ],
      [
        "event apply",
        "throw",
        "  const { state: next,",
        '  if (!isKept(result.response)) throw new Error("no JSON");\n  const { state: next,',
      ],
      ["event apply", "getsItsFirstResponse", "if (isFailure(session.response))", "if (false)"],
      ["event fail", "takesEffectAtMostOnce", "if (isFailure(failure))", "if (false)"],
      ["event fail", "runIsRemembered", "{ client, sequence, response: failure }", "session"],
      ["event fail", "responseIsRemembered", "response: failure", "response: undefined"],
      ["event apply", "refusalIsTrue", "client > state.opened", "client >= state.opened"],
      ["event apply", "canBeRestored", "table.size < maxSessions", "table.size <= maxSessions"],
      ["event apply", "canBeRestored", "state.opened + 1", "state.opened + 2"],
      ["event apply", "a test of", "!isKept(session.response)", "session.response === null"],
      ["event apply", "field byClient", "table.size < maxSessions", "table.byClient === null"],
      ["event apply", "kind Sessions", "opened: client, table", "opened: client, table, more: 1"],
      ["event restore", "canBeRestored", "skipped: opened, ", ""],
      ["event restore", "sessionWasOpened", "continuedAbove(state.opened, floor)", "0"],
    ],
  ],
])("the induction for %s, with a fault in %s", (statement, file, faults) => {
  it.each(faults)("the %s names %s if `%s` becomes `%s`", async (title, words, find, replace) => {
    const { decide } = caseNamed(`sessions: ${statement}: the ${title}`);
    const { open, refusal } = await decide({ ...prover, sources: edited(file, find, replace) });
    expect(refusal?.reason ?? open[0]).toContain(words);
  });
});

type Edit = [clause: string, find: string, replace: string];

describe.each<[title: string, file: string, edits: Edit[]]>([
  ["next command", "retry-rule", [["commandIsNew", "sequence: sequence + 1", "sequence"]]],
  [
    "attempt",
    "retry-rule",
    [
      ["sinceIsFresh", "applied <= since", "true"],
      ["namesItsCommand", "sequence, since: applied", "sequence: sequence + 1, since: applied"],
      ["deniesOnlyAtAStop", "(isStopping)", "(!isStopping)"],
    ],
  ],
  [
    "attempt fails",
    "retry-rule",
    [
      ["looksForALostResponse", '"expired" && isInDoubt', '"expired"'],
      ["retriesWhileItMayHelp", '? "passing"', '? "final"'],
      ["deniesWhatCannotRun", '? "passing"', '? "unknown"'],
    ],
  ],
  [
    "call fails",
    "retry-rule",
    [
      ["keepsItsDoubt", "call.isInDoubt || ending", "ending"],
      ["repeatsOnlyWhatIsSafe", "|| !isInDoubt", "|| !call.isInDoubt"],
      ["doubtHasACause", 'ending === "unknown"', 'ending !== "final"'],
      ["givesUpOnlyForACause", "call.isIdempotent ||", "call.isIdempotent &&"],
      ["endsAtItsDeadline", "call.hasTime", "true"],
    ],
  ],
  [
    "table gets an entry",
    "server-sessions",
    [
      ["repeatHasACause", 'return "expired"', 'return "repeated"'],
      ["expiryHasACause", "known === undefined && since", "since"],
    ],
  ],
  [
    "table makes room",
    "server-sessions",
    [["expiresOnlyForRoom", "table.size <= max", "table.size < max"]],
  ],
])("a server's %s, in %s.ts", (title, file, edits) => {
  it.each(edits)("breaks %s if `%s` becomes `%s`", async (clause, find, replace) => {
    const sources = edited(`state-machine/${file}.ts`, find, replace);
    const result = await caseNamed(`sessions: a server's ${title}`).decide({ ...prover, sources });
    expect(result.verdict).toBe("refuted");
    expect(result.refutation?.broken).toContain(clause);
  });
});

it("a case takes the same steps with a new solver as after sessions with other options", async () => {
  const z3 = await loadZ3();
  const title = "sessions: a server's table gets an entry";
  const decide = async () => {
    const { verdict, mostSteps } = await caseNamed(title).decide({ ...prover, z3, seed: 1 });
    return { verdict, mostSteps };
  };
  // Each case ends with a search for witnesses, whose session has other options than a proof.
  const [first, second] = [await decide(), await decide()];
  await z3.close();
  expect([first.verdict, second]).toEqual(["proved", first]);
});

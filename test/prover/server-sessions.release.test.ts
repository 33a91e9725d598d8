/** The functions of `server.session()` are proved, and Node refutes each wrong edit of them. */
import { afterAll, describe, expect, it } from "vitest";
import { loadZ3 } from "../../lib/z3.ts";
import { SERVER_SESSION_LEMMAS } from "../../prover/lemmas/server-session-cases.ts";
import { caseNamed, close, edited, prover } from "./chain.ts";

afterAll(close);

it.each(SERVER_SESSION_LEMMAS)("$title is proved", async ({ title }) => {
  const result = await caseNamed(`sessions: ${title}`).decide(prover);
  expect(result).toMatchObject({ verdict: "proved", open: [] });
});

type Edit = [clause: string, find: string, replace: string];

describe.each<[title: string, file: string, edits: Edit[]]>([
  ["first command", "server-sessions", [["sinceIsKnown", "since: 0", "since: 1"]]],
  [
    "next command",
    "server-sessions",
    [
      ["commandIsNew", "last.sequence + 1", "last.sequence"],
      ["headersNeverFall", "since: last.since", "since: 0"],
    ],
  ],
  [
    "attempt",
    "server-sessions",
    [
      ["keepsItsHeader", "isInDoubt || applied", "applied"],
      ["headersNeverFall", "applied <= last.since", "applied === last.since"],
      ["sinceIsFresh", "applied <= last.since", "true"],
      ["sinceIsCommitted", "since: applied", "since: applied + 1"],
      ["namesItsCommand", "last.sequence, since", "last.sequence + 1, since"],
    ],
  ],
  [
    "attempt",
    "retry-rule",
    [
      ["denialIsTrue", "call.isInDoubt || ending", "ending"],
      ["denialIsTrue", 'isInDoubt ? "doubt"', 'call.isInDoubt ? "doubt"'],
      ["knowsItsDoubt", '"retry", isInDoubt }', '"retry", isInDoubt: false }'],
      ["repeatsOnlyWhatIsSafe", "|| !isInDoubt", "|| !call.isInDoubt"],
      ["doubtHasACause", 'ending === "unknown"', 'ending !== "final"'],
      ["givesUpOnlyForACause", "call.isIdempotent ||", "call.isIdempotent &&"],
      ["endsAtItsDeadline", "call.hasTime", "true"],
    ],
  ],
  ["table begins", "server-sessions", [["expiryIsPast", "expiredUpTo: 0", "expiredUpTo: 1"]]],
  [
    "table gets an entry",
    "server-sessions",
    [
      ["runsAtMostOnce", "<= known.sequence", "< known.sequence"],
      ["runsAtMostOnce", "<= known.sequence", "=== known.sequence"],
      ["runsAtMostOnce", "since < expiredUpTo", "since + 1 < expiredUpTo"],
      ["repeatHasRun", 'return "expired"', 'return "repeated"'],
      ["expiryHasACause", "known === undefined && since", "since"],
      ["runIsRemembered", "response: index", "response: since"],
    ],
  ],
  [
    "table makes room",
    "server-sessions",
    [
      ["expiryIsRemembered", "Math.max(expiredUpTo, usedAt)", "expiredUpTo"],
      ["expiryIsRemembered", "expiredUpTo, usedAt)", "expiredUpTo, usedAt - 1)"],
      ["expiresOnlyForRoom", "table.size <= max", "table.size < max"],
    ],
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
  const title = "sessions: a server's table makes room";
  const decide = async () => {
    const { verdict, mostSteps } = await caseNamed(title).decide({ ...prover, z3, seed: 1 });
    return { verdict, mostSteps };
  };
  // Each case ends with a search for witnesses, whose session has other options than a proof.
  const [first, second] = [await decide(), await decide()];
  await z3.close();
  expect([first.verdict, second]).toEqual(["proved", first]);
});

/**
 * Each duty of our servers has an edit that breaks it, or a reason. `planted.release.test.ts` sees
 * that the tests find the edits. `QUORATE_REWRITE=1` renews the generated list.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { edited } from "../../../bench/planted-edit.ts";
import { ASSUMPTIONS_WITH_HOST } from "../../../spec/statement/assumptions.ts";
import { ROOT, read } from "../../tools/all-pages.ts";
import { DUTIES, SERVERS, VIOLATIONS } from "./all.ts";
import type { Duty, Evidence } from "./duty.ts";

const PAGE = "spec/statement/violations.md";

interface Sentence {
  readonly of: string;
  readonly text: string;
}

/** Each assumption ends with an example of what would break it, which is no duty. */
const ofTheorem = Object.entries(ASSUMPTIONS_WITH_HOST).flatMap(([of, whole]) =>
  whole
    .split(/(?<=\.) (?=[A-Z])/)
    .filter((text) => !/\bbreaks? this\b/.test(text))
    .map((text) => ({ of, text })),
);

const ofSessions = ["sessions.ts", "server-sessions.ts"].flatMap((file) => {
  const comments = read(`spec/statement/${file}`)!.replaceAll(/\n *\* /g, " ");
  // "Assumed" in quotes is the word itself.
  const assumed = comments.split(/(?<!")\bAssumed\b/).slice(1);
  return assumed.map((rest) => {
    const [, of = "", text = rest] = /^ \(`(\w+)`\): (.*)/.exec(rest) ?? [];
    return { of, text: text.trim() };
  });
});

const [, departures = ""] = /departs from the statements\..*\n\n((?:- .*\n)+)/.exec(
  read("spec/statement/README.md")!,
)!;
const ofDepartures = [...departures.matchAll(/^- \*\*(.*?)\*\*/gm)].map(([, text = ""]) => ({
  of: "departures",
  text,
}));

const SENTENCES: readonly Sentence[] = [...ofTheorem, ...ofSessions, ...ofDepartures];

const states = ({ of, text }: Sentence, duty: Duty) =>
  duty.of === of && duty.quotes.some((quote) => text.includes(quote));

it("each sentence of an assumption, each `Assumed` and each departure is in the list", () => {
  expect([ofSessions.length, ofDepartures.length].every((it) => it >= 5)).toBe(true);
  expect(SENTENCES.filter((it) => !DUTIES.some((duty) => states(it, duty)))).toEqual([]);
});

it("the list quotes nothing that is no longer assumed", () => {
  const stale = DUTIES.flatMap((duty) =>
    duty.quotes.filter((it) => !SENTENCES.some((text) => states(text, { ...duty, quotes: [it] }))),
  );
  expect(stale).toEqual([]);
});

it("each server has an edit or a reason for each duty", () => {
  expect(DUTIES.filter((duty) => SERVERS.some((it) => duty[it].length === 0))).toEqual([]);
});

it.each(VIOLATIONS.map((it) => [it.title, it] as const))(
  "%s: the edit fits the source, and CI runs its test",
  (_, { edits, test }) => {
    for (const it of edits) expect(edited(ROOT, it)).not.toBe(read(it.file));
    expect(read(`test/${test}`)).not.toBeNull();
    expect(test).not.toMatch(/\.(release|experiment)\./);
  },
);

function linesOf(server: string, evidence: Evidence): string[] {
  if (typeof evidence === "string") return [`- No edit of the ${server} server. ${evidence}`];
  return evidence.map(({ what, edits, test }) => {
    const effect = `With an edit of \`${edits[0]!.file}\`, the ${server} server ${what}`;
    return `- ${effect}. Then \`test/${test}\` fails.`;
  });
}

function sectionOf(duty: Duty): string {
  const quoted = SENTENCES.filter((it) => states(it, duty));
  const fromTheorem = quoted.filter((it) => !ofSessions.includes(it));
  const lines =
    duty.full === duty.portable
      ? [`No edit of ours can break this. ${duty.full}`]
      : SERVERS.flatMap((server) => linesOf(server, duty[server]));
  return `> ${fromTheorem.map((it) => it.text).join(" ")}\n\n${lines.join("\n")}\n`;
}

it("the generated list is up to date", () => {
  const [head] = read(PAGE)!.split("\n## ");
  const sections = [...Map.groupBy(DUTIES, (it) => it.of)].map(
    ([name, duties]) => `\n## ${name}\n\n${duties.map(sectionOf).join("\n")}`,
  );
  const page = head + sections.join("");
  if (process.env["QUORATE_REWRITE"]) writeFileSync(join(ROOT, PAGE), page);
  expect(read(PAGE)).toBe(page);
});

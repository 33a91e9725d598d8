/**
 * The table of checks in `cli/README.md` and the sections of `docs/lists/scopes.md`, from
 * the JSON of `quorate verify`. To renew them:
 * `node test/tools/evidence.ts quorate-report/report.json`.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { hashesOf, KERNEL, ROOT } from "../../cli/common/package-files.ts";
import type { Report, ReportedPart } from "../../cli/verify/report.ts";
import { COMMON_SITUATIONS } from "../../cli/verify/scope-checks.ts";
import { scopeBounds } from "../../cli/verify/scope-parts.ts";
import { counted } from "../../lib/text/format.ts";
import { type Bounds, type Scope, scopes, serverNames } from "../../model-checker/index.ts";
import { shipped } from "../../model-checker/raft/catalog/scopes/scope.ts";
import { titleOf } from "../../model-checker/raft/trace/render/titles.ts";
import { features, meetingsOf } from "../../spec/properties/features.ts";
import { messageKinds, staleInEveryRole } from "../../spec/properties/stale-messages.ts";

export const PAGE = new URL("../../cli/README.md", import.meta.url);
export const SCOPES = new URL("../../docs/lists/scopes.md", import.meta.url);

const line = (cells: readonly (string | number)[]) => `| ${cells.join(" | ")} |`;
const table = (head: readonly string[], rows: readonly string[]) =>
  `\n${[line(head), line(head.map(() => "---")), ...rows].join("\n")}\n\n`;
const between = (name: string) =>
  new RegExp(`(?<=<!-- ${name} -->\\n)[\\s\\S]*(?=<!-- end of ${name} -->)`);

/** The sections of the page of scopes, by their names. */
export function publishedRows(page = readFileSync(SCOPES, "utf8")) {
  const [matrix = ""] = between("matrix").exec(page) ?? [];
  const sections = matrix.split(/^(?=## )/m).slice(1);
  return new Map(sections.map((it) => [/`(.*?)`/.exec(it)?.[1], it.trim()]));
}

/** How the kernel's settings in `bounds` differ from its defaults. */
export function settingsOf({ preVote, checkQuorum, window, batch }: Bounds) {
  const off = preVote ? "no CheckQuorum" : `no PreVote${checkQuorum ? "" : " or CheckQuorum"}`;
  const differences = [
    !(preVote && checkQuorum) && off,
    window !== shipped.window && `window ${window}`,
    batch !== shipped.batch && `batch ${batch}`,
  ];
  return differences.filter(Boolean).join(", ") || "shipped";
}

/** The witnesses, with those of a kind of stale message as one, and all pairs of features as one. */
function condensed(witnesses: readonly string[]) {
  const pairs = witnesses.filter((it) => meetingsOf(...features).includes(it));
  const stale = messageKinds.filter((kind) =>
    staleInEveryRole([kind]).every((it) => witnesses.includes(it)),
  );
  return [
    ...witnesses.filter((it) => ![...pairs, ...staleInEveryRole(stale)].includes(it)),
    ...(stale.length > 0 ? [`stale in every role: ${stale.join(", ")}`] : []),
    ...(pairs.length > 0 ? [`${counted(pairs.length, "pair")} of features`] : []),
  ];
}

/** Null unless the report has the scope and its canaries, and both passed in today's bounds. */
export function matrixRow({ parts }: Report, scope: Scope) {
  const { name } = scope;
  const isCurrent = (it: ReportedPart) => isDeepStrictEqual(it.bounds, scopeBounds(scope));
  const [search, canaries] = [`scope/${name}`, `canaries/${name}`].map((id) =>
    parts.find((it) => it.id === id && it.result === "passed" && isCurrent(it)),
  );
  if (search === undefined || canaries === undefined) return null;
  const reached = search.findings["Reached"] ?? [];
  const common: readonly string[] = Object.values(COMMON_SITUATIONS);
  const witnesses = [
    ...common.filter((it) => reached.includes(it)),
    ...condensed(reached.filter((it) => !common.includes(it))),
  ];
  return sectionOf(scope, witnesses, canaries.findings["Caught"] ?? []);
}

/** Each of `caught` is `BUG: PROPERTY`. */
export function sectionOf(scope: Scope, witnesses: readonly string[], caught: readonly string[]) {
  const { name, bounds, prefix, isLong } = scope;
  const settings = settingsOf(bounds);
  const sizes = [
    `${serverNames(bounds).length} servers, terms to ${bounds.terms}, logs to ${bounds.log}, ${bounds.messages} in flight`,
    ...(settings === "shipped" ? [] : [settings]),
    ...(prefix ? ["after a prefix"] : []),
    ...(isLong ? ["large"] : []),
  ];
  const pairs = caught.map((it) => it.split(": "));
  const broken = [...Map.groupBy(pairs, ([, property]) => property)].map(
    ([property, bugs]) => `${bugs.map(([bug]) => `\`${bug}\``).join(", ")} by ${property}`,
  );
  return [
    `## \`${name}\`\n`,
    `- **Bounds:** ${sizes.join("; ")}`,
    `- **Reaches:** ${witnesses.map(titleOf).join("; ")}`,
    `- **Catches:** ${broken.join("; ")}`,
  ].join("\n");
}

function chainRows({ links, parts, leftOut }: Report) {
  const all = [...parts, ...leftOut];
  return links.map(({ name, title, page, shows, limits }) => {
    const own = all.filter(({ link }) => link === name);
    const quick = own.filter(({ command }) => !command.includes(" --full"));
    const path = page.startsWith("cli/README.md#")
      ? page.slice("cli/README.md".length)
      : `../${page}`;
    return line([`[${title}](${path})`, shows, limits, quick.length, own.length]);
  });
}

/** `page` with what `report` shows. A scope that it did not pass keeps its section. */
export function renewed(page: string, report: Report) {
  const hashes = hashesOf([...KERNEL, "spec/*.ts"], ROOT);
  const isOurs =
    report.kernel === null &&
    Object.entries(hashes).every(([it, hash]) => report.hashes[it] === hash);
  if (!isOurs || report.bug !== null) throw new Error("the report is about another kernel");
  const old = publishedRows(page);
  const rows = scopes.flatMap((it) => matrixRow(report, it) ?? old.get(it.name) ?? []);
  const chain = ["Check", "What is shown", "How far", "Quick", "Full"];
  return page
    .replace(between("matrix"), () => `\n${rows.join("\n\n")}\n\n`)
    .replace(between("chain"), () => table(chain, chainRows(report)));
}

export function publish(report: Report) {
  for (const it of [PAGE, SCOPES]) writeFileSync(it, renewed(readFileSync(it, "utf8"), report));
}

if (import.meta.main) {
  const report: Report = JSON.parse(readFileSync(process.argv[2] as string, "utf8"));
  publish(report);
  const names = scopes.filter((it) => matrixRow(report, it) !== null).map(({ name }) => name);
  console.log(
    `Renewed the chain, and ${names.length} of ${scopes.length} rows: ${names.join(", ")}`,
  );
}

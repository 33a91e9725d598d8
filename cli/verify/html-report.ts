/** The report as one HTML page, without scripts or other files. */

import { counted } from "../../lib/text/format.ts";
import { escaped } from "../../lib/text/html.ts";
import { duration } from "../common/progress.ts";
import { TERMS } from "../prove/theorem.ts";
import { ownKernelSentence } from "./own-kernel.ts";
import { type ListedPart, type Report, type ReportedPart, tallyOf, worstOf } from "./report.ts";
import { THEOREM_PART } from "./source-part.ts";
import { subjectSentences } from "./subject.ts";

const STYLE = `:root{color-scheme:light dark;--good:#146c2e;--bad:#b42318;--open:#805400;
--line:#d4d4d4;--box:#f4f4f4;--dim:#555;--page:#fff;--text:#1a1a1a;--link:#0b57b0}
@media screen and (prefers-color-scheme:dark){:root{--good:#6fd08c;--bad:#ff8a80;--open:#e8b84d;
--line:#444;--box:#242424;--dim:#b0b0b0;--page:#161616;--text:#e6e6e6;--link:#8ab9ff}}
body{font:16px/1.5 system-ui,sans-serif;max-width:58rem;margin:0 auto;padding:1rem;
color:var(--text);background:var(--page);overflow-wrap:break-word}a{color:var(--link)}
.passed,.verified{--tone:var(--good)}.failed,.crashed{--tone:var(--bad)}
.incomplete,.inconclusive,.stopped,.skipped{--tone:var(--open)}
h1{font-size:1.45rem;line-height:1.3;margin:.4rem 0 1rem;padding:.9rem 1rem;border-radius:.3rem;
color:var(--page);background:var(--tone);print-color-adjust:exact}
h2{font-size:1.2rem;margin:2.2rem 0 .5rem}h3{font-size:1rem;margin:0}p{margin:.4rem 0}
.result{color:var(--tone);font-weight:600}.dim,dt,th{color:var(--dim)}
table{border-collapse:collapse;width:100%}th{text-align:left;font-weight:400}
td,th{vertical-align:top;padding:.45rem .8rem .45rem 0;border-bottom:1px solid var(--line)}
article{border-left:.3rem solid var(--tone,var(--line));padding:.1rem 0 .1rem .9rem;margin:1.3rem 0}
dl{display:grid;grid-template-columns:9rem minmax(0,1fr);gap:.3rem 1rem;margin:.5rem 0;
font-size:.92rem}dd{margin:0}ul{margin:.3rem 0;padding-left:1.2rem}dd ul{margin:0}
code,pre{font:.86rem/1.45 ui-monospace,monospace;overflow-wrap:anywhere}
pre{white-space:pre-wrap;background:var(--box);padding:.7rem;margin:.3rem 0}
summary{cursor:pointer;color:var(--link)}details{margin:.4rem 0}
@media(max-width:40rem){dl,tr,td{display:block}dt{margin-top:.5rem}thead{display:none}
tr{border-bottom:1px solid var(--line);padding:.5rem 0}td{border:0;padding:0}
td[data-label]::before{content:attr(data-label) ": ";color:var(--dim);font-weight:400}}
@media print{details::details-content{content-visibility:visible}h2,h3{break-after:avoid}}`;

type Rows = readonly (readonly [term: string, html: string])[];

const code = (text: string): string => `<code>${escaped(text)}</code>`;

function list(items: readonly string[], format = escaped): string {
  if (items.length < 2) return items.map((it) => format(it)).join("");
  return `<ul>${items.map((it) => `<li>${format(it)}</li>`).join("")}</ul>`;
}

/** Rows without content are left out. */
function definitions(rows: Rows): string {
  const filled = rows.filter(([, html]) => html !== "");
  const items = filled.map(([term, html]) => `<dt>${escaped(term)}</dt><dd>${html}</dd>`);
  return items.length === 0 ? "" : `<dl>${items.join("\n")}</dl>`;
}

function folded(title: string, html: string): string {
  if (html === "") return "";
  return `<details><summary>${escaped(title)}</summary>${html}</details>`;
}

function introduction(report: Report): readonly string[] {
  const { bug, kernel, leftOut, parts, plan, version, runs } = report;
  const [date] = runs.map(({ started }) => started.slice(0, 10)).sort();
  const all = parts.length + leftOut.length;
  return [
    bug === null
      ? ""
      : `<p><strong>This is not the released kernel.</strong> It has the seeded bug ` +
        `${code(bug.name)}: ${escaped(bug.about)}.</p>`,
    kernel === null
      ? ""
      : `<p><strong>This is not the released kernel.</strong> ` +
        `${escaped(ownKernelSentence(kernel))}</p>`,
    `<p>${escaped(subjectSentences(report).join(" "))}</p>`,
    `<p>This report is about the Raft kernel of quorate ${escaped(version)}, checked on ` +
      `${escaped(date ?? "")}. Each <em>part</em> is one claim with its bounds. It says nothing ` +
      'beyond them, and <a href="#not-covered">some things no part covers</a>.</p>',
    plan === "full"
      ? ""
      : `<p><strong>The quick plan has ${parts.length} of ${all} parts.</strong> The other ` +
        `${leftOut.length} were not run. Each check lists them; ${code("--full")} runs them.</p>`,
  ];
}

function problems({ parts }: Report): readonly string[] {
  const ran = parts.filter(({ result, shard }) => result !== "passed" && shard !== null);
  const items = ran.map(
    ({ id, result, summary }) =>
      `<li><span class="result ${result}">${result}</span> ` +
      `<a href="#${escaped(id)}">${escaped(id)}</a>: ${escaped(summary)}</li>`,
  );
  return items.length === 0 ? [] : ["<h2>What did not pass</h2>", `<ul>${items.join("\n")}</ul>`];
}

function theorem({ theorem, parts }: Report): readonly string[] {
  if (theorem === null) return [];
  const findings = parts.find(({ id }) => id === THEOREM_PART)?.findings ?? {};
  const rowsOf = (properties: Readonly<Record<string, string>>): string =>
    definitions(Object.entries(properties).map(([name, says]) => [name, escaped(says)]));
  return [
    `<h2>The theorem</h2><p>${escaped(theorem.about)}</p>`,
    rowsOf(theorem.properties),
    `<p>${escaped(theorem.clients.about)}</p>`,
    rowsOf(theorem.clients.properties),
    `<p>${escaped(theorem.progress.about)}</p>`,
    rowsOf(theorem.progress.properties),
    `<p>${escaped(theorem.notProved)}</p>`,
    "<p>The theorem uses the words of the Raft paper, and these:</p>",
    rowsOf(TERMS),
    definitions(Object.entries(findings).map(([name, items]) => [name, list(items)])),
  ];
}

function chain({ links, parts, leftOut }: Report): readonly string[] {
  const rows = links.map(({ name, title, shows, limits }) => {
    const own = parts.filter(({ link }) => link === name);
    const more = leftOut.filter(({ link }) => link === name).length;
    return (
      `<tr><td><a href="#${name}">${escaped(title)}</a></td>` +
      `<td>${escaped(shows)} <span class="dim">${escaped(limits)}</span></td>` +
      `<td class="result ${worstOf(own)}">${tallyOf(own).replace(/(\d) /g, "$1&nbsp;")}</td>` +
      `<td data-label="Left out">${more === 0 ? "none" : more}</td></tr>`
    );
  });
  const head = ["Check", "Claim, and how far", "Parts", "Left&nbsp;out"].map(
    (it) => `<th>${it}</th>`,
  );
  return [
    "<h2>The chain of evidence</h2>",
    `<table><thead><tr>${head.join("")}</tr></thead><tbody>${rows.join("\n")}</tbody></table>`,
  ];
}

function subject({ version, command, hashes, runs }: Report): readonly string[] {
  const ofRuns = runs.map(({ index, count, started, seconds, environment }) => {
    const facts = Object.entries(environment).map((pair) => pair.join(" "));
    const text = `${started}, for ${duration(seconds)}; ${facts.join(", ")}`;
    return [count === 1 ? "Run" : `Shard ${index}/${count}`, escaped(text)] as const;
  });
  const ofFiles = Object.entries(hashes).map(
    ([files, hash]) => `<p>${escaped(files)}<br>${code(hash)}</p>`,
  );
  return [
    "<h2>Versions and hashes</h2>",
    definitions([
      ["Version", `quorate ${escaped(version)}`],
      ["Repeat all", code(command)],
      ...ofRuns,
      ["SHA-256", ofFiles.join("")],
    ]),
    `<p class="dim">A hash is that of ${code("sha256sum FILES | sha256sum")}, with the files in ` +
      "byte order, in the folder of the package. An installed package has most sources only " +
      "compiled: their hashes are recorded by the build. This page is not signed.</p>",
  ];
}

function partSection(part: ReportedPart): string {
  const { id, result, claim, summary, findings, figures, output, seconds, shard } = part;
  const more = definitions([
    ...Object.entries(findings).map(([name, items]) => [name, escaped(items.join("; "))] as const),
    ["Figures", list(Object.entries(figures).map(([name, value]) => `${name}: ${value}`))],
    ["Elapsed", shard === null ? "" : duration(seconds)],
    ["Full output, in the package's folder", list(part.details, code)],
  ]);
  const kind = result === "crashed" ? "Error output" : "Counterexample";
  return [
    `<article class="${result}" id="${escaped(id)}">`,
    `<h3>${escaped(id)} <span class="result">${result}</span></h3>`,
    definitions([
      ["Claim", escaped(claim)],
      ["Result", `<strong>${escaped(summary)}</strong>`],
      ["Bounds", list(part.bounds)],
      ["Assumes", list(part.assumptions)],
      ["Repeat", code(part.command)],
    ]),
    folded("Details", more),
    output === null ? "" : folded(kind, `<pre>${escaped(output)}</pre>`),
    "</article>",
  ].join("\n");
}

function leftOutItem({ id, claim }: ListedPart): string {
  return `<li>${code(id)}: ${escaped(claim)}</li>`;
}

function linkSection(link: Report["links"][number], report: Report): readonly string[] {
  const { name, title, shows, limits, assumptions, hasBug, page } = link;
  const leftOut = report.leftOut.filter((it) => it.link === name);
  const isApart = report.bug !== null && !hasBug;
  return [
    `<h2 id="${name}">${escaped(title)}</h2><p>${escaped(`${shows} ${limits}`)}</p>`,
    definitions([
      ["All assume", list(assumptions)],
      ["Seeded bug", isApart ? "These parts do not run the kernel that has it." : ""],
      ["Explained in", code(page)],
    ]),
    ...report.parts.filter((it) => it.link === name).map(partSection),
    folded(
      `Not run: ${counted(leftOut.length, "part")} of the full plan`,
      leftOut.length === 0 ? "" : `<ul>${leftOut.map(leftOutItem).join("\n")}</ul>`,
    ),
  ];
}

export function reportPage(report: Report): string {
  const summary = escaped(report.summary);
  const lines = [
    "<!doctype html>",
    '<html lang="en"><head><meta charset="utf-8">',
    '<meta name="viewport" content="width=device-width, initial-scale=1">',
    `<title>${summary}</title><style>${STYLE}</style></head><body>`,
    `<p class="dim">quorate verify</p><h1 class="${report.verdict}">${summary}</h1>`,
    ...introduction(report),
    ...problems(report),
    ...theorem(report),
    ...chain(report),
    `<h2 id="not-covered">What no plan covers</h2>${list(report.notCovered)}`,
    ...subject(report),
    ...report.links.flatMap((link) => linkSection(link, report)),
    "</body></html>",
  ];
  return `${lines.filter((line) => line !== "").join("\n")}\n`;
}

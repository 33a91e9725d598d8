/** "Check from here": how far to look, how far it is, and what was found. */

import type { Reach } from "../model/search.ts";
import { reach, report, type Said, startSearch, stopSearch } from "../model/search-client.ts";
import { firstBreach, run } from "../model/store.ts";

const LIMITS: readonly (readonly [keyof Reach, string])[] = [
  ["terms", "new terms"],
  ["proposals", "commands"],
  ["reads", "reads"],
  ["crashes", "crashes"],
  ["duplications", "repeated messages"],
];
const MOST = 9;

export function Search() {
  const isRunning = report.value?.said.kind === "progress";
  const said = saidOf();
  const isBroken = firstBreach.value !== null;
  if (isBroken && said === "") return null;
  return (
    <section class="search">
      <h2>Can anything go wrong from here?</h2>
      {!isBroken && (
        <button type="button" onClick={isRunning ? stopSearch : () => startSearch(reach.value)}>
          {isRunning ? "Stop" : "Check everything that can follow"}
        </button>
      )}
      <p role="status">{said}</p>
      <details hidden={isBroken}>
        <summary>How far to look</summary>
        {LIMITS.map(([name, label]) => (
          <label key={name}>
            <input
              type="number"
              min="0"
              max={MOST}
              value={reach.value[name]}
              onChange={({ currentTarget }) => {
                const value = Math.max(
                  0,
                  Math.min(MOST, Math.round(currentTarget.valueAsNumber || 0)),
                );
                currentTarget.value = String(value);
                reach.value = { ...reach.value, [name]: value };
              }}
            />
            {label}
          </label>
        ))}
      </details>
    </section>
  );
}

const grouped = (count: number): string => count.toLocaleString("en");

function saidOf(): string {
  if (report.value === null) return "";
  const { said, asked, last, within } = report.value;
  const step = run.value.moments.indexOf(asked);
  if (!run.value.moments.includes(last)) return "";
  return within === null
    ? `What the bug breaks: ${sentenceOf(said, "")}`
    : `From step ${step}: ${sentenceOf(said, limitsOf(within))}`;
}

/** What a search leaves out: nothing is shown beyond it. */
function limitsOf(within: Reach): string {
  const most = LIMITS.map(([name, label]) => `${label} ${within[name]}`).join(", ");
  return `At most: ${most}. Without snapshots and changes of members.`;
}

function sentenceOf(said: Said, limits: string): string {
  switch (said.kind) {
    case "progress":
      return `${grouped(said.distinct)} states in ${Math.round(said.seconds)} s: nothing yet`;
    case "none":
      return said.isAll
        ? `every property holds in all ${grouped(said.distinct)} states that can follow. ${limits}`
        : `nothing breaks in ${grouped(said.distinct)} states. There are more than fit.`;
    case "found":
      return said.again === undefined
        ? `${said.lines.length} more steps break “${said.property}”.`
        : `nothing is decided, and the last ${said.again} steps can repeat for ever.`;
    case "stopped":
      return "stopped. Nothing was found so far.";
    case "failed":
      return `the search failed: ${said.why}.`;
  }
}

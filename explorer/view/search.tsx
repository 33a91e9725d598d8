/** The search panel: bounds, progress and result. */

import { titleOf } from "../../model-checker/raft/trace/render/titles.ts";
import type { SearchBounds } from "../model/search.ts";
import {
  leastTerms,
  report,
  type SearchStatus,
  searchBounds,
  startSearch,
  stopSearch,
  wantedBounds,
} from "../model/search-client.ts";
import { firstViolationAt, run } from "../model/store.ts";

const LIMITS: readonly (readonly [keyof SearchBounds, string])[] = [
  ["terms", "new terms"],
  ["proposals", "commands"],
  ["reads", "reads"],
  ["crashes", "crashes"],
  ["duplications", "repeated messages"],
];
const MOST = 9;

export function Search() {
  const isRunning = report.value?.status.kind === "progress";
  const status = statusText();
  const isBroken = firstViolationAt.value !== null;
  if (isBroken && status === "") return null;
  return (
    <section class="search">
      <h2>Model-check from here</h2>
      {!isBroken && (
        <button
          type="button"
          onClick={isRunning ? stopSearch : () => startSearch(searchBounds.value)}
        >
          {isRunning ? "Stop" : "Check everything that can follow"}
        </button>
      )}
      <p role="status">{status}</p>
      <details hidden={isBroken}>
        <summary>Bounds</summary>
        {LIMITS.map(([name, label]) => (
          <Bound key={name} name={name} label={label} />
        ))}
      </details>
    </section>
  );
}

function Bound({ name, label }: { name: keyof SearchBounds; label: string }) {
  const least = name === "terms" ? leastTerms.value : 0;
  return (
    <label>
      <input
        type="number"
        min={least}
        max={MOST}
        value={searchBounds.value[name]}
        onChange={({ currentTarget }) => {
          const typed = Math.round(currentTarget.valueAsNumber || 0);
          const value = Math.max(least, Math.min(MOST, typed));
          currentTarget.value = String(value);
          wantedBounds.value = { ...wantedBounds.value, [name]: value };
        }}
      />
      {label}
    </label>
  );
}

const grouped = (count: number): string => count.toLocaleString("en");

function statusText(): string {
  if (report.value === null) return "";
  const { status, origin, last, within } = report.value;
  const step = run.value.frames.indexOf(origin);
  if (!run.value.frames.includes(last)) return "";
  return within === null
    ? `What the bug breaks: ${sentenceOf(status, "")}`
    : `From step ${step}: ${sentenceOf(status, limitsOf(within))}`;
}

function limitsOf(within: SearchBounds): string {
  const most = LIMITS.map(([name, label]) => `${label} ${within[name]}`).join(", ");
  return `At most: ${most}. Without snapshots and membership changes.`;
}

function sentenceOf(status: SearchStatus, limits: string): string {
  switch (status.kind) {
    case "progress":
      return `${grouped(status.distinct)} states in ${Math.round(status.seconds)} s: nothing yet`;
    case "none":
      return status.isAll
        ? `every property holds in all ${grouped(status.distinct)} reachable states. ${limits}`
        : `no violation in ${grouped(status.distinct)} states. Time or memory has run out.`;
    case "found":
      return status.cycleLength === undefined
        ? `${status.lines.length} more steps violate “${titleOf(status.property)}”.`
        : `a livelock: the last ${status.cycleLength} steps can repeat for ever.`;
    case "stopped":
      return "stopped. Nothing was found so far.";
    case "failed":
      return `the search failed: ${status.why}.`;
  }
}

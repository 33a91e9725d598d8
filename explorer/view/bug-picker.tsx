/** Chooses the seeded bug: one of ten classics, or any other by a search. */
import { signal } from "@preact/signals";
import { bugGroups, bugNamed, bugs } from "../../model-checker/raft/catalog/bugs/index.ts";
import { run, runWith } from "../model/store.ts";

/** Each harms safety, and together they cover the parts of Raft. */
const FEATURED = [
  "vote-twice",
  "vote-for-outdated-log",
  "count-votes-twice",
  "figure-8",
  "keep-conflicting-entry",
  "acknowledge-before-durable",
  "follower-reads-alone",
  "lease-never-ends",
  "single-server-change",
  "retry-applied-twice",
];

const query = signal("");

/** The names of the bugs whose name, description, group or source has every word of `text`. */
function matching(text: string): readonly string[] {
  const words = text.toLowerCase().split(/\s+/);
  return bugGroups.flatMap((group) =>
    group.bugs.flatMap(({ name, about, source }) => {
      const all = [name, about, group.title, source].join(" ").toLowerCase();
      return words.every((word) => all.includes(word)) ? [name] : [];
    }),
  );
}

export function BugPicker() {
  const { bug } = run.value;
  const names = query.value.trim() === "" ? [null, ...FEATURED] : matching(query.value);
  return (
    <details class={`dropdown bugs ${bug === null ? "" : "is-bug"}`}>
      <summary>Seeded bug: {bug ?? "none"}</summary>
      <ul>
        <li>
          <input
            type="search"
            aria-label="Search bugs"
            placeholder={`Search all ${bugs.length}: snapshot, lease, etcd…`}
            value={query.value}
            onInput={({ currentTarget }) => {
              query.value = currentTarget.value;
            }}
          />
        </li>
        {names.length === 0 && <li>No bug matches.</li>}
        {names.map((name) => (
          <li key={name}>
            <button
              type="button"
              onClick={({ currentTarget }) => {
                currentTarget.closest("details")?.removeAttribute("open");
                query.value = "";
                runWith({ bug: name });
              }}
            >
              <b>{name ?? "none"}</b>
              <small>{name === null ? "the correct kernel" : bugNamed(name).about}</small>
            </button>
          </li>
        ))}
      </ul>
    </details>
  );
}

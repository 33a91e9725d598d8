/**
 * The logs side by side. The colour of an entry is its term; it is solid once its server knows that
 * it is committed.
 */
import type { Process } from "../../model-checker/raft/model/process.ts";
import { entryName } from "../../model-checker/raft/trace/render/vocabulary.ts";
import { logOf } from "../../model-checker/raft/trace/server-status.ts";
import { violation, world } from "../model/store.ts";
import { inTerm } from "./colour.ts";

/** The least and most rows. With more than `low`, rows are compact. */
const ROWS = { least: 3, most: 12, low: 5 };

export function Logs() {
  const { processes } = world.value;
  const last = Math.max(
    ROWS.least,
    ...processes.map(logOf).map(({ entries, base }) => entries.at(-1)?.index ?? base),
  );
  const first = Math.max(1, last - ROWS.most + 1);
  const indexes = Array.from({ length: last - first + 1 }, (_, i) => first + i);
  return (
    <section class={`logs ${indexes.length > ROWS.low ? "is-long" : ""}`} aria-label="Logs">
      <ol class="indexes">
        {indexes.map((index) => (
          <li key={index}>{index}</li>
        ))}
      </ol>
      <div class="columns">
        {processes.map((process) => (
          <ol
            key={process.id}
            aria-label={`Log of ${process.id}`}
            class={process.kind === "up" ? "" : "is-down"}
          >
            {indexes.map((index) => (
              <Entry key={index} index={index} process={process} />
            ))}
          </ol>
        ))}
      </div>
    </section>
  );
}

function Entry({ index, process }: { index: number; process: Process }) {
  const { entries, base, commitIndex } = logOf(process);
  if (index <= base) return <li class="is-packed">{index === base ? "snapshot" : ""}</li>;
  const entry = entries[index - base - 1];
  if (entry === undefined) return <li class="none" />;
  const { value: found } = violation;
  const isMarked = found?.why.indexes.includes(index) && found.why.servers.includes(process.id);
  const classes = [
    entry.payload.kind,
    index <= commitIndex ? "is-committed" : "",
    isMarked ? "is-marked" : "",
  ];
  return (
    <li
      class={classes.join(" ")}
      style={inTerm(entry.term)}
      title={index <= commitIndex ? "Committed, as far as this server knows" : "Not committed yet"}
    >
      <b>{entryName(entry)}</b> <small>{entry.term}</small>
    </li>
  );
}

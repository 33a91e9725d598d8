/** The messages in flight, each above the server that it will reach. */

import { signal } from "@preact/signals";
import type { Process } from "../../model-checker/raft/model/process.ts";
import { describeMessage } from "../../model-checker/raft/trace/render/vocabulary.ts";
import { textOf } from "../../model-checker/search/canonical.ts";
import type { Flight } from "../model/run.ts";
import { act, frame, hovered, world } from "../model/store.ts";
import { inTerm, styleOf } from "./colour.ts";

const MODES = [
  ["deliver", "deliver", "It arrives"],
  ["drop", "drop", "It never arrives"],
  ["duplicate", "copy", "It arrives, and stays in flight"],
] as const;
const mode = signal<(typeof MODES)[number][0]>("deliver");

/** Whether the message has a lower term than its receiver. */
export function isOld({ message }: Flight, to: Process | undefined): boolean {
  return to?.kind === "up" && message.term < to.state.currentTerm;
}

/** The server whose old messages are shown one by one. */
const unfolded = signal<string | null>(null);

export function Inboxes() {
  const { flights } = frame.value;
  return (
    <section class="inboxes" aria-label="Messages in flight">
      <div class={`modes ${flights.length === 0 ? "is-idle" : ""}`}>
        <span>press to</span>
        {MODES.map(([kind, word, title]) => (
          <button
            type="button"
            key={kind}
            title={title}
            aria-pressed={mode.value === kind}
            onClick={() => {
              mode.value = kind;
            }}
          >
            {word}
          </button>
        ))}
      </div>
      <div class="columns">
        {world.value.processes.map((process, column) => (
          <Inbox key={process.id} process={process} column={column} />
        ))}
      </div>
    </section>
  );
}

function Inbox({ process, column }: { process: Process; column: number }) {
  const { role, style } = styleOf(process);
  const mine = frame.value.flights.filter(({ message }) => message.to === process.id);
  const idle = mine.filter((flight) => process.kind === "down" || isOld(flight, process));
  const isFolded = idle.length > 1 && unfolded.value !== process.id;
  const shown = isFolded ? mine.filter((it) => !idle.includes(it)) : mine;
  return (
    <ul class={role} style={style} aria-label={`For ${process.id}`}>
      {shown.map((flight) => (
        <Chip key={textOf(flight.message)} flight={flight} to={process} column={column} />
      ))}
      {idle.length > 1 && (
        <li>
          <button
            type="button"
            class="chip is-old"
            onClick={() => {
              unfolded.value = isFolded ? process.id : null;
            }}
          >
            {isFolded ? `${idle.length} ${process.kind === "down" ? "waiting" : "old"}` : "fold"}
          </button>
        </li>
      )}
    </ul>
  );
}

const TITLE_SUFFIX = {
  "is-idle": " (its receiver is down)",
  "is-old": " (from an old term)",
  "is-new": "",
} as const;

function Chip({ flight, to, column }: { flight: Flight; to: Process; column: number }) {
  const { message } = flight;
  const key = textOf(message);
  const { label, sentence } = describeMessage(message);
  const point = (value: string | null) => () => {
    hovered.value = value;
  };
  const origin = world.value.processes.findIndex(({ id }) => id === message.from);
  const state = to.kind === "down" ? "is-idle" : isOld(flight, to) ? "is-old" : "is-new";
  return (
    <li style={`${inTerm(message.term)};--way:${origin - column}`}>
      <button
        type="button"
        class={`chip ${state}`}
        aria-label={sentence}
        title={sentence + TITLE_SUFFIX[state]}
        onClick={() => {
          hovered.value = null;
          act({ kind: mode.value, message });
        }}
        onMouseEnter={point(key)}
        onMouseLeave={point(null)}
        onFocus={point(key)}
        onBlur={point(null)}
      >
        <small>{message.from}</small> {label}
      </button>
    </li>
  );
}
